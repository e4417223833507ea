// Metadata as tags, and the field that edits it.
/** @import {Field} from '../action.js' */
import {html, nothing} from '../lit.js';
import {t} from '../text.js';
import {icon} from '../ui.js';

/** @typedef {[key: string, value: string]} Pair */

const SHOWN_MAX = 5;
/** What frameworks add for themselves, which must not crowd out a version or a zone. */
const INTERNAL = /^(preserved|dubbo|management)\./;

/** @param {string} key */
const rank = key => (key === 'application' ? -1 : Number(INTERNAL.test(key)));

/** @param {Record<string, string>} [pairs] */
export function metadata(pairs = {}, shownMax = SHOWN_MAX) {
  const tags = Object.entries(pairs)
    .sort(([a], [b]) => rank(a) - rank(b))
    .map(([key, value]) => html`<code class="tag" title="${key}=${value}"><span>${key}=</span>${value}</code>`);
  if (!tags.length) return nothing;
  const rest = tags.slice(shownMax);
  return html`<div class="shrinking">
    <div class="metadata">
      ${tags.slice(0, shownMax)}
      ${
        rest.length
          ? html`<details>
              <summary>${t('moreKeys', rest.length)}</summary>
              ${rest}
            </details>`
          : nothing
      }
    </div>
  </div>`;
}

/**
 * @param {Record<string, string>} [pairs] @param {Record<string, string>} [fixed] Its keys cannot be removed.
 * @returns {Field} Read its value with `editedMetadata`.
 */
export function metadataField(pairs = {}, fixed = {}) {
  const rows = Object.entries({...fixed, ...pairs});
  return {
    name: 'metadata',
    label: t('metadata'),
    value: JSON.stringify(rows),
    control: (value, set) => editor(JSON.parse(value), Object.keys(fixed).length, next => set(JSON.stringify(next))),
  };
}

/** @param {string} [value] @returns {Record<string, string>} */
export function editedMetadata(value = '[]') {
  return Object.fromEntries(/** @type {Pair[]} */ (JSON.parse(value)).filter(([key]) => key));
}

/** @param {Record<string, string>} [pairs] */
export const metadataParam = (pairs = {}) => (Object.keys(pairs).length ? JSON.stringify(pairs) : '');

/** @param {Pair[]} rows @param {number} fixed How many rows at the start stay. @param {(rows: Pair[]) => void} set */
function editor(rows, fixed, set) {
  /** @param {Event} event @param {Pair[]} next @param {number} [focus] A row, or else the button after them. */
  function change(event, next, focus = -1) {
    const box = /** @type {Element} */ (/** @type {Element} */ (event.target).closest('fieldset'));
    set(next);
    // After the redraw that `set` has queued.
    queueMicrotask(() => {
      const stops = /** @type {NodeListOf<HTMLInputElement>} */ (box.querySelectorAll('.key, .add'));
      next.forEach(([key], at) => {
        const repeated = key && next.findIndex(([other]) => other === key) < at;
        stops[at]?.setCustomValidity(repeated ? t('repeatedKey') : '');
      });
      stops[focus]?.focus();
    });
  }

  /** @param {Pair} pair @param {number} at */
  function row([key, value], at) {
    /** @param {(text: string) => Pair} pair @returns {(event: InputEvent) => unknown} */
    const typed = pair => event =>
      event.isComposing ||
      change(
        event,
        rows.map((each, index) => (index === at ? pair(/** @type {HTMLInputElement} */ (event.target).value) : each)),
      );
    const [typedKey, typedValue] = [typed(text => [text.trim(), value]), typed(text => [key, text])];
    /** @param {Event} event */
    const remove = event =>
      change(
        event,
        rows.filter((_, index) => index !== at),
        at,
      );
    return html`<div class="pair">
      <input
        class="key"
        aria-label=${t('metadataKey', at + 1)}
        placeholder=${t('keyWord')}
        spellcheck="false"
        ?readonly=${at < fixed}
        ?required=${Boolean(value)}
        .value=${key}
        @input=${typedKey}
        @compositionend=${typedKey}
      />
      <input
        aria-label=${t('metadataValue', at + 1)}
        placeholder=${t('valueWord')}
        spellcheck="false"
        .value=${value}
        @input=${typedValue}
        @compositionend=${typedValue}
      />
      ${at < fixed ? nothing : html`<button type="button" aria-label=${t('removeKey', key)} @click=${remove}>${icon('remove')}</button>`}
    </div>`;
  }

  /** @param {Event} event */
  const add = event => change(event, [...rows, ['', '']], rows.length);
  return html`<fieldset class="pairs">
    <legend>${t('metadata')}</legend>
    ${rows.map(row)}
    <button type="button" class="add" @click=${add}>${icon('plus')}${t('addKey')}</button>
  </fieldset>`;
}
