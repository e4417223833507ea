// Errors as sentences. The server names the kind of an error and its values; its message is only ever a detail.
/** @import {Failure} from './types.js' */
import {t, term} from './text.js';

/**
 * Reads a fault of the server, such as "user-exists?name=rita". Further faults may follow after blanks.
 * @param {string} fault @returns {Pick<Failure, 'kind' | 'values' | 'further'>}
 */
export function readFault(fault) {
  const [first = '', ...further] = fault.split(' ');
  const [kind, values] = first.split('?');
  return {kind, values: Object.fromEntries(new URLSearchParams(values)), further};
}

/** A member of a later version may name an unknown kind. @param {Omit<Failure, 'status'>} failure */
export function sentence(failure) {
  const all = [failure, ...(failure.further ?? []).map(readFault)];
  const texts = all.map(({kind}) => term('error', kind, t('error.other')));
  const filled = texts.map((text, index) =>
    text
      .replace(/ ?\{detail\}/, '')
      .replace(/\{(\w+)\}/g, (_, name) => term(`error-${name}`, all[index]?.values?.[name])),
  );
  return joined([...filled, texts.some(text => text.includes('{detail}')) && detail(failure.message)]);
}

/** Words a warning or an error inside a response. @param {string | undefined} fault @param {string} [message] */
export const explain = (fault, message) => (fault ? sentence({...readFault(fault), message}) : detail(message));

/** Marks the server's own words. @param {string} [message] */
export const detail = message => (message ? t('errorDetail', message.trim()) : '');

/** Chinese has no space between sentences. @param {(string | false | undefined)[]} sentences */
export const joined = sentences => sentences.filter(Boolean).join(t('betweenSentences'));
