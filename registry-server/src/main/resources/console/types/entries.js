// The responses about many configuration entries, for the type checker.
/** @import {Page} from '../types.js' */
/** @import {Entry} from './entry.js' */

/**
 * @typedef {{namespaceId: string, name: string, description: string, created: boolean, wholeServices: boolean,
 *   wholeConfiguration: boolean, services?: number, instances?: number, entries?: number}} Namespace
 * @typedef {{
 *   'admin/core/namespace/visible': Namespace[],
 *   'admin/cs/config/list': Page<Omit<Entry, 'content'>>,
 * }} Responses
 */

export {};
