// Two texts side by side. Equal lines are folded, and what is shown is bounded.
import {html, nothing, render} from '../lit.js';
import {redraw} from '../route.js';
import {language, t} from '../text.js';
import {button} from '../ui.js';
import {align} from './align.js';
import {END_NAMES, linesOf} from './line-ends.js';
import {isRevealed, maskedLines, Masks, revealButton} from './secrets.js';

const CONTEXT = 3;
/** Shown at first, and with each click for more. */
const ROWS = 300;
const WORD_EDITS_MAX = 60;
const PIECES_MAX = 80;
const EQUAL_CHARS_MAX = 300;
const CHANGED_CHARS_MAX = 2_000;
const WORD = /\r\n|\w+| +|[^]/gu;
const UNSEEN = /\r\n|(?![\t ])[\p{Cc}\p{Cf}\p{Z}]/gu;

/** @typedef {{dataId: string, before: string, after: string, beforeLabel: string, afterLabel: string, language: string, revealed: boolean,
 *   picked?: Set<number>}} Sides */
/** @typedef {{text: string, changed: boolean}} Piece */

/**
 * Compares only when a text has changed, so a view may call this each time it renders.
 * @param {string} dataId @param {string} before @param {string} after @param {{beforeLabel: string, afterLabel: string, picked?: Set<number>}} labels
 *   With `picked`, each difference has a checkbox that adds its row to that set.
 */
export function sideBySide(dataId, before, after, labels) {
  return before === after
    ? html`<p>${t('unchanged')}</p>`
    : html`<text-diff .sides=${{dataId, before, after, ...labels, language, revealed: isRevealed()}}></text-diff>`;
}

/**
 * Returns one of two texts with the picked rows of the other.
 * @param {string} before @param {string} after @param {Set<number>} picked @param {boolean} intoAfter
 */
export function merged(before, after, picked, intoAfter) {
  const [a, b] = [linesOf(before), linesOf(after)];
  const lines = align(a, b).flatMap(([i, j], at) => (picked.has(at) === intoAfter ? a[i] : b[j]) ?? []);
  // A last line may have no end, and no longer be the last.
  const end = /\r\n|\r|\n/.exec(intoAfter ? after : before)?.[0] ?? '\n';
  return lines.map((line, at) => (at < lines.length - 1 && line === withoutEnd(line) ? line + end : line)).join('');
}

class TextDiff extends HTMLElement {
  /** @type {object} */
  #shown = {};
  #before = new Masks();
  #after = new Masks();

  /** @param {Sides} sides */
  set sides(sides) {
    const left = this.#before.rows(sides.dataId, sides.before);
    const right = this.#after.rows(sides.dataId, sides.after);
    const old = this.#shown;
    const shown = (this.#shown = {...sides, left, right});
    if (Object.entries(shown).some(([name, value]) => Reflect.get(old, name) !== value)) show(shown, this);
  }
}

customElements.define('text-diff', TextDiff);

/** @param {Sides & Record<'left' | 'right', ReturnType<Masks['rows']>>} sides @param {HTMLElement} host */
function show({before, after, beforeLabel, afterLabel, picked, left, right}, host) {
  const [a, b] = [linesOf(before), linesOf(after)];
  const [old, fresh] = [maskedLines(before, left), maskedLines(after, right)];
  const pairs = align(a, b);
  const changes = pairs.filter(([i, j]) => a[i] !== b[j]);
  const [removed, added] = [changes.filter(([i]) => i >= 0).length, changes.filter(([, j]) => j >= 0).length];
  const open = new Uint8Array(pairs.length);
  pairs.forEach(([i, j], at) => a[i] !== b[j] && open.fill(1, Math.max(0, at - CONTEXT), at + CONTEXT + 1));
  let rowsMax = ROWS;

  /** @param {string} label @param {() => void} unfold */
  const more = (label, unfold) =>
    button(
      label,
      () => {
        unfold();
        rowsMax += ROWS;
        draw();
        host.querySelector('div')?.focus({preventScroll: true});
      },
      'fold',
    );

  /** @param {number} at @param {[number, number]} pair */
  function checkbox(at, [i, j]) {
    if (!picked) return nothing;
    const toggle = () => {
      if (!picked.delete(at)) picked.add(at);
      draw();
      redraw();
    };
    const label = t('compare.pick', (i < 0 ? j : i) + 1);
    return html`<input type="checkbox" aria-label=${label} .checked=${picked.has(at)} @change=${toggle} />`;
  }

  function draw() {
    const rows = [];
    let at = 0;
    for (let pair = pairs[0]; pair && rows.length < rowsMax; pair = pairs[at]) {
      const from = at;
      const next = open.indexOf(1, from);
      at = Math.max(from + 1, next < 0 ? pairs.length : next);
      rows.push(
        at === from + 1
          ? row(pair, a[pair[0]] === b[pair[1]], old[pair[0]], fresh[pair[1]], checkbox(from, pair))
          : more(t('equalLines', at - from), () => open.fill(1, from, from + ROWS)),
      );
    }
    if (at < pairs.length) rows.push(more(t('moreLines', pairs.length - at), () => {}));
    render(
      html`<div tabindex="0" role="group" aria-label=${t('comparison', beforeLabel, afterLabel)}>
          <div class="sides">
            <p>${beforeLabel} ${removed ? html`<b class="bad">−${removed}</b>` : nothing}</p>
            <p>${afterLabel} ${added ? html`<b class="good">+${added}</b>` : nothing}</p>
          </div>
          ${rows}
        </div>
        ${left.size || right.size ? revealButton() : nothing}`,
      host,
    );
  }
  draw();
}

/** @param {[number, number]} pair @param {boolean} same Masked lines may only look so. @param {string} [left] @param {string} [right]
 * @param {unknown} [checkbox] */
function row([i, j], same, left, right, checkbox) {
  if (same) {
    const [old, fresh] = [left, right].map(line => clipped({text: withoutEnd(line), changed: false}));
    return html`<div class="same">
      <span><i>${i + 1}</i><code>${old}</code></span
      ><span><i>${j + 1}</i><code>${fresh}</code></span>
    </div>`;
  }
  const [old, fresh] = differences(left, right);
  return html`<div>
    ${checkbox} ${left === undefined ? html`<span></span>` : html`<del><i>${i + 1} −</i><code>${old}</code></del>`}
    ${right === undefined ? html`<span></span>` : html`<ins><i>${j + 1} +</i><code>${fresh}</code></ins>`}
  </div>`;
}

const withoutEnd = (line = '') => line.replace(/\r?\n$|\r$/, '');

/** Marks the words that differ, and the line ends if they do. @param {string} [left] @param {string} [right] */
function differences(left, right) {
  if (left === undefined || right === undefined) {
    const text = clipped({text: withoutEnd(left ?? right), changed: true});
    return [text, text];
  }
  const sameEnd = left.slice(withoutEnd(left).length) === right.slice(withoutEnd(right).length);
  const [a = [], b = []] = [left, right].map(line => (sameEnd ? withoutEnd(line) : line).match(WORD) ?? []);
  /** @type {[Piece[], Piece[]]} */
  const [old, fresh] = [[], []];
  for (const [i, j] of align(a, b, WORD_EDITS_MAX)) {
    append(old, a[i], a[i] !== b[j]);
    append(fresh, b[j], a[i] !== b[j]);
  }
  return [old, fresh].map(marked);
}

/** The last possible piece takes the rest of the line. @param {Piece[]} pieces @param {string | undefined} text @param {boolean} changed */
function append(pieces, text = '', changed) {
  const last = pieces.at(-1);
  if (!last || (last.changed !== changed && pieces.length < PIECES_MAX)) {
    pieces.push({text, changed});
  } else {
    last.text += text;
    last.changed ||= changed;
  }
}

/** @param {Piece[]} pieces */
const marked = pieces =>
  pieces.map(piece => (piece.changed && piece.text ? html`<mark>${clipped(piece)}</mark>` : clipped(piece)));

/** @param {Piece} piece */
function clipped({text, changed}) {
  const max = changed ? CHANGED_CHARS_MAX : EQUAL_CHARS_MAX;
  if (text.length <= 2 * max) return visible(text);
  const gap = html`<small>${t('moreCharacters', text.length - max)}</small>`;
  return [visible(text.slice(0, max / 2)), gap, visible(text.slice(-max / 2))];
}

/** Names the characters that have no shape. @param {string} text */
function visible(text) {
  return text.replace(UNSEEN, unseen => {
    const code = unseen.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
    return `‹${END_NAMES[unseen] ?? `U+${code}`}›`;
  });
}
