// The table of instances, and the changes of their registrations.
/** @import {Call, Page, Params, Result, Service} from '../types.js' */
/** @import {Check, Instance, ServiceDetail, Settings} from '../types/naming.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {may} from '../rights.js';
import {joinAddress, link} from '../route.js';
import {t, term, time} from '../text.js';
import {addressLink, badge, button, icon, notice, pager, permission, placeOf, table, textLink} from '../ui.js';
import {instanceCause} from './calls.js';
import {checkReason} from './checks.js';
import {lastServingWarning} from './drains.js';
import {shortName} from './dubbo.js';
import {instanceReport} from './instance-report.js';
import {editedMetadata, metadata, metadataField, metadataParam} from './metadata.js';
import {adjust, disable, enable, waitingOverrides, weightField} from './overrides.js';
import {sickness} from './sickness.js';

const PATH = 'admin/ns/instance';
const DETAIL = 'admin/ns/catalog/service';

/** @type {Record<string, import('../ui.js').Tone>} */
const TONES = {serving: 'good', unhealthy: 'bad', gone: 'plain'};

/** @param {Page<Instance>} page @param {{withService?: boolean, checks?: Check[], empty?: unknown}} options */
export function instanceTable(page, {withService = false, checks = [], empty}) {
  return [
    table(
      page.pageItems,
      [
        withService && {title: t('service'), sort: 'service', cell: serviceOf},
        {title: t('address'), sort: 'address', cell: row => [addressLink(row), client(row)]},
        {title: t('state'), sort: 'state', cell: row => [state(row), explained(row, checks)]},
        {title: t('instanceCluster'), sort: 'cluster', cell: row => row.clusterName},
        {title: t('weight'), sort: 'weight', kind: 'number', cell: weight},
        {title: t('metadata'), cell: row => metadata(row.shown?.metadata)},
        {title: t('actions'), kind: 'actions', cell: actions},
      ],
      {key: row => JSON.stringify(target(row)), faded: row => row.state === 'gone', empty},
    ),
    pager(page),
  ];
}

/** The whole name of an interface would push the actions off the screen. @param {Instance} row */
const serviceOf = ({service}) => [
  html`<div class="shrinking">
    <span title=${service.serviceName}>${textLink(shortName(service.serviceName), link('service', service))}</span>
  </div>`,
  placeOf(service),
];

/** @param {Instance} row */
const isPersistent = row => Boolean(row.clientId?.endsWith('#false'));

/** @param {Instance} row */
function client({clientId, source}) {
  // Every member has a client that holds all copies, so its page would say nothing about this one.
  if (source === 'mirror')
    return html`<small class="client" title=${t('mirroredInstance')}>${icon('mirror')} ${t('mirrored')}</small>`;
  if (!clientId) return nothing;
  const kind = term('client', source ?? clientId.split('#')[1] ?? 'gRPC');
  return html`<small class="client">${textLink(kind, link('address', {clientId}))}</small>`;
}

/** @param {Instance} row */
function state(row) {
  if (row.state === 'serving' && row.shown?.weight === 0) return badge('warn', t('noWeight'));
  const name = row.state === 'serving' && row.sick ? 'avoided' : row.state;
  return badge(TONES[name] ?? 'warn', term('state', name));
}

/** @param {Instance} row @param {Check[]} checks */
const explained = (row, checks) => [
  row.sick && row.state === 'unhealthy' ? nothing : html`<small class="why">${why(row, checks)}</small>`,
  row.sick ? sickness(row.sick) : nothing,
];

/** @param {Instance} row @param {Check[]} checks */
function why(row, checks) {
  if (row.atMillis) return `${instanceCause(row)}, ${time(row.atMillis)}`;
  if (row.state === 'disabled') return t(row.registered?.enabled === false ? 'byClient' : 'byOperator');
  if (row.state !== 'unhealthy') return nothing;
  if (row.source === 'mirror') return t('onOtherSide');
  if (!isPersistent(row)) return t(row.clientId?.endsWith('#true') ? 'noHeartbeat' : 'byClient');
  const last = checks.find(each => each.ip === row.ip && each.port === row.port)?.last;
  const details = link('service', {...row.service, tab: 'checks', search: `${row.ip}:${row.port}`});
  return html`<a href=${details}>${last?.passed === false ? checkReason(last) : t('seeCheck')}</a>`;
}

/** @param {Instance} row */
function weight({shown, registered}) {
  if (!shown) return nothing;
  return html`${shown.weight}${registered && registered.weight !== shown.weight ? html`<small>${t('registeredAs', registered.weight)}</small>` : nothing}`;
}

/** @param {Instance} row */
function actions(row) {
  const about = {...row.service, ip: row.ip, port: row.port};
  const explain = html`<a href=${link('consumers', about)}>${t('explain')}</a>`;
  const history = html`<a href=${link('history', about)}>${t('history')}</a>`;
  if (!row.shown || !may('operate', 'services', row.service)) return [history, explain];
  const toggle = row.shown.enabled ? button(t('disable'), () => disable(row)) : button(t('enable'), () => enable(row));
  // Only its own connection can deregister an instance that came over gRPC.
  const removable = row.registered && row.clientId?.includes('#');
  return [
    row.state === 'drained' ? history : toggle,
    button(t('edit'), () => (isPersistent(row) ? edit(row) : adjust(row))),
    removable ? button(t('remove'), () => remove(row)) : nothing,
    explain,
  ];
}

/** @param {Instance} row */
const target = ({service, ip, port, clusterName}) => ({...service, ip, port, clusterName});

/** @param {Instance} row */
const common = row => ({
  subject: `${row.service.serviceName} ${row.ip}:${row.port}`,
  need: permission('operate', row.service),
});

/** @param {Settings} [settings] Without the health, which changes by itself. */
const chosen = settings =>
  settings && {weight: settings.weight, enabled: settings.enabled, metadata: metadataParam(settings.metadata)};

/** @param {Instance} row */
const around = row => ({...row.service, search: `${row.ip}:${row.port}`});

/** @param {Instance} row @param {Result<ServiceDetail>} result */
const latest = (row, {data}) =>
  data?.instances.pageItems.find(each => each.clientId === row.clientId && each.clusterName === row.clusterName)
    ?.registered;

/** @param {Instance} row */
const guard = row => ({
  seen: chosen(row.registered),
  async read() {
    const result = await get(DETAIL, around(row));
    return {data: chosen(latest(row, result)), failure: result.failure};
  },
});

/** Registers an instance again. @param {Instance} row @param {Params} [changes] @returns {Call} */
function registration(row, changes) {
  const kept = {ephemeral: !isPersistent(row), ...chosen(row.registered), healthy: row.registered?.healthy};
  return {method: 'POST', path: PATH, params: {...target(row), ...kept, ...changes}};
}

/** @param {Service} service */
export function register(service) {
  propose({
    title: () => t('registerInstance'),
    report: (_, {ip, port}) => instanceReport('done.register', {service, ip: ip?.trim(), port}),
    subject: ({ip, port}) => [service.serviceName, joinAddress({ip, port})].join(' '),
    need: permission('operate', service),
    fields: [
      {name: 'ip', label: t('ipOrHost')},
      {name: 'port', label: t('port'), type: 'number', min: 1, max: 65535},
      {name: 'clusterName', label: t('instanceCluster'), value: 'DEFAULT'},
      weightField(),
      metadataField(),
    ],
    effect: ({ip, port, clusterName, weight}) => [
      waitingOverrides(service, {ip, port, clusterName}),
      weight && !Number(weight) ? lastServingWarning({service, ip, port}) : nothing,
      t('registerEffect'),
    ],
    calls: values => ({
      method: 'POST',
      path: PATH,
      params: {
        ...service,
        ...values,
        ip: values.ip?.trim(),
        ephemeral: false,
        metadata: metadataParam(editedMetadata(values.metadata)),
      },
    }),
  });
}

/** No client would restore a persistent instance's values, so the registration itself changes. @param {Instance} row */
function edit(row) {
  const {registered, shown} = row;
  const overridden =
    registered?.weight !== shown?.weight || metadataParam(registered?.metadata) !== metadataParam(shown?.metadata);
  /** A registration also sets the health, which may have changed since the dialog opened. @param {Result<ServiceDetail>} result */
  const health = result => ({healthy: (latest(row, result) ?? registered)?.healthy});
  propose({
    ...common(row),
    title: () => t('save'),
    report: () => instanceReport('done.editInstance', row),
    fields: [weightField(registered?.weight), metadataField(registered?.metadata)],
    effect: ({weight}) => [
      // The weight of an override would still win.
      lastServingWarning(row, () => !weight || Number(weight) > 0 || registered?.weight !== shown?.weight),
      html`<p>${t('editPersistent')}</p>`,
      overridden ? notice('warn', t('stillOverridden')) : nothing,
    ],
    calls: values =>
      registration(row, {
        weight: values.weight,
        metadata: metadataParam(editedMetadata(values.metadata)),
        ...health(watch(DETAIL, around(row))),
      }),
    undo: async () => registration(row, health(await get(DETAIL, around(row)))),
    guard: guard(row),
  });
}

/** @param {Instance} row */
function remove(row) {
  propose({
    ...common(row),
    title: () => t('remove'),
    report: () => instanceReport('done.removeInstance', row),
    dangerous: true,
    effect: () => [
      lastServingWarning(row),
      isPersistent(row) ? `${t('removePersistent')} ${t('consumerCaches')}` : t('removeEphemeral'),
    ],
    calls: () => ({method: 'DELETE', path: PATH, params: {...target(row), ephemeral: !isPersistent(row)}}),
    undo: () => registration(row),
    // Only its client can bring back an ephemeral instance.
    undoable: () => isPersistent(row),
    guard: guard(row),
  });
}
