// Asks the server to make a rollback reach Nacos clients whose refresh has failed. That may take it two writes.
/** @import {Call} from '../types.js' */
/** @import {Entry, Key} from '../types/entry.js' */
import {html, nothing} from '../lit.js';
import {t} from '../text.js';
import {ABSENT, followListeners, outcomesOf, readEntry, republish} from './editor.js';

/** @param {Call} call @returns {Call} */
export const healing = call => ({...call, params: {...call.params, heal: 'always'}});

/** @param {Key} key */
export function hasNacosListeners(key) {
  const outcomes = outcomesOf(followListeners(key).data, key.grayName);
  return Boolean(outcomes?.retryingClients || outcomes?.undecidedClients);
}

/** @param {Key} key */
export const healingHint = key => (hasNacosListeners(key) ? html`<p>${t('twoWrites')}</p>` : nothing);

/** Writes an entry as it was, if it still has the text that replaced it. @param {Entry} before @param {string} text */
export async function undoChange(before, text) {
  const {data} = await readEntry(before);
  return healing(republish(before, data?.content === text ? data.md5 : ABSENT));
}
