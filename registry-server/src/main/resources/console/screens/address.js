/** @import {Params} from '../types.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {clientName} from '../parts/calls.js';
import {drain, drainTable} from '../parts/drains.js';
import {instanceTable} from '../parts/instances.js';
import {subscriptionTable} from '../parts/subscriptions.js';
import {may, onlyVisible} from '../rights.js';
import {chosenAddress, here, joinAddress, link, listing, route} from '../route.js';
import {t} from '../text.js';
import {
  addressLink,
  badge,
  button,
  card,
  filter,
  filters,
  heading,
  icon,
  linkButton,
  loaded,
  serviceLink,
  table,
} from '../ui.js';

export function view() {
  const {clientId} = route().params;
  const address = chosenAddress();
  const network = !clientId && address.ip?.includes('/') ? address.ip : undefined;
  const name = clientId ? clientName(clientId) : (network ?? joinAddress(address));
  const target = clientId ? {clientId} : address;
  const {visible} = onlyVisible();
  const mayDrain = may('operate', 'services');
  const drains = visible
    ? undefined
    : watch('admin/ns/drain/list', network ? {search: `network:${network}`} : {ip: address.ip}, listing('extra.'));
  const drainButton =
    name && mayDrain ? button(t('drain'), () => drain(name, network ? {network} : target), 'danger') : nothing;
  const tools = name && [
    clientId || network
      ? nothing
      : linkButton([icon('consumers'), t('whoHasIt')], link('consumers', {...address, namespaceId: ''})),
    linkButton(
      [icon('history'), t('history')],
      link('history', {...(clientId ? {search: clientId} : address), namespaceId: ''}),
    ),
  ];
  return [
    heading(
      name ?? t('address'),
      network ? t('networkLead') : t(visible ? 'addressVisibleLead' : 'addressLead'),
      name && [tools || nothing, drainButton],
      name ? [[t('address'), link('address')]] : undefined,
    ),
    clientId
      ? nothing
      : filters(
          filter('ip', t('ipOrHost'), '10.0.0.7, 10.0.0.0/24'),
          network ? nothing : filter('port', t('port'), t('all')),
        ),
    drains && (!name || drains.data?.totalCount)
      ? card(t('drains'), loaded(drains, drainTable), name ? nothing : filter('extra.search', t('search')))
      : nothing,
    name && !network ? contents(target, clientId ?? address.ip) : hosts(network),
    name && !mayDrain ? html`<p class="footnote">${t('drainNeedsAll')}</p>` : nothing,
  ];
}

/** @param {string} [network] */
function hosts(network) {
  // Links call every cursor `before`, so that a new filter drops it.
  const {hosts: search, before: after} = route().params;
  return card(
    t('hosts'),
    loaded(watch('admin/ns/hosts', onlyVisible(), {search: network ?? search, after}), page => [
      table(
        page.hosts,
        [
          {title: t('address'), cell: addressLink},
          {
            title: t('instances'),
            cell: ({serving, instances}) =>
              badge(serving < instances ? 'warn' : 'good', t('servingOf', serving, instances)),
          },
          {
            title: t('service'),
            cell: row => [
              serviceLink(row.service),
              row.instances > 1 ? html`<small>${t('moreInstances', row.instances - 1)}</small>` : nothing,
            ],
          },
        ],
        {key: row => row.ip},
      ),
      after || page.next
        ? html`<div class="pager">
            ${after && linkButton(t('firstHosts'), here({}))}
            ${page.next && linkButton(t('next'), here({before: page.next}))}
          </div>`
        : nothing,
    ]),
    network ? nothing : filter('hosts', t('search')),
  );
}

/** @param {Params} target @param {string | undefined} consumer */
function contents(target, consumer) {
  const found = watch('admin/ns/address', {...target, ...onlyVisible()}, listing());
  const subscriptions = found.data?.subscriptions;
  return [
    card(
      t('instances'),
      loaded(found, data => instanceTable(data.instances, {withService: true})),
      filter('search', t('search')),
    ),
    subscriptions &&
      card(
        t('subscriptions'),
        subscriptionTable(subscriptions.pageItems, false),
        subscriptions.pagesAvailable > 1
          ? linkButton(t('showAll', subscriptions.totalCount), link('consumers', {consumer, namespaceId: ''}))
          : nothing,
      ),
  ];
}
