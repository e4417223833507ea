// Unsaved edits. They stay in this tab through navigation and logins, and closing or reloading it asks first.
// They may hold secrets, so they never go into the browser's storage.
/** @import {Entry, Key} from '../types/entry.js' */
import {session} from '../session.js';
import {dataKeyOf} from './editor.js';

/**
 * @typedef {{content: string, type: string, desc: string, configTags: string, appName: string,
 *   encryptedDataKey: string}} Values
 * @typedef {{id: string, owner?: string, key: Key, base: Entry | null, values: Values, message?: string}} Draft
 *   The base is what a save will replace. The type of a new entry is empty while it follows the extension.
 */

/** @type {Set<Draft>} */
const drafts = new Set();

/** @param {Key} key */
const idOf = ({namespaceId, groupName, dataId, grayName}) => JSON.stringify([namespaceId, groupName, dataId, grayName]);

/** @param {Partial<Values> | null} entry @returns {Values} */
function valuesOf(entry) {
  const {content = '', type = '', desc = '', configTags = '', appName = ''} = entry ?? {};
  return {content, type, desc, configTags, appName, encryptedDataKey: dataKeyOf(entry ?? {})};
}

/**
 * Returns values as the server would store them. A Chinese comma separates the tags that people type, but may be part of a stored one.
 * @param {Values} values @param {Partial<Values> | null} entry @returns {Values}
 */
export function tidy(values, entry) {
  const comma = values.configTags === entry?.configTags ? ',' : /[,，]/;
  const tags = new Set(values.configTags.split(comma).map(tag => tag.trim()));
  const configTags = [...tags].filter(Boolean).join(',');
  return {...values, appName: values.appName.trim(), desc: values.desc.trim(), configTags};
}

/** Returns those values that differ from an entry's. @param {Values} values @param {Partial<Values> | null} entry @returns {Partial<Values>} */
export function edits(values, entry) {
  const stored = tidy(valuesOf(entry), entry);
  return Object.fromEntries(
    Object.entries(tidy(values, entry)).filter(([name, value]) => Reflect.get(stored, name) !== value),
  );
}

/** @param {Values} values @param {Partial<Values> | null} entry */
export const matches = (values, entry) => Object.keys(edits(values, entry)).length === 0;

/** @param {Draft | undefined} draft */
export const isEdited = draft => draft !== undefined && !matches(draft.values, draft.base);

/** @param {Key} key */
const draftsOf = key => [...drafts].filter(draft => draft.id === idOf(key));

/** @param {Draft} draft */
const isOwn = draft => draft.owner === session.user?.username;

/** Another user of this tab does not get to see a draft. @param {Key} key */
export const findDraft = key => draftsOf(key).find(isOwn);

/** Returns the users who have left edits of an entry in this tab. @param {Key} key */
export const otherEditors = key =>
  draftsOf(key).flatMap(draft => (draft.owner && !isOwn(draft) && isEdited(draft) ? [draft.owner] : []));

/** @param {Key} key @param {Entry | null} base @returns {Draft} */
export function startDraft(key, base) {
  const draft = {id: idOf(key), owner: session.user?.username, key: {...key}, base, values: valuesOf(base)};
  drafts.add(draft);
  return draft;
}

/** @param {Draft} draft */
export const dropDraft = draft => drafts.delete(draft);

/** Applies the edits to what somebody else has stored. What only they changed stays theirs. @param {Pick<Draft, 'base' | 'values'>} draft @param {Entry | null} theirs @returns {Values} */
export function merged({base, values}, theirs) {
  if (!theirs) return values;
  const mine = edits(values, base);
  // Only its own key decrypts a text.
  const {encryptedDataKey} = 'content' in mine ? values : valuesOf(theirs);
  return {...valuesOf(theirs), ...mine, encryptedDataKey};
}

/** Lets a draft replace what somebody else has stored. @param {Draft} draft @param {Entry | null} theirs */
export function rebase(draft, theirs) {
  draft.values = merged(draft, theirs);
  draft.base = theirs;
}

/** Takes from a draft what it has only from its base. @param {Draft} draft */
export function detach(draft) {
  draft.values = {...valuesOf(null), ...edits(draft.values, draft.base), content: draft.values.content};
  draft.base = null;
}

// Edits from before a login belong to the user who logs in.
addEventListener('session', () => drafts.forEach(draft => (draft.owner ??= session.user?.username)));
// The login screen asks with `beforesignin` whether it may leave the page.
for (const leaving of ['beforeunload', 'beforesignin'])
  addEventListener(leaving, event => [...drafts].some(isEdited) && event.preventDefault());
