import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {firstStep} from '../parts/first-step.js';
import {metadata} from '../parts/metadata.js';
import {SERVICE_STATES, serviceHealth, serviceState} from '../parts/service-frame.js';
import {createService} from '../parts/service-settings.js';
import {link, listing, route} from '../route.js';
import {count, t, term} from '../text.js';
import {
  button,
  card,
  choice,
  filter,
  heading,
  icon,
  linkButton,
  loaded,
  notice,
  pager,
  serviceLink,
  table,
} from '../ui.js';

/** @param {number} value */
const unlessZero = value => (value ? count(value) : nothing);

/** @param {string} state @returns {[string, string]} */
const stateOption = state => [state, term('serviceState', state)];

export function view() {
  const {namespaceId, search, state} = route().params;
  const services = watch('admin/ns/catalog', {}, {...listing(), namespaceId, state});
  const down = watch('admin/ns/catalog', {namespaceId, state: 'down', pageSize: 1}).data?.totalCount;
  return [
    heading(
      t('services'),
      namespaceId ? t('servicesIn', namespaceName(namespaceId)) : t('servicesLead'),
      button([icon('plus'), t('createService')], () => createService(), 'primary'),
    ),
    down && state !== 'down'
      ? notice('bad', [t('servicesDown', down), linkButton(t('show'), link('services', {state: 'down'}))])
      : nothing,
    services.data?.totalCount === 0 && !search && !state
      ? firstStep()
      : card(
          services.data ? t('found', services.data.totalCount) : t('services'),
          loaded(services, page => [
            table(
              page.pageItems,
              [
                {title: t('service'), sort: 'service', cell: row => serviceLink(row.service)},
                {
                  title: t('state'),
                  cell: row => [
                    serviceState(row),
                    row.outage && html`<small>${t('outageSubscriptions', row.outage.subscriptions)}</small>`,
                  ],
                },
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
          [
            choice('state', t('state'), [['', t('all')], ...Object.keys(SERVICE_STATES).map(stateOption)]),
            filter('search', t('search')),
          ],
        ),
  ];
}
