// The responses about services and their consumers, for the type checker.
/** @import {Page, Service} from '../types.js' */

/**
 * @typedef {{weight: number, enabled: boolean, healthy: boolean, metadata: Record<string, string>}} Settings
 * @typedef {{weight?: number, enabled?: boolean, metadata?: Record<string, string>, expiresAtMillis?: number,
 *   enabledExpiresAtMillis?: number}} Patch The second expiry is absent unless it differs; 0 is never.
 * @typedef {Patch & Service & {scope: string, ip?: string, port?: number, clusterName?: string}} Override
 * @typedef {{service: Service, ip: string, port: number, clusterName: string, state: string, clientId?: string,
 *   registered?: Settings, shown?: Settings, override?: Patch, cause?: string, atMillis?: number,
 *   source?: string, sick?: Diagnosis, stillListed?: boolean}} Instance
 * @typedef {{source: string, cause: string, consumers: number}} Diagnosis
 * @typedef {{service: Service, ephemeral: boolean, instances: number, serving: number, unhealthy: number,
 *   disabled: number, mirrored?: number, metadata?: Record<string, string>,
 *   outage?: {sinceMillis: number, subscriptions: number}, application?: string, avoided?: number,
 *   retained?: number, addresses?: string[]}} ServiceRow
 * @typedef {{namespaceId: string, application: string, processes: number, interfaces: number, service?: ServiceRow,
 *   providers: number, serving: number, unhealthy: number, addresses?: string[],
 *   state?: 'down' | 'empty' | 'none-serving' | 'partly-serving' | 'serving'}} ApplicationRow
 * @typedef {{summary: ServiceRow, revision: number, protectThreshold?: number, reachProtectionThreshold: boolean,
 *   dnsName?: string, instances: Page<Instance>}} ServiceDetail
 * @typedef {{clusterName: string, healthyCheckPort: number, useInstancePortForCheck: boolean,
 *   healthChecker: {type: string, path?: string, headers?: string, expectedResponseCode?: number},
 *   metadata: Record<string, string>}} ClusterSettings
 * @typedef {{passed?: boolean, reason: string, status?: number, sinceMillis: number}} LastCheck
 * @typedef {{ip: string, port: number, clusterName: string, healthy: boolean, last?: LastCheck}} Check
 * @typedef {{namespaceId: string, groupName?: string, serviceName?: string, type: string, path?: string,
 *   port?: number}} CheckRule
 * @typedef {{instances: number, probed: {serviceName: string, ip: string, port: number, probedPort: number,
 *   finding: 'passes' | 'unavailable' | 'fails' | 'unclear', reason: string, status?: number}[]}} CheckTrial
 * @typedef {{application?: string, summary?: ServiceRow, subscriptions: number, guessed: boolean}} GraphNode
 * @typedef {{summary: ServiceRow, ownSubscriptions: number, callers: GraphNode[], callersOmitted: number,
 *   callees: GraphNode[], calleesOmitted: number, calleesHidden: number}} Graph
 * @typedef {{service: Service, clusters: string, clientId: string, ip: string, application: string, agent: string,
 *   protocol: string, member: string, revision: number, sentRevision: number, acknowledgedRevision: number,
 *   behindSeconds?: number, holds?: boolean, clientIp?: string, inferredApplication?: string}} Consumer
 * @typedef {{id: string, addresses: string[], expiresAtMillis?: number, network?: string, zone?: string}} Drain
 * @typedef {{name: string, networks: string[]}} Zone
 * @typedef {{namespaceId: string, groupName?: string, serviceName?: string, nearby: boolean, minInstances: number,
 *   minPercent: number, warmUpSeconds: number}} TrafficRule
 * @typedef {{name: string, instances: number, callable: number, weight: number, largeEnough: boolean,
 *   spills: boolean, missingClusters?: string[], missingRevisions?: string[]}} ZoneSize
 * @typedef {{rule?: TrafficRule, zoneCount: number, zones: ZoneSize[], unzoned: number, neededWeight: number,
 *   warmingCount: number, warming: {ip: string, port: number, clusterName: string, weight: number,
 *   shownWeight: number, percent: number, started: boolean}[]}} TrafficStatus
 * @typedef {{
 *   'admin/ns/catalog': Page<ServiceRow>,
 *   'admin/ns/catalog/applications': {applications?: Page<ApplicationRow>},
 *   'admin/ns/catalog/service': ServiceDetail,
 *   'admin/ns/service': {protectThreshold: number, metadata: Record<string, string>,
 *     selector: {type: string, expression?: string}, clusterMap: Record<string, ClusterSettings>},
 *   'admin/ns/checks': {member?: string, instances: Page<Check>},
 *   'admin/ns/check': {check?: CheckRule},
 *   'admin/ns/check/list': Page<CheckRule>,
 *   'admin/ns/graph': Graph,
 *   'admin/ns/address': {instances: Page<Instance>, subscriptions: Page<Consumer>},
 *   'admin/ns/hosts': {hosts: {ip: string, instances: number, serving: number, service: Service}[], next?: string},
 *   'admin/ns/consumers': {behind: number, consumers: Page<Consumer>,
 *     verdict?: {confirmed: boolean, reason: 'holders' | 'emptied' | 'unreachable' | 'reconnecting',
 *       subject?: string},
 *     unconfirmed?: {reason: 'udp' | 'mirror' | 'last-instance', count: number, consumers: string[]}[]},
 *   'admin/ns/explain': {shown: boolean, reason: string, text: string, instance?: Instance, lastServing?: boolean,
 *     similarConsumers?: string[]},
 *   'admin/ns/drain/list': Page<Drain>,
 *   'admin/ns/drain/preview': {instances: number, services: number, emptiedCount: number, emptied: Service[]},
 *   'admin/ns/zone/list': Zone[],
 *   'admin/ns/traffic': {rule?: TrafficRule},
 *   'admin/ns/traffic/list': Page<TrafficRule>,
 *   'admin/ns/traffic/status': TrafficStatus,
 *   'admin/ns/hold/list': Page<{held: number, endsInMillis: number}>,
 *   'admin/ns/override/list': Page<Override>,
 * }} Responses
 */

export {};
