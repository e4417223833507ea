// The responses about one configuration entry and its versions, for the type checker.
/** @import {Page} from '../types.js' */

/**
 * @typedef {{namespaceId: string, groupName: string, dataId: string, grayName?: string}} Key With a `grayName`, it
 *   names that release of the entry.
 * @typedef {{type: string, desc?: string, configTags?: string}} Details
 * @typedef {Key & Details & {md5: string, appName: string, id: string, encryptedDataKey: string, modifyTime: number,
 *   content: string, decrypted?: true}} Entry
 * @typedef {{addresses?: string, labels?: string, percent?: number}} Rule It has one of them.
 * @typedef {Rule & {grayName: string, modifyTime: number}} Release
 * @typedef {Entry & Release & {createTime: number, hasPlainText: boolean, replacesEdit?: true}} GrayText
 * @typedef {{ip: string, application: string, protocol: string, member: string, md5: string, current: boolean, grayName?: string,
 *   clientIp?: string, labels?: Record<string, string>, inferredApplication?: string, state?: string,
 *   reason?: string}} Listener
 * @typedef {{grayName: string, states: Record<string, number>, retryingClients: number, undecidedClients: number}} Outcomes
 * @typedef {{entryId: string, md5: string, behind: number, listeners: Page<Listener>,
 *   shares?: {grayName: string, total: number, behind: number}[], releases?: Release[], outcomes?: Outcomes[]}} Listeners
 * @typedef {Key & {id: string, opType: string, md5: string, type: string, appName: string, extInfo: string,
 *   srcUser: string | null, srcIp: string, modifyTime: number, message?: string, changeSetId?: string,
 *   changeSetEntries?: number, action?: string, note?: {fault: string, text: string}}} Change
 *   It holds the first text of an entry, or the text that it has replaced.
 * @typedef {{line: number, column: number, message: string, fault?: string}} Finding
 * @typedef {Finding & {valid: boolean, warnings?: Finding[]}} Verdict
 * @typedef {{groupName: string, dataId: string, action: 'restore' | 'change' | 'delete' | 'unknown', nid?: string,
 *   currentMd5?: string}} RewindStep
 * @typedef {{namespaceId: string, atMillis: number, token: string, complete: boolean, deletionsKnown: boolean,
 *   restoreCount: number, changeCount: number, deleteCount: number, unknownCount: number, grayCount?: number,
 *   entries: Page<RewindStep>}} Rewind
 * @typedef {{
 *   'admin/cs/config': Entry,
 *   'admin/cs/config/listeners': Listeners,
 *   'admin/cs/config/gray': GrayText | GrayText[],
 *   'admin/cs/config/gray/list': Page<Omit<GrayText, 'content'>>,
 *   'admin/cs/history': Change & {content: string, encryptedDataKey: string},
 *   'admin/cs/history/list': Page<Change>,
 *   'admin/cs/history/changeSet': Page<Change>,
 *   'admin/cs/history/deleted': Page<Change>,
 *   'admin/cs/history/rewind': Rewind,
 * }} Responses
 */

export {};
