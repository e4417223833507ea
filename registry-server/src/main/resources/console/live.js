// A screen asks for its data while it renders. Afterwards, one stream follows exactly what it asked for.
// Where a proxy holds the stream back, plain calls take over.
/** @import {Failure, Params, Responses, Result} from './types.js' */
import {get, isFromProxy, read, requestOptions, send, unwrap} from './api.js';
import {serverNow} from './clock.js';
import {query, redraw} from './route.js';

/** The server ends the stream after this time, which drops a browser that sleeps. */
const STREAM_SECONDS = 300;
/** The server writes every two seconds. */
const SILENCE_MILLIS = 5_000;
const RETRY_MILLIS = 1_000;
const POLL_MILLIS = 3_000;
/** After so many rounds of plain calls, the stream gets another try. */
const POLLS_MAX = 20;
const REPEAT_MILLIS = 5_000;

/**
 * @typedef {'watch' | 'once' | 'polled' | 'snapshot'} Kind
 * @typedef {{call: string, path: string, params: Params, kind: Kind, used: boolean, result: Result<any>,
 *   request?: Promise<unknown>, sentMillis?: number, readMillis?: number, outdated?: boolean, refusal?: Failure}} Slot
 */

/** @type {Map<string, Slot>} */
const slots = new Map();
let followed = '';
let stream = new AbortController();
let heldBack = false;

/** @type {{lost: boolean, paused: boolean, refusal?: Failure}} `refusal` if the server says why it is lost. */
export const connection = {lost: false, paused: false};

/**
 * Returns the latest response to a call, and follows it.
 * @template {keyof Responses} P
 * @param {P} path @param {Params} [params]
 * @param {Params} [view] Further parameters. When they change, the old response stays until the new one arrives.
 * @returns {Result<Responses[P]>}
 */
export function watch(path, params = {}, view = {}) {
  return use(path, params, view, 'watch').result;
}

/** @param {Kind} kind @returns {typeof watch} */
const plain =
  kind =>
  (path, params = {}, view = {}) => {
    const slot = use(path, params, view, kind);
    if (!slot.request) {
      /** @type {Promise<void>} */
      const request = get(path, slot.params).then(result => {
        if (slot.request !== request) return;
        const status = result.failure?.status ?? 200;
        const passing = status === 0 || status === 429 || status >= 500;
        slot.outdated = passing && slot.kind === 'polled' && slot.result.data !== undefined;
        slot.refusal = slot.outdated && status >= 500 ? result.failure : undefined;
        if (!slot.outdated) slot.result = result;
        slot.readMillis = serverNow();
        if (passing) setTimeout(() => retry(slot, request), 3 * RETRY_MILLIS);
        redraw();
      });
      Object.assign(slot, {request, sentMillis: performance.now(), readMillis: undefined});
    }
    return slot.result;
  };

/** Like `watch`, but calls only once. For what cannot change, or has its version in the view. */
export const once = plain('once');

/** Like `watch`, for calls that no stream follows. */
export const polled = plain('polled');

/** Like `once`, for what changes but is too costly to follow. The screen then does not claim to be live. */
export const snapshot = plain('snapshot');

/** @type {{readMillis?: number, discard: () => void} | undefined} */
let own;

/** Declares a snapshot that the screen has read by itself. @param {number | undefined} readMillis @param {() => void} discard */
export const ownSnapshot = (readMillis, discard) => (own = {readMillis, discard});

/** When the screen's snapshots were read, if it has any. Call while rendering, after the screen. */
export function snapshotMillis() {
  const shown = [...slots.values()].filter(slot => slot.used && slot.kind === 'snapshot');
  const times = [...shown, ...(own ? [own] : [])].map(each => each.readMillis ?? serverNow());
  return times.length ? Math.min(...times) : undefined;
}

/** Returns what reads the screen's snapshots again. Call like `snapshotMillis`. */
export function rereading() {
  const discard = own?.discard;
  return () => (discard?.(), refresh());
}

/** Whether the screen may be out of date, because the server does not answer. */
export const isLost = () => connection.lost || [...slots.values()].some(slot => slot.outdated);

/** What the server has said instead of answering, if anything. */
export const lossCause = () => connection.refusal ?? [...slots.values()].find(slot => slot.refusal)?.refusal;

/** @param {Slot} slot */
const isShown = slot => [...slots.values()].includes(slot);

/** Its redraw also keeps times like "5 minutes ago" true. */
function repeatPolled() {
  for (const slot of document.hidden || connection.paused ? [] : slots.values()) {
    // Each retry of a denied call would be audited.
    if (slot.kind !== 'polled' || slot.result.failure?.status === 403) continue;
    // A slow response is awaited, but not passed off as live.
    if (slot.readMillis) slot.request = undefined;
    else slot.outdated ||= performance.now() - (slot.sentMillis ?? 0) > SILENCE_MILLIS;
  }
  redraw();
}

/** @param {string} path @param {Params} params @param {Params} view @param {Kind} kind */
function use(path, params, view, kind) {
  const key = `${path}?${query(params)}`;
  const all = {...params, ...view};
  const call = `/v3/${path}?${query(all)}`;
  const slot = slots.get(key) ?? {call, path, params: all, kind, used: true, result: {}};
  if (slot.call !== call) slot.request = undefined;
  // The frame and a screen may ask for the same.
  if (slot.kind === 'once') slot.kind = kind;
  if (slot.call !== call || !slots.has(key)) connection.paused = false;
  slots.set(key, Object.assign(slot, {call, params: all, used: true}));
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
  own = undefined;
  for (const [key, slot] of slots) {
    if (!slot.used) slots.delete(key);
    slot.used = false;
  }
  // Hidden tabs must not use up the browser's six connections per server.
  const wanted = document.hidden || connection.paused ? [] : [...slots.values()].filter(slot => slot.kind === 'watch');
  const calls = new URLSearchParams(wanted.map(slot => ['call', slot.call])).toString();
  if (calls === followed) return;
  followed = calls;
  stream.abort();
  stream = new AbortController();
  if (calls) void follow(calls, wanted, stream.signal);
  else if (connection.lost) setLost(false);
}

/** @param {string} calls @param {Slot[]} targets @param {AbortSignal} signal */
async function follow(calls, targets, signal) {
  while (!signal.aborted) {
    const began = Date.now();
    if (heldBack) await poll(targets, signal);
    const silence = new AbortController();
    try {
      await receive(calls, targets, signal, silence);
    } catch (error) {
      if (signal.aborted) return;
      console.info('change stream lost, retrying', error);
      heldBack = silence.signal.aborted;
      if (error instanceof TypeError) connection.refusal = undefined;
      if (!heldBack) setLost(true);
    }
    await sleep(began + RETRY_MILLIS * (1 + Math.random()) - Date.now());
  }
}

/** @param {number} millis */
const sleep = millis => new Promise(resolve => setTimeout(resolve, millis));

/** @param {boolean} lost */
function setLost(lost) {
  if (connection.lost && !lost) slots.forEach(slot => (slot.request = undefined));
  connection.lost = lost;
  redraw();
}

/** @param {Slot[]} targets @param {AbortSignal} signal */
async function poll(targets, signal) {
  for (let round = 0; round < POLLS_MAX && !signal.aborted; round++) {
    const timer = setTimeout(() => signal.aborted || setLost(true), SILENCE_MILLIS);
    // Each retry of a denied call would be audited.
    const wanted = targets.filter(slot => !round || slot.result.failure?.status !== 403);
    const answered = await Promise.all(wanted.map(slot => callPlainly(slot, signal)));
    clearTimeout(timer);
    if (signal.aborted) return;
    setLost(answered.includes(false));
    await sleep(POLL_MILLIS);
  }
}

/** Returns whether the server has answered. @param {Slot} slot @param {AbortSignal} signal */
async function callPlainly(slot, signal) {
  const result = await send({method: 'GET', path: slot.path, params: slot.params});
  const answered = result.failure?.status !== 0;
  if (answered && !signal.aborted) slot.result = result;
  return answered;
}

/** @param {string} calls @param {Slot[]} targets @param {AbortSignal} signal @param {AbortController} silence */
async function receive(calls, targets, signal, silence) {
  const arm = () => setTimeout(() => silence.abort(), SILENCE_MILLIS);
  let timer = arm();
  const response = await fetch(`v3/admin/core/watch?timeoutSeconds=${STREAM_SECONDS}&${calls}`, {
    ...requestOptions(),
    cache: 'no-store',
    signal: AbortSignal.any([signal, silence.signal]),
  });
  connection.refusal = response.status >= 500 && !isFromProxy(response) ? (await read(response)).failure : undefined;
  if (response.status >= 500) throw new Error(`status ${response.status}`);
  if (connection.lost) setLost(false);
  if (!response.ok || !response.body || isFromProxy(response)) {
    const result = await read(response);
    targets.forEach(slot => (slot.result = result));
    // Each retry of a denied call would be audited.
    if (response.status !== 429 && !isFromProxy(response) && !signal.aborted) stream.abort();
    return redraw();
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done && !signal.aborted; chunk = await reader.read()) {
    clearTimeout(timer);
    timer = arm();
    // No buffer passes on a single byte.
    if (chunk.value === '\n') heldBack = false;
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const {call, status, body, fault} = JSON.parse(line);
      const slot = targets[call];
      // A permission may be back before the frame has seen it go, and a denial is the last line of its call.
      if (status === 403 && slot?.result.data) setTimeout(() => isShown(slot) && refresh(), 2 * REPEAT_MILLIS);
      if (slot) slot.result = unwrap(status, body, fault);
      redraw();
    }
  }
}

addEventListener('session', () => {
  slots.clear();
  refresh();
});
document.addEventListener('visibilitychange', repeatPolled);
setInterval(repeatPolled, REPEAT_MILLIS);
