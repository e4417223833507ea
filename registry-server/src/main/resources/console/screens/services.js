/** @import {Page} from '../types.js' */
/** @import {ServiceRow} from '../types/naming.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {applicationList} from '../parts/application-list.js';
import {firstStep} from '../parts/first-step.js';
import {metadata} from '../parts/metadata.js';
import {SERVICE_STATES, applicationLink, foundAddresses, serviceHealth, serviceState} from '../parts/service-frame.js';
import {createService} from '../parts/service-settings.js';
import {anyIn} from '../rights.js';
import {link, listing, route} from '../route.js';
import {count, t, term} from '../text.js';
import {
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
  tabs,
  writeButton,
} from '../ui.js';

/** @param {number} value */
const unlessZero = value => (value ? count(value) : nothing);

/** @param {string} state @returns {[string, string]} */
const stateOption = state => [state, term('serviceState', state)];

export function view() {
  const {namespaceId, search, state, application, sort, flat, pageNo} = route().params;
  const down = watch('admin/ns/catalog', {namespaceId, state: 'down', pageSize: 1}).data?.totalCount;
  const wantsList = Boolean(flat ?? state ?? application ?? sort);
  const groups = watch('admin/ns/catalog/applications', {namespaceId}, wantsList ? {pageSize: 1} : {search, pageNo});
  const applications = groups.data?.applications;
  const grouped = !wantsList && applications;
  const services = grouped ? {} : watch('admin/ns/catalog', {}, {...listing(), namespaceId, state, application});
  // The list waits for the groups, or it would show for a moment in their place.
  const listed = wantsList || groups.data || groups.failure ? services : {};
  const total = (grouped || listed.data)?.totalCount;
  const byApplication = link('services', {search});
  const byService = link('services', {search, flat: true});
  return [
    heading(
      t('services'),
      namespaceId ? t('servicesIn', namespaceName(namespaceId)) : t('servicesLead'),
      writeButton('services', anyIn(namespaceId), [icon('plus'), t('createService')], () => createService(), 'primary'),
    ),
    applications
      ? tabs(
          [
            [t('byApplication'), byApplication],
            [t('byService'), byService],
          ],
          grouped ? byApplication : byService,
        )
      : nothing,
    down && state !== 'down'
      ? notice('bad', [t('servicesDown', down), linkButton(t('show'), link('services', {state: 'down'}))])
      : nothing,
    total === 0 && !search && !state && !application
      ? firstStep()
      : card(
          total === undefined ? t('services') : t('found', total),
          grouped ? applicationList(grouped) : loaded(listed, serviceList),
          [
            applications || application ? filter('application', t('application')) : nothing,
            choice('state', t('state'), [['', t('all')], ...Object.keys(SERVICE_STATES).map(stateOption)]),
            filter('search', t('search')),
          ],
        ),
  ];
}

/** @param {Page<ServiceRow>} page */
function serviceList(page) {
  return [
    table(
      page.pageItems,
      [
        {title: t('service'), sort: 'service', cell: row => serviceLink(row.service)},
        page.pageItems.some(row => row.application) && {title: t('application'), cell: applicationLink},
        page.pageItems.some(row => row.addresses) && {title: t('address'), cell: foundAddresses},
        {
          title: t('state'),
          cell: row => [
            serviceState(row),
            row.outage && html`<small>${t('outageSubscriptions', row.outage.subscriptions)}</small>`,
            row.avoided && html`<small>${t('avoidedCount', row.avoided)}</small>`,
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
  ];
}
