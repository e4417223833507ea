// What the screens about one configuration entry share.
/** @import {Result} from '../types.js' */
/** @import {Entry, Key, Listener, Listeners} from '../types/entry.js' */
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {connection, once, repeatCalls, watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {chosenNamespace, link, redraw, route} from '../route.js';
import {t} from '../text.js';
import {notice, tabs} from '../ui.js';
import {nameOf} from './applications.js';

const PATH = 'admin/cs/config';
/** Matches no text, so the write succeeds only if the release does not exist. */
export const ABSENT = '0';
const LISTENERS_NAMED = 6;
const CATCH_UP_MILLIS = 2_000;

/** A response whose text is not the one that the stream names. @type {{result: Result<Entry>, timer: number} | undefined} */
let outdated;

/** @param {Partial<Entry>} entry */
export const entryKey = ({namespaceId, groupName, dataId}) => ({namespaceId, groupName, dataId});

/** @param {string} action @param {Partial<Entry>} entry */
export function configPermission(action, {namespaceId, groupName = '*', dataId = '*'}) {
  return t('permissionOn', action, `${namespaceId}:${groupName}:config/${dataId}`);
}

/** @returns {Key} */
export function chosenEntry() {
  const {groupName = 'DEFAULT_GROUP', dataId = ''} = route().params;
  return {namespaceId: chosenNamespace(), groupName, dataId};
}

/** @param {Key} key */
export const place = ({namespaceId, groupName}) => `${namespaceName(namespaceId)} / ${groupName}`;

/** Names an entry in a dialog, which covers the heading. @param {Key} key */
export const fullName = key => `${place(key)} / ${key.dataId}`;

/** Names an entry in a sentence. @param {Key} key */
export const mention = key => t('entryIn', key.dataId, namespaceName(key.namespaceId));

/** The reason for a change, which its version keeps. */
export const messageField = (value = '') => ({
  name: 'message',
  value,
  label: t('changeMessage'),
  placeholder: t('changeMessageHint'),
  optional: true,
});

/** The key to send with an entry's text. A decrypted one goes without, and is encrypted again. @param {Partial<Entry>} entry */
export const dataKeyOf = ({decrypted, encryptedDataKey = ''}) => (decrypted ? '' : encryptedDataKey);

/** An edit would ruin such a text. @param {Partial<Entry>} entry */
export const isCiphertext = entry => Boolean(dataKeyOf(entry));

/** The breadcrumbs up to the list, or up to an entry. @param {Key} [key] @returns {[string, string][]} */
export function trailTo(key) {
  /** @type {[string, string]} */
  const list = [t('configuration'), link('configuration')];
  return key ? [list, [key.dataId, link('entry', key)]] : [list];
}

/** @param {Result<Entry>} result @returns {Result<Entry | null>} */
const orAbsent = result => (result.failure?.status === 404 ? {data: null} : result);

/** Returns null as the data of an absent entry. @param {Key} key */
export const readEntry = async key => orAbsent(await get(PATH, entryKey(key)));

/** The response also names the entry's gray releases. @param {Key} key */
export const followListeners = key =>
  watch('admin/cs/config/listeners', {...entryKey(key), states: true, claims: true});

/** Follows an entry and its listeners. The text may be too long for the stream, so it is fetched again after each write. @param {Key} key */
export function followEntry(key) {
  const listeners = followListeners(key);
  const result = once(PATH, key, {version: listeners.data?.entryId});
  const entry = orAbsent(result);
  const streaming = listeners.data && !document.hidden && !connection.paused;
  readAgain(
    streaming && entry.data !== undefined && (entry.data?.md5 ?? '') !== listeners.data?.md5 ? result : undefined,
  );
  return {listeners, entry};
}

/** Behind a load balancer, a read may reach a member that does not have the write yet. @param {Result<Entry> | undefined} result */
function readAgain(result) {
  if (result === outdated?.result) return;
  clearTimeout(outdated?.timer);
  function repeat() {
    repeatCalls(PATH, 'admin/cs/history/list');
    redraw();
  }
  outdated = result && {result, timer: setTimeout(repeat, CATCH_UP_MILLIS)};
}

/** Changes with all that a write replaces. A new text leaves the rule of a release alone. @param {Entry | null} [entry] */
export const stateOf = entry => (entry ? `${entry.md5} ${entry.grayName ? '' : entry.modifyTime}` : '');

/** For a write that is derived from the base text, but does not replace it. @param {Key} key @param {Entry | null} seen */
export function guard(key, seen) {
  async function read() {
    const {data, failure} = await readEntry(key);
    return {data: stateOf(data), failure};
  }
  return {seen: stateOf(seen), read};
}

/** The listeners to which the text of a release is due, or without a name the plain one. @param {Listeners | undefined} data */
export function shareOf(data, grayName = '') {
  const all = data?.shares ?? [{grayName: '', total: data?.listeners.totalCount ?? 0, behind: data?.behind ?? 0}];
  return all.find(share => share.grayName === grayName) ?? {total: 0, behind: 0};
}

/** What they have made of that text. @param {Listeners | undefined} data */
export const outcomesOf = (data, grayName = '') => data?.outcomes?.find(each => each.grayName === grayName);

/** Uses the address that the client declares, as the rules of gray releases do. @param {Listener} row */
export const listenerName = row => `${nameOf(row)} ${row.clientIp || row.ip}`.trim();

/** Names the first of `total` listeners. @param {Listener[]} rows @param {number} total */
export function named(rows, total) {
  const shown = rows.slice(0, LISTENERS_NAMED);
  return html`${shown.map(row => html`<span class="tag">${listenerName(row)}</span>`)}
  ${shown.length && total > shown.length ? t('andMore', total - shown.length) : ''}`;
}

/** Warns that a write of the plain text will not reach everybody. @param {Key} key @param {string} [ending] A release that it ends. */
export function leftOut(key, ending) {
  const {data} = followListeners(key);
  const names = data?.releases?.map(release => release.grayName).filter(name => name !== ending) ?? [];
  const total = names.reduce((sum, name) => sum + shareOf(data, name).total, 0);
  return names.length ? notice('warn', t('gray.leavesOut', names.join(', '), total)) : nothing;
}

/** Names those whom a write of the plain text will reach. @param {Key} key @param {string} [ending] See `leftOut`. */
export const audience = (key, ending) => [leftOut(key, ending), recipients(key, false)];

/** @param {Key} key @param {boolean} all Also those in gray releases. */
export function recipients(key, all) {
  const {data, failure, unreachable} = followListeners(key);
  if (!data) return html`<p>${t(failure ? 'listenersUnknown' : 'loading')}</p>`;
  const {totalCount, pageItems} = data.listeners;
  const total = all ? totalCount : shareOf(data).total;
  return html`<p>
    ${totalCount ? t('listenersReached', total) : t('noListeners')}
    ${named(
      pageItems.filter(row => all || !row.grayName),
      total,
    )}
    ${unreachable && t('unreachable', unreachable.join(', '))} ${t('readersAtStart')}
  </p>`;
}

/** @param {Key} key */
export const entryTabs = key =>
  tabs(
    [
      [t('entryOverview'), link('entry', key)],
      [t('versions'), link('versions', key)],
    ],
    link(route().screen, key),
  );
