/** @import {Member, Peer, Service, Target} from '../types.js' */
import {propose} from '../action.js';
import {serverNow} from '../clock.js';
import {detail} from '../errors.js';
import {html, nothing} from '../lit.js';
import {once, refresh, snapshot, watch} from '../live.js';
import {administers, may, onlyVisible} from '../rights.js';
import {chosenNamespace, chosenService} from '../route.js';
import {count, duration, fromNow, t, term, time} from '../text.js';
import {
  ago,
  badge,
  button,
  card,
  filters,
  heading,
  icon,
  loaded,
  memberName,
  notice,
  permission,
  serviceFilters,
  table,
  writeButton,
} from '../ui.js';

const PATH = 'admin/core/cluster/member';

/** @param {number} members */
const majority = members => Math.floor(members / 2) + 1;

export function view() {
  const summary = watch('admin/core/state/summary', onlyVisible());
  // A cluster can have one member too, so the number of members does not tell.
  const mode = once('admin/core/state').data?.startup_mode;
  const service = chosenService();
  return [
    heading(t('cluster'), t('clusterLead')),
    loaded(summary, ({members, notificationTargets}) => [
      trouble(members),
      members.some(({figures}) => figures?.finalized === false) ? notice('warn', t('notFinalized')) : nothing,
      card(
        t('members'),
        [
          memberTable(members),
          latestBackup(members),
          certificateExpiry(members),
          mode === 'standalone' ? html`<p class="footnote">${t('standalone')}</p>` : nothing,
        ],
        mode === 'cluster' && administers() ? button([icon('plus'), t('addMember')], add) : nothing,
      ),
      members.length > 1 ? card(t('replication'), pairs(members)) : nothing,
      notificationTargets ? card(t('notifyTargets'), targetTable(notificationTargets)) : nothing,
    ]),
    !may('discover', 'services', service ?? {namespaceId: chosenNamespace()})
      ? nothing
      : card(
          t('compare'),
          [
            html`<p class="footnote">${t('compareMembersLead')}</p>`,
            filters(serviceFilters()),
            service ? comparison(service) : nothing,
          ],
          service && [
            button(t('again'), refresh),
            writeButton('services', service, t('repair'), () => repair(service)),
          ],
        ),
  ];
}

/** @param {Member[]} members */
function trouble(members) {
  // The others no longer answer a removed member, which says nothing about them.
  if (members.length && !members.some(({self}) => self)) return notice('bad', t('error.removed-member'));
  /** @param {string} text @param {string} reason Of the problem that has the advice. */
  const advised = (text, reason) =>
    html`<span>${text} <strong>${t('advice')}</strong> ${term('advice', reason)}</span>`;
  if (!members.some(({leader}) => leader))
    return notice('bad', advised(t('noLeader', majority(members.length), members.length), 'no-majority'));
  return members
    .filter(({figures}) => !figures)
    .map(({address}) => notice('warn', advised(t('memberSilent', address), 'unreachable')));
}

/** @param {Member[]} members */
function memberTable(members) {
  return table(
    members,
    [
      {
        title: t('member'),
        cell: row => html`${memberName(row.address)}<small>${row.self ? t('thisMember') : ''}</small>`,
      },
      {
        title: t('state'),
        cell: ({figures}) =>
          figures
            ? badge(figures.status === 'UP' ? 'good' : 'warn', term('status', figures.status))
            : badge('bad', t('silent')),
      },
      {title: t('role'), cell: row => row.figures && t(row.leader ? 'leader' : 'follower')},
      {title: t('memberVersion'), cell: ({figures}) => figures?.version},
      {title: t('uptime'), cell: ({figures}) => uptime(figures?.startedMillis)},
      // A member counts the instances of all services.
      may('discover', 'services') && {
        title: t('instances'),
        kind: 'number',
        cell: ({figures}) => figures && count(figures.instances),
      },
      {title: t('connections'), kind: 'number', cell: ({figures}) => figures && count(figures.connections)},
      {title: t('subscriptions'), kind: 'number', cell: ({figures}) => figures && count(figures.subscriptions)},
      members.length > 1 &&
        administers() && {
          title: t('actions'),
          kind: 'actions',
          cell: row => button(t('remove'), () => remove(row, members.length - 1)),
        },
    ],
    {key: row => row.id},
  );
}

/** @param {number} [startedMillis] */
function uptime(startedMillis) {
  return startedMillis
    ? html`<time title=${t('since', time(startedMillis))}>${duration(serverNow() - startedMillis)}</time>`
    : nothing;
}

/** @param {Member[]} members @param {'latestBackupMillis' | 'certificateExpiresAtMillis'} figure */
function earliestFirst(members, figure) {
  return members
    .flatMap(({address, figures}) => (figures?.[figure] === undefined ? [] : {address, millis: figures[figure]}))
    .sort((a, b) => a.millis - b.millis);
}

/** Each backup has the data of the whole cluster, so the newest counts. @param {Member[]} members */
function latestBackup(members) {
  const newest = earliestFirst(members, 'latestBackupMillis').at(-1);
  if (!newest) return nothing;
  const {address, millis} = newest;
  const where = members.length > 1 ? t('backupOn', address) : '';
  const text = millis ? t('latestBackup', time(millis), fromNow(millis)) + where : t('noBackupYet');
  return html`<p class="footnote">${text}</p>`;
}

/** Names the members that tell no expiry, since theirs may come sooner. @param {Member[]} members */
function certificateExpiry(members) {
  const [first] = earliestFirst(members, 'certificateExpiresAtMillis');
  if (!first) return nothing;
  const unknown = members.filter(({figures}) => !figures?.certificateExpiresAtMillis).map(({address}) => address);
  const text = [
    t('certificateExpiry', time(first.millis), fromNow(first.millis)),
    members.length > 1 ? t('expiresFirstOn', first.address) : '',
    unknown.length ? t('expiryUnknownFor', unknown.join(', ')) : '',
  ];
  return html`<p class="footnote">${text.join('')}</p>`;
}

/** @param {Member[]} members */
function pairs(members) {
  /** @type {import('../ui.js').Column<Member>[]} */
  const targets = members.map(({address}) => ({
    title: address,
    cell: row => agreement(row.figures?.peers.find(peer => peer.address === address)),
  }));
  return table(members, [{title: t('fromTo'), cell: row => row.address}, ...targets], {key: row => row.id});
}

/** @param {Target[]} targets */
function targetTable(targets) {
  return table(
    targets,
    [
      {title: t('notifyTarget'), cell: row => row.name},
      {title: t('notifyFormat'), cell: row => row.format},
      {title: t('notifyLast'), cell: row => (row.lastMessageMillis ? ago(row.lastMessageMillis) : t('notifyNone'))},
    ],
    {key: row => row.name},
  );
}

/** @param {Peer} [peer] */
function agreement(peer) {
  if (!peer) return '–';
  if (!peer.up) return badge('bad', t('silent'));
  return html`${peer.differing ? badge('warn', t('differing', peer.differing)) : badge('good', t('agrees'))}<small
      >${t('lag', peer.waiting, peer.lagMillis)}</small
    >`;
}

/** @param {Service} service */
function comparison(service) {
  return loaded(
    snapshot('admin/core/cluster/distro/service/verify', service),
    ({equal, differences, members}) => [
      equal ? notice('good', t('equal')) : notice('warn', t('unequal', differences)),
      table(members, [
        {title: t('member'), cell: row => memberName(row.address)},
        {title: t('records'), cell: row => row.records ?? html`${t('silent')}<small>${detail(row.reason)}</small>`},
      ]),
    ],
    permission('discover', service),
  );
}

/** @param {Service} service */
function repair(service) {
  propose({
    title: () => t('repair'),
    report: () => t('done.repair', service.serviceName),
    subject: service.serviceName,
    need: permission('operate', service),
    effect: () => t('repairEffect'),
    calls: () => ({method: 'POST', path: 'admin/core/cluster/distro/service/repair', params: service}),
    warning: ({data: {after}}) => (after.equal ? undefined : t('notRepaired', service.serviceName, after.differences)),
  });
}

function add() {
  propose({
    title: () => t('addMember'),
    report: (_, {address = ''}) => t('done.addMember', address),
    subject: ({address}) => address,
    need: t('administrator'),
    fields: [{name: 'address', label: t('hostAndPort')}],
    effect: () => t('addMemberEffect'),
    calls: params => ({method: 'POST', path: PATH, params}),
  });
}

/** @param {Member} member @param {number} left */
function remove({id, address}, left) {
  propose({
    title: () => t('remove'),
    report: () => t('done.removeMember', address),
    subject: address,
    need: t('administrator'),
    dangerous: true,
    effect: () => t('removeMemberEffect', left, majority(left)),
    calls: () => ({method: 'DELETE', path: PATH, params: {id}}),
  });
}
