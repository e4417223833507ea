/** @import {Page} from '../types.js' */
/** @import {Row} from '../types/entries.js' */
/** @import {Filter} from '../parts/batches.js' */
import {html, nothing} from '../lit.js';
import {polled, watch} from '../live.js';
import {NAMESPACES, namespaceName} from '../namespaces.js';
import {declared} from '../parts/applications.js';
import {cloneEntries, deleteEntries, exportEntries, withEntries} from '../parts/batches.js';
import {configurationTabs} from '../parts/configuration-tabs.js';
import {configPermission, entryKey} from '../parts/editor.js';
import {
  PAGE_SIZE,
  cloneTargets,
  entryCount,
  mayChange,
  mayChangeAny,
  nameKey,
  releasesIn,
  wrapping,
} from '../parts/entries.js';
import {showExamples} from '../parts/examples.js';
import {ruleText} from '../parts/gray.js';
import {select, selecting} from '../parts/selection.js';
import {changesAllShown, may, mayAny} from '../rights.js';
import {chosenNamespace, here, link, route} from '../route.js';
import {count, t} from '../text.js';
import {
  ago,
  badge,
  button,
  card,
  choice,
  filter,
  filters,
  heading,
  icon,
  linkButton,
  loaded,
  notice,
  pager,
  table,
} from '../ui.js';

const TYPES = ['yaml', 'properties', 'json', 'xml', 'toml', 'html', 'text'];

export function view() {
  const namespaceId = chosenNamespace();
  const creations = [
    linkButton([icon('upload'), t('import.title')], link('import')),
    linkButton([icon('plus'), t('entries.new')], link('edit'), 'primary'),
  ];
  return [
    heading(t('configuration'), t('entries.lead'), mayChangeAny(namespaceId) ? creations : nothing),
    configurationTabs(),
    namespaceId === 'public' ? otherNamespaces(namespaceId) : nothing,
    mayAny('discover', 'configuration', namespaceId)
      ? (route().params.gray ? releases : list)(namespaceId)
      : notice('plain', t('entries.notYours', namespaceName(namespaceId))),
  ];
}

/** Until the user has chosen a namespace, the screen shows the default one, which is often empty. @param {string} shown */
function otherNamespaces(shown) {
  const others = polled(NAMESPACES, {counts: true}).data?.filter(each => each.entries && each.namespaceId !== shown);
  if (!others?.length) return nothing;
  return html`<div class="tools other-namespaces">
    <span>${t('entries.elsewhere')}</span>
    ${others.map(({namespaceId, name, entries = 0}) => linkButton(html`${name} <strong>${count(entries)}</strong>`, here({namespaceId})))}
  </div>`;
}

/** A release without a plain text is in no list of entries. @param {string} namespaceId */
function releases(namespaceId) {
  const result = watch(
    'admin/cs/config/gray/list',
    {namespaceId, pageSize: PAGE_SIZE},
    {pageNo: route().params.pageNo},
  );
  return card(
    t('gray.releases'),
    loaded(
      result,
      page => [
        table(
          page.pageItems,
          [
            {
              title: t('dataId'),
              cell: row =>
                html`<a href=${link('entry', entryKey(row))}>${wrapping(row.dataId)}</a
                  >${row.hasPlainText ? nothing : html`<small>${t('gray.onlyGray')}</small>`}`,
            },
            {title: t('group'), cell: row => row.groupName},
            {title: t('gray.name'), cell: row => badge('info', row.grayName)},
            {title: t('gray.rule'), cell: ruleText},
            {title: t('gray.began'), cell: row => ago(row.createTime)},
          ],
          {key: row => `${nameKey(row)} ${row.grayName}`},
        ),
        pager(page),
      ],
      configPermission('discover', {namespaceId}),
    ),
    linkButton(t('entries.show'), link('configuration')),
  );
}

/** @param {string} namespaceId */
function list(namespaceId) {
  const {search, text, group, type, tag, sort, pageNo, generated: unfolded} = route().params;
  const criteria = {
    keyword: search,
    configDetail: text && `*${text}*`,
    groupName: group && `*${group}*`,
    type,
    configTags: tag,
  };
  const listed = {...criteria, generated: unfolded ? undefined : false};
  const entries = watch('admin/cs/config/list', {namespaceId, pageSize: PAGE_SIZE}, {...listed, sort, pageNo});
  const generated = watch('admin/cs/config/list', {namespaceId, generated: true, pageSize: 1}, criteria).data
    ?.totalCount;
  const filtered = generated || Object.values(criteria).some(Boolean);
  const empty = mayChangeAny(namespaceId) ? 'entries.none' : 'entries.noneToRead';
  const none = may('discover', 'configuration', {namespaceId}) ? empty : 'entries.notYours';
  const inForce = releasesIn(namespaceId)?.totalCount;
  return [
    inForce
      ? notice('plain', [t('gray.inForce', inForce), linkButton(t('show'), link('configuration', {gray: true}))])
      : nothing,
    filters(
      filter('search', t('search'), t('entries.searchHint')),
      filter('text', t('entries.text'), t('entries.textHint')),
      filter('group', t('group')),
      filter('tag', t('entries.tag')),
      choice('type', t('type'), [['', t('all')], ...TYPES.map(each => /** @type {[string, string]} */ ([each, each]))]),
    ),
    text?.includes('*') ? html`<p class="footnote">${t('entries.textWildcard')}</p>` : nothing,
    generated
      ? notice('plain', [
          t(unfolded ? 'entries.generatedShown' : 'entries.generatedHidden', generated),
          linkButton(t(unfolded ? 'hideGenerated' : 'showGenerated'), here({generated: unfolded ? '' : true})),
        ])
      : nothing,
    loaded(
      entries,
      page => results(page, {namespaceId, ...listed}, filtered ? t('noRows') : t(none, namespaceName(namespaceId))),
      configPermission('discover', {namespaceId}),
    ),
  ];
}

/** @param {Page<Row>} page @param {Filter} matching @param {unknown} empty */
function results(page, matching, empty) {
  const {all, count: chosen, rows, exceptIds, column, selectAll} = selecting(page.pageItems, page.totalCount);
  const selected = all
    ? {...matching, exceptIds: exceptIds.join()}
    : {namespaceId: matching.namespaceId, ids: rows.map(row => row.id).join()};
  const deletable = all ? changesAllShown(matching.namespaceId) : rows.every(mayChange);
  const gray = new Set(releasesIn(matching.namespaceId)?.pageItems.map(nameKey));
  const tools = [
    button([icon('download'), t('export.title')], () =>
      withEntries(chosen ? selected : {...matching, generated: undefined}, exportEntries, Boolean(chosen)),
    ),
    chosen && cloneTargets().length
      ? button([icon('copy'), t('clone.title')], () => withEntries(selected, cloneEntries))
      : nothing,
    chosen && deletable
      ? button([icon('remove'), t('entries.delete')], () =>
          withEntries(selected, found => deleteEntries(found, () => select([])), true),
        )
      : nothing,
  ];
  return card(
    chosen ? t('entries.selected', chosen, page.totalCount) : entryCount(page.totalCount),
    [
      table(
        page.pageItems,
        [
          column,
          {title: t('dataId'), sort: 'dataId', cell: row => name(row, gray.has(nameKey(row)))},
          {title: t('group'), sort: 'group', cell: row => row.groupName},
          {title: t('type'), cell: row => row.type},
          page.pageItems.some(row => row.configTags) && {title: t('entryField.configTags'), cell: tags},
          page.pageItems.some(row => declared(row.appName)) && {
            title: t('application'),
            cell: row => declared(row.appName) || nothing,
          },
          {title: t('modified'), sort: 'time', cell: row => ago(row.modifyTime)},
          {title: t('actions'), kind: 'actions', cell: actions},
        ],
        {key: row => row.id, empty: page.totalCount ? t('noRows') : empty},
      ),
      pager(page),
    ],
    page.pageItems.length ? [selectAll, tools] : nothing,
  );
}

/** @param {Row} row @param {boolean} gray */
const name = (row, gray) =>
  html`<div>
      <a href=${link('entry', entryKey(row))}>${wrapping(row.dataId)}</a>
      ${gray ? badge('info', t('gray.release')) : nothing}
    </div>
    ${row.desc ? html`<small class="entry-description" title=${row.desc}>${row.desc}</small>` : nothing}`;

/** @param {Row} row */
const actions = row => [
  mayChange(row) ? linkButton(t('edit'), link('edit', entryKey(row))) : nothing,
  button(t('example.title'), () => showExamples(row)),
];

/** @param {Row} row */
const tags = row =>
  row.configTags?.split(',').map(tag => html`<a class="tag entry-tag" href=${here({tag})}>${tag}</a>`) ?? nothing;
