/** @import {ServiceDetail, ServiceRow} from '../types/naming.js' */
/** @import {Service} from '../types.js' */
import {propose} from '../action.js';
import {nothing} from '../lit.js';
import {watch} from '../live.js';
import {checkRulesView} from '../parts/check-rules.js';
import {checksView} from '../parts/checks.js';
import {instanceTable, register} from '../parts/instances.js';
import {overrideTable} from '../parts/overrides.js';
import {noServiceChosen, serviceHeading} from '../parts/service-frame.js';
import {createService, deleteService, settingsView} from '../parts/service-settings.js';
import {trafficView} from '../parts/traffic.js';
import {chosenService, listing, route} from '../route.js';
import {t, term, time} from '../text.js';
import {card, figures, filter, filters, icon, loaded, notice, permission, writeButton} from '../ui.js';

export function view() {
  const service = chosenService();
  if (!service) return noServiceChosen();
  const tab = ['checks', 'settings', 'traffic'].find(each => each === route().params.tab);
  const detail = watch('admin/ns/catalog/service', service, tab ? {} : listing());

  /** @param {ServiceDetail} data */
  function content(data) {
    const absent =
      !data.revision &&
      notice('plain', [
        t('noService'),
        writeButton('services', data.summary.service, t('createService'), () => createService(data.summary.service)),
      ]);
    if (!tab) return [outageNotice(data.summary) ?? (absent || nothing), instancesView(data)];
    if (tab === 'traffic') return [absent || nothing, trafficView(data.summary.service, !absent)];
    if (absent) return outageNotice(data.summary) ?? absent;
    if (tab === 'settings') return settingsView(data);
    return (data.summary.ephemeral ? checkRulesView : checksView)(data.summary.service);
  }
  return [
    serviceHeading(service, detail.data?.revision || detail.data?.summary.outage ? detail.data : undefined, tab),
    loaded(detail, content, permission('discover', service)),
    detail.failure && listing().search ? filters(filter('search', t('search'))) : nothing,
  ];
}

/** @param {ServiceRow} summary */
function outageNotice({service, instances, outage}) {
  if (!outage) return undefined;
  const text = t('outageSince', time(outage.sinceMillis), outage.subscriptions);
  return notice(
    'bad',
    instances
      ? text
      : [
          `${text} ${t('outageRetire')}`,
          writeButton('services', service, t('deleteService'), () => deleteService(service)),
        ],
  );
}

/** @param {ServiceDetail} detail */
function instancesView({summary, instances, reachProtectionThreshold}) {
  const {service, ephemeral} = summary;
  const hold = watch('admin/ns/hold/list', service).data?.pageItems[0];
  const overrides = watch('admin/ns/override/list', service, listing('extra.')).data;
  const checks =
    !ephemeral && summary.unhealthy
      ? watch('admin/ns/checks', {...service, pageSize: 500}).data?.instances.pageItems
      : undefined;
  const empty = listing().search ? undefined : t(ephemeral ? 'noEphemeral' : 'noPersistent');
  return [
    hold
      ? notice('warn', [
          t('holding', hold.held, Math.ceil(hold.endsInMillis / 1000)),
          writeButton('services', service, t('letGo'), () => letGo(service)),
        ])
      : nothing,
    instances.pageItems.some(row => row.stillListed) ? notice('warn', t('allSick')) : nothing,
    reachProtectionThreshold ? notice('warn', t('threshold')) : nothing,
    figures([
      [t('instances'), summary.instances],
      [term('state', 'serving'), summary.serving - (summary.retained ?? 0)],
      ...(summary.retained ? [/** @type {[string, number]} */ ([term('state', 'held'), summary.retained])] : []),
      [term('state', 'unhealthy'), summary.unhealthy],
      [t('outOfTraffic'), summary.disabled],
    ]),
    card(t('instances'), instanceTable(instances, {checks, empty}), [
      filter('search', t('search')),
      ephemeral
        ? nothing
        : writeButton('services', service, [icon('plus'), t('registerInstance')], () => register(service), 'primary'),
    ]),
    overrides && (overrides.totalCount || listing('extra.').search)
      ? card(t('overrides'), overrideTable(service, overrides), filter('extra.search', t('search')))
      : nothing,
  ];
}

/** @param {Service} service */
function letGo(service) {
  propose({
    title: () => t('letGo'),
    report: () => t('done.letGo', service.serviceName),
    subject: service.serviceName,
    need: permission('operate', service),
    dangerous: true,
    effect: () => t('letGoEffect'),
    calls: () => ({method: 'DELETE', path: 'admin/ns/hold/everywhere', params: service}),
  });
}
