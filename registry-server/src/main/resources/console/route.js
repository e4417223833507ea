// The fragment of the URL holds all state of a screen, so every view is a link.
/** @import {Params, Service} from './types.js' */

export function route() {
  const [path = '', ...rest] = location.hash.replace(/^#\/?/, '').split('?');
  /** @type {Record<string, string | undefined>} */
  const params = Object.fromEntries(new URLSearchParams(rest.join('?')));
  return {screen: path || 'now', params};
}

/** @param {Params} params Empty ones are omitted. */
export function query(params) {
  const given = Object.entries(params).filter(([, value]) => value !== undefined && value !== '');
  return new URLSearchParams(given.map(([name, value]) => [name, String(value)]));
}

/** @param {string} screen @param {Params} [params] */
export function link(screen, params = {}) {
  return `#/${screen}?${query(params)}`.replace(/\?$/, '');
}

/** Links to this screen with other parameters, on its first page unless they name one. @param {Params} changes */
export function here(changes) {
  const {screen, params} = route();
  return link(screen, {...params, pageNo: undefined, before: undefined, ...changes});
}

/** The parameters of the screen's main list. */
export function listing() {
  const {search, sort, pageNo} = route().params;
  return {search, sort, pageNo};
}

/** @returns {Service | undefined} */
export function chosenService() {
  const {namespaceId = 'public', groupName = 'DEFAULT_GROUP', serviceName} = route().params;
  return serviceName ? {namespaceId, groupName, serviceName} : undefined;
}

/** Accepts `ip`, `ip:port` and `[ipv6]:port`. @param {string} [text] */
export function splitAddress(text) {
  const [, ip = text, port] = /^([^:]+|\[.+\]):(\d+)$/.exec(text ?? '') ?? [];
  return {ip, port};
}

export function redraw() {
  dispatchEvent(new Event('redraw'));
}
