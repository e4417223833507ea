// Recorded changes of configuration entries: who made them, what they changed, and how to take them back.
/** @import {Result} from '../types.js' */
/** @import {Change, Details, Entry, Key} from '../types/entry.js' */
import {propose} from '../action.js';
import {joined, plainExplanation} from '../errors.js';
import {html, nothing} from '../lit.js';
import {once, watch} from '../live.js';
import {link} from '../route.js';
import {t, term} from '../text.js';
import {loaded} from '../ui.js';
import {changeEntry, undoing} from './change-sets.js';
import {sideBySide} from './diff.js';
import {audience, configPermission, entryKey, fullName, mention, messageField, readEntry, stateOf} from './editor.js';
import {healing, healingHint} from './rollback.js';

/** @typedef {Details & {content: string, appName: string, encryptedDataKey?: string}} Text */

const DETAILS = /** @type {const} */ ([
  ['type', 'type'],
  ['desc', 'description'],
  ['configTags', 'tags'],
  ['appName', 'application'],
]);

/** The latest changes may be those of other texts of the entry. */
const CHANGES_SEARCHED = 20;

/** Those of the base text, or of the release that the key names. The newest first. @param {Key} key */
export const lastChanges = key =>
  watch('admin/cs/history/list', {...entryKey(key), pageSize: CHANGES_SEARCHED}).data?.pageItems.filter(
    each => (each.grayName ?? '') === (key.grayName ?? ''),
  ) ?? [];

/** The change that has left a text as it is, or absent, if that is recorded. @param {Key} key @param {Entry | null} entry */
export function changeTo(key, entry) {
  const latest = lastChanges(key).at(0);
  return (entry ? latest?.modifyTime === entry.modifyTime : latest?.opType.startsWith('D')) ? latest : undefined;
}

/** Puts the user's action before what it did to the text. @param {Change | undefined} change @param {unknown} effect */
export const deed = (change, effect) =>
  change?.action ? html`<strong>${term('versionAction', change.action)}</strong> · ${effect}` : effect;

/** @param {Change} change */
export const author = ({srcUser, srcIp}) => html`${srcUser ?? t('anonymous')}<small class="address">${srcIp}</small>`;

/** Translates what the server has written into it. @param {Change} [change] */
export const messageOf = change =>
  change?.note ? joined([plainExplanation(change.note.fault), change.note.text]) : change?.message;

/** @param {Change} [change] */
export function reason(change) {
  const text = messageOf(change);
  return text ? html`<div class="change-message">${text}</div>` : nothing;
}

/** Reads the text that a change holds. @param {Key} key @param {string} nid @returns {Result<Text>} */
export function heldText(key, nid) {
  const {data, failure} = once('admin/cs/history', {...entryKey(key), nid});
  if (!data) return {failure};
  const {c_desc: desc, config_tags: configTags} = JSON.parse(data.extInfo);
  const {content, type, appName, encryptedDataKey} = data;
  return {data: {content, type, appName, encryptedDataKey, desc, configTags}};
}

/**
 * Compares the details and texts of two entries; null stands for an absent one.
 * @param {{dataId: string}} key @param {Text | null} before @param {Text | null} after @param {string} beforeLabel @param {string} afterLabel
 * @param {Set<number>} [picked] See `sideBySide`.
 */
export function comparison({dataId}, before, after, beforeLabel, afterLabel, picked) {
  /** @param {string | undefined} value */
  const shown = value => value || t('notSet');
  const details = DETAILS.map(([name, label]) =>
    !before || !after || (before[name] ?? '') === (after[name] ?? '')
      ? nothing
      : html`<p class="detail">${t(label)} <del>${shown(before[name])}</del> → <ins>${shown(after[name])}</ins></p>`,
  );
  return [details, sideBySide(dataId, before?.content ?? '', after?.content ?? '', {beforeLabel, afterLabel, picked})];
}

/** Stores the text of a change again. @param {Key} key @param {string} nid @param {Entry | null} present */
export function rollBack(key, nid, present) {
  propose({
    ...undoing(() => key.namespaceId),
    title: () => t(present ? 'rollBack' : 'restoreEntry'),
    subject: fullName(key),
    fields: [messageField()],
    need: configPermission('operate', key),
    ready: () => Boolean(heldText(key, nid).data),
    effect: () => [
      loaded(
        heldText(key, nid),
        text => comparison(key, present, text, t(present ? 'storedText' : 'absentEntry'), t('afterwards')),
        configPermission('discover', key),
      ),
      audience(key),
      healingHint(key),
    ],
    calls: ({message}) => healing(changeEntry(key, present, {nid}, {message})),
    async reread() {
      const {data} = await readEntry(key);
      if (data === undefined || stateOf(data) === stateOf(present)) return undefined;
      present = data;
      return [key];
    },
    report: () => t(present ? 'textRestored' : 'entriesRestored', mention(key)),
    next: () => link('entry', entryKey(key)),
  });
}
