// A screen asks for its data while it renders. Afterwards, one stream follows exactly what it asked for.
/** @import {Params, Responses, Result} from './types.js' */
import {credentials, get, read, unwrap} from './api.js';
import {query, redraw} from './route.js';

/** The server ends the stream after this time, which drops a browser that sleeps. */
const STREAM_SECONDS = 300;
/** The server writes every two seconds. */
const SILENCE_MILLIS = 10_000;
const RETRY_MILLIS = 1_000;

/** @typedef {{call: string, live: boolean, used: boolean, result: Result<any>, request?: Promise<unknown>}} Slot */

/** @type {Map<string, Slot>} */
const slots = new Map();
let followed = '';
let stream = new AbortController();

export const connection = {lost: false, paused: false};

/**
 * Returns the latest response to a call, and follows it.
 * @template {keyof Responses} P
 * @param {P} path @param {Params} [params]
 * @param {Params} [view] Further parameters. When they change, the old response stays until the new one arrives.
 * @returns {Result<Responses[P]>}
 */
export function watch(path, params = {}, view = {}) {
  return use(path, params, view, true).result;
}

/** Like `watch`, but calls only once. @type {typeof watch} */
export const once = (path, params = {}, view = {}) => {
  const slot = use(path, params, view, false);
  if (!slot.request) {
    /** @type {Promise<void>} */
    const request = get(path, {...params, ...view}).then(result => {
      if (slot.request === request) slot.result = result;
      const status = result.failure?.status ?? 200;
      if (status === 0 || status === 429 || status >= 500) setTimeout(() => retry(slot, request), 3 * RETRY_MILLIS);
      redraw();
    });
    slot.request = request;
  }
  return slot.result;
};

/** @param {string} path @param {Params} params @param {Params} view @param {boolean} live */
function use(path, params, view, live) {
  const key = `${path}?${query(params)}`;
  const call = `/v3/${path}?${query({...params, ...view})}`;
  const slot = slots.get(key) ?? {call, live, used: true, result: {}};
  if (slot.call !== call) slot.request = undefined;
  if (slot.call !== call || !slots.has(key)) connection.paused = false;
  slots.set(key, Object.assign(slot, {call, used: true}));
  return slot;
}

/** @param {Slot} slot @param {Promise<unknown>} failed */
function retry(slot, failed) {
  if (slot.request === failed) slot.request = undefined;
  redraw();
}

/** Has `once` repeat these calls. Their old responses stay meanwhile. @param {...(keyof Responses)} paths */
export function repeatCalls(...paths) {
  for (const [key, slot] of slots) {
    if (paths.some(path => key.startsWith(`${path}?`))) slot.request = undefined;
  }
}

/** Reads everything anew, so that the screen shows a write that has just returned. */
export function refresh() {
  connection.paused = false;
  stream.abort();
  followed = '';
  slots.forEach(slot => (slot.request = undefined));
  redraw();
}

/** Call after each render. */
export function followRendered() {
  for (const [key, slot] of slots) {
    if (!slot.used) slots.delete(key);
    slot.used = false;
  }
  // Hidden tabs must not use up the browser's six connections per server.
  const wanted = document.hidden || connection.paused ? [] : [...slots.values()].filter(slot => slot.live);
  const calls = new URLSearchParams(wanted.map(slot => ['call', slot.call])).toString();
  if (calls === followed) return;
  followed = calls;
  stream.abort();
  stream = new AbortController();
  if (calls) void follow(calls, wanted, stream.signal);
}

/** @param {string} calls @param {Slot[]} targets @param {AbortSignal} signal */
async function follow(calls, targets, signal) {
  while (!signal.aborted) {
    const began = Date.now();
    try {
      await receive(calls, targets, signal);
    } catch (error) {
      if (signal.aborted) return;
      console.info('change stream lost, retrying', error);
      connection.lost = true;
      redraw();
    }
    await new Promise(resolve => setTimeout(resolve, began + RETRY_MILLIS * (1 + Math.random()) - Date.now()));
  }
}

/** @param {string} calls @param {Slot[]} targets @param {AbortSignal} signal */
async function receive(calls, targets, signal) {
  const silence = new AbortController();
  const arm = () => setTimeout(() => silence.abort(), SILENCE_MILLIS);
  let timer = arm();
  const response = await fetch(`v3/admin/core/watch?timeoutSeconds=${STREAM_SECONDS}&${calls}`, {
    headers: credentials(),
    cache: 'no-store',
    signal: AbortSignal.any([signal, silence.signal]),
  });
  if (response.status >= 500 || !response.body) throw new Error(`status ${response.status}`);
  if (connection.lost) slots.forEach(slot => (slot.request = undefined));
  connection.lost = false;
  if (!response.ok) {
    const result = await read(response);
    targets.forEach(slot => (slot.result = result));
    // Each retry of a denied call would be audited.
    if (response.status !== 429 && !signal.aborted) stream.abort();
    return redraw();
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done && !signal.aborted; chunk = await reader.read()) {
    clearTimeout(timer);
    timer = arm();
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const {call, status, body} = JSON.parse(line);
      const slot = targets[call];
      if (slot) slot.result = unwrap(status, body);
      redraw();
    }
  }
}

addEventListener('session', () => {
  slots.clear();
  refresh();
});
document.addEventListener('visibilitychange', redraw);
