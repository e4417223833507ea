// The table of instances, and the changes that it offers.
/** @import {Call, Page, Params} from '../types.js' */
/** @import {Instance, Override, Patch} from '../types/naming.js' */
import {expiryField, propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {link} from '../route.js';
import {t, term, time} from '../text.js';
import {addressLink, badge, button, pager, permission, serviceLink, table} from '../ui.js';

/** @type {Record<string, import('../ui.js').Tone>} */
const TONES = {serving: 'good', unhealthy: 'bad', gone: 'plain'};

/** @param {Page<Instance>} page @param {boolean} withService */
export function instanceTable(page, withService) {
  return [
    table(
      page.pageItems,
      [
        withService && {title: t('service'), sort: 'service', cell: row => serviceLink(row.service)},
        {title: t('address'), sort: 'address', cell: addressLink},
        {title: t('state'), sort: 'state', cell: state},
        {title: t('instanceCluster'), sort: 'cluster', cell: row => row.clusterName},
        {title: t('weight'), sort: 'weight', kind: 'number', cell: weight},
        {title: t('metadata'), cell: row => metadata(row.shown?.metadata)},
        {
          title: t('client'),
          cell: ({clientId}) =>
            clientId &&
            html`<a href=${link('address', {clientId})}>${term('client', clientId.split('#')[1] ?? 'gRPC')}</a>`,
        },
        {title: t('actions'), kind: 'actions', cell: actions},
      ],
      {key: row => JSON.stringify(target(row)), faded: row => row.state === 'gone'},
    ),
    pager(page),
  ];
}

/** @param {Instance} row */
function state(row) {
  const loss = row.atMillis ? `${term('cause', row.cause)}, ${time(row.atMillis)}` : '';
  const disabled = row.state === 'disabled' ? t(row.registered?.enabled === false ? 'byClient' : 'byOperator') : '';
  return html`${badge(TONES[row.state] ?? 'warn', term('state', row.state))}<small>${loss || disabled}</small>`;
}

/** @param {Instance} row */
function weight({shown, registered}) {
  return html`${shown?.weight}${registered && registered.weight !== shown?.weight ? html`<small>${t('registeredAs', registered.weight)}</small>` : nothing}`;
}

/** @param {Record<string, string>} [pairs] */
export function metadata(pairs = {}) {
  const tags = Object.entries(pairs).map(([key, value]) => html`<code class="tag">${key}=${value}</code>`);
  return JSON.stringify(pairs).length > 80
    ? html`<details>
        <summary>${t('keys', tags.length)}</summary>
        ${tags}
      </details>`
    : tags;
}

/** @param {Instance} row */
function actions(row) {
  const about = {...row.service, ip: row.ip, port: row.port};
  const explain = html`<a href=${link('consumers', about)}>${t('explain')}</a>`;
  const history = html`<a href=${link('history', about)}>${t('history')}</a>`;
  if (!row.shown) return [history, explain];
  const toggle = row.shown.enabled ? button(t('disable'), () => disable(row)) : button(t('enable'), () => enable(row));
  // Only its own connection can deregister an instance that came over gRPC.
  const removable = row.registered && row.clientId?.includes('#');
  return html`${row.state === 'drained' ? history : toggle}${button(t('edit'), () => edit(row))}${removable ? button(t('remove'), () => remove(row)) : nothing}
  ${explain}`;
}

/** @param {Instance} row */
const target = ({service, ip, port, clusterName}) => ({...service, ip, port, clusterName});

/** @param {Instance} row */
const common = row => ({
  subject: `${row.service.serviceName} ${row.ip}:${row.port}`,
  need: permission('operate', row.service),
});

/** @param {Patch} [patch] */
export function patchParams({weight, enabled, metadata = {}, expiresAtMillis} = {}) {
  return {weight, enabled, metadata: Object.keys(metadata).length ? JSON.stringify(metadata) : '', expiresAtMillis};
}

/** Changes the instance's override, or removes it if nothing remains. @param {Instance} row @param {Params} [changes] @returns {Call} */
function override(row, changes) {
  const scope = {...target(row), scope: 'incarnation'};
  const set = {...patchParams(row.override), ...changes};
  const empty = [set.weight, set.enabled, set.metadata].every(value => value === undefined || value === '');
  return {method: empty ? 'DELETE' : 'PUT', path: 'admin/ns/override', params: empty ? scope : {...scope, ...set}};
}

/** @param {Override} scope @param {Patch} [seen] */
export function overrideGuard({namespaceId, groupName, serviceName, scope, ip, port, clusterName}, seen) {
  async function read() {
    const search = ip ? `${ip}:${port}` : 'all';
    const {data, failure} = await get('admin/ns/override/list', {
      namespaceId,
      groupName,
      serviceName,
      search,
      sort: '-scope',
    });
    const found = data?.pageItems.find(
      each => each.scope === scope && each.ip === ip && each.port === port && each.clusterName === clusterName,
    );
    return {data: patchParams(found), failure};
  }
  return {seen: patchParams(seen), read};
}

/** An existing override keeps its expiry, which applies to all its settings. @param {Instance} row @param {string} effect */
function overriding(row, effect) {
  const until = row.override?.expiresAtMillis;
  const kept = row.override ? t('keepsExpiry', until ? time(until) : t('never')) : '';
  return {
    ...common(row),
    fields: row.override ? [] : [expiryField()],
    effect: () => `${effect} ${kept}`,
    undo: () => override(row),
    guard: overrideGuard({...target(row), scope: 'incarnation'}, row.override),
  };
}

/** @param {Instance} row */
function disable(row) {
  propose({
    ...overriding(row, t('disableEffect')),
    title: t('disable'),
    dangerous: true,
    calls: values => override(row, {...values, enabled: false}),
  });
}

/** @param {Instance} row */
async function enable(row) {
  const {data} = await get('admin/ns/override/list', {...row.service, sort: '-scope', pageSize: 500});
  const wider = data?.pageItems.some(
    each =>
      each.enabled === false &&
      (each.scope === 'service' || (each.scope === 'address' && each.ip === row.ip && each.port === row.port)),
  );
  // Dropping the setting is enough unless a lower layer disables the instance too.
  const enabled = wider === false && row.registered?.enabled ? undefined : true;
  propose({
    ...overriding(row, ''),
    title: t('enable'),
    effect: () => t('enableEffect'),
    calls: values => override(row, {...values, enabled}),
  });
}

/** @param {Instance} row */
function edit(row) {
  const base = overriding(row, t('editEffect'));
  const now = patchParams(row.override);
  propose({
    ...base,
    title: t('save'),
    fields: [
      {name: 'weight', label: t('weight'), type: 'number', value: now.weight, optional: true},
      {name: 'metadata', label: t('metadataJson'), value: now.metadata, optional: true},
      ...base.fields,
    ],
    calls: values => override(row, values),
  });
}

/** @param {Instance} row */
function remove(row) {
  const ephemeral = row.clientId?.endsWith('#true');
  const call = {path: 'admin/ns/instance', params: {...target(row), ephemeral}};
  propose({
    ...common(row),
    title: t('remove'),
    dangerous: true,
    effect: () => t(ephemeral ? 'removeEphemeral' : 'removePersistent'),
    calls: () => ({...call, method: 'DELETE'}),
    undo: () => ({
      ...call,
      method: 'POST',
      params: {...call.params, ...patchParams(row.registered), healthy: row.registered?.healthy},
    }),
  });
}
