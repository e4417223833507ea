/** @import {Params, Responses, Service} from '../types.js' */
import {joined} from '../errors.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {trailThrough} from '../parts/service-frame.js';
import {sickness} from '../parts/sickness.js';
import {subscriptionTable} from '../parts/subscriptions.js';
import {administers, may} from '../rights.js';
import {chosenAddress, chosenService, here, joinAddress, link, listing, route} from '../route.js';
import {t, term} from '../text.js';
import {
  card,
  choice,
  filter,
  filters,
  heading,
  linkButton,
  loaded,
  memberName,
  notice,
  mergedPager,
  permission,
  progress,
  serviceFilters,
} from '../ui.js';

const EXPLAINED_MAX = 5;

export function view() {
  const {ip, port} = chosenAddress();
  const {namespaceId, name, zone, consumer, behind, user} = route().params;
  const service = chosenService();
  const chosen = {namespaceId, ...service, consumer};
  const held = zone ? {zone} : ip?.includes('/') ? {network: ip} : {ip, port};
  const sought = zone ? t('zoneNamed', zone) : joinAddress({ip, port});
  const verdict = sought && !behind ? true : undefined;
  const filtered = Boolean(namespaceId || service || name || consumer || listing().search);
  const whole = !filtered && may('discover', 'services');
  const explainable = (service || name) && held.ip && port;
  const need = permission('discover', service ?? {namespaceId});
  const found = watch(
    'admin/ns/consumers',
    {...chosen, ...held, name, partly: Boolean(consumer) || undefined, behind, verdict},
    listing(),
  );
  return [
    heading(t('consumers'), t('consumersLead'), nothing, service && trailThrough(service)),
    filters(
      filter('search', t('search')),
      filter('consumer', t('consumerFilter')),
      serviceFilters(true),
      zone ? filter('zone', t('zone')) : filter('ip', t('stillHas'), '10.0.0.7, 10.0.0.0/24'),
      held.ip ? filter('port', t('port')) : nothing,
      explainable && administers() ? filter('user', t('asUser')) : nothing,
      choice('behind', t('state'), [
        ['', t('all')],
        ['true', t('behind')],
      ]),
    ),
    explainable ? explanations({...held, consumer, user}, need) : nothing,
    loaded(
      found,
      data =>
        card(
          sought ? t('whoHas', sought) : t('subscriptions'),
          [
            verdictView(data, sought ?? '', whole),
            data.verdict && !data.consumers.totalCount
              ? nothing
              : subscriptionTable(data.consumers.pageItems, true, Boolean(sought)),
            mergedPager(data.consumers),
          ],
          progress(data.consumers.totalCount, data.behind),
        ),
      need,
    ),
    html`<p class="footnote">${t('consumersNote')}</p>`,
  ];
}

/**
 * An empty list proves nothing by itself, and a verdict only for what was asked.
 * @param {Responses['admin/ns/consumers']} found @param {string} sought @param {boolean} whole
 */
function verdictView({verdict, unconfirmed = []}, sought, whole) {
  if (!verdict) return nothing;
  const {confirmed, reason, subject = ''} = verdict;
  const {ip, port, zone} = route().params;
  const text = confirmed
    ? t(whole ? 'noneHas' : 'noneMatching', sought)
    : joined([t('notConfirmed'), t(`obstacle.${reason}`, memberName(subject))]);
  return [
    notice(confirmed && whole ? 'good' : 'warn', [
      html`<span role="status">${text}</span>`,
      whole || !may('discover', 'services')
        ? nothing
        : linkButton(t('askEverywhere'), link('consumers', {ip, port, zone, namespaceId: ''})),
    ]),
    unconfirmed.map(each => notice('warn', t(`doubt.${each.reason}`, each.consumers.join(', '), each.count))),
  ];
}

/** Without a namespace, a name stands for all services that have it. @param {Params} params @param {string} need */
function explanations(params, need) {
  const service = chosenService();
  if (service) return explanation(service, params, need);
  const {namespaceId, name} = route().params;
  return loaded(
    watch('admin/ns/catalog', {namespaceId, search: name, pageSize: 500}),
    ({pageItems}) => {
      const named = pageItems.filter(row => row.service.serviceName === name);
      return [
        named.length ? nothing : notice('warn', t('noService')),
        named.slice(0, EXPLAINED_MAX).map(row => explanation(row.service, params, need)),
        named.length > EXPLAINED_MAX ? notice('plain', t('explainMore', named.length - EXPLAINED_MAX)) : nothing,
      ];
    },
    need,
  );
}

/** @param {Service} service @param {Params} params @param {string} need */
function explanation(service, params, need) {
  const {ip, port} = chosenAddress();
  const place = chosenService() ? '' : ` (${namespaceName(service.namespaceId)} / ${service.groupName})`;
  return loaded(
    watch('admin/ns/explain', {...service, ...params}),
    ({reason, text, instance, similarConsumers}) =>
      similarConsumers
        ? notice('info', [
            html`<span role="status">${t('similarConsumers', String(params.consumer))}${place}</span>`,
            html`<span>${similarConsumers.map(consumer => [linkButton(consumer, here({consumer})), ' '])}</span>`,
          ])
        : notice(reason === 'serving' ? 'good' : 'warn', [
            html`<span role="status"
              ><strong>${ip}:${port}</strong>${place} ${term('reason', reason, text)}
              ${instance?.source === 'mirror' ? t('mirroredInstance') : ''}
              ${instance?.sick ? sickness(instance.sick) : nothing}</span
            >`,
            reason === 'serving' ? nothing : linkButton(t('history'), link('history', {...service, ip, port})),
          ]),
    need,
  );
}
