/** @import {Call, Page, Params, Responses} from '../types.js' */
/** @import {Drain} from '../types/naming.js' */
import {announce, expiryField, propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {instanceTable} from '../parts/instances.js';
import {subscriptionTable} from '../parts/subscriptions.js';
import {may, onlyVisible} from '../rights.js';
import {chosenAddress, here, link, listing, route} from '../route.js';
import {t, time} from '../text.js';
import {
  addressLink,
  badge,
  button,
  card,
  failed,
  filter,
  filters,
  heading,
  icon,
  linkButton,
  loaded,
  notice,
  pager,
  permission,
  serviceLink,
  table,
} from '../ui.js';

const PATH = 'admin/ns/drain';

export function view() {
  const {clientId} = route().params;
  const address = chosenAddress();
  const name = clientId ?? (address.port ? `${address.ip}:${address.port}` : address.ip);
  const target = clientId ? {clientId} : address;
  const {visible} = onlyVisible();
  const mayDrain = may('operate', 'services');
  const drains = visible ? undefined : watch('admin/ns/drain/list', {ip: address.ip}, listing('extra.'));
  const tools = name && [
    clientId
      ? nothing
      : linkButton([icon('consumers'), t('whoHasIt')], link('consumers', {...address, namespaceId: ''})),
    linkButton(
      [icon('history'), t('history')],
      link('history', {...(clientId ? {search: clientId} : address), namespaceId: ''}),
    ),
    mayDrain ? button(t('drain'), () => drain(name, target), 'danger') : nothing,
  ];
  return [
    heading(
      name ?? t('address'),
      t(visible ? 'addressVisibleLead' : 'addressLead'),
      tools,
      name ? [[t('address'), link('address')]] : undefined,
    ),
    clientId ? nothing : filters(filter('ip', t('ipOrHost'), '10.0.0.7'), filter('port', t('port'), t('all'))),
    drains && (!name || drains.data?.totalCount)
      ? card(t('drains'), loaded(drains, drainTable), name ? nothing : filter('extra.search', t('search')))
      : nothing,
    name ? contents(target, clientId ?? address.ip) : hosts(),
    name && !mayDrain ? html`<p class="footnote">${t('drainNeedsAll')}</p>` : nothing,
  ];
}

function hosts() {
  // Links call every cursor `before`, so that a new filter drops it.
  const {hosts: search, before: after} = route().params;
  return card(
    t('hosts'),
    loaded(watch('admin/ns/hosts', onlyVisible(), {search, after}), page => [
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
    filter('hosts', t('search')),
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

/** @param {Page<Drain>} page */
function drainTable(page) {
  return [
    table(
      page.pageItems,
      [
        {
          title: t('address'),
          sort: 'address',
          cell: row => html`<a href=${link('address', targetOf(row))}>${row.addresses.join(' ')}</a>`,
        },
        {
          title: t('expires'),
          sort: 'expiry',
          cell: row => (row.expiresAtMillis ? time(row.expiresAtMillis) : t('never')),
        },
        {title: t('actions'), kind: 'actions', cell: row => button(t('endDrain'), () => endDrain(row))},
      ],
      {empty: t('noDrains'), prefix: 'extra.'},
    ),
    pager(page, 'extra.pageNo'),
  ];
}

/** An id is `client:ID`, `host:IP` or `address:IP:PORT`. @param {Drain} drain @returns {Params} */
function targetOf({id}) {
  const rest = id.slice(id.indexOf(':') + 1);
  if (id.startsWith('client:')) return {clientId: rest};
  const colon = rest.lastIndexOf(':');
  return id.startsWith('host:') ? {ip: rest} : {ip: rest.slice(0, colon), port: rest.slice(colon + 1)};
}

/** Reads the drain of exactly this target. @param {Params} target */
async function current({clientId, ip, port}) {
  const ofAddress = port ? `address:${ip}:${Number(port)}` : `host:${ip}`;
  const id = clientId ? `client:${clientId}` : ofAddress;
  const {data, failure} = await get('admin/ns/drain/list', {search: id});
  return {data: data?.pageItems.find(each => each.id === id), failure};
}

/** @param {string} subject @param {Params} target */
async function drain(subject, target) {
  const [{data, failure}, {data: earlier}] = await Promise.all([
    get('admin/ns/drain/preview', target),
    current(target),
  ]);
  if (!data) return announce(failure && failed(failure, permission('discover')));
  const replaces =
    earlier && notice('warn', t('replacesDrain', earlier.expiresAtMillis ? time(earlier.expiresAtMillis) : t('never')));
  propose({
    title: t('drain'),
    subject,
    need: permission('operate'),
    dangerous: true,
    fields: [expiryField()],
    effect: () => [replaces, data.instances ? preview(data) : notice('warn', t('nothingThere'))],
    calls: values => ({method: 'PUT', path: PATH, params: {...target, ...values}}),
    guard: {seen: earlier, read: () => current(target)},
    undo: () => restore(target, earlier),
  });
}

/** A drain replaces an earlier one of its target. @param {Params} target @param {Drain} [earlier] @returns {Call} */
function restore(target, earlier) {
  return {
    method: earlier ? 'PUT' : 'DELETE',
    path: PATH,
    params: {...target, expiresAtMillis: earlier?.expiresAtMillis},
  };
}

/** @param {Responses['admin/ns/drain/preview']} preview */
function preview({instances, services, emptiedCount, emptied}) {
  const list = html`<div>
    <strong>${t('emptied', emptiedCount)}</strong>
    <ul>
      ${emptied.map(service => html`<li>${serviceLink(service)}</li>`)}
    </ul>
    ${emptiedCount > emptied.length ? t('andMore', emptiedCount - emptied.length) : nothing} ${t('emptyProtection')}
  </div>`;
  return html`<p>${t('drainEffect', instances, services)}</p>
    ${emptiedCount ? notice('bad', list) : notice('good', t('noneEmptied'))}`;
}

/** @param {Drain} drain */
function endDrain(drain) {
  const {id, addresses} = drain;
  propose({
    title: t('endDrain'),
    subject: addresses.join(' '),
    need: permission('operate'),
    effect: () => t('endDrainEffect'),
    calls: () => ({method: 'DELETE', path: PATH, params: {id}}),
    guard: {seen: drain, read: () => current(targetOf(drain))},
    undo: () => restore(targetOf(drain), drain),
  });
}
