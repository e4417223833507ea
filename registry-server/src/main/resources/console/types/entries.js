// The responses about many configuration entries, for the type checker.
/** @import {Page} from '../types.js' */
/** @import {Entry} from './entry.js' */

/**
 * @typedef {{
 *   'admin/cs/config/list': Page<Omit<Entry, 'content'>>,
 * }} Responses
 */

export {};
