/** @import {Denial, Params} from '../types.js' */
/** @import {Field} from '../action.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {once, watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {eventTable} from '../parts/events.js';
import {grants} from '../rights.js';
import {chosenNamespace, link, listing, route} from '../route.js';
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

const TABS = new Map(Object.entries({denied, users, roles, permissions, keys}));
const need = () => t('administrator');
const userField = () => ({name: 'username', label: t('user')});
const roleField = () => ({name: 'role', label: t('role')});

export function view() {
  const {user} = session;
  const title = heading(
    t('access'),
    term('mode', once('admin/core/access/mode').data?.clients),
    user && button(t('changePassword'), () => changePassword(user.username)),
  );
  if (!user) return [title, notice('plain', [t('needsLogin', need()), loginLink()])];
  if (!user.globalAdmin) return [title, ownPermissions()];
  const {tab: current = 'denied'} = route().params;
  /** @type {[string, string][]} */
  const links = [...TABS.keys()].map(tab => [term('tab', tab), link('access', {tab})]);
  return [title, tabs(links, link('access', {tab: current})), TABS.get(current)?.()];
}

function ownPermissions() {
  /** @param {string} pattern */
  const names = pattern => (pattern === '*' ? t('all') : pattern);
  return card(
    t('yourPermissions'),
    table(
      (grants().data ?? []).filter(row => row.services || row.configuration),
      [
        {title: t('namespace'), cell: row => names(namespaceName(row.namespaceId))},
        {title: t('group'), cell: row => names(row.groupName)},
        {title: t('services'), cell: row => (row.services ? names(row.name) : '–')},
        {title: t('configuration'), cell: row => (row.configuration ? names(row.name) : '–')},
        {title: t('allows'), cell: row => row.actions.join(', ')},
      ],
      {empty: t('noPermissions')},
    ),
  );
}

/** The parameters of the account lists, which search one column. @param {string} column */
function accountListing(column) {
  const {search, sort, pageNo} = listing();
  return {search: 'blur', [column]: search && `*${search}*`, sort, pageNo};
}

function denied() {
  const refusals = watch('admin/ns/history', {audit: true, kind: 'refused', limit: 10});
  const reporting = once('admin/core/access/mode').data?.clients === 'report';
  return [
    !reporting
      ? nothing
      : card(
          t('wouldBeDenied'),
          loaded(
            watch('admin/core/access/denials', {}, listing()),
            page => [
              table(
                page.pageItems,
                [
                  {
                    title: t('user'),
                    sort: 'user',
                    cell: ({denial}) => html`${denial.user || t('anonymous')}<small>${denial.address}</small>`,
                  },
                  {
                    title: t('resource'),
                    sort: 'resource',
                    cell: ({denial}) => html`${resource(denial.resource)}<small>${denial.action}</small>`,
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
          filter('search', t('search')),
        ),
    card(
      t('wereDenied'),
      loaded(refusals, data => eventTable(data), need()),
      linkButton(t('show'), link('history', {kind: 'refused', namespaceId: ''})),
    ),
  ];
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
  if (!row.denial.user) return t('giveLogin');
  return row.denial.action ? button(t('grant'), () => grant(row)) : t('lacks', row.denial.user, need());
}

/** @param {Denial} row */
function grant({denial: {user, action, resource}, roles}) {
  /** @param {string} method @param {string | undefined} role */
  const permit = (method, role) => ({method, path: 'auth/permission', params: {role, resource, action}});
  const common = {title: t('grant'), subject: user, need: need()};
  if (roles.length) {
    // None of the user's roles has the permission yet, so revoking it is an exact undo.
    propose({
      ...common,
      fields: [{...roleField(), value: roles[0], options: roles.map(role => [role, role])}],
      effect: ({role = ''}) => t('grantEffect', role, action, resource),
      calls: ({role}) => permit('POST', role),
      undo: ({role}) => permit('DELETE', role),
    });
  } else {
    propose({
      ...common,
      fields: [{...roleField(), value: user}],
      effect: ({role = ''}) => `${t('grantEffect', role, action, resource)} ${t('joinsRole', user)}`,
      calls: ({role}) => [{method: 'POST', path: 'auth/role', params: {role, username: user}}, permit('POST', role)],
    });
  }
}

/** @param {string} path @param {Field[]} fields @param {string} effect */
function tools(path, fields, effect) {
  const create = () =>
    propose({
      title: t('create'),
      need: need(),
      fields,
      effect: () => effect,
      calls: params => ({method: 'POST', path, params}),
    });
  return [filter('search', t('search')), button([icon('plus'), t('create')], create, 'primary')];
}

/** @param {string} path @param {Params} params @param {string} effect */
function removal(path, params, effect, reversible = false) {
  return button(t('remove'), () =>
    propose({
      title: t('remove'),
      subject: Object.values(params).join(' '),
      need: need(),
      dangerous: true,
      effect: () => effect,
      calls: () => ({method: 'DELETE', path, params}),
      undo: reversible ? () => ({method: 'POST', path, params}) : undefined,
    }),
  );
}

/** @param {string} username */
function changePassword(username) {
  propose({
    title: t('changePassword'),
    subject: username,
    need: need(),
    fields: [{name: 'newPassword', label: t('password'), type: 'password'}],
    effect: () => t('passwordEffect'),
    calls: values => ({method: 'PUT', path: 'auth/user', params: {username, ...values}}),
  });
}

function users() {
  return card(
    t('tab.users'),
    loaded(
      watch('auth/user/list', {}, accountListing('username')),
      page => [
        table(page.pageItems, [
          {title: t('user'), sort: 'user', cell: row => row.username},
          {
            title: t('actions'),
            kind: 'actions',
            cell: ({username}) => [
              button(t('changePassword'), () => changePassword(username)),
              removal('auth/user', {username}, t('removeUserEffect')),
            ],
          },
        ]),
        pager(page),
      ],
      need(),
    ),
    tools(
      'auth/user',
      [userField(), {name: 'password', label: t('password'), type: 'password'}],
      t('createUserEffect'),
    ),
  );
}

function roles() {
  return card(
    t('tab.roles'),
    loaded(
      watch('auth/role/list', {}, accountListing('role')),
      page => [
        table(page.pageItems, [
          {
            title: t('role'),
            sort: 'role',
            cell: row => html`<a href=${link('access', {tab: 'permissions', search: row.role})}>${row.role}</a>`,
          },
          {title: t('user'), sort: 'user', cell: row => row.username},
          {title: t('actions'), kind: 'actions', cell: row => removal('auth/role', row, t('removeRoleEffect'))},
        ]),
        pager(page),
      ],
      need(),
    ),
    tools('auth/role', [roleField(), userField()], t('createRoleEffect')),
  );
}

function permissions() {
  /** @type {Field[]} */
  const fields = [
    roleField(),
    {name: 'resource', label: t('resource'), value: `${chosenNamespace()}:*:*`},
    {
      name: 'action',
      label: t('allows'),
      value: 'discover',
      options: ['discover', 'register', 'register,discover', 'operate', 'rw'].map(each => [each, term('action', each)]),
    },
  ];
  return card(
    t('tab.permissions'),
    loaded(
      watch('auth/permission/list', {}, accountListing('role')),
      page => [
        table(page.pageItems, [
          {title: t('role'), sort: 'role', cell: row => row.role},
          {title: t('resource'), sort: 'resource', cell: row => resource(row.resource)},
          {title: t('allows'), cell: row => term('action', row.action)},
          {title: t('actions'), kind: 'actions', cell: row => removal('auth/permission', row, t('revokeEffect'), true)},
        ]),
        pager(page),
      ],
      need(),
    ),
    tools('auth/permission', fields, t('createPermissionEffect')),
  );
}

function keys() {
  const rotate = () =>
    propose({
      title: t('rotate'),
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
