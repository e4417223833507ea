/** @import {Denial} from '../types.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {polled, watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {denialCause} from '../parts/calls.js';
import {sources} from '../parts/login-sources.js';
import {names, permissions} from '../parts/permissions.js';
import {tokens} from '../parts/tokens.js';
import {roles, userPage, users} from '../parts/users.js';
import {administers} from '../rights.js';
import {link, listing, route} from '../route.js';
import {session} from '../session.js';
import {count, t, term, time} from '../text.js';
import {
  ago,
  badge,
  button,
  card,
  filter,
  heading,
  icon,
  linkButton,
  loaded,
  loginLink,
  notice,
  pager,
  table,
  tabs,
} from '../ui.js';

const TABS = new Map(Object.entries({denied, users, roles, permissions, tokens, sources, keys}));
const need = () => t('administrator');

export function view() {
  const {user} = session;
  const {tab: current = 'denied', user: shown} = route().params;
  if (user && !administers()) return userPage(user.username);
  if (user && shown) return userPage(shown);
  const mode = polled('admin/core/access/mode').data;
  const title = heading(
    t('access'),
    term(mode?.operators ? 'clientMode' : 'mode', mode?.clients),
    user && linkButton(t('yourAccount'), link('access', {user: user.username})),
  );
  if (!user) return [title, notice('plain', [t('needsLogin', need()), loginLink()])];
  /** @type {[string, string][]} */
  const links = [...TABS.keys()].map(tab => [term('tab', tab), link('access', {tab})]);
  return [title, tabs(links, link('access', {tab: current})), TABS.get(current)?.()];
}

function denied() {
  return card(
    t('tab.denied'),
    loaded(
      watch('admin/core/access/denials', {denied: true}, listing()),
      page => [
        table(
          page.pageItems,
          [
            {
              title: t('user'),
              sort: 'user',
              cell: ({denial, application, applicationAtAddress: guess}) =>
                html`${denial.user || t(denial.reason === 'login failed' ? 'unknownName' : 'anonymous')}<small
                    >${[application, denial.address, guess && t('runsThere', guess)].filter(Boolean).join(' · ')}</small
                  >`,
            },
            {
              title: t('resource'),
              sort: 'resource',
              cell: ({denial}) =>
                denial.action ? html`${resource(denial.resource)}<small>${denial.action}</small>` : '–',
            },
            {
              title: t('cause'),
              cell: ({denial}) =>
                html`${denialCause(denial.kind, denial.reason)}<small
                    >${t(denial.denied ? 'wasDenied' : 'wouldBeDenied')}</small
                  >`,
            },
            {title: t('calls'), sort: 'count', kind: 'number', cell: row => count(row.count)},
            {title: t('time'), sort: 'time', cell: row => ago(row.lastMillis)},
            {title: t('actions'), kind: 'actions', cell: remedy},
          ],
          {key: row => JSON.stringify(row.denial), faded: row => row.granted, empty: t('noDenials')},
        ),
        pager(page),
      ],
      need(),
    ),
    [
      filter('search', t('search')),
      linkButton([icon('history'), t('history')], link('history', {kind: 'refused', namespaceId: ''})),
    ],
  );
}

/** Adds the name of the namespace, if it has one. @param {string} pattern */
function resource(pattern) {
  const [id = ''] = pattern.split(':');
  return html`<code>${pattern}</code>
    ${namespaceName(id) === id ? nothing : html`<span class="tag">${namespaceName(id)}</span>`}`;
}

/** @param {Denial} row */
function remedy(row) {
  if (row.granted) return badge('good', t('granted'));
  if (!row.denial.user || row.denial.kind === 'wrong-login') return t('giveLogin');
  if (row.denial.kind !== 'no-permission') return nothing;
  // The report names only read-only tokens, and no user's name has a blank.
  if (row.denial.user.includes(' ')) return t('onlyReading');
  return row.denial.action ? button(t('grant'), () => grant(row)) : t('lacks', row.denial.user, need());
}

/** @param {Denial} row */
async function grant({denial: {user, action, resource}, roles}) {
  /** @param {string} method @param {string | undefined} role */
  const permit = (method, role) => ({method, path: 'auth/permission', params: {role, resource, action}});
  const common = {title: () => t('grant'), subject: `${user} ${action} ${resource}`, need: need()};
  if (roles.length) {
    // None of the user's roles has the permission yet, so revoking it is an exact undo.
    propose({
      ...common,
      fields: [{name: 'role', label: t('role'), value: roles[0], options: roles.map(role => [role, role])}],
      effect: ({role = ''}) => t('grantEffect', role, action, resource),
      report: (_, {role = ''}) => t('done.grantToRole', role, action, resource),
      calls: ({role}) => permit('POST', role),
      undo: ({role}) => permit('DELETE', role),
    });
  } else {
    const taken = await names('auth/role/search');
    if (!taken) return;
    let free = user;
    for (let number = 2; taken.includes(free); number++) free = `${user.slice(0, 58)}-${number}`;
    /** @param {import('../action.js').Values} values */
    const exists = ({role = ''}) => taken.includes(role.trim());
    // A role that exists may have any permissions, so joining one is another action.
    propose({
      ...common,
      fields: [{name: 'role', label: t('newRole'), value: free}],
      effect: ({role = ''}) =>
        exists({role}) ? notice('warn', t('roleTaken', role, user)) : t('grantInNewRole', user, role, action, resource),
      ready: values => !exists(values),
      report: (_, {role = ''}) => t('done.grantInNewRole', user, role, action, resource),
      calls: ({role}) => [
        {method: 'POST', path: 'auth/role/definition', params: {role, onlyNew: true}},
        permit('POST', role),
        {method: 'POST', path: 'auth/role', params: {role, username: user}},
      ],
      undo: ({role}) => ({method: 'DELETE', path: 'auth/role/definition', params: {role}}),
    });
  }
}

function keys() {
  const rotate = () =>
    propose({
      title: () => t('rotate'),
      report: (_, {keep}) => t(keep === 'true' ? 'done.rotate' : 'done.rotateAndEnd'),
      need: need(),
      fields: [
        {
          name: 'keep',
          label: t('oldTokens'),
          value: 'true',
          options: [
            ['true', t('stayValid')],
            ['false', t('endNow')],
          ],
        },
      ],
      effect: () => t('rotateEffect'),
      calls: params => ({method: 'POST', path: 'auth/key', params}),
    });
  return card(
    t('tab.keys'),
    loaded(
      watch('auth/key'),
      all =>
        table(all, [
          {title: t('key'), cell: row => html`<code>${row.id}</code>`},
          {title: t('time'), cell: row => (row.createdAt ? time(row.createdAt) : '')},
          {title: t('expires'), cell: row => (row.validUntil ? time(row.validUntil) : t('never'))},
        ]),
      need(),
    ),
    button(t('rotate'), rotate),
  );
}
