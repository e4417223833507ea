// The health check of a service's ephemeral instances, and the other checks of its namespace.
/** @import {Values} from '../action.js' */
/** @import {Params, Result, Service} from '../types.js' */
/** @import {CheckRule, CheckTrial} from '../types/naming.js' */
import {propose} from '../action.js';
import {get, send} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {may} from '../rights.js';
import {listing, redraw} from '../route.js';
import {t, term} from '../text.js';
import {
  badge,
  button,
  card,
  failed,
  icon,
  loaded,
  notice,
  pager,
  permission,
  scopeName,
  table,
  writeButton,
} from '../ui.js';
import {checkReason} from './checks.js';

const CHECK = 'admin/ns/check';
const TONES = /** @type {const} */ ({passes: 'good', unavailable: 'bad', fails: 'warn', unclear: 'warn'});

/** The dialog shows the first ones, which are those that do not pass. */
const PROBES_SHOWN = 10;

/** @param {Service} service */
export function checkRulesView(service) {
  const {namespaceId} = service;
  return [
    loaded(watch(CHECK, service), ({check}) => inForceCard(service, check), permission('discover', service)),
    may('discover', 'services', {namespaceId}) ? namespaceCard(namespaceId) : nothing,
  ];
}

/** @param {CheckRule} check */
const describe = ({type, path, port}) =>
  html`${term('checker', type)} ${path ? html`<code class="tag">GET ${path}</code>` : nothing}
  ${type === 'NONE' ? nothing : html`<small>${port ? t('onPort', String(port)) : t('registeredPort')}</small>`}`;

/** @param {Service} service @param {CheckRule} [check] */
function inForceCard(service, check) {
  const {namespaceId} = service;
  const source = check?.serviceName ? t('ownCheck') : t('defaultCheck', namespaceName(namespaceId));
  return card(
    t('ephemeralCheck'),
    html`<dl class="service-facts">
      <dt>${t('checkInForce')}</dt>
      <dd>${check ? source : t('noCheck')}</dd>
      ${
        check &&
        html`<dt>${t('healthCheck')}</dt>
          <dd>${describe(check)}<small>${term('ephemeralEffect', check.type)}</small></dd>`
      }
    </dl>`,
    [
      writeButton('services', service, [icon('edit'), t('setCheck')], () => editCheck(service, service.serviceName)),
      writeButton('services', {namespaceId}, t('setDefaultCheck'), () =>
        editCheck({namespaceId}, namespaceName(namespaceId)),
      ),
      check ? writeButton('services', check, t('removeCheck'), () => removeCheck(check)) : nothing,
    ],
  );
}

/** A check may have no service that would lead to it. @param {string} namespaceId */
function namespaceCard(namespaceId) {
  const checks = watch('admin/ns/check/list', {namespaceId, pageNo: listing().pageNo}).data;
  if (!checks?.totalCount) return nothing;
  return card(t('checksOfNamespace', namespaceName(namespaceId)), [
    table(
      checks.pageItems,
      [
        {title: t('service'), cell: row => row.serviceName ?? t('otherServices')},
        {title: t('group'), cell: row => row.groupName ?? nothing},
        {title: t('healthCheck'), cell: describe},
        {
          title: t('actions'),
          kind: 'actions',
          cell: row => writeButton('services', row, t('remove'), () => removeCheck(row)),
        },
      ],
      {key: row => `${row.groupName}@@${row.serviceName}`},
    ),
    pager(checks),
  ]);
}

/** Reads the check in force, which may be the default. @param {Params} scope */
async function readCheck(scope) {
  const {data, failure} = await get(CHECK, scope);
  return {data: data?.check, failure};
}

/** @param {Partial<Service>} scope @param {string} subject */
async function editCheck(scope, subject) {
  const {data: seen, failure} = await readCheck(scope);
  if (failure) return announce(() => failed(failure, permission('discover', scope)));
  const need = permission('operate', scope);
  /** The latest trial, which has no result while it runs. @type {{of: string, result?: Result<CheckTrial>} | undefined} */
  let trial;

  /** @param {Values} values */
  async function run(values) {
    const begun = {of: JSON.stringify(values)};
    trial = begun;
    redraw();
    const result = await send({method: 'POST', path: `${CHECK}/trial`, params: {...scope, ...values}});
    if (trial === begun) trial = {...begun, result};
    redraw();
  }

  /** @param {Values} values */
  function trialView(values) {
    if (values.type === 'NONE') return nothing;
    const current = trial?.of === JSON.stringify(values) ? trial : undefined;
    if (current && !current.result) return html`<p role="status">${t('waitingForServer')}</p>`;
    return html`<p>${button(t('tryCheck'), () => run(values))}</p>
      ${current?.result ? findings(current.result, need, !scope.serviceName) : nothing}`;
  }

  propose({
    title: () => t(scope.serviceName ? 'setCheck' : 'setDefaultCheck'),
    report: () => t(scope.serviceName ? 'done.setCheck' : 'done.setDefaultCheck', subject),
    subject,
    need,
    fields: [
      {
        name: 'type',
        label: t('type'),
        value: seen?.type,
        options: ['HTTP', 'TCP', 'NONE'].map(type => [type, term('checker', type)]),
      },
      {name: 'path', label: t('checkPath'), value: seen?.path ?? '/actuator/health', when: ({type}) => type === 'HTTP'},
      {
        name: 'port',
        label: t('port'),
        value: seen?.port,
        type: 'number',
        min: 1,
        max: 65535,
        optional: true,
        hint: t('checkPortHint'),
        when: ({type}) => type !== 'NONE',
      },
    ],
    effect: values =>
      html`${scope.serviceName ? nothing : html`<p>${t('defaultCheckEffect')}</p>`}
        <p>${term('ephemeralEffect', values.type)}</p>
        ${trialView(values)}`,
    calls: values => ({method: 'PUT', path: CHECK, params: {...scope, ...values}}),
    undo: () =>
      seen && seen.serviceName === scope.serviceName
        ? {method: 'PUT', path: CHECK, params: seen}
        : {method: 'DELETE', path: CHECK, params: scope},
    guard: {seen, read: () => readCheck(scope)},
  });
}

/** @param {Result<CheckTrial>} result @param {string} need @param {boolean} ofNamespace */
function findings({data, failure, unreachable}, need, ofNamespace) {
  if (!data) return failure ? failed(failure, need) : nothing;
  const {instances, probed} = data;
  const [healthy = 0, unhealthy = 0] = ['passes', 'unavailable'].map(
    finding => probed.filter(row => row.finding === finding).length,
  );
  const unjudged = probed.length - healthy - unhealthy;
  return [
    unreachable ? notice('warn', t('unreachable', unreachable.join(', '))) : nothing,
    notice(unjudged ? 'warn' : 'plain', t('trialSummary', probed.length, instances, healthy, unhealthy, unjudged)),
    probed.length
      ? table(
          probed.slice(0, PROBES_SHOWN),
          [
            ofNamespace && {title: t('service'), cell: row => row.serviceName},
            {title: t('address'), cell: row => `${row.ip}:${row.probedPort > 0 ? row.probedPort : row.port}`},
            {
              title: t('state'),
              cell: row =>
                html`${badge(TONES[row.finding], term('finding', row.finding))}<small>${checkReason(row)}</small>`,
            },
          ],
          {key: row => JSON.stringify(row)},
        )
      : nothing,
  ];
}

/** @param {CheckRule} check */
function removeCheck(check) {
  const {namespaceId, groupName, serviceName} = check;
  const scope = {namespaceId, groupName, serviceName};
  propose({
    title: () => t('removeCheck'),
    report: () => t(serviceName ? 'done.removeCheck' : 'done.removeDefaultCheck', scopeName(scope)),
    subject: scopeName(scope),
    need: permission('operate', scope),
    effect: () => t(serviceName ? 'removeCheckEffect' : 'removeDefaultCheckEffect'),
    calls: () => ({method: 'DELETE', path: CHECK, params: scope}),
    undo: () => ({method: 'PUT', path: CHECK, params: check}),
    guard: {seen: check, read: () => readCheck(scope)},
  });
}
