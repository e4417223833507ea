// The responses of the API, for the type checker. Browsers do not load this file.

/** @typedef {Record<string, string | number | boolean | null | undefined>} Params */
/**
 * @typedef {{method: string, path: string, params: Params, file?: File, json?: unknown, saveAs?: string}} Call
 *   With a file or JSON as the body, the parameters go into the URL. `saveAs` names the file that gets the response.
 * @typedef {{status: number, code?: number, kind?: string, values?: Record<string, string>, further?: string[],
 *   message?: string}} Failure Status 0 means that the server did not answer. `errors.js` words it.
 */
/** @typedef {{namespaceId: string, groupName: string, serviceName: string}} Service */

/**
 * @template T
 * @typedef {{data?: T, failure?: Failure, unreachable?: string[], remaining?: string[], fault?: string}} Result Empty while loading.
 */

/**
 * @template T
 * @typedef {{totalCount: number, pageNumber: number, pagesAvailable: number, pageItems: T[]}} Page
 */

/**
 * @typedef {{number: number, atMillis: number, kind: string, service?: Service, ip?: string, port?: number,
 *   clientId?: string, protocol?: string, address?: string, user?: string, cause?: string, detail?: string,
 *   count?: number, resource?: string}} HistoryEvent
 * @typedef {{entries: {event: HistoryEvent, members: string[], generated?: boolean, denial?: string}[], next?: string,
 *   folded?: number}} History
 * @typedef {{services: number, instances: number, connections: number, subscriptions: number}} Figures
 * @typedef {{address: string, up: boolean, waiting: number, lagMillis: number, differing: number}} Peer
 * @typedef {{id: string, address: string, leader: boolean, self: boolean,
 *   figures?: Figures & {status: string, peers: Peer[], version?: string, startedMillis?: number,
 *   finalized?: boolean, latestBackupMillis?: number, certificateExpiresAtMillis?: number}}} Member
 * @typedef {{namespaceId: string, groupName: string, name: string, services: boolean, configuration: boolean,
 *   actions: string[]}} Grant
 * @typedef {{severity: string, kind: string, subject: string, text: string, advice: string, sinceMillis: number,
 *   reason?: string, values?: Record<string, string>}} Problem
 * @typedef {{name: string, format: string, lastMessageMillis?: number}} Target
 * @typedef {{fromMillis: number, stepMillis: number, came: number[], gone: number[]}} Activity
 * @typedef {{denial: {user: string, address: string, action: string, resource: string, reason: string, kind: string,
 *   denied?: boolean},
 *   count: number, lastMillis: number, granted: boolean, roles: string[], application?: string,
 *   applicationAtAddress?: string}} Denial
 * @typedef {{username: string, source: string, administrator: boolean, roles: string[], groupRoles: string[]}} Account
 * @typedef {{role: string, resource: string, action: string}} Permission
 * @typedef {{id: string, username: string, name: string, readOnly: boolean, expiresAtMillis: number,
 *   lastUsedMillis: number, expired: boolean, creator?: string}} ApiToken
 */

/**
 * @typedef {{
 *   'admin/ns/search': {services: Service[], addresses: string[], applications: string[], users: string[],
 *     entries?: {namespaceId: string, groupName: string, dataId: string}[],
 *     dubboApplications?: {namespaceId: string, application: string}[], serviceCount: number,
 *     userCount: number, entryCounts: Record<string, number>},
 *   'admin/ns/history': History,
 *   'admin/ns/history/service': {complete: boolean,
 *     instances: Page<{ip: string, port: number, clusterName: string, clientId: string, healthy?: boolean}>},
 *   'admin/core/state': {startup_mode: 'standalone' | 'cluster'},
 *   'admin/core/state/summary': Figures & {members: Member[], activity: Activity, notificationTargets?: Target[]},
 *   'admin/core/state/features': {mirror: boolean},
 *   'admin/core/state/problems': Problem[],
 *   'admin/core/cluster/distro/service/verify': {equal: boolean, differences: number,
 *     members: {address: string, records?: number, reason?: string}[]},
 *   'admin/core/access/mode': {clients: string, loginRequired: boolean, operators?: string, nowMillis?: number},
 *   'auth/caller': {administrator: boolean},
 *   '../v1/auth/oidc/config': {loginUrl?: string},
 *   'auth/source/list': {sources: {name: string, address: string, problem?: string}[],
 *     groupRoles: {group: string, role: string}[]},
 *   'admin/core/access/grants': Grant[],
 *   'admin/core/access/denials': Page<Denial>,
 *   'auth/account': {account: Account, permissions: Permission[]},
 *   'auth/account/list': Page<Account>,
 *   'auth/user/search': string[],
 *   'auth/role/search': string[],
 *   'auth/role/definition/list': Page<{role: string, outlivesUsers: boolean, users: number, permissions: number}>,
 *   'auth/token/list': Page<ApiToken>,
 *   'auth/permission/list': Page<Permission>,
 *   'auth/key': {id: string, createdAt: number, validUntil: number}[],
 * } & import('./types/naming.js').Responses & import('./types/entry.js').Responses
 *   & import('./types/entries.js').Responses & import('./types/mirror.js').Responses} Responses
 */

export {};
