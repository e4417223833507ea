import {html} from '../lit.js';
import {once, watch} from '../live.js';
import {configPermission, createEntry, entryKey} from '../parts/editor.js';
import {link, route} from '../route.js';
import {t, time} from '../text.js';
import {button, card, filter, filters, heading, linkButton, loaded, notice, pager, table} from '../ui.js';

export function view() {
  const {namespaceId = 'public', search, group, sort, pageNo} = route().params;
  const namespaces = once('admin/core/namespace/list').data?.map(each => each.namespace || 'public');
  const entries = watch(
    'admin/cs/config/list',
    {pageSize: 50},
    {namespaceId, dataId: search && `*${search}*`, groupName: group && `*${group}*`, sort, pageNo},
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
    // The list needs a permission on the whole namespace; one entry does not.
    entries.failure &&
      notice('plain', [
        t('openByName'),
        search && linkButton(t('show'), link('entry', {namespaceId, groupName: group, dataId: search})),
      ]),
    loaded(
      entries,
      page =>
        card(t('found', page.totalCount), [
          table(
            page.pageItems,
            [
              {
                title: t('dataId'),
                sort: 'dataId',
                cell: row => html`<a href=${link('entry', entryKey(row))}>${row.dataId}</a>`,
              },
              {title: t('group'), sort: 'group', cell: row => row.groupName},
              {title: t('type'), cell: row => row.type},
              {title: t('application'), cell: row => row.appName},
              {title: t('modified'), sort: 'time', cell: row => time(row.modifyTime)},
            ],
            {key: row => JSON.stringify(entryKey(row))},
          ),
          pager(page),
        ]),
      configPermission('discover', {namespaceId}),
    ),
  ];
}
