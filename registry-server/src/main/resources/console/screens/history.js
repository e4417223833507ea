/** @import {Service} from '../types.js' */
import {html, nothing} from '../lit.js';
import {once, watch} from '../live.js';
import {audit, eventTable} from '../parts/events.js';
import {chosenAddress, chosenService, here, route} from '../route.js';
import {session} from '../session.js';
import {t, term, time} from '../text.js';
import {
  addressLink,
  badge,
  card,
  choice,
  filter,
  filters,
  filterValue,
  heading,
  linkButton,
  loaded,
  loginLink,
  notice,
  pager,
  permission,
  serviceFilters,
  setFilter,
  table,
  valueOf,
} from '../ui.js';

const KINDS = [
  'came',
  'changed',
  'gone',
  'held',
  'let-go',
  'drained',
  'drain-ended',
  'override-ended',
  'operated',
  'refused',
  'started',
  'stopped',
  'dropped',
];

export function view() {
  const {ip, port} = chosenAddress();
  const {namespaceId, kind, search, fromMillis, toMillis, before} = route().params;
  const service = chosenService();
  const need = permission('discover', service ?? {namespaceId});
  const history = watch(
    'admin/ns/history',
    {audit: audit(), namespaceId, ...service, ip, port, kind, fromMillis, toMillis},
    {search, before},
  );
  /** @type {[string, string][]} */
  const kinds = KINDS.map(each => [each, term('kind', each)]);
  const period = t('period', time(Number(fromMillis)), time(Number(toMillis)));
  return [
    heading(t('history'), t('historyLead')),
    filters(
      filter('search', t('search')),
      serviceFilters(),
      filter('ip', t('address')),
      ip || port ? filter('port', t('port')) : nothing,
      choice('kind', t('event'), [['', t('all')], ...kinds]),
    ),
    audit() ? nothing : notice('plain', [t('callersHidden'), session.user ? nothing : loginLink()]),
    service ? past(service, history.data?.entries.at(-1)?.event.atMillis, need) : nothing,
    loaded(
      history,
      data =>
        card(
          fromMillis ? period : t('newestFirst'),
          [
            eventTable(data),
            html`<div class="pager">
              ${before && linkButton(t('newest'), here({}))}${data.next && linkButton(t('older'), here({before: data.next}))}
            </div>`,
          ],
          fromMillis && linkButton(t('anyTime'), here({fromMillis: undefined, toMillis: undefined})),
        ),
      need,
    ),
  ];
}

/** The slider spans the events on the page. @param {Service} service @param {number | undefined} oldest @param {string} need */
function past(service, oldest, need) {
  const {atMillis, pageNo} = route().params;
  const now = Math.ceil(Date.now() / 1000);
  const at = Math.floor(Number(filterValue('atMillis')) / 1000) || now;
  const first = Math.min(at, Math.floor((oldest ?? Date.now()) / 1000) - 1);
  /** @param {Event} event */
  const moved = event => setFilter('atMillis', `${valueOf(event)}000`);
  const slider = html`<label class="slider"
    >${t('rewind')}<input
      type="range"
      min=${first}
      max=${now}
      .value=${String(at)}
      aria-valuetext=${time(at * 1000)}
      @input=${moved}
  /></label>`;
  const state =
    atMillis &&
    loaded(
      once('admin/ns/history/service', {...service, atMillis}, {pageNo}),
      ({complete, instances}) => [
        complete ? nothing : notice('warn', t('incomplete')),
        table(instances.pageItems, [
          {title: t('address'), cell: addressLink},
          {
            title: t('state'),
            cell: row =>
              row.healthy === false ? badge('bad', t('state.unhealthy')) : badge('good', t('wasRegistered')),
          },
          {title: t('instanceCluster'), cell: row => row.clusterName},
          {title: t('client'), cell: row => row.clientId},
        ]),
        pager(instances),
      ],
      need,
    );
  return card(atMillis ? t('serviceAt', service.serviceName, time(Number(atMillis))) : t('asItWas'), [slider, state]);
}
