// Keeps passwords and the like off the screen until the user asks. Masks are only drawn: no text that is saved or
// compared holds one. Texts may be malformed or of any format, so this goes by the names of keys, and errs towards hiding.
// The class Secrets does the same for the command line, and both are tested with the samples in masked.txt.
import {redraw} from '../route.js';
import {t} from '../text.js';
import {button} from '../ui.js';
import {linesOf} from './line-ends.js';
import {HARMLESS, NAME} from './secret-names.js';

/** Its length says nothing about the value. */
export const MASK = '••••••••';

const CLUE = new RegExp(
  [
    /(?<url>:\/\/[^\s:/@]{0,200})(?::(?<password>[^\s/]{1,200})@|(?=[:/]))/.source,
    /jdbc:oracle:\w{1,8}:[^\s/@]{1,200}\/(?<oracle>"[^"\r\n]{1,200}"|[^\s@]{1,200})@/.source,
    /:(?<dsn>[^\s"']{1,200})@(?=(?:tcp|unix)\()/.source,
    /(?<pem>-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)/.source,
    // An attribute `value`, before the name in the same tag.
    /(?<=\s)value\s{0,8}=\s{0,8}(?<early>"[^"]{1,10000}"|'[^']{1,10000}')/.source +
      `(?=[^<>]{0,200}?\\s(?:name|key)\\s{0,8}=\\s{0,8}["'][^"'<>]{0,200}?(?:${NAME.source})(?!${HARMLESS.source}))`,
    `(?:${NAME.source})(?!${HARMLESS.source})(?:[\\w.-]|\\[\\w{0,40}\\]){0,80}`,
  ].join('|'),
  'gi',
);
/** After a key, or after the name in a pair of `name` and `value`. */
const SEPARATOR = /(?:["']?[,\s]{1,80}["']?value)?\\?["']?[ \t]{0,80}[:=：][ \t]*|<\/name>\s{0,80}<value>/y;
const QUOTED = /("{3}|'{3})[^]*?(?:\1|$)|"(?:[^"\\]|\\[^]){0,20000}"|'(?:[^']|''){0,20000}'/y;
const LITERAL = /[\w.+-]{1,80}(?=,\s*"|\s*[}\]])/y;
const VALUE_END = /[,;}\]>\s]|\/>|$/y;
const REST_OF_LINE = /[^\r\n]*/y;
const NEXT_LINE = /\s*[\r\n]([ \t]*)(\S[^\r\n]*)/y;
/** What stays visible of each further line of a value. */
const LINE_START = /^\s*(?:- )?(?:[\w.-]+:(?:\s+|$))?/;
const ELEMENT_CHARS_MAX = 10_000;
const KEY_CHARS_MAX = 200;

/** @typedef {[from: number, to: number]} Range */

/** The screen on which the user has asked. @type {string | undefined} */
let revealedOn;

for (const event of ['hashchange', 'session']) addEventListener(event, () => (revealedOn = undefined));

export const isRevealed = () => revealedOn === location.hash;

export const revealButton = () =>
  button(t(isRevealed() ? 'hideSecrets' : 'showSecrets'), () => {
    revealedOn = isRevealed() ? undefined : location.hash;
    redraw();
  });

/** @param {RegExp} pattern @param {string} text @param {number} at */
function matchAt(pattern, text, at) {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** Returns where a match ends, or 0. @param {RegExp} sticky @param {string} text @param {number} at */
const endOf = (sticky, text, at) => (matchAt(sticky, text, at) ? sticky.lastIndex : 0);

/** @param {string} text @param {RegExpExecArray} clue @returns {Range | undefined} */
function secretAt(text, clue) {
  const end = clue.index + clue[0].length;
  const {url, oracle, dsn, password = oracle ?? dsn, pem, early} = clue.groups ?? {};
  if (url || password) return password ? [end - password.length - 1, end - 1] : undefined;
  if (early) return [end - early.length + 1, end - 1];
  if (pem) return [end, matchAt(/-----END|$/g, text, end)?.index ?? end];
  const before = text.slice(Math.max(0, clue.index - KEY_CHARS_MAX), clue.index);
  const line = before.slice(Math.max(before.lastIndexOf('\n'), before.lastIndexOf('\r')) + 1);
  // In properties, a space can stand for the equals sign.
  const start = endOf(SEPARATOR, text, end) || (/^[\w.-]*$/.test(line) && endOf(/[ \t]+/y, text, end));
  if (start) return value(text, start, line);
  const tag = /<([\w:.-]+)(?:\s[^<>]*)?$/.exec(before + clue[0])?.[1];
  const content = tag ? endOf(/[^<>]{0,200}(?<!\/)>/y, text, end) : 0;
  const length = content && text.slice(content, content + ELEMENT_CHARS_MAX).indexOf(`</${tag}>`);
  return length > 0 ? [content, content + length] : undefined;
}

/** @param {string} text @param {number} start @param {string} line Its start, up to the clue. @returns {Range} */
function value(text, start, line) {
  const quoted = matchAt(QUOTED, text, start);
  let end = quoted ? QUOTED.lastIndex : afterBrackets(text, start);
  if (end === start && line.includes('"')) end = endOf(LITERAL, text, start) || start;
  if (end > start && matchAt(VALUE_END, text, end)) {
    const quote = quoted ? (quoted[1]?.length ?? 1) : 0;
    return [start + quote, text.endsWith(text.slice(start, start + quote), end) ? end - quote : end];
  }
  end = endOf(REST_OF_LINE, text, end);
  const empty = end === start;
  const depth = /^\s*#/.test(line) ? Infinity : endOf(/[\s-]*/y, line, 0);
  for (let next; (next = matchAt(NEXT_LINE, text, end)); end = NEXT_LINE.lastIndex) {
    const [, indent = '', rest = ''] = next;
    const belongs = empty && (rest.startsWith('#') || (indent.length === depth && rest.startsWith('- ')));
    if (indent.length <= depth && !belongs && text[end - 1] !== '\\') break;
  }
  return [start, end];
}

/** Returns the end of the list or object at an offset, or that offset. @param {string} text @param {number} start */
function afterBrackets(text, start) {
  let at = start;
  let depth = 0;
  do {
    const char = text.charAt(at);
    if (char === '[' || char === '{') depth++;
    else if (depth === 0) break;
    else if (char === ']' || char === '}') depth--;
    at = (char === '"' && endOf(QUOTED, text, at)) || at + 1;
  } while (depth > 0 && at < text.length);
  return at;
}

/** Returns the columns to hide, by the index of their line. @param {string} text */
export function findSecrets(text) {
  /** @type {Map<number, Range[]>} */
  const found = new Map();
  const lines = linesOf(text);
  let [row, offset] = [0, 0];
  for (let at = 0, clue; (clue = matchAt(CLUE, text, at));) {
    const [from, to] = secretAt(text, clue) ?? [0, 0];
    at = Math.max(CLUE.lastIndex, to);
    for (let line; (line = lines[row]) && offset < to; offset += line.length, row++) {
      const first = from >= offset ? from - offset : (LINE_START.exec(line)?.[0].length ?? 0);
      const last = Math.min(to - offset, line.trimEnd().length);
      if (first < last && !found.get(row)?.push([first, last])) found.set(row, [[first, last]]);
      if (offset + line.length > to) break;
    }
  }
  return found;
}

/** @param {string} line @param {Range[]} ranges @param {(secret: string) => string} mask */
export function masked(line, ranges, mask = () => MASK) {
  const parts = ranges.map(([from, to], i) => line.slice(ranges[i - 1]?.[1] ?? 0, from) + mask(line.slice(from, to)));
  return parts.join('') + line.slice(ranges.at(-1)?.[1] ?? 0);
}

/** Returns the lines to draw, with their ends. @param {string} text */
export function maskedLines(text) {
  const secrets = findSecrets(text);
  const lines = linesOf(text);
  if (!isRevealed()) secrets.forEach((ranges, row) => (lines[row] = masked(lines[row] ?? '', ranges)));
  return {lines, hasSecrets: secrets.size > 0};
}
