// The ways between screens: the menu and the selector of the namespace. Both offer only what the user may open.
import {icon} from './icons.js';
import {html, nothing, repeat} from './lit.js';
import {once} from './live.js';
import {namespaces} from './namespaces.js';
import {mayOpen} from './rights.js';
import {chosenNamespace, here, link, route} from './route.js';
import {t} from './text.js';
import {valueOf} from './ui.js';

const MENU = /** @type {const} */ ([
  'now',
  'services',
  'address',
  'consumers',
  'configuration',
  'namespaces',
  'history',
  'mirror',
  'cluster',
  'access',
]);
const PARENTS = new Map([
  ['service', 'services'],
  ['graph', 'services'],
  ['entry', 'configuration'],
  ['edit', 'configuration'],
  ['versions', 'configuration'],
  ['deleted', 'configuration'],
  ['rewind', 'configuration'],
  ['import', 'configuration'],
  ['compare', 'configuration'],
]);
/** These show one service or entry, which another namespace does not have. */
const DETAILS = new Set(['service', 'graph', 'entry', 'edit', 'versions']);

export const SCREENS = new Set([...MENU, ...PARENTS.keys()]);

/** @param {string} screen */
const section = screen => PARENTS.get(screen) ?? screen;

/** Links to a screen in the chosen namespace, or else in the first where the user may open it. @param {string} screen */
export function entrance(screen) {
  return [undefined, '', ...namespaces().map(({id}) => id)]
    .map(namespaceId => link(screen, {namespaceId}))
    .find(mayOpen);
}

/** The first screen that the user may open. */
export function home() {
  return entrance('now') ?? entrance('services') ?? entrance('configuration') ?? link('access');
}

/** @param {string} screen */
export function menuItems(screen) {
  const mirrors = once('admin/core/state/features').data?.mirror;
  return MENU.filter(name => name !== 'mirror' || mirrors).map(name => {
    const target = entrance(name);
    const current = name === section(screen) ? 'page' : nothing;
    return target && html`<a href=${target} aria-current=${current}>${icon(name)}${t(name)}</a>`;
  });
}

/** @param {string} screen */
export function selector(screen) {
  const {params} = route();
  const single = section(screen) === 'configuration' || params.serviceName;
  const chosen = single ? chosenNamespace() : (params.namespaceId ?? '');
  /** @param {string} namespaceId */
  const target = namespaceId => (DETAILS.has(screen) ? link(section(screen), {namespaceId}) : here({namespaceId}));
  const options = [...(single ? [] : [{id: '', name: t('allNamespaces')}]), ...namespaces()].filter(
    ({id}) => id === chosen || mayOpen(target(id)),
  );
  if (!options.some(({id}) => id === chosen)) options.push({id: chosen, name: chosen});
  /** @param {Event} event */
  const changed = event => (location.hash = target(valueOf(event)));
  const choices = repeat(
    options,
    ({id}) => id,
    option => html`<option value=${option.id} .selected=${option.id === chosen}>${option.name}</option>`,
  );
  return html`<div class="selector">
    ${icon('namespaces')}<select aria-label=${t('namespace')} @change=${changed}>
      ${choices}
    </select>
  </div>`;
}
