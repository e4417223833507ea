// The responses of the API, for the type checker. Browsers do not load this file.

/** @typedef {Record<string, string | number | boolean | undefined>} Params */
/** @typedef {{method: string, path: string, params: Params}} Call */
/** @typedef {{status: number, message: string}} Failure Status 0 means that the server did not answer. */
/** @typedef {{namespaceId: string, groupName: string, serviceName: string}} Service */

/**
 * @template T
 * @typedef {{data?: T, failure?: Failure, unreachable?: string[]}} Result Empty while loading.
 */

/**
 * @template T
 * @typedef {{totalCount: number, pageNumber: number, pagesAvailable: number, pageItems: T[]}} Page
 */

/**
 * @typedef {{weight: number, enabled: boolean, healthy: boolean, metadata: Record<string, string>}} Settings
 * @typedef {{weight?: number, enabled?: boolean, metadata?: Record<string, string>, expiresAtMillis?: number}} Patch
 * @typedef {Patch & Service & {scope: string, ip?: string, port?: number, clusterName?: string}} Override
 * @typedef {{service: Service, ip: string, port: number, clusterName: string, state: string, clientId?: string,
 *   registered?: Settings, shown?: Settings, override?: Patch, cause?: string, atMillis?: number}} Instance
 * @typedef {{service: Service, ephemeral: boolean, instances: number, serving: number, unhealthy: number,
 *   disabled: number}} ServiceRow
 * @typedef {{service: Service, clusters: string, clientId: string, ip: string, application: string, agent: string,
 *   protocol: string, member: string, revision: number, sentRevision: number, acknowledgedRevision: number,
 *   behindSeconds?: number, holds?: boolean, clientIp?: string}} Consumer
 * @typedef {{number: number, atMillis: number, kind: string, service?: Service, ip?: string, port?: number,
 *   clientId?: string, protocol?: string, address?: string, user?: string, cause?: string, detail?: string,
 *   count?: number}} HistoryEvent
 * @typedef {{entries: {event: HistoryEvent, members: string[]}[], next?: string}} History
 * @typedef {{id: string, addresses: string[], expiresAtMillis?: number}} Drain
 * @typedef {{services: number, instances: number, connections: number, subscriptions: number}} Figures
 * @typedef {{address: string, up: boolean, waiting: number, lagMillis: number, differing: number}} Peer
 * @typedef {{id: string, address: string, leader: boolean, self: boolean,
 *   figures?: Figures & {status: string, peers: Peer[]}}} Member
 * @typedef {{fromMillis: number, stepMillis: number, came: number[], gone: number[]}} Activity
 * @typedef {{denial: {user: string, address: string, action: string, resource: string, reason: string},
 *   count: number, lastMillis: number, granted: boolean, roles: string[]}} Denial
 * @typedef {{namespaceId: string, groupName: string, dataId: string, type: string, md5: string, appName: string,
 *   id: string, encryptedDataKey: string, modifyTime: number, content: string}} Entry
 */

/**
 * @typedef {{
 *   'admin/ns/catalog': Page<ServiceRow>,
 *   'admin/ns/catalog/service': {summary: ServiceRow, revision: number, reachProtectionThreshold: boolean,
 *     instances: Page<Instance>},
 *   'admin/ns/address': {instances: Page<Instance>, subscriptions: Page<Consumer>},
 *   'admin/ns/consumers': {behind: number, consumers: Page<Consumer>},
 *   'admin/ns/explain': {shown: boolean, reason: string, text: string},
 *   'admin/ns/search': {services: Service[], addresses: string[], applications: string[], users: string[]},
 *   'admin/ns/history': History,
 *   'admin/ns/history/service': {complete: boolean,
 *     instances: Page<{ip: string, port: number, clusterName: string, clientId: string, healthy?: boolean}>},
 *   'admin/ns/drain/list': Page<Drain>,
 *   'admin/ns/drain/preview': {instances: number, services: number, emptiedCount: number, emptied: Service[]},
 *   'admin/ns/hold/list': Page<{held: number, endsInMillis: number}>,
 *   'admin/ns/override/list': Page<Override>,
 *   'admin/core/state/summary': Figures & {members: Member[], activity: Activity},
 *   'admin/core/state/problems': {severity: string, kind: string, subject: string, text: string, advice: string,
 *     sinceMillis: number}[],
 *   'admin/core/namespace/list': {namespace: string}[],
 *   'admin/core/cluster/distro/service/verify': {equal: boolean, differences: number,
 *     members: {address: string, records?: number, reason?: string}[]},
 *   'admin/core/access/mode': {clients: string, loginRequired: boolean},
 *   'admin/core/access/denials': Page<Denial>,
 *   'admin/cs/config': Entry,
 *   'admin/cs/config/list': Page<Omit<Entry, 'content'>>,
 *   'admin/cs/config/listeners': {entryId: string, behind: number,
 *     listeners: Page<{ip: string, application: string, protocol: string, member: string, current: boolean}>},
 *   'auth/user/list': Page<{username: string}>,
 *   'auth/role/list': Page<{role: string, username: string}>,
 *   'auth/permission/list': Page<{role: string, resource: string, action: string}>,
 *   'auth/key': {id: string, createdAt: number, validUntil: number}[],
 * }} Responses
 */

export {};
