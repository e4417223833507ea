// Lists, begins and ends drains.
/** @import {Call, Page, Params, Responses, Service} from '../types.js' */
/** @import {Drain, Instance} from '../types/naming.js' */
import {expiryField, propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {announce} from '../outcome.js';
import {may} from '../rights.js';
import {link} from '../route.js';
import {t, time} from '../text.js';
import {button, failed, linkButton, loaded, notice, pager, permission, serviceLink, table} from '../ui.js';

const PATH = 'admin/ns/drain';

/** @param {Page<Drain>} page */
export function drainTable(page) {
  return [
    table(
      page.pageItems,
      [
        {
          title: t('address'),
          sort: 'address',
          cell: row =>
            row.zone
              ? nameOf(row)
              : html`<a href=${link('address', row.network ? {ip: row.network} : targetOf(row))}>${nameOf(row)}</a>`,
        },
        {
          title: t('expires'),
          sort: 'expiry',
          cell: row => (row.expiresAtMillis ? time(row.expiresAtMillis) : t('never')),
        },
        may('operate', 'services') && {
          title: t('actions'),
          kind: 'actions',
          cell: row => button(t('endDrain'), () => endDrain(row)),
        },
      ],
      {empty: t('noDrains'), prefix: 'extra.'},
    ),
    pager(page, 'extra.pageNo'),
  ];
}

/** @param {Drain} drain */
const nameOf = ({addresses, network, zone}) => (zone ? t('zoneNamed', zone) : (network ?? addresses.join(' ')));

/** Other ids are `client:ID`, `host:IP` or `address:IP:PORT`. @param {Drain} drain @returns {Params} */
function targetOf({id, network, zone}) {
  if (network ?? zone) return {network, zone};
  const rest = id.slice(id.indexOf(':') + 1);
  if (id.startsWith('client:')) return {clientId: rest};
  const colon = rest.lastIndexOf(':');
  return id.startsWith('host:') ? {ip: rest} : {ip: rest.slice(0, colon), port: rest.slice(colon + 1)};
}

/** Reads the drain of exactly this target. @param {Params} target */
async function current({clientId, ip, port, network, zone}) {
  if (ip) {
    // The id may have another spelling of the address, which only the server can tell.
    const {data, failure} = await get('admin/ns/drain/list', {ip, search: ip, pageSize: 500});
    const [start, end] = port ? ['address:', `:${Number(port)}`] : ['host:', ''];
    return {data: data?.pageItems.find(({id}) => id.startsWith(start) && id.endsWith(end)), failure};
  }
  const [kind, name] = Object.entries({client: clientId, network, zone}).find(([, value]) => value) ?? [];
  const id = `${kind}:${name}`;
  const {data, failure} = await get('admin/ns/drain/list', {search: id});
  return {data: data?.pageItems.find(each => each.id === id), failure};
}

/** @param {string} name @param {Params} target */
export async function drain(name, target) {
  const subject = () => (target.zone ? t('zoneNamed', name) : name);
  const [{data, failure}, {data: earlier}] = await Promise.all([
    get('admin/ns/drain/preview', target),
    current(target),
  ]);
  if (!data) return announce(() => failure && failed(failure, permission('discover')));
  const replaces =
    earlier && notice('warn', t('replacesDrain', earlier.expiresAtMillis ? time(earlier.expiresAtMillis) : t('never')));
  propose({
    title: () => t('drain'),
    subject,
    need: permission('operate'),
    dangerous: true,
    fields: [expiryField()],
    effect: () => [replaces, data.instances ? preview(data) : notice('warn', t('nothingThere'))],
    calls: values => ({method: 'PUT', path: PATH, params: {...target, ...values}}),
    guard: {seen: earlier, read: () => current(target)},
    undo: () => restore(target, earlier),
    undoable: () => !(earlier && target.clientId),
    report: () => [t('drainBegun', subject()), ' ', holdersLink(target)],
  });
}

/** Consumers cannot be searched for the addresses of a client. @param {Params} target */
const holdersLink = ({clientId, network, ip = network, port, zone}) =>
  !clientId
    ? linkButton(t('whoHasIt'), link('consumers', {ip, port, zone, namespaceId: ''}))
    : linkButton(t('whoIsBehind'), link('consumers', {behind: true, namespaceId: ''}));

/**
 * A drain replaces an earlier one of its target. That of a client cannot be restored, since its addresses change.
 * @param {Params} target @param {Drain} [earlier] @returns {Call} */
function restore(target, earlier) {
  return {
    method: earlier ? 'PUT' : 'DELETE',
    path: PATH,
    params: {...target, expiresAtMillis: earlier?.expiresAtMillis},
  };
}

/** @param {Responses['admin/ns/drain/preview']} preview */
function preview({instances, services, emptiedCount, emptied}) {
  return html`<p>${t('drainEffect', instances, services)}</p>
    <p>${t('consumerCaches')}</p>
    ${emptiedCount ? emptiedWarning(emptied, emptiedCount) : notice('good', t('noneEmptied'))}`;
}

/**
 * Warns if a change takes the only serving address of a service out of traffic, by the server's rule for drains.
 * @param {{service: Service, ip?: string, port?: number | string}} place
 * @param {(instance?: Instance) => boolean} [stillServes]
 */
export const lastServingWarning = ({service, ip, port}, stillServes) =>
  ip && port
    ? loaded(
        watch('admin/ns/explain', {...service, ip, port}),
        ({lastServing, instance}) => (lastServing && !stillServes?.(instance) ? emptiedWarning([service]) : nothing),
        permission('discover', service),
      )
    : nothing;

/**
 * The same for a change of all instances of a service.
 * @param {Service} service @param {(instance: Instance) => boolean} stillServes
 */
export const allServingWarning = (service, stillServes) =>
  loaded(
    watch('admin/ns/catalog/service', {...service, pageSize: 500}),
    ({summary, instances}) => {
      const leaving = instances.pageItems.filter(each => each.state === 'serving' && !stillServes(each));
      return leaving.length && leaving.length >= summary.serving ? emptiedWarning([service]) : nothing;
    },
    permission('discover', service),
  );

/** @param {Service[]} listed The first of `total`. */
function emptiedWarning(listed, total = listed.length) {
  const list = html`<div>
    <strong>${t('emptied', total)}</strong>
    <ul>
      ${listed.map(service => html`<li>${serviceLink(service)}</li>`)}
    </ul>
    ${total > listed.length ? t('andMore', total - listed.length) : nothing} ${t('emptyProtection')}
  </div>`;
  return notice('bad', list);
}

/** @param {Drain} drain */
export function endDrain(drain) {
  propose({
    title: () => t('endDrain'),
    subject: () => nameOf(drain),
    need: permission('operate'),
    effect: () => t('endDrainEffect'),
    report: () => t('done.endDrain', nameOf(drain)),
    calls: () => ({method: 'DELETE', path: PATH, params: {id: drain.id}}),
    guard: {seen: drain, read: () => current(targetOf(drain))},
    undo: () => restore(targetOf(drain), drain),
    undoable: () => !targetOf(drain).clientId,
  });
}
