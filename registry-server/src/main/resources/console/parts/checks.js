// The health checks of a persistent service: how each cluster is checked, and what each instance answered.
/** @import {Values} from '../action.js' */
/** @import {Call, Service} from '../types.js' */
/** @import {Check, ClusterSettings, LastCheck} from '../types/naming.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {may} from '../rights.js';
import {listing} from '../route.js';
import {t, term} from '../text.js';
import {addressLink, ago, badge, button, card, filter, loaded} from '../ui.js';
import {memberName, notice, pager, permission, table} from '../ui.js';
import {lastServingWarning} from './drains.js';
import {instanceReport} from './instance-report.js';
import {metadataParam} from './metadata.js';

/** @param {Pick<LastCheck, 'reason' | 'status'>} last */
export const checkReason = ({reason, status}) => (status ? t('httpStatus', String(status)) : term('check', reason));

/** @param {ClusterSettings} [cluster] The type MYSQL is stored but never run. */
const isChecked = cluster => ['TCP', 'HTTP'].includes(cluster?.healthChecker.type ?? 'TCP');

/** @param {Service} service */
export function checksView(service) {
  const need = permission('discover', service);
  const settings = watch('admin/ns/service', service);
  const checks = watch('admin/ns/checks', service, listing());
  const clusters = new Map(Object.entries(settings.data?.clusterMap ?? {}));
  const member = checks.data?.member;
  return [
    card(
      t('checkPerCluster'),
      loaded(settings, () => clusterTable(service, [...clusters.values()]), need),
    ),
    card(
      t('lastResults'),
      loaded(
        checks,
        ({instances}) => [
          member ? nothing : notice('warn', t('nobodyChecks')),
          resultTable(service, instances.pageItems, clusters),
          pager(instances),
        ],
        need,
      ),
      filter('search', t('search')),
    ),
    html`<p class="footnote">${member && t('checkedBy', memberName(member))} ${t('checksNote')}</p>`,
  ];
}

/** @param {Service} service @param {ClusterSettings[]} clusters */
function clusterTable(service, clusters) {
  /** @param {ClusterSettings} row */
  function describe({healthChecker: {type, path, expectedResponseCode}}) {
    if (type !== 'HTTP') return term('checker', type === 'TCP' ? type : 'NONE');
    return html`${term('checker', type)} <code class="tag">GET ${path || '/'}</code>
      <small>${t('expectsStatus', String(expectedResponseCode))}</small>`;
  }
  /** @param {ClusterSettings} row */
  const port = row => (row.useInstancePortForCheck ? t('ownPort') : row.healthyCheckPort);
  return table(
    clusters,
    [
      {title: t('instanceCluster'), cell: row => row.clusterName},
      {title: t('healthCheck'), cell: describe},
      {title: t('port'), cell: row => (isChecked(row) ? port(row) : nothing)},
      may('operate', 'services', service) && {
        title: t('actions'),
        kind: 'actions',
        cell: row => button(t('edit'), () => editCheck(service, row)),
      },
    ],
    {key: row => row.clusterName, empty: t('noClusters')},
  );
}

/** @param {Service} service @param {Check[]} rows @param {Map<string, ClusterSettings>} clusters */
function resultTable(service, rows, clusters) {
  /** @param {Check} row */
  const manual = row => clusters.get(row.clusterName)?.healthChecker.type === 'NONE';
  /** @param {Check} row */
  function result(row) {
    const {last} = row;
    if (!last) return t(isChecked(clusters.get(row.clusterName)) ? 'notYetChecked' : 'notChecked');
    return html`${term('passed', String(last.passed ?? 'skipped'))}<small>${checkReason(last)}</small>`;
  }
  return table(
    rows,
    [
      {title: t('address'), sort: 'address', cell: addressLink},
      {
        title: t('state'),
        sort: 'state',
        cell: row => (row.healthy ? badge('good', t('healthy')) : badge('bad', term('state', 'unhealthy'))),
      },
      {title: t('instanceCluster'), sort: 'cluster', cell: row => row.clusterName},
      {title: t('lastResult'), cell: result},
      {title: t('sameSince'), cell: ({last}) => (last ? ago(last.sinceMillis) : nothing)},
      rows.some(manual) &&
        may('operate', 'services', service) && {
          title: t('actions'),
          kind: 'actions',
          cell: row =>
            manual(row) ? button(t(row.healthy ? 'markUnhealthy' : 'markHealthy'), () => mark(service, row)) : nothing,
        },
    ],
    {key: row => `${row.ip}:${row.port}`},
  );
}

/** @param {Service} service @param {ClusterSettings} cluster */
function editCheck(service, cluster) {
  const hadSettings = !keepThresholdOff(service).length;
  const {clusterName, healthChecker} = cluster;
  const present = {
    type: isChecked(cluster) ? healthChecker.type : 'NONE',
    port: cluster.useInstancePortForCheck ? '' : String(cluster.healthyCheckPort),
    path: healthChecker.path ?? '/',
    status: String(healthChecker.expectedResponseCode ?? 200),
    headers: healthChecker.headers?.replaceAll('|', '\n') ?? '',
  };
  /** @param {Values} values */
  const http = ({type}) => type === 'HTTP';

  /** @param {Values} values @returns {Call} */
  function call(values) {
    const {type, port, path, status} = values;
    const headers = values.headers?.split('\n').filter(Boolean).join('|');
    const params = {
      ...service,
      clusterName,
      checkPort: port || cluster.healthyCheckPort,
      useInstancePort4Check: !port,
      healthChecker: JSON.stringify(
        http(values) ? {type, path, headers, expectedResponseCode: Number(status)} : {type},
      ),
      metadata: metadataParam(cluster.metadata),
    };
    return {method: 'PUT', path: 'admin/ns/cluster', params};
  }
  async function read() {
    const {data, failure} = await get('admin/ns/service', service);
    return {data: data?.clusterMap[clusterName], failure};
  }
  propose({
    title: () => t('saveCheck'),
    report: () => t('done.saveCheck', clusterName, service.serviceName),
    subject: `${service.serviceName} / ${clusterName}`,
    need: permission('operate', service),
    fields: [
      {
        name: 'type',
        label: t('type'),
        value: present.type,
        options: ['TCP', 'HTTP', 'NONE'].map(type => [type, term('checker', type)]),
      },
      {
        name: 'port',
        label: t('port'),
        value: present.port,
        type: 'number',
        min: 1,
        max: 65535,
        optional: true,
        placeholder: t('ownPort'),
        when: ({type}) => type !== 'NONE',
      },
      {name: 'path', label: t('checkPath'), value: present.path, optional: true, when: http},
      {
        name: 'status',
        label: t('expectedStatus'),
        value: present.status,
        type: 'number',
        min: 100,
        max: 599,
        when: http,
      },
      {
        name: 'headers',
        label: t('checkHeaders'),
        value: present.headers,
        type: 'textarea',
        optional: true,
        hint: t('headersHint'),
        when: http,
      },
    ],
    effect: ({type}) => term('checkEffect', type),
    calls: values => [...keepThresholdOff(service), call(values)],
    undo: () => call(present),
    // Going back to no check would keep the health that a check has found.
    undoable: () => isChecked(cluster) && hadSettings,
    guard: {seen: cluster, read},
  });
}

/**
 * A check gives a service without settings a threshold of 0, which hides from consumers that all instances fail.
 * @param {Service} service @returns {Call[]}
 */
function keepThresholdOff(service) {
  const {data} = watch('admin/ns/catalog/service', service);
  if (!data || data.protectThreshold !== undefined) return [];
  return [{method: 'PUT', path: 'admin/ns/service', params: {...service, protectThreshold: -1}}];
}

/** @param {Service} service @param {Check} row */
function mark(service, {ip, port, clusterName, healthy}) {
  /** @param {boolean} healthy @returns {Call} */
  const call = healthy => ({
    method: 'PUT',
    path: 'admin/ns/health/instance',
    params: {...service, ip, port, clusterName, healthy},
  });
  propose({
    title: () => t(healthy ? 'markUnhealthy' : 'markHealthy'),
    report: () => instanceReport(healthy ? 'done.markUnhealthy' : 'done.markHealthy', {service, ip, port}),
    subject: `${service.serviceName} ${ip}:${port}`,
    need: permission('operate', service),
    dangerous: healthy,
    effect: () => [healthy ? lastServingWarning({service, ip, port}) : nothing, t('markEffect')],
    calls: () => call(!healthy),
    undo: () => call(healthy),
  });
}
