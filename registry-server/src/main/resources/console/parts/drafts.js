// Unsaved edits. They stay in this tab through navigation, logins and reloads, and closing it asks first.
/** @import {Entry, Key} from '../types/entry.js' */
import {session} from '../session.js';

/**
 * @typedef {{content: string, type: string, desc: string, configTags: string, appName: string,
 *   encryptedDataKey: string}} Values
 * @typedef {{id: string, key: Key, base: Entry | null, values: Values}} Draft The base is what a save will replace.
 *   The type of a new entry is empty while it follows the extension.
 */

const STORAGE = 'registry.drafts';

/** @type {Map<string, Draft>} */
const drafts = new Map(JSON.parse(sessionStorage.getItem(STORAGE) ?? '[]'));
sessionStorage.removeItem(STORAGE);

/** Another user of this tab does not get to see a draft. @param {Key} key */
const idOf = ({namespaceId, groupName, dataId}) =>
  JSON.stringify([session.user?.username, namespaceId, groupName, dataId]);

/** @param {Partial<Values> | null} entry @returns {Values} */
function valuesOf(entry) {
  const {content = '', type = '', desc = '', configTags = '', appName = '', encryptedDataKey = ''} = entry ?? {};
  return {content, type, desc, configTags, appName, encryptedDataKey};
}

/** Returns values as the server would store them. @param {Values} values @returns {Values} */
export function tidy(values) {
  const tags = new Set(values.configTags.split(',').map(tag => tag.trim()));
  return {...values, desc: values.desc.trim(), configTags: [...tags].filter(Boolean).join(',')};
}

/** Returns those values that differ from an entry's. @param {Values} values @param {Entry | null} entry @returns {Partial<Values>} */
export function edits(values, entry) {
  const stored = tidy(valuesOf(entry));
  return Object.fromEntries(
    Object.entries(tidy(values)).filter(([name, value]) => Reflect.get(stored, name) !== value),
  );
}

/** @param {Draft | undefined} draft */
export const isEdited = draft => draft !== undefined && Object.keys(edits(draft.values, draft.base)).length > 0;

/** @param {Key} key */
export const findDraft = key => drafts.get(idOf(key));

/** @param {Key} key @param {Entry | null} base */
export function startDraft(key, base) {
  const draft = {id: idOf(key), key: {...key}, base, values: valuesOf(base)};
  drafts.set(draft.id, draft);
  return draft;
}

/** @param {Draft} draft */
export const dropDraft = draft => drafts.get(draft.id) === draft && drafts.delete(draft.id);

/** Lets a draft replace what somebody else has stored. Details that only they changed stay theirs. @param {Draft} draft @param {Entry | null} theirs */
export function rebase(draft, theirs) {
  if (theirs) draft.values = {...valuesOf(theirs), ...edits(draft.values, draft.base), content: draft.values.content};
  draft.base = theirs;
}

const unsaved = () => [...drafts].filter(([, draft]) => isEdited(draft));

addEventListener('beforeunload', event => unsaved().length > 0 && event.preventDefault());
addEventListener('pagehide', () => {
  try {
    sessionStorage.setItem(STORAGE, JSON.stringify(unsaved()));
  } catch (error) {
    console.info('unsaved edits do not fit into the storage of the tab', error);
  }
});
