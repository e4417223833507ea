// Pairs the items of two sequences, in bounded time.
// @ts-expect-error: this version of jsdiff has no types.
import {diffArrays} from '../lib/diff/lib/index.es6.js';

/** The search takes up to one step for each item and edit. */
const STEPS_MAX = 50_000_000;

/**
 * Returns pairs of indexes that cover both sequences in order; -1 stands for no partner. Equal items are paired, and so
 * are those that replace each other. If that takes more than `editsMax` edits, what lies between the first and the last
 * difference is paired by position.
 * @param {unknown[]} a @param {unknown[]} b
 */
export function align(a, b, editsMax = 1_000) {
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  while (head < shorter && a[head] === b[head]) head++;
  let tail = 0;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  const [left, right] = [a.slice(head, a.length - tail), b.slice(head, b.length - tail)];
  const maxEditLength = Math.min(editsMax, Math.floor(STEPS_MAX / (left.length + right.length)));

  /** @type {[number, number][]} */
  const pairs = [];
  let [i, j] = [0, 0];
  /** @param {number} endOfA @param {number} endOfB */
  function pairUpTo(endOfA, endOfB) {
    while (i < endOfA || j < endOfB) pairs.push([i < endOfA ? i++ : -1, j < endOfB ? j++ : -1]);
  }

  /** @type {{added?: boolean, removed?: boolean, count: number}[]} */
  const runs = diffArrays(left, right, {maxEditLength}) ?? [];
  let [x, y] = [head, head];
  pairUpTo(x, y);
  for (const {added, removed, count} of runs) {
    const equal = !added && !removed;
    if (equal) pairUpTo(x, y);
    if (!added) x += count;
    if (!removed) y += count;
    if (equal) pairUpTo(x, y);
  }
  pairUpTo(a.length - tail, b.length - tail);
  pairUpTo(a.length, b.length);
  return pairs;
}
