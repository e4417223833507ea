import {html} from '../lit.js';
import {once, watch} from '../live.js';
import {configPermission, createEntry, entryKey} from '../parts/editor.js';
import {link, route} from '../route.js';
import {t, time} from '../text.js';
import {button, card, filter, filters, heading, loaded, pager, table} from '../ui.js';

export function view() {
  const {namespaceId = 'public', search, group, pageNo} = route().params;
  const namespaces = once('admin/core/namespace/list').data?.map(each => each.namespace || 'public');
  const entries = watch(
    'admin/cs/config/list',
    {pageSize: 50},
    {namespaceId, dataId: search && `*${search}*`, groupName: group && `*${group}*`, pageNo},
  );
  return [
    heading(
      t('configuration'),
      t('configurationLead'),
      button(t('create'), () => createEntry(namespaceId), 'primary'),
    ),
    filters(
      filter('search', t('search')),
      filter('group', t('group')),
      filter('namespaceId', t('namespace'), 'public', namespaces),
    ),
    loaded(
      entries,
      page =>
        card(t('found', page.totalCount), [
          table(
            page.pageItems,
            [
              {title: t('dataId'), cell: row => html`<a href=${link('entry', entryKey(row))}>${row.dataId}</a>`},
              {title: t('group'), cell: row => row.groupName},
              {title: t('type'), cell: row => row.type},
              {title: t('application'), cell: row => row.appName},
              {title: t('kind.changed'), cell: row => time(row.modifyTime)},
            ],
            {key: row => JSON.stringify(entryKey(row))},
          ),
          pager(page),
        ]),
      configPermission('discover', {namespaceId}),
    ),
  ];
}
