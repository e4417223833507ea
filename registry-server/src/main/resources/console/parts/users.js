// Users and their roles, and the page with all rights of one user.
/** @import {Account} from '../types.js' */
/** @import {Action, Field, Values} from '../action.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {once, watch} from '../live.js';
import {announce} from '../outcome.js';
import {administers} from '../rights.js';
import {link, listing, route} from '../route.js';
import {count, t, term} from '../text.js';
import {button, card, filter, heading, icon, linkButton, loaded, notice, pager, table, textLink} from '../ui.js';
import {ADMIN_ROLE, choices, grantTo, names, permissionTable, removal} from './permissions.js';
import {tokens} from './tokens.js';

const PASSWORD_MIN = 8;

const need = () => t('administrator');

/** @param {Account} account */
const allRoles = ({roles, groupRoles}) => [...new Set([...roles, ...groupRoles])].sort();

/** @returns {Field[]} */
const passwordFields = () => [
  {name: 'password', label: t('password'), type: 'password', min: PASSWORD_MIN, hint: t('passwordHint', PASSWORD_MIN)},
  {name: 'again', label: t('passwordAgain'), type: 'password'},
];

/** @param {Values} values */
const isRepeated = ({password, again}) => password === again;

/** @param {Values} values */
const mismatch = values => (values.again && !isRepeated(values) ? notice('warn', t('passwordsDiffer')) : nothing);

export function users() {
  const {search, role, pageNo} = route().params;
  return card(
    role ? t('usersWithRole', role) : t('tab.users'),
    loaded(
      watch('auth/account/list', {role}, {search, pageNo}),
      page => [
        table(page.pageItems, [
          {title: t('user'), cell: row => textLink(row.username, link('access', {user: row.username}))},
          {title: t('logsInWith'), cell: row => term('accountOf', row.source)},
          {title: t('tab.roles'), cell: row => allRoles(row).join(', ') || '–'},
          {
            title: t('actions'),
            kind: 'actions',
            cell: row => [
              button(t('giveRole'), () => giveRole(row)),
              passwordButton(row),
              removal('auth/user', {username: row.username}, () => removalEffect(row)),
            ],
          },
        ]),
        pager(page),
      ],
      need(),
    ),
    tools(() => ({
      title: () => t('createUser'),
      report: (_, {username = ''}) => t('done.createUser', username),
      subject: ({username}) => username,
      fields: [{name: 'username', label: t('user')}, ...passwordFields()],
      effect: values => [t('createUserEffect'), mismatch(values)],
      ready: isRepeated,
      calls: ({username, password}) => ({method: 'POST', path: 'auth/user', params: {username, password}}),
    })),
  );
}

/** @param {Account} account */
const removalEffect = ({source, roles}) => [
  html`<p>${t(source === 'local' ? 'removeUserEffect' : 'removeExternalEffect')}</p>`,
  roles.map(role =>
    loaded(
      once('auth/role/definition/list', {search: role, pageSize: 500}),
      ({pageItems}) =>
        pageItems
          .filter(each => each.role === role && each.users === 1 && !each.outlivesUsers)
          .map(({permissions}) => notice('warn', t('roleEndsToo', role, permissions))),
      need(),
    ),
  ),
];

export function roles() {
  const {search, pageNo} = listing();
  return card(
    t('tab.roles'),
    loaded(
      watch('auth/role/definition/list', {}, {search, pageNo}),
      page => [
        table(page.pageItems, [
          {
            title: t('role'),
            cell: row => html`${row.role}${row.outlivesUsers ? nothing : html`<small>${t('endsWithUsers')}</small>`}`,
          },
          {
            title: t('tab.users'),
            kind: 'number',
            cell: ({role, users}) => textLink(count(users), link('access', {tab: 'users', role})),
          },
          {
            title: t('tab.permissions'),
            kind: 'number',
            cell: ({role, permissions}) =>
              role === ADMIN_ROLE ? t('all') : textLink(count(permissions), link('access', {tab: 'permissions', role})),
          },
          {
            title: t('actions'),
            kind: 'actions',
            cell: ({role, outlivesUsers}) =>
              role === ADMIN_ROLE
                ? nothing
                : [
                    outlivesUsers ? nothing : button(t('keepRole'), () => keep(role)),
                    button(t('grant'), () => grantTo(role)),
                    removal('auth/role/definition', {role}, t('deleteRoleEffect')),
                  ],
          },
        ]),
        pager(page),
      ],
      need(),
    ),
    tools(() => ({
      title: () => t('createRole'),
      report: (_, {role = ''}) => t('done.createRole', role),
      subject: ({role}) => role,
      fields: [{name: 'role', label: t('role')}],
      effect: () => t('createRoleEffect'),
      calls: ({role}) => ({method: 'POST', path: 'auth/role/definition', params: {role, onlyNew: true}}),
    })),
  );
}

/** Others than administrators see their own page in place of the access screen. @param {string} username */
export function userPage(username) {
  const found = watch('auth/account', {username});
  const account = found.data?.account;
  const source = account ? `${t('logsInWith')}: ${term('accountOf', account.source)}` : '';
  const password = account && passwordButton(account);
  const history = linkButton([icon('history'), t('history')], link('history', {search: username, namespaceId: ''}));
  return [
    administers()
      ? heading(
          username,
          source,
          [history, password],
          [
            [t('access'), link('access')],
            [t('tab.users'), link('access', {tab: 'users'})],
          ],
        )
      : heading(t('access'), `${username} · ${source}`, password),
    loaded(
      found,
      ({account, permissions}) => [
        rolesOf(account),
        card(
          t(administers() ? 'tab.permissions' : 'yourPermissions'),
          account.administrator ? notice('info', t('mayDoAll')) : permissionTable(permissions),
        ),
        tokens(username),
      ],
      need(),
    ),
  ];
}

/** @param {Account} account */
function rolesOf(account) {
  const {username, roles, groupRoles} = account;
  /** @param {string} role */
  const origin = role =>
    [roles.includes(role) && t('givenByHand'), groupRoles.includes(role) && t('givenByGroup')]
      .filter(Boolean)
      .join(', ');
  return card(
    t('tab.roles'),
    table(
      allRoles(account),
      [
        {title: t('role'), cell: role => role},
        {title: t('givenBy'), cell: origin},
        administers() && {
          title: t('actions'),
          kind: 'actions',
          cell: role =>
            roles.includes(role) ? removal('auth/role', {role, username}, t('removeRoleEffect')) : nothing,
        },
      ],
      {empty: t('noRoles')},
    ),
    administers() ? button([icon('plus'), t('giveRole')], () => giveRole(account)) : nothing,
  );
}

/** @param {Account} account */
async function giveRole({username, roles}) {
  const all = await names('auth/role/search');
  if (!all) return;
  const offered = [...all.filter(role => role !== ADMIN_ROLE), ADMIN_ROLE].filter(role => !roles.includes(role));
  if (!offered.length) return announce(() => t('roleFirst'));
  propose({
    title: () => t('giveRole'),
    report: (_, {role = ''}) => t('done.giveRole', username, role),
    subject: ({role}) => `${role} (${username})`.trim(),
    need: need(),
    // The widest role is never the default.
    fields: [
      {
        name: 'role',
        label: t('role'),
        options: choices(offered[0] === ADMIN_ROLE ? ['', ADMIN_ROLE] : offered, role => role || t('entries.choose')),
      },
    ],
    ready: ({role}) => Boolean(role),
    effect: ({role}) =>
      role === ADMIN_ROLE ? notice('warn', t('mayDoAll')) : role ? t('joinsRole', username) : t('roleFirst'),
    calls: ({role}) => ({method: 'POST', path: 'auth/role', params: {role, username}}),
    undo: ({role}) => ({method: 'DELETE', path: 'auth/role', params: {role, username}}),
  });
}

/** @param {string} role */
function keep(role) {
  propose({
    title: () => t('keepRole'),
    report: () => t('done.keepRole', role),
    subject: role,
    need: need(),
    effect: () => t('createRoleEffect'),
    calls: () => ({method: 'POST', path: 'auth/role/definition', params: {role}}),
  });
}

/** @param {Account} account */
function passwordButton({username, source}) {
  const change = () =>
    propose({
      title: () => t('changePassword'),
      report: () => t('done.changePassword', username),
      subject: username,
      need: t('passwordLogin'),
      fields: passwordFields(),
      effect: values => [t('passwordEffect'), mismatch(values)],
      ready: isRepeated,
      calls: ({password}) => ({method: 'PUT', path: 'auth/user', params: {username, newPassword: password}}),
    });
  return source === 'local' ? button(t('changePassword'), change) : nothing;
}

/** @param {() => Omit<Action, 'need'>} creation */
function tools(creation) {
  const create = () => propose({...creation(), need: need()});
  return [filter('search', t('search')), button([icon('plus'), t('create')], create, 'primary')];
}
