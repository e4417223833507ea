// Asks the server to make a rollback reach Nacos clients whose refresh has failed.
/** @import {Call} from '../types.js' */
/** @import {Key} from '../types/entry.js' */
import {html, nothing} from '../lit.js';
import {t} from '../text.js';
import {followListeners, outcomesOf} from './editor.js';

/** @param {Call} call @returns {Call} */
export const healing = call => ({...call, params: {...call.params, heal: 'always'}});

/** @param {Key} key */
export function hasNacosListeners(key) {
  const outcomes = outcomesOf(followListeners(key).data, key.grayName);
  return Boolean(outcomes?.retryingClients || outcomes?.undecidedClients);
}

/** @param {Key} key */
export const healingHint = key => (hasNacosListeners(key) ? html`<p>${t('forcedRefresh')}</p>` : nothing);
