// Keeps passwords and the like off the screen until the user asks. The server finds them, and a text stays hidden until
// it has answered. Masks are only drawn: no text that is saved or compared holds one.
import {send} from '../api.js';
import {redraw} from '../route.js';
import {t} from '../text.js';
import {button} from '../ui.js';
import {linesOf} from './line-ends.js';

/** Its length says nothing about the value. */
export const MASK = '••••••••';

/** A longer insertion is hidden until the server has answered. */
const TYPED_CHARS_MAX = 3;
const RETRY_MILLIS = 3_000;

/** @typedef {{from: number, to: number}} Range */

/** The screen on which the user has asked. @type {string | undefined} */
let revealedOn;

for (const event of ['hashchange', 'session']) addEventListener(event, () => (revealedOn = undefined));

export const isRevealed = () => revealedOn === location.hash;

export const revealButton = () =>
  button(t(isRevealed() ? 'hideSecrets' : 'showSecrets'), () => {
    revealedOn = isRevealed() ? undefined : location.hash;
    redraw();
  });

/** The masks of one text, which may be edited. */
export class Masks {
  #text = '';
  /** @type {Range[]} */
  #ranges = [];
  /** @type {Map<number, Range[]> | undefined} */
  #rows;
  #answered = {dataId: '', content: ''};
  #asking = false;

  /**
   * Returns the columns to hide, by the index of their line. It is the same map until they change, and then the screen is
   * drawn again. @param {string} dataId @param {string} content
   */
  rows(dataId, content) {
    if (content !== this.#text) this.#follow(content);
    const known = dataId === this.#answered.dataId && content === this.#answered.content;
    if (!known && !this.#asking && content.trim()) void this.#ask({dataId, content});
    return (this.#rows ??= byRow(content, this.#ranges));
  }

  /** @param {{dataId: string, content: string}} params */
  async #ask(params) {
    this.#asking = true;
    const {data} = await send({method: 'POST', path: 'admin/cs/config/masks', params});
    if (!data) await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
    else if (params.content === this.#text)
      [this.#answered, this.#ranges, this.#rows] = [params, data.ranges, undefined];
    this.#asking = false;
    redraw();
  }

  /** Moves the masks with an edit. What is typed at a mask joins it. @param {string} text */
  #follow(text) {
    const old = this.#text;
    let [from, oldTo, to] = [0, old.length, text.length];
    while (from < Math.min(oldTo, to) && old[from] === text[from]) from++;
    while (from < Math.min(oldTo, to) && old[oldTo - 1] === text[to - 1]) [oldTo, to] = [oldTo - 1, to - 1];
    const shift = to - oldTo;
    const touched = this.#ranges.filter(range => range.to >= from && range.from <= oldTo);
    const edit = {from: Math.min(from, touched[0]?.from ?? from), to: Math.max(to, (touched.at(-1)?.to ?? 0) + shift)};
    this.#ranges = [
      ...this.#ranges.filter(range => range.to < from),
      ...(touched.length || !old || text.slice(from, to).trim().length > TYPED_CHARS_MAX ? [edit] : []),
      ...this.#ranges
        .filter(range => range.from > oldTo)
        .map(range => ({from: range.from + shift, to: range.to + shift})),
    ];
    [this.#text, this.#rows, this.#answered] = [text, undefined, {dataId: '', content: ''}];
  }
}

/** @param {string} text @param {Range[]} ranges */
function byRow(text, ranges) {
  /** @type {Map<number, Range[]>} */
  const rows = new Map();
  const lines = linesOf(text);
  let [row, offset] = [0, 0];
  for (const {from, to} of ranges) {
    for (let line; (line = lines[row]) && offset < to; offset += line.length, row++) {
      const part = {from: Math.max(0, from - offset), to: Math.min(to - offset, line.trimEnd().length)};
      if (part.from < part.to && !rows.get(row)?.push(part)) rows.set(row, [part]);
      if (offset + line.length > to) break;
    }
  }
  return rows;
}

/** @param {string} line @param {Range[]} ranges @param {(secret: string) => string} mask */
export function masked(line, ranges, mask = () => MASK) {
  const parts = ranges.map(({from, to}, i) => line.slice(ranges[i - 1]?.to ?? 0, from) + mask(line.slice(from, to)));
  return parts.join('') + line.slice(ranges.at(-1)?.to ?? 0);
}

/** Returns the lines to draw, with their ends. @param {string} text @param {Map<number, Range[]>} rows */
export const maskedLines = (text, rows) =>
  linesOf(text).map((line, row) => (isRevealed() ? line : masked(line, rows.get(row) ?? [])));
