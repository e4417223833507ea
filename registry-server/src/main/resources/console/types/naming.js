// The responses about services and their consumers, for the type checker.
/** @import {Page, Service} from '../types.js' */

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
 * @typedef {{id: string, addresses: string[], expiresAtMillis?: number}} Drain
 * @typedef {{
 *   'admin/ns/catalog': Page<ServiceRow>,
 *   'admin/ns/catalog/service': {summary: ServiceRow, revision: number, reachProtectionThreshold: boolean,
 *     instances: Page<Instance>},
 *   'admin/ns/address': {instances: Page<Instance>, subscriptions: Page<Consumer>},
 *   'admin/ns/consumers': {behind: number, consumers: Page<Consumer>},
 *   'admin/ns/explain': {shown: boolean, reason: string, text: string},
 *   'admin/ns/drain/list': Page<Drain>,
 *   'admin/ns/drain/preview': {instances: number, services: number, emptiedCount: number, emptied: Service[]},
 *   'admin/ns/hold/list': Page<{held: number, endsInMillis: number}>,
 *   'admin/ns/override/list': Page<Override>,
 * }} Responses
 */

export {};
