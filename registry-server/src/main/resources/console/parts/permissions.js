// The permissions of roles. They are chosen from lists, because a resource holds a namespace's id and people know its name.
/** @import {Permission} from '../types.js' */
/** @import {Field, Values} from '../action.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {once, watch} from '../live.js';
import {nameAndId, namespaceName, NAMESPACES, namespaces} from '../namespaces.js';
import {announce} from '../outcome.js';
import {chosenNamespace, listing, route} from '../route.js';
import {t, term} from '../text.js';
import {badge, button, card, failed, filter, icon, loaded, notice, pager, table} from '../ui.js';

export const ADMIN_ROLE = 'ROLE_ADMIN';

/** No id has a colon. */
const OTHER = ':';

export function permissions() {
  const {search, sort, pageNo} = listing();
  const {role} = route().params;
  return card(
    role ? t('permissionsOfRole', role) : t('tab.permissions'),
    loaded(
      watch(
        'auth/permission/list',
        {},
        {...(role ? {role} : {search: 'blur', role: search && `*${search}*`}), sort, pageNo},
      ),
      page => [permissionTable(page.pageItems, true), pager(page)],
      t('administrator'),
    ),
    [
      role ? nothing : filter('search', t('search')),
      button([icon('plus'), t('grant')], () => grantTo(role ?? search), 'primary'),
    ],
  );
}

/** @param {Permission[]} rows */
export function permissionTable(rows, editable = false) {
  return table(
    rows,
    [
      {title: t('role'), sort: editable ? 'role' : undefined, cell: row => row.role},
      {title: t('namespace'), cell: row => namespaceOf(row.resource)},
      {title: t('resource'), sort: editable ? 'resource' : undefined, cell: row => html`<code>${row.resource}</code>`},
      {title: t('allows'), cell: row => term('action', row.action)},
      editable && {
        title: t('actions'),
        kind: 'actions',
        cell: row => removal('auth/permission', row, t('revokeEffect'), true),
      },
    ],
    {empty: t(editable ? 'noRows' : 'noPermissions')},
  );
}

/** @param {string} resource */
function namespaceOf(resource) {
  const id = resource.split(':')[0] || 'public';
  if (id === '*') return t('allNamespaces');
  return html`${namespaceName(id)} ${isUnknown(id) ? badge('warn', t('noSuchNamespace')) : nothing}`;
}

/** @param {string} id */
const isUnknown = id => !id.includes('*') && once(NAMESPACES).data?.every(each => each.namespaceId !== id);

/** Returns nothing after a failure, which it shows. @param {'auth/role/search' | 'auth/user/search'} path */
export async function names(path) {
  const {data, failure} = await get(path);
  if (failure) announce(() => failed(failure, t('administrator')));
  return data;
}

/** @param {string[]} values @param {(value: string) => string} label @returns {[string, string][]} */
export const choices = (values, label = value => value) => values.map(value => [value, label(value)]);

/** @param {string} [role] */
export async function grantTo(role) {
  const roles = (await names('auth/role/search'))?.filter(each => each !== ADMIN_ROLE);
  if (!roles) return;
  if (!roles.length) return announce(() => t('roleFirst'));
  const ids = namespaces().map(({id}) => id);
  const named = {name: 'name', label: t('serviceOrDataId'), value: '*', hint: t('starHint')};
  /** @type {Field[]} */
  const fields = [
    {name: 'role', label: t('role'), value: roles.find(each => each === role), options: choices(roles)},
    {
      name: 'namespace',
      label: t('namespace'),
      value: ids.find(id => id === chosenNamespace()),
      options: [...choices(ids, nameAndId), ['*', t('allNamespaces')], [OTHER, t('anotherNamespaceId')]],
    },
    {name: 'id', label: t('idOrPattern'), rule: 'namespace-id*', when: values => values.namespace === OTHER},
    {
      name: 'area',
      label: t('covers'),
      options: [
        ['', t('servicesAndEntries')],
        ['naming/', t('services')],
        ['config/', t('configuration')],
      ],
    },
    {
      name: 'action',
      label: t('allows'),
      options: choices(['r', 'register,discover', 'rw', 'register', 'operate'], each => term('action', each)),
    },
    {name: 'group', label: t('group'), value: '*', rule: 'group-name*', hint: t('starHint')},
    {...named, rule: 'service-name*', when: values => values.area !== 'config/'},
    {...named, rule: 'data-id*', when: values => values.area === 'config/'},
  ];
  /** Without a type, a slash in the name would end one. @param {Values} values */
  const resource = ({namespace, id, group = '', area, name = ''}) =>
    `${id?.trim() ?? namespace}:${group.trim()}:${area || (name.includes('/') ? '*/' : '')}${name.trim()}`;
  propose({
    title: () => t('grant'),
    subject: values => `${values.role} ${resource(values)}`,
    need: t('administrator'),
    fields,
    effect: values => [
      html`<p>${t('grantEffect', values.role ?? '', term('action', values.action), resource(values))}</p>`,
      values.id && isUnknown(values.id.trim()) ? notice('warn', t('noNamespaceHasId', values.id)) : nothing,
    ],
    calls: values => ({
      method: 'POST',
      path: 'auth/permission',
      params: {role: values.role, resource: resource(values), action: values.action},
    }),
    report: (_, values) => t('permissionGranted', values.role ?? '', term('action', values.action), resource(values)),
  });
}

/** @type {Record<string, (params: Record<string, string>) => string>} */
const REMOVED = {
  'auth/user': ({username = ''}) => t('userRemoved', username),
  'auth/role': ({username = '', role = ''}) => t('roleTakenFromUser', username, role),
  'auth/role/definition': ({role = ''}) => t('roleRemoved', role),
  'auth/permission': ({role = '', action, resource = ''}) =>
    t('permissionRevoked', role, term('action', action), resource),
};

/** @param {string} path @param {Record<string, string>} params @param {string | (() => unknown)} effect */
export function removal(path, params, effect, reversible = false) {
  return button(t('remove'), () =>
    propose({
      title: () => t('remove'),
      subject: Object.values(params).join(' '),
      need: t('administrator'),
      dangerous: true,
      effect: () => (effect instanceof Function ? effect() : effect),
      calls: () => ({method: 'DELETE', path, params}),
      report: () => REMOVED[path]?.(params),
      undo: reversible ? () => ({method: 'POST', path, params}) : undefined,
    }),
  );
}
