// What the screens about one configuration entry share. Writes are compare-and-set, so they never overwrite an unseen text.
/** @import {Call, Params, Result} from '../types.js' */
/** @import {Entry, Key} from '../types/entry.js' */
import {get} from '../api.js';
import {html} from '../lit.js';
import {connection, once, repeatCalls, watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {chosenNamespace, link, redraw, route} from '../route.js';
import {t} from '../text.js';
import {tabs} from '../ui.js';

const PATH = 'admin/cs/config';
/** Matches no text, so the write succeeds only if the entry does not exist. */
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

/** The reason for a change, which its version keeps. */
export const messageField = () => ({
  name: 'message',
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

/** Follows an entry and its listeners. The text may be too long for the stream, so it is fetched again after each write. @param {Key} key */
export function followEntry(key) {
  const listeners = watch('admin/cs/config/listeners', key);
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

/** @param {Key} key @param {Params} params @returns {Call} */
export const publish = (key, params) => ({method: 'POST', path: PATH, params: {...entryKey(key), ...params}});

/** Writes an entry as it was. @param {Entry} entry @param {string} casMd5 */
export function republish(entry, casMd5) {
  const {type, appName, content, desc = null, configTags = null} = entry;
  return publish(entry, {type, appName, encryptedDataKey: dataKeyOf(entry), content, desc, configTags, casMd5});
}

/** All that a write replaces. @param {Entry | null} [entry] */
export const stateOf = entry =>
  entry
    ? JSON.stringify([entry.md5, entry.type, entry.desc, entry.configTags, entry.appName, entry.encryptedDataKey])
    : '';

/**
 * The server compares only texts, and a publication accepts any MD5 for a removed entry.
 * @param {Key} key @param {Entry | null} seen
 */
export function guard(key, seen) {
  async function read() {
    const {data, failure} = await readEntry(key);
    return {data: stateOf(data), failure};
  }
  return {seen: stateOf(seen), read};
}

/** Names those whom a write will reach. @param {Key} key */
export function audience(key) {
  const {data, failure, unreachable} = watch('admin/cs/config/listeners', entryKey(key));
  if (!data) return html`<p>${t(failure ? 'listenersUnknown' : 'loading')}</p>`;
  const {totalCount, pageItems} = data.listeners;
  const named = pageItems.slice(0, LISTENERS_NAMED);
  return html`<p>
    ${totalCount ? t('listenersReached', totalCount) : t('noListeners')}
    ${named.map(({application, ip}) => html`<span class="tag">${application} ${ip}</span>`)}
    ${totalCount > named.length ? t('andMore', totalCount - named.length) : ''}
    ${unreachable && t('unreachable', unreachable.join(', '))}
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
