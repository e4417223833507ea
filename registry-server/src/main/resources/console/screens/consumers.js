/** @import {Params} from '../types.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {trailThrough} from '../parts/service-frame.js';
import {subscriptionTable} from '../parts/subscriptions.js';
import {chosenAddress, chosenService, listing, route} from '../route.js';
import {session} from '../session.js';
import {t, term} from '../text.js';
import {
  card,
  choice,
  filter,
  filters,
  heading,
  loaded,
  notice,
  mergedPager,
  permission,
  progress,
  serviceFilters,
} from '../ui.js';

export function view() {
  const {ip, port} = chosenAddress();
  const {namespaceId, consumer, behind, user} = route().params;
  const service = chosenService();
  const chosen = {namespaceId, ...service, ip, port, consumer};
  const need = permission('discover', service ?? {namespaceId});
  const found = watch('admin/ns/consumers', {...chosen, behind}, listing());
  const explainable = service && ip && port;
  return [
    heading(t('consumers'), t('consumersLead'), nothing, service && trailThrough(service)),
    filters(
      filter('search', t('search')),
      filter('consumer', t('consumerFilter')),
      serviceFilters(),
      filter('ip', t('stillHas'), '10.0.0.7'),
      ip ? filter('port', t('port')) : nothing,
      explainable && session.user?.globalAdmin ? filter('user', t('asUser')) : nothing,
      choice('behind', t('state'), [
        ['', t('all')],
        ['true', t('behind')],
      ]),
    ),
    explainable ? explanation({...chosen, user}, need) : nothing,
    loaded(
      found,
      data =>
        card(
          ip ? t('whoHas', ip) : t('subscriptions'),
          [subscriptionTable(data.consumers.pageItems, true, ip), mergedPager(data.consumers)],
          progress(data.consumers.totalCount, data.behind),
        ),
      need,
    ),
    html`<p class="footnote">${t('consumersNote')}</p>`,
  ];
}

/** @param {Params} params @param {string} need */
function explanation(params, need) {
  return loaded(
    watch('admin/ns/explain', params),
    ({reason, text, instance}) =>
      notice(
        reason === 'serving' ? 'good' : 'warn',
        html`<span role="status"
          ><strong>${params.ip}:${params.port}</strong> ${term('reason', reason, text)}
          ${instance?.source === 'mirror' ? t('mirroredInstance') : ''}</span
        >`,
      ),
    need,
  );
}
