/** @import {Call, Drain, Page, Params, Responses} from '../types.js' */
import {announce, expiryField, propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {instanceTable} from '../parts/instances.js';
import {subscriptionTable} from '../parts/subscriptions.js';
import {link, listing, route, splitAddress} from '../route.js';
import {t, time} from '../text.js';
import {
  addressLink,
  button,
  card,
  failed,
  filter,
  filters,
  heading,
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
  const {ip: typed, clientId, drainPage} = route().params;
  const address = splitAddress(typed);
  const name = clientId ?? typed;
  const target = clientId ? {clientId} : address;
  const drains = watch('admin/ns/drain/list', {ip: address.ip}, {pageNo: drainPage});
  const tools = name && [
    clientId ? nothing : linkButton(t('whoHasIt'), link('consumers', address)),
    linkButton(t('history'), link('history', clientId ? {search: clientId} : address)),
    button(t('drain'), () => drain(name, target, drains.data?.pageItems ?? []), 'danger'),
  ];
  return [
    heading(name ?? t('address'), t('addressLead'), tools),
    clientId ? nothing : filters(filter('ip', t('ipOrHost'), '10.0.0.7')),
    !name || drains.data?.totalCount ? card(t('drains'), loaded(drains, drainTable)) : nothing,
    name ? contents(target, clientId ?? address.ip) : nothing,
  ];
}

/** @param {Params} target @param {string | undefined} consumer */
function contents(target, consumer) {
  const found = watch('admin/ns/address', target, listing());
  const subscriptions = found.data?.subscriptions;
  return [
    card(
      t('instances'),
      loaded(found, data => instanceTable(data.instances, true)),
      filter('search', t('search')),
    ),
    subscriptions &&
      card(
        t('subscriptions'),
        subscriptionTable(subscriptions.pageItems, false),
        subscriptions.pagesAvailable > 1
          ? linkButton(t('showAll', subscriptions.totalCount), link('consumers', {consumer}))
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
        {title: t('address'), cell: row => row.addresses.map(ip => html`${addressLink({ip})} `)},
        {title: t('expires'), cell: row => (row.expiresAtMillis ? time(row.expiresAtMillis) : t('never'))},
        {title: t('actions'), kind: 'actions', cell: row => button(t('endDrain'), () => endDrain(row))},
      ],
      {empty: t('noDrains')},
    ),
    pager(page, 'drainPage'),
  ];
}

/** @param {string} subject @param {Params} target @param {Drain[]} active */
async function drain(subject, target, active) {
  const {data, failure} = await get('admin/ns/drain/preview', target);
  if (!data) return announce(failure && failed(failure, permission('discover')));
  propose({
    title: t('drain'),
    subject,
    need: permission('operate'),
    dangerous: true,
    fields: [expiryField()],
    effect: () => preview(data),
    calls: values => ({method: 'PUT', path: PATH, params: {...target, ...values}}),
    undo: (_, {id}) =>
      restore(
        target,
        active.find(each => each.id === id),
      ),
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
function endDrain({id, addresses}) {
  propose({
    title: t('endDrain'),
    subject: addresses.join(' '),
    need: permission('operate'),
    effect: () => t('endDrainEffect'),
    calls: () => ({method: 'DELETE', path: PATH, params: {id}}),
  });
}
