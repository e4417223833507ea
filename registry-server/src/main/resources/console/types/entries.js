// The responses about many configuration entries, for the type checker.
/** @import {Page} from '../types.js' */
/** @import {Entry} from './entry.js' */

/**
 * @typedef {{namespaceId: string, name: string, description: string, created: boolean, services?: number,
 *   instances?: number, entries?: number}} Namespace
 * @typedef {Omit<Entry, 'content'>} Row
 * @typedef {{groupName: string, dataId: string}} Name
 * @typedef {{fromEntry?: string, beforeEntry?: string, ids: string[]}} Batch
 * @typedef {Name & {differences: string[], imported: Partial<Entry>, storedMd5?: string}} Changed
 * @typedef {Name & {line: number, column: number, message: string, fault: string}} Malformed
 * @typedef {{added: Name[], changed: Changed[], equal: Name[], invalid: {file: string, reason: string, fault: string}[],
 *   unrecognized: string[], token: string, changeSets: {skip: number, overwrite: number},
 *   syntax?: {malformed: Malformed[], unchecked: number}, warnings?: Malformed[]}} Preview
 * @typedef {'different' | 'onlyHere' | 'onlyThere' | 'equal'} State
 * @typedef {Name & {id?: string, state: State, differences: string[]}} Compared
 * @typedef {Record<State, number> & {entries: Page<Compared>, notCompared?: number}} Comparison
 * @typedef {{rows: (Name & {keys?: {key: string, here?: string, there?: string}[], omitted: number})[],
 *   cursor?: string}} KeyComparison
 * @typedef {{
 *   'admin/core/namespace': {namespaceShowName: string, namespaceDesc?: string},
 *   'admin/core/namespace/visible': Namespace[],
 *   'admin/cs/config/list': Page<Row>,
 *   'admin/cs/config/batches': Batch[],
 *   'admin/cs/config/compare': Comparison,
 *   'admin/cs/config/compare/keys': KeyComparison,
 *   'admin/cs/config/changes/limits': {entries: number},
 *   'admin/cs/history/undo': {entries: (Name & {action: string})[]},
 * }} Responses
 */

export {};
