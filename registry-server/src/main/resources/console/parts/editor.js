// Changes of configuration entries. Writes are compare-and-set, so they never overwrite an unseen text.
/** @import {Call, Params} from '../types.js' */
/** @import {Entry} from '../types/entry.js' */
/** @import {Field} from '../action.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {t} from '../text.js';
import {sideBySide} from './diff.js';

const PATH = 'admin/cs/config';
const TYPES = ['text', 'yaml', 'properties', 'json', 'xml', 'html', 'toml'];
/** Matches no text, so the write succeeds only if the entry does not exist. */
const ABSENT = '0';

/** @param {Partial<Entry>} entry */
export const entryKey = ({namespaceId, groupName, dataId}) => ({namespaceId, groupName, dataId});

/** @param {string} action @param {Partial<Entry>} entry */
export function configPermission(action, {namespaceId, groupName = '*', dataId = '*'}) {
  return t('permissionOn', action, `${namespaceId}:${groupName}:config/${dataId}`);
}

/** @returns {Field[]} */
function textFields(type = 'yaml', content = '') {
  return [
    {name: 'type', label: t('type'), value: type, options: [...new Set([...TYPES, type])].map(each => [each, each])},
    {name: 'content', label: t('text'), type: 'textarea', value: content},
  ];
}

/** @param {Partial<Entry>} entry @param {Params} changes @returns {Call} */
function publish(entry, changes) {
  const {type, appName, encryptedDataKey, content} = entry;
  return {
    method: 'POST',
    path: PATH,
    params: {...entryKey(entry), type, appName, encryptedDataKey, content, ...changes},
  };
}

/** The server's comparison accepts any MD5 for a removed entry, and a removal compares nothing. @param {Entry} entry */
function guard(entry) {
  async function read() {
    const {data, failure} = await get(PATH, entryKey(entry));
    return failure?.status === 404 ? {} : {data: data?.id, failure};
  }
  return {seen: entry.id, read};
}

/** @param {string} namespaceId */
export function createEntry(namespaceId) {
  propose({
    title: t('create'),
    need: configPermission('operate', {namespaceId}),
    fields: [
      {name: 'dataId', label: t('dataId')},
      {name: 'groupName', label: t('group'), value: 'DEFAULT_GROUP'},
      ...textFields(),
    ],
    effect: () => t('createEntryEffect', namespaceId),
    calls: values => publish({namespaceId}, {...values, casMd5: ABSENT}),
  });
}

/** @param {Entry} entry */
export function editEntry(entry) {
  // A text area turns CRLF into LF.
  const text = (edited = '') =>
    edited !== entry.content && entry.content.includes('\r\n') ? edited.replace(/\r?\n/g, '\r\n') : edited;
  propose({
    title: t('save'),
    subject: entry.dataId,
    need: configPermission('operate', entry),
    fields: textFields(entry.type, entry.content),
    guard: guard(entry),
    effect: ({content}) => [
      t('saveEntryEffect'),
      sideBySide(entry.content, text(content), {beforeLabel: t('storedText'), afterLabel: t('yourText')}),
    ],
    calls: ({type, content}) => publish(entry, {type, content: text(content), casMd5: entry.md5}),
    undo: async ({content}) => {
      const {data} = await get(PATH, entryKey(entry));
      return publish(entry, {casMd5: data?.content === text(content) ? data.md5 : ABSENT});
    },
  });
}

/** @param {Entry} entry */
export function removeEntry(entry) {
  propose({
    title: t('remove'),
    subject: entry.dataId,
    need: configPermission('operate', entry),
    dangerous: true,
    guard: guard(entry),
    effect: () => t('removeEntryEffect'),
    calls: () => ({method: 'DELETE', path: PATH, params: entryKey(entry)}),
    undo: () => publish(entry, {casMd5: ABSENT}),
  });
}
