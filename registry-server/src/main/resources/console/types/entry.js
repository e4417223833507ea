// The responses about one configuration entry, for the type checker.
/** @import {Page} from '../types.js' */

/**
 * @typedef {{namespaceId: string, groupName: string, dataId: string, type: string, md5: string, appName: string,
 *   id: string, encryptedDataKey: string, modifyTime: number, content: string}} Entry
 * @typedef {{
 *   'admin/cs/config': Entry,
 *   'admin/cs/config/listeners': {entryId: string, behind: number,
 *     listeners: Page<{ip: string, application: string, protocol: string, member: string, current: boolean}>},
 * }} Responses
 */

export {};
