// Asks the server to make a rollback reach Nacos clients whose refresh has failed. That may take it two writes.
/** @import {Call, Result} from '../types.js' */
/** @import {Entry, Key} from '../types/entry.js' */
import {html, nothing} from '../lit.js';
import {t} from '../text.js';
import {ABSENT, followListeners, outcomesOf, readEntry, republish} from './editor.js';

/** Begins the message of the second write, whose version holds only the text of the first one. */
export const SECOND_WRITE = 'rollback, write 2 of 2';

/** @param {Call} call @returns {Call} */
export const healing = call => ({...call, params: {...call.params, heal: 'always'}});

/** @param {Key} key */
export function hasNacosListeners(key) {
  const outcomes = outcomesOf(followListeners(key).data, key.grayName);
  return Boolean(outcomes?.retryingClients || outcomes?.undecidedClients);
}

/** @param {Key} key */
export const healingHint = key => (hasNacosListeners(key) ? html`<p>${t('twoWrites')}</p>` : nothing);

/** @param {Result<{warning?: string}>} result */
export const healingReport = ({data}) => data?.warning && t('perhapsNotHealed', data.warning);

/** Writes an entry as it was, if it still has the text that replaced it. @param {Entry} before @param {string} text */
export async function undoChange(before, text) {
  const {data} = await readEntry(before);
  return healing(republish(before, data?.content === text ? data.md5 : ABSENT));
}
