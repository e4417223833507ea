/** @import {ServiceRow} from '../types/naming.js' */
import {watch} from '../live.js';
import {listing, route} from '../route.js';
import {count, t, term} from '../text.js';
import {badge, card, filter, filters, heading, loaded, pager, serviceLink, table} from '../ui.js';

export function view() {
  const services = watch('admin/ns/catalog', {}, {...listing(), namespaceId: route().params.namespaceId});
  return [
    heading(t('services'), t('servicesLead')),
    filters(filter('search', t('search')), filter('namespaceId', t('namespace'), t('all'))),
    loaded(services, page =>
      card(t('found', page.totalCount), [
        table(
          page.pageItems,
          [
            {title: t('service'), sort: 'service', cell: row => serviceLink(row.service)},
            {title: t('state'), cell: state},
            {title: t('type'), cell: row => t(row.ephemeral ? 'ephemeral' : 'persistent')},
            {title: t('instances'), sort: 'instances', kind: 'number', cell: row => count(row.instances)},
            {title: term('state', 'serving'), sort: 'serving', kind: 'number', cell: row => count(row.serving)},
            {title: term('state', 'unhealthy'), sort: 'unhealthy', kind: 'number', cell: row => count(row.unhealthy)},
            {title: t('outOfTraffic'), sort: 'disabled', kind: 'number', cell: row => count(row.disabled)},
          ],
          {key: row => JSON.stringify(row.service), faded: row => !row.instances},
        ),
        pager(page),
      ]),
    ),
  ];
}

/** @param {ServiceRow} row */
function state({instances, serving}) {
  if (!instances) return badge('plain', t('empty'));
  if (!serving) return badge('bad', t('noneServing'));
  return serving < instances ? badge('warn', t('partly')) : badge('good', term('state', 'serving'));
}
