// The namespaces that the user may see. Links and calls hold the id; people read the name.
import {polled} from './live.js';

export const NAMESPACES = 'admin/core/namespace/visible';

/** @returns {{id: string, name: string}[]} By name, after `public`. Empty while loading. */
export function namespaces() {
  return (polled(NAMESPACES).data ?? [])
    .map(({namespaceId, name}) => ({id: namespaceId, name}))
    .sort((a, b) => Number(b.id === 'public') - Number(a.id === 'public') || a.name.localeCompare(b.name));
}

/** @param {string} id */
export function namespaceName(id) {
  return polled(NAMESPACES).data?.find(each => each.namespaceId === id)?.name ?? id;
}
