// API tokens.
/** @import {ApiToken} from '../types.js' */
import {openDialog, propose} from '../action.js';
import {html, render} from '../lit.js';
import {watch} from '../live.js';
import {link, listing} from '../route.js';
import {session} from '../session.js';
import {t, time} from '../text.js';
import {ago, badge, button, card, copyable, icon, loaded, pager, table, textLink} from '../ui.js';
import {choices, names} from './permissions.js';

const PATH = 'auth/token';
const DAY_SECONDS = 86_400;

/** The tokens of one user, or of all. @param {string} [username] */
export function tokens(username) {
  return card(
    t('tab.tokens'),
    loaded(
      watch('auth/token/list', {username}, {pageNo: listing().pageNo}),
      page => [
        table(
          page.pageItems,
          [
            {title: t('tokenName'), cell: row => row.name},
            !username && {title: t('user'), cell: row => textLink(row.username, link('access', {user: row.username}))},
            {title: t('allows'), cell: row => t(row.readOnly ? 'onlyReading' : 'rightsOfUser')},
            {title: t('tokenCreator'), cell: row => row.creator ?? '–'},
            {title: t('lastUse'), cell: row => (row.lastUsedMillis ? ago(row.lastUsedMillis) : t('neverUsed'))},
            {title: t('expires'), cell: expiry},
            {title: t('actions'), kind: 'actions', cell: row => button(t('revokeToken'), () => revoke(row))},
          ],
          {key: row => row.id, empty: t('noTokens')},
        ),
        pager(page),
      ],
      t('administrator'),
    ),
    button([icon('plus'), t('createToken')], () => create(username), 'primary'),
  );
}

/** @param {ApiToken} token */
function expiry({expired, expiresAtMillis}) {
  if (expired) return badge('warn', t('tokenExpired'));
  return expiresAtMillis ? time(expiresAtMillis) : t('never');
}

/** @param {string} [username] */
async function create(username) {
  const users = username ? [] : await names('auth/user/search');
  if (!users) return;
  const terms = [7, 30, 90, 365].map(days => String(days * DAY_SECONDS));
  propose({
    title: () => t('createToken'),
    report: ({data}) => t('done.createToken', data.name, data.username),
    subject: values => `${values.name} (${username ?? values.username})`.trim(),
    need: t('passwordLogin'),
    fields: [
      {name: 'name', label: t('tokenName'), rule: 'token-name', placeholder: 'deploy'},
      {
        name: 'username',
        label: t('user'),
        value: session.user?.username,
        options: choices(users),
        when: () => !username,
      },
      {
        name: 'readOnly',
        label: t('allows'),
        options: [
          ['true', t('onlyReading')],
          ['false', t('rightsOfUser')],
        ],
      },
      {
        name: 'expiresAfterSeconds',
        label: t('expires'),
        value: terms[1],
        options: [...choices(terms, seconds => t('inDays', Number(seconds) / DAY_SECONDS)), ['', t('never')]],
      },
    ],
    effect: () => t('createTokenEffect'),
    calls: values => ({method: 'POST', path: PATH, params: {username, ...values}}),
    done: ({data}) => showOnce(data),
  });
}

/** @param {ApiToken & {token: string}} created */
function showOnce({name, username, token}) {
  const dialog = openDialog(t('newToken'));
  render(
    html`<form method="dialog">
      <h2>${t('newToken')} <span>${name}</span></h2>
      <div class="effect">${t('tokenShownOnce', username)}</div>
      ${copyable(token)}
      <div class="tools"><button class="primary">${t('close')}</button></div>
    </form>`,
    dialog,
  );
}

/** @param {ApiToken} token */
function revoke({id, username, name}) {
  propose({
    title: () => t('revokeToken'),
    report: () => t('done.revokeToken', name, username),
    subject: `${name} (${username})`,
    need: t('passwordLogin'),
    dangerous: true,
    effect: () => t('revokeTokenEffect'),
    calls: () => ({method: 'DELETE', path: PATH, params: {username, name, id}}),
  });
}
