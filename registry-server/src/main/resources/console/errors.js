// Errors as sentences. The server names the kind of an error and its values; its message is only ever a detail.
/** @import {Failure} from './types.js' */
import {t, term} from './text.js';

/**
 * Reads a fault of the server, such as "user-exists?name=rita". The fault of its cause may follow after a blank.
 * @param {string} fault @returns {Pick<Failure, 'kind' | 'values' | 'cause'>}
 */
export function readFault(fault) {
  const [first = '', ...causes] = fault.split(' ');
  const [kind, values] = first.split('?');
  return {kind, values: Object.fromEntries(new URLSearchParams(values)), cause: causes.join(' ')};
}

/** A member of a later version may name an unknown kind. @param {Omit<Failure, 'status'>} failure @returns {string} */
export function sentence({kind, values = {}, cause, message}) {
  if (!kind) return message ?? '';
  const text = term('error', kind, t('error.other')).replace(/\{(\w+)\}/g, (_, name) => {
    if (name === 'detail') return message ? t('errorDetail', message.trim()) : '';
    return term(`error-${name}`, values[name]);
  });
  return cause ? t('twoSentences', text.trim(), explain(cause, message)) : text.trim();
}

/** Words an error inside a response. @param {string | undefined} fault @param {string} [message] */
export const explain = (fault, message) => sentence({...readFault(fault || 'other'), message});
