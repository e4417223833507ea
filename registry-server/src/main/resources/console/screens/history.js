/** @import {Service} from '../types.js' */
import {serverNow} from '../clock.js';
import {html, nothing} from '../lit.js';
import {connection, once, watch} from '../live.js';
import {clientName} from '../parts/calls.js';
import {audit, eventTable} from '../parts/events.js';
import {trailThrough} from '../parts/service-frame.js';
import {synonyms} from '../parts/synonyms.js';
import {onlyVisible} from '../rights.js';
import {chosenAddress, chosenService, here, route} from '../route.js';
import {localTime, t, term, time} from '../text.js';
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
  notice,
  pager,
  permission,
  serviceFilters,
  setFilter,
  table,
  valueOf,
} from '../ui.js';

const MINUTE = 60_000;
const PERIODS = ['', '15', '60', '360', '1440', '10080', 'custom'];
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
  const {namespaceId, name, kind, search, before, generated} = route().params;
  const service = chosenService();
  const need = permission('discover', service ?? {namespaceId});
  const history = watch(
    'admin/ns/history',
    {...onlyVisible(), audit: audit(), namespaceId, ...service, name, ip, port, kind},
    {search, synonyms: synonyms(search), before, fold: !generated, ...period()},
  );
  /** @type {[string, string][]} */
  const kinds = KINDS.map(each => [each, term('kind', each)]);
  return [
    heading(t('history'), t('historyLead'), nothing, service && trailThrough(service)),
    filters(
      filter('search', t('search')),
      serviceFilters(true),
      filter('ip', t('address')),
      ip || port ? filter('port', t('port')) : nothing,
      choice('kind', t('event'), [['', t('all')], ...kinds]),
      periodFilter(),
    ),
    chosenPeriod() === 'custom'
      ? filters(instant('fromMillis', t('periodFrom')), instant('toMillis', t('periodTo')))
      : nothing,
    service ? past(service, history.data?.entries.at(-1)?.event.atMillis, need) : nothing,
    generated || history.data?.folded ? foldNotice(history.data?.folded) : nothing,
    loaded(
      history,
      data =>
        card(t('newestFirst'), [
          eventTable(data),
          html`<div class="pager">
            ${before && linkButton(t('newest'), here({}))}${data.next && linkButton(t('older'), here({before: data.next}))}
          </div>`,
        ]),
      need,
    ),
    audit() ? nothing : html`<p class="footnote">${t('callersHidden')}</p>`,
  ];
}

/** @param {number} [folded] Absent while they are shown. */
function foldNotice(folded) {
  const {before, generated} = route().params;
  return notice('plain', [
    generated ? t('writesShown') : t('writesHidden', folded ?? 0),
    linkButton(t(generated ? 'hideGenerated' : 'showGenerated'), here({generated: generated ? '' : true, before})),
  ]);
}

let nowMillis = serverNow();

/** A recent period begins on a full minute, so that the call changes only that often: a changed call ends a pause. */
function period() {
  if (!connection.paused) nowMillis = serverNow();
  const {lastMinutes, fromMillis, toMillis} = route().params;
  const minutes = Number(lastMinutes);
  return minutes > 0 ? {fromMillis: Math.floor(nowMillis / MINUTE - minutes) * MINUTE} : {fromMillis, toMillis};
}

function chosenPeriod() {
  const {lastMinutes = '', fromMillis, toMillis} = route().params;
  return lastMinutes || (fromMillis || toMillis ? 'custom' : '');
}

function periodFilter() {
  const chosen = chosenPeriod();
  /** @param {Event} event */
  function changed(event) {
    const custom = valueOf(event) === 'custom';
    const start = period().fromMillis ?? serverNow() - 60 * MINUTE;
    location.hash = here({lastMinutes: custom ? '' : valueOf(event), fromMillis: custom ? start : '', toMillis: ''});
  }
  return html`<label
    >${t('period')}<select @change=${changed}>
      ${PERIODS.map(each => html`<option value=${each} .selected=${each === chosen}>${term('period', each)}</option>`)}
    </select></label
  >`;
}

/** A field for a time in the browser's zone. @param {string} name @param {string} label */
function instant(name, label) {
  /** @param {Event} event */
  function changed(event) {
    const {value, validity} = /** @type {HTMLInputElement} */ (event.target);
    if (validity.valid) setFilter(name, value && String(new Date(value).getTime()));
  }
  return html`<label class="instant"
    >${label}<input
      type="datetime-local"
      step="1"
      min="2000-01-01T00:00"
      max="9999-01-01T00:00"
      .value=${localTime(Number(filterValue(name) || NaN))}
      @change=${changed}
  /></label>`;
}

/** The slider spans the events on the page. @param {Service} service @param {number | undefined} oldest @param {string} need */
function past(service, oldest, need) {
  const {atMillis, pageNo} = route().params;
  const now = Math.ceil(serverNow() / 1000);
  const at = Math.floor(Number(filterValue('atMillis')) / 1000) || now;
  const first = Math.min(at, Math.floor((oldest ?? serverNow()) / 1000) - 1);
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
            cell: ({healthy}) =>
              healthy === undefined
                ? badge('plain', t('healthUnknown'))
                : badge(healthy ? 'good' : 'bad', t(healthy ? 'healthy' : 'state.unhealthy')),
          },
          {title: t('instanceCluster'), cell: row => row.clusterName},
          {title: t('client'), cell: row => clientName(row.clientId)},
        ]),
        pager(instances),
      ],
      need,
    );
  return card(atMillis ? t('serviceAt', service.serviceName, time(Number(atMillis))) : t('asItWas'), [slider, state]);
}
