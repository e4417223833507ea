// What operators set on top of a registration. The narrower scope wins: incarnation, then address, then service.
// Dialogs use the scope `address`, because an incarnation's override ends when its application stays down.
/** @import {Action, Values} from '../action.js' */
/** @import {Call, Page, Params, Service} from '../types.js' */
/** @import {Instance, Override, Patch} from '../types/naming.js' */
import {expiryField, propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {announce} from '../outcome.js';
import {may, onlyVisible} from '../rights.js';
import {t, term, time} from '../text.js';
import {addressLink, button, failed, notice, pager, permission, table} from '../ui.js';
import {allServingWarning, drain, lastServingWarning} from './drains.js';
import {instanceReport} from './instance-report.js';
import {editedMetadata, metadata, metadataField, metadataParam} from './metadata.js';

/**
 * @typedef {{service: Service, ip?: string, port?: number, clusterName?: string, source?: string}} Place
 * @typedef {Record<string, Override | undefined>} Layers By scope.
 */

const PATH = 'admin/ns/override';
const SCOPES = ['incarnation', 'address', 'service'];

/** @param {unknown} value */
const isSet = value => value !== undefined && value !== '';

/** With an expiry for each part. @param {Patch} [patch] */
function patchParams({weight, enabled, metadata, expiresAtMillis, enabledExpiresAtMillis = expiresAtMillis} = {}) {
  return {weight, enabled, metadata: metadataParam(metadata), expiresAtMillis, enabledExpiresAtMillis};
}

/** Names a second expiry only if it differs, since that needs a finalized upgrade. @param {Params} set @returns {Params} */
function sentParams({enabledExpiresAtMillis, enabledExpiresAfterSeconds, ...set}) {
  const own = {expiresAtMillis: enabledExpiresAtMillis || undefined, expiresAfterSeconds: enabledExpiresAfterSeconds};
  if (![set.weight, set.metadata].some(isSet)) return {...set, ...own};
  const [first, second] = [set, own].map(each => each.expiresAtMillis || each.expiresAfterSeconds || 0);
  if (!isSet(set.enabled) || first === second) return set;
  return enabledExpiresAfterSeconds ? {...set, enabledExpiresAfterSeconds} : {...set, enabledExpiresAtMillis: second};
}

/** Also offers the times at which the parts of an override end. @param {Patch | undefined} patch @param {number} [chosen] */
function expiresField(patch, chosen) {
  const field = expiryField(chosen ? `@${chosen}` : '');
  for (const at of new Set([patch?.expiresAtMillis, patch?.enabledExpiresAtMillis])) {
    if (at) field.options?.push([`@${at}`, time(at)]);
  }
  return field;
}

/** The time, or else the seconds, that `expiresField` has yielded. @param {Values} values */
const chosenExpiry = ({expiresAfterSeconds: value}) =>
  value?.startsWith('@') ? [Number(value.slice(1)), undefined] : [undefined, value];

/** Reads the overrides that apply to an instance. @param {Place} place */
async function readLayers({service, ip, port, clusterName}) {
  const results = await Promise.all(
    [{search: 'all'}, ...(ip ? [{ip, search: `${ip}:${port}`}] : [])].map(filter =>
      get('admin/ns/override/list', {...service, ...filter, sort: '-scope', pageSize: 500}),
    ),
  );
  const [ofService = [], ofAddress = []] = results.map(result => result.data?.pageItems);
  // The override of an address may have another spelling. The last wins, which is that in the instance's own.
  const applying = [
    ...ofService.filter(each => !each.ip),
    ...ofAddress.filter(each => each.port === port && !each.clusterName && each.ip !== ip),
    ...ofAddress.filter(each => each.port === port && each.ip === ip),
  ].filter(each => !each.clusterName || each.clusterName === clusterName);
  /** @type {Layers} */
  const data = Object.fromEntries(applying.map(each => [each.scope, each]));
  return {data, failure: results.find(result => result.failure)?.failure};
}

/** Replaces an override, or removes it if nothing is set. @param {Place} place @param {string} scope @param {Params} set @returns {Call} */
function put({service, ip, port, clusterName}, scope, set) {
  const target = {...service, scope, ip, port, clusterName: scope === 'incarnation' ? clusterName : undefined};
  const empty = ![set.weight, set.enabled, set.metadata].some(isSet);
  return {method: empty ? 'DELETE' : 'PUT', path: PATH, params: empty ? target : {...target, ...sentParams(set)}};
}

/**
 * Opens a dialog whose `changes` name, by scope, what differs from the present overrides.
 * @param {Place} place
 * @param {(layers: Layers) => Omit<Action, 'need' | 'calls'> & {changes: (values: Values) => Record<string, Params>}} plan
 */
async function proposeOverrides(place, plan) {
  const {data: layers, failure} = await readLayers(place);
  if (failure) return announce(() => failed(failure, permission('discover', place.service)));
  const {changes, ...action} = plan(layers);
  /** @param {string} scope */
  const present = scope => patchParams(layers[scope]);
  /** @param {Values} values @param {Instance} [instance] */
  function serves(values, instance) {
    /** @type {Params[]} */
    const after = SCOPES.map(scope => ({...present(scope), ...changes(values)[scope]}));
    /** @param {'enabled' | 'weight'} name */
    const winner = name => after.find(set => isSet(set[name]))?.[name] ?? instance?.registered?.[name];
    return winner('enabled') !== false && Number(winner('weight')) !== 0;
  }
  propose({
    ...action,
    effect: values => [
      place.ip
        ? lastServingWarning(place, instance => serves(values, instance))
        : allServingWarning(place.service, instance => serves(values, instance)),
      action.effect(values),
      place.source === 'mirror' ? notice('warn', t('onlyThisSide')) : nothing,
    ],
    subject: [place.service.serviceName, place.ip && `${place.ip}:${place.port}`].join(' '),
    need: permission('operate', place.service),
    calls: values =>
      Object.entries(changes(values)).map(([scope, set]) => put(place, scope, {...present(scope), ...set})),
    ready: values => Object.keys(changes(values)).length > 0,
    undo: values => Object.keys(changes(values)).map(scope => put(place, scope, present(scope))),
    guard: {seen: layers, read: () => readLayers(place)},
  });
}

/** @param {Instance} row */
export async function disable(row) {
  const others = await otherServices(row);
  return proposeOverrides(row, ({address, incarnation}) => ({
    title: () => t('disable'),
    report: () => instanceReport('done.disable', row),
    dangerous: true,
    fields: [expiresField(address)],
    effect: ({expiresAfterSeconds}) => [
      others,
      html`<p>
        ${t('disableEffect')}
        <strong>${t(expiresAfterSeconds ? 'disabledUntilExpiry' : 'disabledUntilEnabled')}</strong>
      </p>`,
      html`<p>${t('consumerCaches')}</p>`,
      html`<p>${t('overrideScope', `${row.ip}:${row.port}`)}</p>`,
    ],
    changes(values) {
      const [enabledExpiresAtMillis, enabledExpiresAfterSeconds] = chosenExpiry(values);
      return {
        address: {enabled: false, enabledExpiresAtMillis, enabledExpiresAfterSeconds},
        ...(incarnation?.enabled ? {incarnation: {enabled: undefined}} : {}),
      };
    },
  }));
}

/** Warns if calls can still reach the process through other services, as with Dubbo 3. @param {Instance} row */
async function otherServices({service, ip, port}) {
  const {data, failure} = await get('admin/ns/address', {ip, port, ...onlyVisible(), sort: '-state', pageSize: 500});
  if (failure) return failed(failure, permission('discover'));
  const [first, ...rest] = (data?.instances.pageItems ?? [])
    .filter(each => each.state === 'serving' && each.port === port)
    .filter(each => JSON.stringify(each.service) !== JSON.stringify(service))
    .map(each => each.service.serviceName)
    .sort((a, b) => a.length - b.length);
  if (!first) return nothing;
  function instead() {
    document.querySelector('dialog')?.close();
    return drain(`${ip}:${port}`, {ip, port});
  }
  return notice('warn', [
    t('alsoServes', rest.length ? t('andOthers', first) : first),
    may('operate', 'services') ? button(t('drainInstead'), instead) : nothing,
  ]);
}

/** @param {Instance} row */
export const enable = row =>
  proposeOverrides(row, ({service, address, incarnation}) => {
    // Dropping the instance's own settings is enough, unless its client or the whole service disables it too.
    const outvotes = !(address?.enabled || (service?.enabled ?? row.registered?.enabled ?? true));
    return {
      title: () => t('enable'),
      report: () => instanceReport('done.enable', row),
      effect: () => `${t('enableEffect')} ${outvotes ? t('untilUnregistered') : ''}`,
      changes: () => ({
        ...(address?.enabled === false ? {address: {enabled: undefined}} : {}),
        ...(outvotes || incarnation?.enabled === false
          ? {incarnation: {enabled: outvotes || undefined, enabledExpiresAtMillis: undefined}}
          : {}),
      }),
    };
  });

/** Shows the values that consumers get, and stores only those that differ from the registered ones. @param {Instance} row */
export const adjust = row =>
  proposeOverrides(row, ({service, address, incarnation}) => {
    const registered = row.registered ?? row.shown;
    const weight = service?.weight ?? registered?.weight;
    const under = {...registered?.metadata, ...service?.metadata};
    const expires = expiresField(address, tunes(address) ? address?.expiresAtMillis : undefined);

    /** @param {Values} values @returns {Record<string, Params>} */
    function changes(values) {
      const pairs = Object.entries(editedMetadata(values.metadata)).filter(([key, value]) => under[key] !== value);
      const [expiresAtMillis, expiresAfterSeconds] = chosenExpiry(values);
      const set = {
        weight: Number(values.weight) === weight ? undefined : values.weight,
        metadata: metadataParam(Object.fromEntries(pairs)),
        expiresAtMillis,
        expiresAfterSeconds,
      };
      return {
        ...(tunes(address) || set.weight !== undefined || set.metadata ? {address: set} : {}),
        ...(tunes(incarnation) ? {incarnation: {weight: undefined, metadata: undefined}} : {}),
      };
    }
    return {
      title: () => t('save'),
      report: () => instanceReport('done.editInstance', row),
      fields: [
        weightField(incarnation?.weight ?? address?.weight ?? weight),
        expires,
        metadataField({...address?.metadata, ...incarnation?.metadata}, under),
      ],
      effect: () =>
        html`<p>${t('editEffect')}</p>
          <p>${t('overrideScope', `${row.ip}:${row.port}`)}</p>`,
      changes,
    };
  });

/** @returns {import('../action.js').Field} */
export const weightField = (value = 1) => ({
  name: 'weight',
  label: t('weight'),
  type: 'number',
  min: 0,
  max: 10000,
  value,
});

/** @param {Patch} [patch] */
const tunes = patch => patch?.weight !== undefined || Boolean(metadataParam(patch?.metadata));

/** @param {number} [millis] */
const until = millis => (millis ? time(millis) : t('never'));

/** @param {Patch} patch */
const stateOf = ({enabled}) => (enabled === undefined ? '' : t(enabled ? 'enabled' : 'state.disabled'));

/** @param {Patch} patch */
const expiry = patch =>
  patch.enabledExpiresAtMillis === undefined
    ? until(patch.expiresAtMillis)
    : html`${t('partExpires', stateOf(patch), until(patch.enabledExpiresAtMillis))}<br />${t('restExpires', until(patch.expiresAtMillis))}`;

/** Names the overrides that will apply to an instance at an address. @param {Service} service @param {Values} values */
export function waitingOverrides(service, {ip, port, clusterName}) {
  const list = 'admin/ns/override/list';
  const ofService = watch(list, {...service, search: 'all', sort: '-scope', pageSize: 1}).data?.pageItems ?? [];
  const ofAddress = ip?.trim() && port ? watch(list, {...service, ip: ip.trim(), pageSize: 500}).data?.pageItems : [];
  return [...ofService.filter(each => !each.ip), ...(ofAddress ?? []).filter(each => each.port === Number(port))]
    .filter(each => !each.clusterName || each.clusterName === clusterName)
    .map(each =>
      notice('warn', [
        html`<span
          >${t(each.enabled === false ? 'overrideHides' : 'overrideApplies', term('scope', each.scope))}
          ${each.weight === undefined ? nothing : html`<span class="tag">${t('weight')} ${each.weight}</span>`}
          ${metadata(each.metadata)}</span
        >`,
      ]),
    );
}

/** @param {Service} service @param {Page<Override>} page */
export function overrideTable(service, page) {
  /** @param {Override} row */
  const end = ({scope, ip, port, clusterName}) =>
    proposeOverrides({service, ip, port, clusterName}, () => ({
      title: () => t('endOverride'),
      report: () => instanceReport('done.endOverride', {service, ip, port}),
      effect: () => t('endOverrideEffect'),
      changes: () => ({[scope]: patchParams()}),
    }));
  return [
    table(
      page.pageItems,
      [
        {title: t('scope'), sort: 'scope', cell: row => term('scope', row.scope)},
        {title: t('address'), sort: 'address', cell: addressLink},
        {title: t('state'), cell: stateOf},
        {title: t('weight'), kind: 'number', cell: row => row.weight ?? nothing},
        {title: t('metadata'), cell: row => metadata(row.metadata)},
        {title: t('expires'), cell: expiry},
        may('operate', 'services', service) && {
          title: t('actions'),
          kind: 'actions',
          cell: row => button(t('endOverride'), () => end(row)),
        },
      ],
      {prefix: 'extra.'},
    ),
    pager(page, 'extra.pageNo'),
  ];
}
