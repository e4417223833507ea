/** @import {Call} from '../types.js' */
/** @import {Namespace} from '../types/entries.js' */
/** @import {Field, Values} from '../action.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {once} from '../live.js';
import {entryCount, pageOf} from '../parts/entries.js';
import {chosenNamespace, here, link, route} from '../route.js';
import {session} from '../session.js';
import {count, t} from '../text.js';
import {badge, button, card, filter, heading, icon, linkButton, loaded, notice, pager, table, textLink} from '../ui.js';

const PATH = 'admin/core/namespace';

const mayManage = () => !session.user || session.user.globalAdmin;

export function view() {
  return [
    heading(
      t('namespaces'),
      t('namespaces.lead'),
      mayManage() ? button([icon('plus'), t('namespaces.new')], () => create(), 'primary') : nothing,
    ),
    loaded(once(`${PATH}/visible`, {counts: true}), list),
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
          mayManage() && {title: t('actions'), kind: 'actions', cell: actions},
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

/** @param {Namespace} [unnamed] One that is in use, but was never created. */
function create(unnamed) {
  const [name, description] = fields(unnamed);
  /** @type {Field} */
  const id = {name: 'namespaceId', label: t('namespaces.id'), hint: t('namespaces.idHint'), optional: true};
  propose({
    title: t(unnamed ? 'namespaces.giveName' : 'namespaces.create'),
    subject: unnamed?.namespaceId,
    need: t('administrator'),
    fields: unnamed ? [name, description] : [name, id, description],
    effect: () => t(unnamed ? 'namespaces.renameEffect' : 'namespaces.createEffect'),
    calls: values => write('POST', {namespaceId: unnamed?.namespaceId, ...values}),
  });
}

/** @param {Namespace} row */
function rename(row) {
  propose({
    title: t('namespaces.rename'),
    subject: row.name,
    need: t('administrator'),
    fields: fields(row),
    effect: () => t('namespaces.renameEffect'),
    calls: values => write('PUT', {namespaceId: row.namespaceId, ...values}),
    undo: () => write('PUT', valuesOf(row)),
  });
}

/** @param {Namespace} row */
function remove(row) {
  const {namespaceId, entries, instances} = row;
  const inUse = Boolean(entries || instances);
  /** @param {string} text @param {string} screen */
  const obstacle = (text, screen) =>
    notice('warn', [html`<span>${text}</span>`, linkButton(t('show'), link(screen, {namespaceId}))]);
  propose({
    title: t('entries.delete'),
    subject: row.name,
    need: t('administrator'),
    dangerous: true,
    effect: () => [
      html`<p>${t(inUse ? 'namespaces.inUse' : 'namespaces.deleteEffect')}</p>`,
      entries ? obstacle(t('namespaces.hasEntries', entryCount(entries)), 'configuration') : nothing,
      instances ? obstacle(t('namespaces.hasInstances', instances), 'services') : nothing,
    ],
    ready: () => !inUse,
    calls: () => (inUse ? [] : {method: 'DELETE', path: PATH, params: {namespaceId}}),
    undo: () => write('POST', valuesOf(row)),
    done() {
      if (chosenNamespace() === namespaceId) location.replace(here({namespaceId: ''}));
    },
  });
}
