// The frame around the screens. Each screen is a module that loads on first use and exports `view`.
import {setClock} from './clock.js';
import {joined, plainSentence} from './errors.js';
import {icon} from './icons.js';
import {html, keyed, nothing, render} from './lit.js';
import {
  connection,
  followRendered,
  isLost,
  lossCause,
  polled,
  refresh,
  repeatCalls,
  rereading,
  snapshotMillis,
} from './live.js';
import {entrance, home, menuItems, SCREENS, selector} from './menu.js';
import {NAMESPACES} from './namespaces.js';
import {outcome} from './outcome.js';
import {administers, grants, mayOpen} from './rights.js';
import {here, link, redraw, route} from './route.js';
import {endSession, session} from './session.js';
import {language, switchLanguage, t, time} from './text.js';
import {badge, button, heading, linkButton, loaded, notice} from './ui.js';

const THEME = 'registry.theme';
const SHORTCUT = 'registry.shortcut';

/** @type {Map<string, () => unknown>} */
const views = new Map();
let scheduled = false;
let focused = '';
let menuOpen = false;
let knownRights = '';

const broken = () =>
  heading(
    t('notLoaded'),
    t('error.no-answer'),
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

/** @param {string} screen @param {boolean} ready */
function menu(screen, ready) {
  const loggingIn = screen === 'login';
  const account = session.user
    ? button([icon('logOut'), t('logOut', session.user.username)], () => endSession())
    : html`<a href=${here({login: true})}>${icon('user')}${t('logIn')}</a>`;
  return html`<nav class="menu" aria-label=${t('menu')}>
    ${button(t('skip'), () => document.querySelector('h1')?.focus(), 'skip')}
    <a class="brand" href=${link('')}><img src="console/icon.svg" alt="" width="26" height="26" />Registry</a>
    <button class="toggle" aria-label=${t('menu')} aria-expanded=${menuOpen} @click=${() => showMenu(!menuOpen)}>
      ${icon(menuOpen ? 'close' : 'menu')}
    </button>
    <div class="screens" @click=${() => showMenu(false)}>${ready ? menuItems(screen) : nothing}</div>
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
function bar(screen) {
  const asOf = snapshotMillis();
  let state = connection.paused ? badge('warn', t('paused')) : badge('good', t('live'));
  if (asOf) state = badge('plain', t('asOf', time(asOf)));
  if (isLost() && !connection.paused) state = badge('bad', t('offline'));
  return html`<header class="bar">
    ${selector(screen)}
    <button class="search" aria-label=${t('searchAll')} @click=${search}>
      ${icon('search')}<span>${t('searchAll')}</span><kbd aria-hidden="true">/</kbd>
    </button>
    <span role="status">
      <button class="live" title=${t(asOf ? 'readAgain' : 'pause')} @click=${asOf ? rereading() : switchPause}>
        ${state}
      </button>
    </span>
  </header>`;
}

/** Asks for what the frame must know before a screen makes its calls. Returns whether that is there. */
function prepare() {
  const needed = [grants(), polled(NAMESPACES), session.user ? polled('auth/caller') : {data: true}];
  return needed.every(result => result.data ?? result.failure);
}

/** What was denied may be allowed now, and lists may show more or less. */
function followRights() {
  const rights = JSON.stringify([grants().data, administers()]);
  if (knownRights && rights !== knownRights) refresh();
  knownRights = rights;
}

/** Leads from a link to nothing in particular to what the user may see. */
function land() {
  const {screen, params} = route();
  if (SCREENS.has(screen) && mayOpen(location.hash)) return;
  const general = !SCREENS.has(screen) || screen === 'now';
  const target = general ? home() : !Object.keys(params).length && entrance(screen);
  if (target) history.replaceState(null, '', target);
}

function lossText() {
  const cause = lossCause();
  return cause ? joined([plainSentence(cause), t('perhapsOutdated')]) : t('stale');
}

function closed() {
  const lead = t('closedLead', session.user?.username ?? '');
  return heading(t('closed'), lead, linkButton(t('yourPermissions'), link('access')));
}

function draw() {
  scheduled = false;
  const mode = polled('admin/core/access/mode');
  setClock(mode.data?.nowMillis);
  const loggingIn = !session.user && Boolean(route().params.login || mode.data?.loginRequired);
  const ready = !loggingIn && Boolean(mode.data ?? mode.failure) && prepare();
  if (ready) {
    followRights();
    land();
  } else knownRights = '';
  const screen = loggingIn ? 'login' : route().screen;
  // Before the bar, because asking for new data ends a pause.
  let body = loaded({}, () => nothing);
  if (loggingIn || ready) body = html`${loggingIn || mayOpen(location.hash) ? content(screen) : closed()}`;
  const active = document.activeElement;
  document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? '';
  render(
    html`${menu(screen, ready)}${ready ? bar(screen) : nothing}
      <main>
        ${isLost() && !loggingIn ? notice('bad', lossText()) : nothing}
        ${session.expired ? notice('warn', t('sessionEnded')) : nothing} ${body}${outcome()}
      </main>`,
    document.body,
  );
  // A dialog may ask for data too.
  if (ready) document.querySelector('dialog')?.dispatchEvent(new Event('draw'));
  followRendered();
  const covered = /** @type {HTMLElement} */ (document.querySelector('.outcome')).offsetHeight;
  document.documentElement.style.setProperty('--toast', `${covered}px`);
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
addEventListener('hashchange', () => {
  document.querySelector('dialog')?.dispatchEvent(new Event('dismiss'));
  repeatCalls(NAMESPACES, 'admin/core/access/grants');
  showMenu(false);
});
// The chart is a canvas, so it does not follow the theme by itself.
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
addEventListener('keydown', event => {
  const inField = event.target instanceof Element && event.target.matches('input, textarea, select');
  const offered = !inField && document.querySelector('.bar .search');
  if (event.key === '/' && offered && !event.ctrlKey && !event.metaKey && hasShortcut()) {
    event.preventDefault();
    void search();
  }
});
redraw();
