import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {firstStep} from '../parts/first-step.js';
import {metadata} from '../parts/metadata.js';
import {serviceHealth, serviceState} from '../parts/service-frame.js';
import {createService} from '../parts/service-settings.js';
import {listing, route} from '../route.js';
import {count, t, term} from '../text.js';
import {button, card, filter, heading, icon, loaded, pager, serviceLink, table} from '../ui.js';

/** @param {number} value */
const unlessZero = value => (value ? count(value) : nothing);

export function view() {
  const {namespaceId, search} = route().params;
  const services = watch('admin/ns/catalog', {}, {...listing(), namespaceId});
  return [
    heading(
      t('services'),
      namespaceId ? t('servicesIn', namespaceName(namespaceId)) : t('servicesLead'),
      button([icon('plus'), t('createService')], () => createService(), 'primary'),
    ),
    services.data?.totalCount === 0 && !search
      ? firstStep()
      : card(
          services.data ? t('found', services.data.totalCount) : t('services'),
          loaded(services, page => [
            table(
              page.pageItems,
              [
                {title: t('service'), sort: 'service', cell: row => serviceLink(row.service)},
                {title: t('state'), cell: serviceState},
                {title: t('instances'), sort: 'instances', cell: serviceHealth},
                {
                  title: term('state', 'unhealthy'),
                  sort: 'unhealthy',
                  kind: 'number',
                  cell: row => unlessZero(row.unhealthy),
                },
                {title: t('outOfTraffic'), sort: 'disabled', kind: 'number', cell: row => unlessZero(row.disabled)},
                {
                  title: t('type'),
                  cell: row =>
                    html`${t(row.ephemeral ? 'ephemeral' : 'persistent')}${row.mirrored ? html`<small>${t('mirroredCount', row.mirrored)}</small>` : nothing}`,
                },
                page.pageItems.some(row => row.metadata) && {
                  title: t('metadata'),
                  cell: row => metadata(row.metadata, 3),
                },
              ],
              {key: row => JSON.stringify(row.service)},
            ),
            pager(page),
          ]),
          filter('search', t('search')),
        ),
  ];
}
