// The frame around the screens. Each screen is a module that loads on first use and exports `view`.
import {outcome} from './action.js';
import {html, keyed, nothing, render} from './lit.js';
import {connection, followRendered, once} from './live.js';
import {link, redraw, route} from './route.js';
import {session, setUser} from './session.js';
import {language, switchLanguage, t} from './text.js';
import {badge, button, heading, loaded, loginLink, notice} from './ui.js';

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
const THEME = 'registry.theme';
const SHORTCUT = 'registry.shortcut';

/** @type {Map<string, () => unknown>} */
const views = new Map();
let scheduled = false;
let focused = '';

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

/** @param {string} screen */
function menu(screen) {
  const current = PARENTS.get(screen) ?? screen;
  return html`<nav>
    ${button(t('skip'), () => document.querySelector('h1')?.focus(), 'skip')}
    <a class="brand" href="#/"><img src="console/icon.svg" alt="" width="26" height="26" />Registry</a>
    ${MENU.map(name => html`<a href=${link(name)} aria-current=${name === current ? 'page' : nothing}>${t(name)}</a>`)}
    <label><input type="checkbox" .checked=${hasShortcut()} @change=${switchShortcut} />${t('shortcut')}</label>
  </nav>`;
}

/** @param {boolean} loggingIn */
function bar(loggingIn) {
  const running = connection.lost ? badge('bad', t('offline')) : badge('good', t('live'));
  const state = html`<button class="live" title=${t('pause')} @click=${switchPause}>
    ${connection.paused ? badge('warn', t('paused')) : running}
  </button>`;
  const account = session.user ? button(t('logOut', session.user.username), () => setUser(null)) : loginLink();
  return html`<header>
    ${loggingIn ? nothing : html`<button class="search" @click=${search}>${t('searchAll')}<kbd aria-hidden="true">/</kbd></button><span role="status">${state}</span>`}
    <button lang=${language === 'zh' ? 'en' : 'zh-CN'} @click=${switchLanguage}>
      ${language === 'zh' ? 'English' : '中文'}
    </button>
    ${button(t('theme'), switchTheme)}${loggingIn ? nothing : account}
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
    html`${menu(screen)}${bar(loggingIn)}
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
addEventListener('hashchange', redraw);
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
