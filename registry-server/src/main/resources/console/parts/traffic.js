// A service's traffic rule, its zones, and the instances that warm up.
/** @import {Values} from '../action.js' */
/** @import {Call, Params, Service} from '../types.js' */
/** @import {TrafficRule, TrafficStatus, Zone, ZoneSize} from '../types/naming.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {may} from '../rights.js';
import {t} from '../text.js';
import {
  addressLink,
  badge,
  button,
  card,
  failed,
  icon,
  loaded,
  notice,
  permission,
  scopeName,
  table,
  writeButton,
} from '../ui.js';
import {drain, endDrain} from './drains.js';

const RULE = 'admin/ns/traffic';
const ZONE = 'admin/ns/zone';
const NO_RULE = {nearby: false, minInstances: 2, minPercent: 70, warmUpSeconds: 0};

/** @param {Service} service @param {boolean} exists */
export function trafficView(service, exists) {
  return loaded(
    watch('admin/ns/traffic/status', service),
    status => [
      ruleCard(service, exists, status.rule),
      zonesCard(status),
      status.warmingCount ? warmingCard(status) : nothing,
    ],
    permission('discover', service),
  );
}

/** @param {{nearby: unknown, minInstances?: unknown, minPercent?: unknown}} rule */
const nearbyEffect = ({nearby, minInstances, minPercent}) =>
  nearby ? t('nearbyEffect', String(minInstances), String(minPercent)) : t('noNearbyEffect');

/** @param {number} seconds */
const warmUpEffect = seconds => (seconds ? t('warmUpEffect', seconds) : t('noWarmUpEffect'));

/** @param {Service} service @param {boolean} exists @param {TrafficRule} [rule] */
function ruleCard(service, exists, rule) {
  const {namespaceId} = service;
  const shown = rule ?? NO_RULE;
  const source = rule?.serviceName ? t('ownRule') : t('defaultRule', namespaceName(namespaceId));
  return card(
    t('trafficRule'),
    html`<dl class="service-facts">
      <dt>${t('ruleInForce')}</dt>
      <dd>${rule ? source : t('noRule')}</dd>
      <dt>${t('nearbyFirst')}</dt>
      <dd>${t(shown.nearby ? 'on' : 'off')}<small>${nearbyEffect(shown)}</small></dd>
      <dt>${t('warmUp')}</dt>
      <dd>${t(shown.warmUpSeconds ? 'on' : 'off')}<small>${warmUpEffect(shown.warmUpSeconds)}</small></dd>
    </dl>`,
    [
      writeButton('services', service, [icon('edit'), t('setRule')], () =>
        editRule(service, service.serviceName, exists),
      ),
      writeButton('services', {namespaceId}, t('setDefaultRule'), () =>
        editRule({namespaceId}, namespaceName(namespaceId)),
      ),
      rule ? writeButton('services', rule, t('removeRule'), () => removeRule(rule)) : nothing,
    ],
  );
}

/** Reads the rule in force, which may be the default. @param {Params} scope */
async function readRule(scope) {
  const {data, failure} = await get(RULE, scope);
  return {data: data?.rule, failure};
}

/** @param {Partial<Service>} scope @param {string} subject */
async function editRule(scope, subject, exists = true) {
  const {data: seen, failure} = await readRule(scope);
  if (failure) return announce(() => failed(failure, permission('discover', scope)));
  const rule = seen ?? NO_RULE;
  /** @param {Values} values */
  const isNearby = values => values.nearby === 'true';
  propose({
    title: () => t(scope.serviceName ? 'setRule' : 'setDefaultRule'),
    report: () => t(scope.serviceName ? 'done.setRule' : 'done.setDefaultRule', subject),
    subject,
    need: permission('operate', scope),
    fields: [
      {name: 'nearby', label: t('nearbyFirst'), type: 'checkbox', value: rule.nearby},
      {
        name: 'minInstances',
        label: t('minInstances'),
        type: 'number',
        min: 1,
        max: 10_000,
        value: rule.minInstances,
        when: isNearby,
      },
      {
        name: 'minPercent',
        label: t('minPercent'),
        type: 'number',
        min: 0,
        max: 100,
        value: rule.minPercent,
        when: isNearby,
      },
      {name: 'warmUpSeconds', label: t('warmUpSeconds'), type: 'number', min: 0, max: 3600, value: rule.warmUpSeconds},
    ],
    effect: values =>
      html`${exists ? nothing : notice('warn', t('ruleWithoutService'))}${scope.serviceName ? nothing : html`<p>${t('defaultRuleEffect')}</p>`}
        <p>${nearbyEffect({...values, nearby: isNearby(values)})}</p>
        <p>${warmUpEffect(Number(values.warmUpSeconds))}</p>`,
    calls: values => ({method: 'PUT', path: RULE, params: {...scope, ...values}}),
    undo: () =>
      seen && seen.serviceName === scope.serviceName
        ? {method: 'PUT', path: RULE, params: seen}
        : {method: 'DELETE', path: RULE, params: scope},
    guard: {seen, read: () => readRule(scope)},
  });
}

/** @param {TrafficRule} rule */
export function removeRule(rule) {
  const {namespaceId, groupName, serviceName} = rule;
  const scope = {namespaceId, groupName, serviceName};
  propose({
    title: () => t('removeRule'),
    report: () => t(serviceName ? 'done.removeRule' : 'done.removeDefaultRule', scopeName(scope)),
    subject: scopeName(scope),
    need: permission('operate', scope),
    effect: () => t(serviceName ? 'removeRuleEffect' : 'removeDefaultRuleEffect'),
    calls: () => ({method: 'DELETE', path: RULE, params: scope}),
    undo: () => ({method: 'PUT', path: RULE, params: rule}),
    guard: {seen: rule, read: () => readRule(scope)},
  });
}

/** @param {ZoneSize} zone @param {boolean} nearby */
function zoneState({spills, largeEnough, missingClusters, missingRevisions}, nearby) {
  if (spills) return badge('warn', t('zoneSpills'));
  if (missingClusters) return badge('warn', t('zoneLacksClusters', missingClusters.join(', ')));
  if (missingRevisions) return badge('warn', t('zoneLacksRevision'));
  return largeEnough
    ? badge('good', t(nearby ? 'zoneServesAlone' : 'zoneLargeEnough'))
    : badge('plain', t('zoneTooSmall'));
}

/** Networks and drains hold for all namespaces, so not every user sees them. @param {TrafficStatus} status */
function zonesCard({rule, zones, zoneCount, unzoned, neededWeight}) {
  const seesAll = may('discover', 'services', {namespaceId: '*', groupName: '*', serviceName: '*'});
  const defined = seesAll ? watch('admin/ns/zone/list', {}).data : undefined;
  const drains = seesAll ? watch('admin/ns/drain/list', {search: 'zone:'}).data?.pageItems : undefined;
  /** @param {ZoneSize} row */
  const definition = row => defined?.find(each => each.name === row.name);
  /** @param {ZoneSize} row */
  const drainOf = row => drains?.find(each => each.zone === row.name);
  /** @param {ZoneSize} row */
  function actions(row) {
    const [zone, drained] = [definition(row), drainOf(row)];
    return [
      button(t('edit'), () => editZone(row.name, zone)),
      drained
        ? button(t('endDrain'), () => endDrain(drained))
        : button(t('drain'), () => drain(row.name, {zone: row.name})),
      zone ? button(t('remove'), () => removeZone(zone)) : nothing,
    ];
  }
  const notes = [
    zones.length ? t('neededWeight', String(neededWeight)) : '',
    unzoned ? t('unzoned', unzoned) : '',
    zoneCount > zones.length ? t('andMore', zoneCount - zones.length) : '',
  ];
  return card(
    t('zones'),
    [
      table(
        zones,
        [
          {title: t('zone'), cell: row => row.name},
          seesAll && {title: t('networks'), cell: row => definition(row)?.networks.join(' ') ?? t('onlyByMetadata')},
          {title: t('instances'), cell: row => t('servingOf', row.callable, row.instances)},
          {title: t('weight'), cell: row => row.weight},
          {
            title: t('state'),
            cell: row => [
              drainOf(row) ? badge('plain', t('state.drained')) : nothing,
              ' ',
              zoneState(row, !!rule?.nearby),
            ],
          },
          seesAll && may('operate', 'services') && {title: t('actions'), kind: 'actions', cell: actions},
        ],
        {key: row => row.name, empty: t('noZones')},
      ),
      html`<p class="footnote">${notes.join(' ')}</p>`,
    ],
    seesAll ? writeButton('services', {}, [icon('plus'), t('addZone')], () => editZone()) : nothing,
  );
}

/** @param {string} name @param {Zone} [zone] @returns {Call} */
const restoreZone = (name, zone) =>
  zone
    ? {method: 'PUT', path: ZONE, params: {name, networks: zone.networks.join(',')}}
    : {method: 'DELETE', path: ZONE, params: {name}};

/** @param {string} [named] @param {Zone} [zone] */
async function editZone(named, zone) {
  const {data: seen} = await get('admin/ns/zone/list', {});
  /** @param {Values} values */
  const nameOf = values => named ?? values.name?.trim() ?? '';
  /** @param {Values} values */
  const replaced = values => seen?.find(each => each.name === nameOf(values));
  propose({
    title: () => t(named ? 'save' : 'addZone'),
    report: (_, values) => t(named ? 'done.editZone' : 'done.addZone', nameOf(values)),
    subject: nameOf,
    need: permission('operate'),
    fields: [
      {name: 'name', label: t('zone'), rule: 'zone-name', when: () => !named},
      {
        name: 'networks',
        label: t('networks'),
        value: zone?.networks.join(', '),
        placeholder: '10.1.0.0/16, fd00:1::/32',
      },
    ],
    effect: values => t(!named && replaced(values) ? 'zoneExists' : 'zoneEffect'),
    ready: values => !!named || !replaced(values),
    calls: values => ({method: 'PUT', path: ZONE, params: {name: nameOf(values), networks: values.networks}}),
    undo: values => restoreZone(nameOf(values), replaced(values)),
    guard: {seen, read: () => get('admin/ns/zone/list', {})},
  });
}

/** @param {Zone} zone */
function removeZone(zone) {
  async function read() {
    const {data, failure} = await get('admin/ns/zone/list', {});
    return {data: data?.find(each => each.name === zone.name)?.networks, failure};
  }
  propose({
    title: () => t('remove'),
    report: () => t('done.removeZone', zone.name),
    subject: () => t('zoneNamed', zone.name),
    need: permission('operate'),
    dangerous: true,
    effect: () => t('removeZoneEffect'),
    calls: () => restoreZone(zone.name),
    undo: () => restoreZone(zone.name, zone),
    guard: {seen: zone.networks, read},
  });
}

/** @param {TrafficStatus} status */
function warmingCard({warming, warmingCount}) {
  return card(t('warming'), [
    table(
      warming,
      [
        {title: t('address'), cell: addressLink},
        {title: t('weight'), cell: row => row.weight},
        {
          title: t('state'),
          cell: row => badge('plain', row.started ? t('warmUpShare', row.percent) : t('warmUpWaits')),
        },
      ],
      {key: row => `${row.ip} ${row.port} ${row.clusterName}`},
    ),
    warmingCount > warming.length
      ? html`<p class="footnote">${t('andMore', warmingCount - warming.length)}</p>`
      : nothing,
  ]);
}
