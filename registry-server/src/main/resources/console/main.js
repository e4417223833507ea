// The frame around the screens. Each screen is a module that loads on first use and exports `view`.
import {outcome} from './action.js';
import {icon} from './icons.js';
import {html, keyed, nothing, render} from './lit.js';
import {connection, followRendered, once} from './live.js';
import {namespaces} from './namespaces.js';
import {chosenNamespace, here, link, redraw, route} from './route.js';
import {session, setUser} from './session.js';
import {language, switchLanguage, t} from './text.js';
import {badge, button, heading, loaded, notice, valueOf} from './ui.js';

const MENU = /** @type {const} */ ([
  'now',
  'services',
  'address',
  'consumers',
  'history',
  'configuration',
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
  ['namespaces', 'configuration'],
]);
const SCREENS = new Set([...MENU, ...PARENTS.keys(), 'login']);
/** These show one service or entry, which another namespace does not have. */
const DETAILS = new Set(['service', 'graph', 'entry', 'edit', 'versions']);
const THEME = 'registry.theme';
const SHORTCUT = 'registry.shortcut';

/** @type {Map<string, () => unknown>} */
const views = new Map();
let scheduled = false;
let focused = '';
let menuOpen = false;

const broken = () =>
  heading(
    t('notLoaded'),
    t('noAnswer'),
    button(t('reload'), () => location.reload()),
  );
const search = async () => (await import('./search.js')).openSearch();
const hasShortcut = () => localStorage.getItem(SHORTCUT) !== 'off';

/** @param {string} screen */
function content(screen) {
  if (!views.has(screen)) {
    views.set(screen, () => loaded({}, () => nothing));
    import(`./screens/${screen}.js`)
      .then(
        module => views.set(screen, module.view),
        error => {
          console.error(error);
          views.set(screen, broken);
        },
      )
      .finally(redraw);
  }
  return keyed(screen, views.get(screen)?.());
}

function switchTheme() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const next = (localStorage.getItem(THEME) || system) === 'dark' ? 'light' : 'dark';
  localStorage.setItem(THEME, next === system ? '' : next);
  redraw();
}

function switchPause() {
  connection.paused = !connection.paused;
  redraw();
}

function switchShortcut() {
  localStorage.setItem(SHORTCUT, hasShortcut() ? 'off' : 'on');
  redraw();
}

/** @param {boolean} open */
function showMenu(open) {
  menuOpen = open;
  redraw();
}

/** @param {string} screen */
function menu(screen) {
  const current = PARENTS.get(screen) ?? screen;
  const loggingIn = screen === 'login';
  /** @param {(typeof MENU)[number]} name */
  const item = name =>
    html`<a href=${link(name)} aria-current=${name === current ? 'page' : nothing}>${icon(name)}${t(name)}</a>`;
  const account = session.user
    ? button([icon('logOut'), t('logOut', session.user.username)], () => setUser(null))
    : html`<a href=${here({login: true})}>${icon('user')}${t('logIn')}</a>`;
  return html`<nav class="menu" aria-label=${t('menu')}>
    ${button(t('skip'), () => document.querySelector('h1')?.focus(), 'skip')}
    <a class="brand" href=${link('')}><img src="console/icon.svg" alt="" width="26" height="26" />Registry</a>
    <button class="toggle" aria-label=${t('menu')} aria-expanded=${menuOpen} @click=${() => showMenu(!menuOpen)}>
      ${icon(menuOpen ? 'close' : 'menu')}
    </button>
    <div class="screens" @click=${() => showMenu(false)}>${loggingIn ? nothing : MENU.map(item)}</div>
    <div class="preferences">
      <button lang=${language === 'zh' ? 'en' : 'zh-CN'} @click=${switchLanguage}>
        ${icon('language')}${language === 'zh' ? 'English' : '中文'}
      </button>
      ${button([icon('theme'), t('theme')], switchTheme)}${loggingIn ? nothing : account}
      <label><input type="checkbox" .checked=${hasShortcut()} @change=${switchShortcut} />${t('shortcut')}</label>
    </div>
  </nav>`;
}

/** @param {string} screen */
function selector(screen) {
  const {params} = route();
  const single = PARENTS.get(screen) === 'configuration' || screen === 'configuration' || params.serviceName;
  const chosen = single ? chosenNamespace() : (params.namespaceId ?? '');
  const options = [...(single ? [] : [{id: '', name: t('allNamespaces')}]), ...namespaces()];
  if (!options.some(({id}) => id === chosen)) options.push({id: chosen, name: chosen});
  /** @param {Event} event */
  function changed(event) {
    const namespaceId = valueOf(event);
    location.hash = DETAILS.has(screen) ? link(PARENTS.get(screen) ?? '', {namespaceId}) : here({namespaceId});
    // A screen with unsaved edits may refuse to be left.
    /** @type {HTMLSelectElement} */ (event.target).value = chosen;
  }
  const choices = options.map(({id, name}) => html`<option value=${id} .selected=${id === chosen}>${name}</option>`);
  return html`<div class="selector">
    ${icon('namespace')}<select aria-label=${t('namespace')} @change=${changed}>
      ${choices}
    </select>
  </div>`;
}

/** @param {string} screen */
function bar(screen) {
  if (screen === 'login') return nothing;
  const running = connection.lost ? badge('bad', t('offline')) : badge('good', t('live'));
  return html`<header class="bar">
    ${once('admin/core/access/mode').data ? selector(screen) : nothing}
    <button class="search" aria-label=${t('searchAll')} @click=${search}>
      ${icon('search')}<span>${t('searchAll')}</span><kbd aria-hidden="true">/</kbd>
    </button>
    <span role="status">
      <button class="live" title=${t('pause')} @click=${switchPause}>
        ${connection.paused ? badge('warn', t('paused')) : running}
      </button>
    </span>
  </header>`;
}

function draw() {
  scheduled = false;
  const mode = once('admin/core/access/mode');
  const {screen: wanted, params} = route();
  const loggingIn = !session.user && Boolean(params.login || mode.data?.loginRequired);
  const known = SCREENS.has(wanted) ? wanted : 'now';
  const screen = loggingIn ? 'login' : known;
  // Before the bar, because asking for new data ends a pause.
  const body = mode.data || mode.failure ? content(screen) : loaded({}, () => nothing);
  const active = document.activeElement;
  document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? '';
  render(
    html`${menu(screen)}${bar(screen)}
      <main>
        ${connection.lost && !loggingIn ? notice('bad', t('stale')) : nothing}
        ${session.expired ? notice('warn', t('sessionEnded')) : nothing} ${body}${outcome()}
      </main>`,
    document.body,
  );
  followRendered();
  const title = document.querySelector('h1');
  if (!title) return;
  document.title = `${title.textContent} · Registry`;
  if (focused && focused !== screen) title.focus();
  else if (!active?.isConnected) title.focus({preventScroll: true});
  focused = screen;
}

addEventListener('redraw', () => {
  if (!scheduled) queueMicrotask(draw);
  scheduled = true;
});
addEventListener('hashchange', () => showMenu(false));
// Keeps times like "5 minutes ago" true.
setInterval(redraw, 30_000);
// The chart is a canvas, so it does not follow the theme by itself.
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
addEventListener('keydown', event => {
  const inField = event.target instanceof Element && event.target.matches('input, textarea, select');
  if (event.key === '/' && !inField && !event.ctrlKey && !event.metaKey && hasShortcut()) {
    event.preventDefault();
    void search();
  }
});
redraw();
