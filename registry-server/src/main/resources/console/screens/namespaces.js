/** @import {Call} from '../types.js' */
/** @import {Namespace} from '../types/entries.js' */
/** @import {Field, Values} from '../action.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {polled, watch} from '../live.js';
import {entryCount, pageOf, releasesIn} from '../parts/entries.js';
import {removeRule} from '../parts/traffic.js';
import {administers} from '../rights.js';
import {chosenNamespace, here, link, route} from '../route.js';
import {count, t} from '../text.js';
import {
  badge,
  button,
  card,
  filter,
  heading,
  icon,
  linkButton,
  loaded,
  notice,
  pager,
  scopeName,
  table,
  textLink,
} from '../ui.js';

const PATH = 'admin/core/namespace';

const RULES_SHOWN = 5;

const rows = () => polled(`${PATH}/visible`, {counts: true});

export function view() {
  return [
    heading(
      t('namespaces'),
      t('namespaces.lead'),
      administers() ? button([icon('plus'), t('namespaces.new')], () => create(), 'primary') : nothing,
    ),
    loaded(rows(), list),
  ];
}

/** @param {Namespace} row */
const rank = row => (row.namespaceId === 'public' ? 0 : 1);

/** @param {Namespace[]} all */
function list(all) {
  const search = route().params.search?.toLowerCase() ?? '';
  const found = all.filter(row => `${row.name}\n${row.namespaceId}\n${row.description}`.toLowerCase().includes(search));
  const page = pageOf(found.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name)));
  /** @param {'services' | 'instances' | 'entries'} field @param {string} screen */
  const counted = (field, screen) => (/** @type {Namespace} */ row) => {
    const number = row[field];
    return number === undefined
      ? '—'
      : textLink(
          html`<span class="namespace-count">${count(number)}</span>`,
          link(screen, {namespaceId: row.namespaceId}),
        );
  };
  return card(
    t('found', page.totalCount),
    [
      table(
        page.pageItems,
        [
          {title: t('namespaces.name'), cell: name},
          {title: t('namespaces.id'), cell: row => html`<code>${row.namespaceId}</code>`},
          {title: t('namespaces.services'), kind: 'number', cell: counted('services', 'services')},
          {title: t('instances'), kind: 'number', cell: counted('instances', 'services')},
          {title: t('configurationTab.configuration'), kind: 'number', cell: counted('entries', 'configuration')},
          administers() && {title: t('actions'), kind: 'actions', cell: actions},
        ],
        {key: row => row.namespaceId},
      ),
      pager(page),
    ],
    filter('search', t('search')),
  );
}

/** @param {Namespace} row */
function name(row) {
  const about = row.namespaceId === 'public' ? t('namespaces.default') : row.description;
  return html`${row.name} ${row.created ? nothing : badge('plain', t('namespaces.unnamed'))}
  ${about ? html`<small class="entry-description" title=${about}>${about}</small>` : nothing}`;
}

/** @param {Namespace} row */
function actions(row) {
  if (row.namespaceId === 'public') return nothing;
  if (!row.created) return button(t('namespaces.giveName'), () => create(row));
  return [button(t('namespaces.rename'), () => rename(row)), button(t('entries.delete'), () => remove(row))];
}

/** @param {string} method @param {Values} values @returns {Call} */
const write = (method, {namespaceId, name, description}) => ({
  method,
  path: PATH,
  params: {namespaceId, namespaceName: name, namespaceDesc: description},
});

/** @param {Namespace} row @returns {Values} */
const valuesOf = ({namespaceId, name, description}) => ({namespaceId, name, description});

/** @param {Namespace} [row] @returns {[Field, Field]} */
const fields = row => [
  {name: 'name', label: t('namespaces.name'), rule: 'namespace-name', value: row?.name},
  {name: 'description', label: t('entryField.desc'), value: row?.description, optional: true},
];

/** Nacos allows a name twice, so the server does too. @param {Values} values @param {Namespace} [own] */
function namesake({name}, own) {
  const other = rows().data?.find(each => each.name === name?.trim() && each.namespaceId !== own?.namespaceId);
  return other ? notice('warn', t('nameTaken', other.namespaceId)) : nothing;
}

/** @param {Namespace} [unnamed] One that is in use, but was never created. */
function create(unnamed) {
  const [name, description] = fields(unnamed);
  /** @type {Field} */
  const id = {name: 'namespaceId', label: t('namespaces.id'), hint: t('namespaces.idHint'), optional: true};
  propose({
    title: () => t(unnamed ? 'namespaces.giveName' : 'namespaces.create'),
    report: (_, {name = ''}) =>
      unnamed ? t('done.renameNamespace', unnamed.namespaceId, name) : t('done.createNamespace', name),
    subject: values => unnamed?.namespaceId ?? values.name,
    need: t('administrator'),
    fields: unnamed ? [name, description] : [name, id, description],
    effect: values => [namesake(values, unnamed), t(unnamed ? 'namespaces.renameEffect' : 'namespaces.createEffect')],
    calls: values => write('POST', {namespaceId: unnamed?.namespaceId, ...values}),
  });
}

/** @param {Namespace} row */
const guard = ({namespaceId, name, description}) => ({
  seen: [name, description],
  async read() {
    const {data, failure} = await get(PATH, {namespaceId});
    if (failure?.kind === 'namespace-not-found') return {data: null};
    return {data: data && [data.namespaceShowName, data.namespaceDesc ?? ''], failure};
  },
});

/** @param {Namespace} row */
function rename(row) {
  propose({
    title: () => t('namespaces.rename'),
    report: (_, {name = ''}) =>
      name === row.name ? t('done.editNamespace', name) : t('done.renameNamespace', row.name, name),
    subject: row.name,
    need: t('administrator'),
    fields: fields(row),
    effect: values => [namesake(values, row), t('namespaces.renameEffect')],
    calls: values => write('PUT', {namespaceId: row.namespaceId, ...values}),
    undo: () => write('PUT', valuesOf(row)),
    guard: guard(row),
  });
}

/** What the server would refuse a deletion for. @param {string} namespaceId */
function obstacles(namespaceId) {
  const {entries, instances, services} = rows().data?.find(each => each.namespaceId === namespaceId) ?? {};
  const releases = releasesIn(namespaceId)?.totalCount;
  const rules = watch('admin/ns/traffic/list', {namespaceId, pageSize: RULES_SHOWN});
  /** @param {string} text @param {unknown} tool */
  const obstacle = (text, tool) => notice('warn', [html`<span>${text}</span>`, tool]);
  /** @param {string} screen */
  const show = (screen, params = {}) => linkButton(t('show'), link(screen, {namespaceId, ...params}));
  /** A rule may have no service that would lead to it. @param {import('../types/naming.js').TrafficRule} rule */
  const ruleObstacle = rule =>
    obstacle(
      rule.serviceName ? t('namespaces.hasRule', scopeName(rule)) : t('namespaces.hasDefaultRule'),
      button(t('removeRule'), () => {
        document.querySelector('dialog')?.close();
        removeRule(rule);
      }),
    );
  return [
    entries && obstacle(t('namespaces.hasEntries', entryCount(entries)), show('configuration')),
    releases && obstacle(t('namespaces.hasReleases', releases), show('configuration', {gray: true})),
    instances && obstacle(t('namespaces.hasInstances', instances), show('services')),
    !instances && services && obstacle(t('namespaces.hasServices', services), show('services')),
    ...(rules.data?.pageItems.map(ruleObstacle) ?? []),
  ].filter(Boolean);
}

/** @param {Namespace} row */
function remove(row) {
  const {namespaceId} = row;
  const free = () => !obstacles(namespaceId).length;
  propose({
    title: () => t('entries.delete'),
    report: () => t('done.deleteNamespace', row.name),
    subject: row.name,
    need: t('administrator'),
    dangerous: true,
    effect: () => [html`<p>${t(free() ? 'namespaces.deleteEffect' : 'namespaces.inUse')}</p>`, obstacles(namespaceId)],
    ready: free,
    calls: () => (free() ? {method: 'DELETE', path: PATH, params: {namespaceId}} : []),
    undo: () => write('POST', valuesOf(row)),
    guard: guard(row),
    next: () => (chosenNamespace() === namespaceId ? here({namespaceId: ''}) : undefined),
  });
}
