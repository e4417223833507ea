// A comparison of two texts, line by line.
import {html} from '../lit.js';
import {t} from '../text.js';

const CONTEXT = 2;
const SHOWN_MAX = 1_000;
/** Beyond this, the differing middle is shown as replaced, which keeps typing smooth. */
const CELLS_MAX = 2_000_000;

/** Returns all lines, each after a space, `-` or `+`. @param {string[]} a @param {string[]} b */
function compare(a, b) {
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  while (head < shorter && a[head] === b[head]) head++;
  let tail = 0;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  return [
    ...marked(' ', a.slice(0, head)),
    ...align(a.slice(head, a.length - tail), b.slice(head, b.length - tail)),
    ...marked(' ', a.slice(a.length - tail)),
  ];
}

/** @param {string} mark @param {string[]} lines */
const marked = (mark, lines) => lines.map(line => `${mark} ${line}`);

/** Follows a longest common subsequence. @param {string[]} a @param {string[]} b */
function align(a, b) {
  if (a.length * b.length > CELLS_MAX) return [...marked('-', a), ...marked('+', b)];
  const width = b.length + 1;
  const lengths = new Uint16Array((a.length + 1) * width);
  /** @param {number} i @param {number} j */
  const common = (i, j) => lengths[i * width + j] ?? 0;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      lengths[i * width + j] = a[i] === b[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
    }
  }
  const lines = [];
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    if (a[i] === b[j]) {
      lines.push(`  ${a[i++]}`);
      j++;
    } else {
      lines.push(common(i + 1, j) >= common(i, j + 1) ? `- ${a[i++]}` : `+ ${b[j++]}`);
    }
  }
  return [...lines, ...marked('-', a.slice(i)), ...marked('+', b.slice(j))];
}

/** @param {string} before @param {string} after */
export function diff(before, after) {
  if (before === after) return html`<p>${t('unchanged')}</p>`;
  const lines = compare(before ? before.split('\n') : [], after.split('\n'));
  const near = lines.map((_, i) =>
    lines.slice(Math.max(0, i - CONTEXT), i + CONTEXT + 1).some(line => line[0] !== ' '),
  );
  const shown = lines.map((line, i) => (near[i] ? line : '…')).filter((_, i) => near[i] || near[i - 1]);
  const more = shown.length > SHOWN_MAX ? t('andMore', shown.length - SHOWN_MAX) : '';
  return html`<pre class="diff" tabindex="0">${shown.slice(0, SHOWN_MAX).map(row)}${more}</pre>`;
}

/** @param {string} line */
function row(line) {
  if (line[0] === '+') return html`<ins>${line}</ins>`;
  return line[0] === '-' ? html`<del>${line}</del>` : html`<span>${line}</span>`;
}
