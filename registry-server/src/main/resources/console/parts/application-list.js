// The services by application, with the services of one application unfolded.
/** @import {Page} from '../types.js' */
/** @import {ApplicationRow, ServiceRow} from '../types/naming.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {here, link, route} from '../route.js';
import {count, t, term} from '../text.js';
import {badge, icon, loaded, pager, placeOf, serviceLink, table} from '../ui.js';
import {SERVICE_STATES, foundAddresses, serviceHealth, serviceState} from './service-frame.js';

/** @typedef {{key: string, name: unknown, of?: ApplicationRow, service?: ServiceRow}} Line */

const UNFOLDED_MAX = 50;

/** @param {Page<ApplicationRow>} page */
export function applicationList(page) {
  const lines = page.pageItems.flatMap(row => linesOf(row, page.totalCount === 1));
  return [
    table(
      lines,
      [
        {title: t('application'), cell: line => line.name},
        page.pageItems.some(row => row.addresses) && {
          title: t('address'),
          cell: ({service, of}) => foundAddresses(of ?? service),
        },
        {title: t('state'), cell: ({service, of}) => (service ? serviceState(service) : of && stateOf(of))},
        {title: t('processes'), kind: 'number', cell: ({of}) => of && count(of.processes)},
        {title: t('interfaces'), kind: 'number', cell: ({of}) => (of?.interfaces ? count(of.interfaces) : nothing)},
        {
          title: t('instances'),
          cell: ({service, of}) => (service ? serviceHealth(service) : of?.state && healthOf(of)),
        },
      ],
      {key: line => line.key},
    ),
    pager(page),
  ];
}

/** @param {ApplicationRow} row */
const stateOf = ({state}) =>
  state ? badge(SERVICE_STATES[state], term('serviceState', state)) : badge('plain', t('onlyConsumes'));

/** @param {ApplicationRow} row */
const healthOf = ({providers, serving, unhealthy}) =>
  serviceHealth({instances: providers, serving, unhealthy, disabled: providers - serving - unhealthy});

/** @param {ApplicationRow} row @param {boolean} alone Then it is unfolded at first. @returns {Line[]} */
function linesOf(row, alone) {
  const {namespaceId, application, service} = row;
  const key = `${namespaceId}/${application}`;
  if (service) return [{key, name: serviceLink(service.service), of: row, service}];
  const {open = alone ? key : '', search, pageNo} = route().params;
  const unfolded = open === key;
  const name = html`<a class="fold" aria-expanded=${unfolded} href=${here({open: unfolded ? 'none' : key, pageNo})}
      >${icon('next')}${application}</a
    >${placeOf({namespaceId, groupName: 'DEFAULT_GROUP'})}`;
  if (!unfolded) return [{key, name, of: row}];
  const found = watch('admin/ns/catalog', {namespaceId, application, pageSize: UNFOLDED_MAX}, {search});
  const all = link('services', {namespaceId, application});
  /** @param {unknown} content */
  const inside = content => html`<div class="unfolded">${content}</div>`;
  return [
    {key, name, of: row},
    ...(found.data?.pageItems ?? []).map(each => ({
      key: JSON.stringify([application, each.service]),
      name: inside(serviceLink(each.service)),
      service: each,
    })),
    {key: `all ${key}`, name: inside(loaded(found, () => html`<a href=${all}>${t('allServicesOf', application)}</a>`))},
  ];
}
