// An editor knows only lines. This puts the ends of the original text back between them.
/** @import {Ace} from 'ace-builds' */
import {align} from './align.js';

const END = /\r\n|\r|\n/g;

/** @type {Record<string, string>} */
export const END_NAMES = {'\r\n': 'CRLF', '\r': 'CR', '\n': 'LF'};

/** Returns the lines with their ends. @param {string} text @returns {string[]} */
export const linesOf = text => text.match(/[^\r\n]*(?:\r\n|\r|\n)|[^\r\n]+/g) ?? [];

export class LineEnds {
  #lines;
  #ends;
  /** For each line of the editor, its index in the original; -1 if it was inserted, also by undo. */
  #origins;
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
    this.#origins = this.#lines.map((_, index) => index);
    this.kinds = [...new Set(ends)].sort((a, b) => count(b) - count(a));
  }

  /** Follows a change. @param {Ace.Delta} delta @param {(row: number) => string} lineAt Reads the text after it. */
  track({action, start, end}, lineAt) {
    if (this.kinds.length === 1 || start.row === end.row) return;
    const inserted = action === 'insert';
    const [last, rest] = inserted
      ? [start.row, lineAt(end.row).slice(end.column)]
      : [end.row, lineAt(start.row).slice(start.column)];
    // An end stays with the text before it: that of the last line, unless only the first has any.
    const firstKeeps = start.column > 0 && !rest;
    const lines = Array(inserted ? end.row - start.row + 1 : 1).fill(-1);
    lines[firstKeeps ? 0 : lines.length - 1] = this.#origins[firstKeeps ? start.row : last];
    this.#origins = this.#origins.slice(0, start.row).concat(lines, this.#origins.slice(last + 1));
  }

  /**
   * A line keeps its end, also if it is edited. An inserted line gets that of an equal line that was removed, which
   * covers undo, moving and pasting; or else that of the line that it replaces, or the most frequent one.
   * @param {string[]} lines
   */
  join(lines) {
    const [usual = '\n'] = this.kinds;
    if (this.kinds.length === 1) return lines.join(usual);
    // A line that is still there compares by its index, and any other by its text.
    /** @type {(string | number)[]} */
    const before = [...this.#lines];
    const after = this.#origins.map((origin, index) => (origin < 0 ? lines[index] : origin));
    for (const origin of this.#origins) if (origin >= 0) before[origin] = origin;
    const pairs = align(before, after);
    const moved = Map.groupBy(pairs.filter(([i, j]) => i >= 0 && before[i] !== after[j]).reverse(), ([i]) => before[i]);
    let text = '';
    let end = '';
    for (const [i, j] of pairs) {
      const line = lines[j];
      if (line === undefined) continue;
      const replaced = typeof before[i] === 'string' ? i : -1;
      const source = before[i] === after[j] ? i : (moved.get(after[j] ?? '')?.pop()?.[0] ?? replaced);
      const own = this.#ends[source] ?? usual;
      text += end + line;
      // A lone CR and the LF of an empty line would read as one end.
      end = end === '\r' && !line && own === '\n' ? '\r\n' : own;
    }
    return text;
  }
}
