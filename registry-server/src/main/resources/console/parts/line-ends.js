// An editor knows only lines. This puts the ends of the original text back between them.
import {align} from './align.js';

const END = /\r\n|\r|\n/g;

/** @type {Record<string, string>} */
export const END_NAMES = {'\r\n': 'CRLF', '\r': 'CR', '\n': 'LF'};

/** Returns the lines with their ends. @param {string} text @returns {string[]} */
export const linesOf = text => text.match(/[^\r\n]*(?:\r\n|\r|\n)|[^\r\n]+/g) ?? [];

export class LineEnds {
  #lines;
  #ends;
  /** The ends that occur, the most frequent first. */
  kinds;

  /** @param {string} original */
  constructor(original) {
    this.#lines = original.split(END);
    /** @type {string[]} */
    const ends = original.match(END) ?? ['\n'];
    /** @param {string} kind */
    const count = kind => ends.filter(end => end === kind).length;
    this.#ends = ends;
    this.kinds = [...new Set(ends)].sort((a, b) => count(b) - count(a));
  }

  /** A line keeps its end, also if it is edited or moved. A new line gets the most frequent one. @param {string[]} lines */
  join(lines) {
    const [usual = '\n'] = this.kinds;
    if (this.kinds.length === 1) return lines.join(usual);
    const pairs = align(this.#lines, lines);
    const moved = Map.groupBy(
      pairs.filter(([i, j]) => i >= 0 && this.#lines[i] !== lines[j]).reverse(),
      ([i]) => this.#lines[i],
    );
    let text = '';
    let end = '';
    for (const [i, j] of pairs) {
      const line = lines[j];
      if (line === undefined) continue;
      const source = this.#lines[i] === line ? i : (moved.get(line)?.pop()?.[0] ?? i);
      const own = this.#ends[source] ?? usual;
      text += end + line;
      // A lone CR and the LF of an empty line would read as one end.
      end = end === '\r' && !line && own === '\n' ? '\r\n' : own;
    }
    return text;
  }
}
