// Every write of a base text is a change set. It holds only if its entries are as the user saw them, and its id undoes it.
/** @import {Call, Params, Result} from '../types.js' */
/** @import {Key} from '../types/entry.js' */
/** @import {Row} from '../types/entries.js' */
/** @import {Action} from '../action.js' */
import {nothing} from '../lit.js';
import {once} from '../live.js';
import {t} from '../text.js';
import {notice} from '../ui.js';

/** @param {Key} key @param {Partial<Row> | null} seen Null for an absent entry. @param {Params} change What it omits stays. */
export const changeOf = ({groupName, dataId}, seen, change) => ({
  groupName,
  dataId,
  expectedMd5: seen?.md5 ?? '',
  expectedModifyTime: seen?.modifyTime,
  ...change,
});

/** @param {string} namespaceId @param {Params[]} entries @param {Params} [params] @returns {Call} */
export const changeSet = (namespaceId, entries, params) => ({
  method: 'POST',
  path: 'admin/cs/config/changes',
  params: {namespaceId, ...params},
  json: {entries},
});

/** See `changeOf`. @param {Key} key @param {Partial<Row> | null} seen @param {Params} change @param {Params} params */
export const changeEntry = (key, seen, change, params) =>
  changeSet(key.namespaceId, [changeOf(key, seen, change)], params);

/** @param {string} namespaceId @param {string} id @param {string} [message] @returns {Call} */
export const undoCall = (namespaceId, id, message) => ({
  method: 'POST',
  path: 'admin/cs/history/undo',
  params: {namespaceId, id, message},
});

/** @param {Result<{id?: string, changeSetId?: string, changeSetIds?: string[]}>} result */
const idsOf = ({data}) => [data?.changeSetIds ?? data?.changeSetId ?? data?.id ?? []].flat();

/**
 * The undo of an action that makes change sets.
 * @param {(values: import('../action.js').Values) => string} namespaceOf
 * @param {() => boolean} [complete] False if the undo would not restore everything.
 * @returns {Pick<Action, 'undo' | 'undoable'>}
 */
export const undoing = (namespaceOf, complete = () => true) => ({
  undoable: result => idsOf(result).length > 0 && complete(),
  undo(values, _, results) {
    const ids = results.flatMap(idsOf).reverse();
    const calls = ids.map(id => undoCall(namespaceOf(values), id));
    // The sets of one action share no entry, so all can be checked before the first is undone.
    return [...calls.slice(1).map(call => ({...call, method: 'GET'})), ...calls];
  },
});

export const setLimits = () => once('admin/cs/config/changes/limits');

/** Says if an action takes several change sets. @param {number} sets */
export const setsNote = sets => (sets > 1 ? notice('warn', t('changeSet.steps', sets)) : nothing);
