import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {author, reason, rollBack} from '../parts/changes.js';
import {configurationTabs} from '../parts/configuration-tabs.js';
import {configPermission, entryKey} from '../parts/editor.js';
import {mayChange} from '../parts/entries.js';
import {chosenNamespace, link, route} from '../route.js';
import {t} from '../text.js';
import {ago, button, card, heading, loaded, pager, table} from '../ui.js';

export function view() {
  const namespaceId = chosenNamespace();
  const deleted = watch('admin/cs/history/deleted', {namespaceId, pageSize: 50}, {pageNo: route().params.pageNo});
  return [
    heading(t('configuration'), t('deletedLead')),
    configurationTabs(),
    loaded(
      deleted,
      page =>
        card(t('found', page.totalCount), [
          table(
            page.pageItems,
            [
              {title: t('dataId'), cell: row => html`<a href=${link('versions', entryKey(row))}>${row.dataId}</a>`},
              {title: t('group'), cell: row => row.groupName},
              {title: t('deletedAt'), cell: row => html`${ago(row.modifyTime)}${reason(row)}`},
              {title: t('by'), cell: author},
              {
                title: t('actions'),
                kind: 'actions',
                cell: row => (mayChange(row) ? button(t('restoreEntry'), () => rollBack(row, row.id, null)) : nothing),
              },
            ],
            {key: row => row.id, empty: t('noDeleted')},
          ),
          pager(page),
        ]),
      configPermission('discover', {namespaceId}),
    ),
  ];
}
