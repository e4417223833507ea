// The mirror's report, for the type checker.
/** @import {Page, Service} from '../types.js' */

/**
 * @typedef {{reason: string, count: number, text: string, examples?: string[]}} Obstacle
 * @typedef {{safe: boolean, reasons: Obstacle[], warnings?: Obstacle[], notCompared?: Obstacle[]}} Verdict
 * @typedef {{member: string, state: string, sinceMillis?: number, server?: string, error?: string, denied: boolean,
 *   importedInstances: number, exportedInstances: number, retainedInstances: number,
 *   retainedUntilMillis?: number}} MemberLink
 * @typedef {{ip: string, port: number, clusterName: string, state: string, reason: string, message?: string,
 *   cause?: string, node?: string}} Difference
 * @typedef {{service: Service, state: string, sinceMillis?: number, side: string, instancesHere: number,
 *   instancesThere: number, consumersThere: number, differenceCount: number, differences: Difference[],
 *   error?: string}} Compared
 * @typedef {{comparedMillis?: number, error?: string, states: Record<string, number>,
 *   sides: {here: number, both: number, there: number}, consumersThere: number,
 *   consumers: {application: string, ip: string}[], services: Page<Compared>}} Comparison
 * @typedef {{move: Verdict, switchOff: Verdict, links: MemberLink[], comparison?: Comparison,
 *   settings?: {servers: string[], direction: string, namespaces: string[], permanent?: boolean}}} Report
 * @typedef {{'admin/core/mirror': Report}} Responses
 */

export {};
