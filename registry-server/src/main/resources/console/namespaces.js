// The namespaces that the user may see. Links and calls hold the id; people read the name.
import {once} from './live.js';

export const NAMESPACES = 'admin/core/namespace/list';

/** @returns {{id: string, name: string}[]} Empty while loading. */
export function namespaces() {
  return (once(NAMESPACES).data ?? []).map(row => ({id: row.namespace, name: row.namespaceShowName}));
}

/** @param {string} id */
export function namespaceName(id) {
  return namespaces().find(each => each.id === id)?.name ?? id;
}
