// Errors as sentences. The server names the kind of an error and its values; its message is only ever a detail.
/** @import {Failure} from './types.js' */
import {html} from './lit.js';
import {language, t, term} from './text.js';

/**
 * Reads a fault of the server, such as "user-exists?name=rita". Further faults may follow after blanks.
 * @param {string} fault @returns {Pick<Failure, 'kind' | 'values' | 'further'>}
 */
export function readFault(fault) {
  const [first = '', ...further] = fault.split(' ');
  const [kind, values] = first.split('?');
  return {kind, values: Object.fromEntries(new URLSearchParams(values)), further};
}

/**
 * Returns our sentences, and the server's own words if these add to them. A member of a later version may name an unknown
 * kind.
 * @param {Omit<Failure, 'status'>} failure
 */
function wording(failure) {
  const all = [failure, ...(failure.further ?? []).map(readFault)];
  const texts = all.map(({kind}) => term('error', kind, t('error.other')));
  const filled = texts.map((text, index) =>
    text
      .replace(/ ?\{detail\}/, '')
      .replace(/\{(\w+)\}/g, (_, name) => term(`error-${name}`, all[index]?.values?.[name])),
  );
  return {text: joined(filled), original: texts.some(text => text.includes('{detail}')) ? failure.message : undefined};
}

/** Renders a failure. @param {Omit<Failure, 'status'>} failure @param {(text: string) => string} [frame] */
export function sentence(failure, frame = text => text) {
  const {text, original} = wording(failure);
  return original && folds() ? html`<div>${frame(text)}${detail(original)}</div>` : frame(plainSentence(failure));
}

/** The same as a text, which has no room for what is folded. @param {Omit<Failure, 'status'>} failure */
export function plainSentence(failure) {
  const {text, original} = wording(failure);
  return joined([text, !folds() && quoted(original)]);
}

/**
 * Renders a warning or an error inside a response.
 * @param {string | undefined} fault @param {string} [message] @param {(text: string) => string} [frame]
 */
export const explain = (fault, message, frame = text => text) =>
  fault ? sentence({...readFault(fault), message}, frame) : [frame(''), detail(message)];

/** The same as a text. @param {string | undefined} fault @param {string} [message] */
export const plainExplanation = (fault, message) =>
  fault ? plainSentence({...readFault(fault), message}) : quoted(message);

/** The server speaks English, so readers of another language see its words only on request. */
export const folds = () => language !== 'en';

/** @param {string} [message] */
export const quoted = message => (message ? t('errorDetail', message.trim()) : '');

/** Renders the server's own words. @param {string} [message] @returns {any} A text or a template. */
export const detail = message =>
  message && folds()
    ? html`<details class="original">
        <summary>${t('serversWords')}</summary>
        <span lang="en">${message.trim()}</span>
      </details>`
    : quoted(message);

/** Chinese has no space between sentences. @param {(string | false | undefined)[]} sentences */
export const joined = sentences => sentences.filter(Boolean).join(t('betweenSentences'));
