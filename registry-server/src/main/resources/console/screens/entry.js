import {html} from '../lit.js';
import {once, watch} from '../live.js';
import {configPermission, editEntry, removeEntry} from '../parts/editor.js';
import {audit, caller} from '../parts/events.js';
import {link, listing, route} from '../route.js';
import {t, time} from '../text.js';
import {
  addressLink,
  badge,
  button,
  card,
  filter,
  heading,
  linkButton,
  loaded,
  notice,
  mergedPager,
  progress,
  table,
} from '../ui.js';

export function view() {
  const {namespaceId = 'public', groupName = 'DEFAULT_GROUP', dataId = ''} = route().params;
  const key = {namespaceId, groupName, dataId};
  const need = configPermission('discover', key);
  const listeners = watch('admin/cs/config/listeners', key, listing());
  // The text may be too long for the stream. It is fetched again after each write.
  const result = once('admin/cs/config', key, {version: listeners.data?.entryId});
  const entry = result.data;
  return [
    heading(
      dataId || t('configuration'),
      `${namespaceId} / ${groupName}`,
      entry && [button(t('edit'), () => editEntry(entry), 'primary'), button(t('remove'), () => removeEntry(entry))],
    ),
    result.failure?.status === 404
      ? notice('plain', t('noEntry'))
      : loaded(
          result,
          data =>
            card(
              t('text'),
              html`<pre class="text" tabindex="0">${data.content}</pre>`,
              `${data.type} · ${t('changedAt', time(data.modifyTime))}`,
            ),
          need,
        ),
    card(
      t('listeners'),
      loaded(
        listeners,
        data => [
          table(
            data.listeners.pageItems.map((row, index) => ({...row, index})),
            [
              {
                title: t('application'),
                sort: 'application',
                cell: row => html`${row.application}<small>${row.protocol}</small>`,
              },
              {title: t('address'), sort: 'address', cell: addressLink},
              {
                title: t('state'),
                sort: 'state',
                cell: row => (row.current ? badge('good', t('upToDate')) : badge('bad', t('behind'))),
              },
              {title: t('member'), sort: 'member', cell: row => row.member},
            ],
          ),
          mergedPager(data.listeners),
        ],
        need,
      ),
      [
        listeners.data && progress(listeners.data.listeners.totalCount, listeners.data.behind),
        filter('search', t('search')),
      ],
    ),
    audit() ? changes(`${namespaceId}@@${groupName}@@${dataId}`) : notice('plain', t('callersHidden')),
  ];
}

/** @param {string} detail */
function changes(detail) {
  return card(
    t('changes'),
    loaded(watch('admin/ns/history', {audit: true, detail, limit: 10}), ({entries, next}) =>
      table(
        entries,
        [
          {title: t('time'), cell: ({event}) => time(event.atMillis)},
          {title: t('by'), cell: ({event}) => caller(event)},
          {title: t('event'), cell: ({event}) => event.cause},
        ],
        {empty: t(next ? 'noneYet' : 'noRows')},
      ),
    ),
    linkButton(t('history'), link('history', {search: detail})),
  );
}
