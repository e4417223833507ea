/** @import {Override} from '../types/naming.js' */
/** @import {Page, Service} from '../types.js' */
import {propose} from '../action.js';
import {nothing} from '../lit.js';
import {watch} from '../live.js';
import {instanceTable, metadata, overrideGuard, patchParams} from '../parts/instances.js';
import {chosenService, link, listing} from '../route.js';
import {t, term, time} from '../text.js';
import {
  addressLink,
  button,
  card,
  figures,
  filter,
  heading,
  linkButton,
  loaded,
  notice,
  pager,
  permission,
  table,
} from '../ui.js';

export function view() {
  const service = chosenService();
  if (!service) return heading(t('service'), t('noRows'), linkButton(t('services'), link('services')));
  const detail = watch('admin/ns/catalog/service', service, listing());
  const hold = watch('admin/ns/hold/list', service).data?.pageItems[0];
  const overrides = watch('admin/ns/override/list', service, listing('extra.')).data;
  const summary = detail.data?.summary;
  return [
    heading(service.serviceName, `${service.namespaceId} / ${service.groupName}`, [
      linkButton(t('consumers'), link('consumers', service)),
      linkButton(t('history'), link('history', service)),
      linkButton(t('compare'), link('cluster', service)),
    ]),
    hold
      ? notice('warn', [
          t('holding', hold.held, Math.ceil(hold.endsInMillis / 1000)),
          button(t('letGo'), () => letGo(service)),
        ])
      : nothing,
    detail.data?.reachProtectionThreshold ? notice('warn', t('threshold')) : nothing,
    detail.data?.revision === 0 ? notice('plain', t('noService')) : nothing,
    summary &&
      figures([
        [t('instances'), summary.instances],
        [term('state', 'serving'), summary.serving],
        [term('state', 'unhealthy'), summary.unhealthy],
        [t('outOfTraffic'), summary.disabled],
      ]),
    card(
      t('instances'),
      loaded(detail, data => instanceTable(data.instances, false), permission('discover', service)),
      filter('search', t('search')),
    ),
    overrides && (overrides.totalCount || listing('extra.').search)
      ? card(t('overrides'), overrideTable(service, overrides), filter('extra.search', t('search')))
      : nothing,
  ];
}

/** @param {Service} service @param {Page<Override>} page */
function overrideTable(service, page) {
  return [
    table(
      page.pageItems,
      [
        {title: t('scope'), sort: 'scope', cell: row => term('scope', row.scope)},
        {title: t('address'), sort: 'address', cell: addressLink},
        {
          title: t('state'),
          cell: row => (row.enabled === undefined ? '' : t(row.enabled ? 'enabled' : 'state.disabled')),
        },
        {title: t('weight'), kind: 'number', cell: row => row.weight},
        {title: t('metadata'), cell: row => metadata(row.metadata)},
        {title: t('expires'), cell: row => (row.expiresAtMillis ? time(row.expiresAtMillis) : t('never'))},
        {title: t('actions'), kind: 'actions', cell: row => button(t('endOverride'), () => endOverride(service, row))},
      ],
      {prefix: 'extra.'},
    ),
    pager(page, 'extra.pageNo'),
  ];
}

/** @param {Service} service @param {Override} row */
function endOverride(service, row) {
  const params = {...service, scope: row.scope, ip: row.ip, port: row.port, clusterName: row.clusterName};
  const path = 'admin/ns/override';
  propose({
    title: t('endOverride'),
    subject: row.ip ?? service.serviceName,
    need: permission('operate', service),
    effect: () => t('endOverrideEffect'),
    guard: overrideGuard(row, row),
    calls: () => ({method: 'DELETE', path, params}),
    undo: () => ({method: 'PUT', path, params: {...params, ...patchParams(row)}}),
  });
}

/** @param {Service} service */
function letGo(service) {
  propose({
    title: t('letGo'),
    subject: service.serviceName,
    need: permission('operate', service),
    dangerous: true,
    effect: () => t('letGoEffect'),
    calls: () => ({method: 'DELETE', path: 'admin/ns/hold/everywhere', params: service}),
  });
}
