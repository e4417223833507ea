/** @import {Page} from '../types.js' */
/** @import {Change} from '../types/entry.js' */
import {propose} from '../action.js';
import {get, send} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {changeOf, changeSet, setLimits, undoing} from '../parts/change-sets.js';
import {author, deed, reason, rollBack} from '../parts/changes.js';
import {configurationTabs} from '../parts/configuration-tabs.js';
import {configPermission, entryKey, messageField} from '../parts/editor.js';
import {PAGE_SIZE, entryCount, mayChange, nameKey, someNames, wrapping} from '../parts/entries.js';
import {healing} from '../parts/rollback.js';
import {select, selecting} from '../parts/selection.js';
import {changesAllShown, mayOpen} from '../rights.js';
import {chosenNamespace, link, route} from '../route.js';
import {t} from '../text.js';
import {ago, button, card, failed, filter, filters, heading, icon, linkButton, loaded, pager, table} from '../ui.js';

const PATH = 'admin/cs/history/deleted';

export function view() {
  const namespaceId = chosenNamespace();
  const {search: keyword, pageNo} = route().params;
  return [
    heading(t('configuration'), t('deletedLead')),
    configurationTabs(),
    filters(filter('search', t('search'), t('entries.searchHint'))),
    loaded(
      watch(PATH, {namespaceId, pageSize: PAGE_SIZE}, {keyword, pageNo}),
      page => listed(page, namespaceId, keyword),
      configPermission('discover', {namespaceId}),
    ),
  ];
}

/** @param {Page<Change>} page @param {string} namespaceId @param {string} [keyword] */
function listed(page, namespaceId, keyword) {
  const {pageItems, totalCount} = page;
  const offered = pageItems.filter(mayChange);
  const most = setLimits().data?.entries ?? 0;
  const wholly = totalCount <= most && changesAllShown(namespaceId);
  const selection = selecting(offered, wholly ? totalCount : offered.length);
  async function restoreSelected() {
    const from = location.hash;
    const {data, failure} = selection.all && wholly ? await get(PATH, {namespaceId, keyword, pageSize: most}) : {};
    if (failure) return announce(() => failed(failure, configPermission('discover', {namespaceId})));
    if (from === location.hash) restore(namespaceId, (data?.pageItems ?? offered).filter(selection.has));
  }
  return card(
    selection.count ? t('entries.selected', selection.count, totalCount) : t('found', totalCount),
    [
      table(
        pageItems,
        [
          offered.length > 0 && selection.column,
          {
            title: t('dataId'),
            cell: row => html`<a href=${link('versions', entryKey(row))}>${wrapping(row.dataId)}</a>`,
          },
          {title: t('group'), cell: row => row.groupName},
          {title: t('deletedAt'), cell: row => [deed(row, ago(row.modifyTime)), reason(row)]},
          {title: t('by'), cell: author},
          {title: t('actions'), kind: 'actions', cell: actions},
        ],
        {key: row => row.id, empty: t(keyword || totalCount ? 'noRows' : 'noDeleted')},
      ),
      pager(page),
    ],
    [selection.selectAll, selection.count ? button([icon('undo'), t('restoreSelected')], restoreSelected) : nothing],
  );
}

/** @param {Change} row */
function actions(row) {
  const before = link('rewind', {namespaceId: row.namespaceId, atMillis: row.modifyTime - 1});
  return [
    mayOpen(before) ? linkButton(t('beforeDeletion'), before) : nothing,
    mayChange(row) ? button(t('restoreEntry'), () => rollBack(row, row.id, null)) : nothing,
  ];
}

/** Restores them as one change set. @param {string} namespaceId @param {Change[]} rows */
function restore(namespaceId, rows) {
  /** @param {string} [message] */
  const call = message =>
    changeSet(
      namespaceId,
      rows.map(row => changeOf(row, null, {nid: row.id})),
      {message},
    );
  propose({
    ...undoing(() => namespaceId),
    title: () => t('restoreEntry'),
    subject: () => entryCount(rows.length),
    need: configPermission('operate', {namespaceId}),
    fields: [messageField()],
    effect: () => [
      html`<p>${t('restoreEffect', entryCount(rows.length), namespaceName(namespaceId))}</p>`,
      someNames(rows, rows.length),
    ],
    ready: () => rows.length > 0,
    calls: ({message}) => healing(call(message)),
    async reread() {
      const set = call();
      /** @type {import('../types.js').Result<{entries: (Change & {problem?: string})[]}>} */
      const {data} = await send({...set, path: `${set.path}/check`});
      const back = data?.entries.filter(each => each.problem === 'conflict');
      const names = new Set(back?.map(nameKey));
      rows = rows.filter(row => !names.has(nameKey(row)));
      return back;
    },
    done: () => select([]),
    report: () => t('entriesRestored', entryCount(rows.length)),
  });
}
