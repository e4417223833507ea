// The responses about many configuration entries, for the type checker.
/** @import {Page} from '../types.js' */
/** @import {Entry} from './entry.js' */

/**
 * @typedef {{namespaceId: string, name: string, description: string, created: boolean, services?: number,
 *   instances?: number, entries?: number}} Namespace
 * @typedef {Omit<Entry, 'content'>} Row
 * @typedef {{groupName: string, dataId: string}} Name
 * @typedef {{fromEntry?: string, beforeEntry?: string, ids: string[]}} Batch
 * @typedef {Name & {differences: string[], imported: Partial<Entry>}} Changed
 * @typedef {Name & {line: number, column: number, message: string, fault: string}} Malformed
 * @typedef {{added: Name[], changed: Changed[], equal: Name[], invalid: {file: string, reason: string, fault: string}[],
 *   unrecognized: string[], syntax?: {malformed: Malformed[], unchecked: number}, warnings?: Malformed[]}} Preview
 * @typedef {{succCount: number, skipCount: number, unrecognizedCount?: number}} ImportReport
 * @typedef {'different' | 'onlyHere' | 'onlyThere' | 'equal'} State
 * @typedef {Record<State, number> & {entries: Page<Name & {state: State, differences: string[]}>}} Comparison
 * @typedef {{
 *   'admin/core/namespace/visible': Namespace[],
 *   'admin/cs/config/list': Page<Row>,
 *   'admin/cs/config/batches': Batch[],
 *   'admin/cs/config/compare': Comparison,
 * }} Responses
 */

export {};
