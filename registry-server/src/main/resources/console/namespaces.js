// The namespaces that the user may see. Links and calls hold the id; people read the name.
import {polled} from './live.js';

export const NAMESPACES = 'admin/core/namespace/visible';

/** @returns {{id: string, name: string}[]} By name, after `public`. Empty while loading. */
export function namespaces() {
  return (polled(NAMESPACES).data ?? [])
    .map(({namespaceId}) => ({id: namespaceId, name: namespaceName(namespaceId)}))
    .sort((a, b) => Number(b.id === 'public') - Number(a.id === 'public') || a.name.localeCompare(b.name));
}

/** The names by id, for each answer of the server. @type {WeakMap<object, Map<string, string>>} */
const names = new WeakMap();

/** A name that several namespaces have is followed by the id. @param {string} id */
export function namespaceName(id) {
  const all = polled(NAMESPACES).data;
  if (!all) return id;
  if (!names.has(all)) {
    const ids = new Map(all.map(each => [each.name, each.namespaceId]));
    const shared = new Set(all.filter(each => ids.get(each.name) !== each.namespaceId).map(each => each.name));
    names.set(
      all,
      new Map(
        all.map(({namespaceId, name}) => [
          namespaceId,
          shared.has(name) && name !== namespaceId ? `${name} (${namespaceId})` : name,
        ]),
      ),
    );
  }
  return names.get(all)?.get(id) ?? id;
}

/** For a choice whose result holds the id. @param {string} id */
export function nameAndId(id) {
  const name = namespaceName(id);
  return name === id || name.endsWith(` (${id})`) ? name : `${name} (${id})`;
}
