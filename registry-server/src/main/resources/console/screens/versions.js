// The versions of one entry. The link's `from` and `to` name the two that are compared.
/** @import {Result} from '../types.js' */
/** @import {Change, Entry, Key} from '../types/entry.js' */
/** @import {Text} from '../parts/changes.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {once} from '../live.js';
import {author, comparison, heldText, reason, rollBack} from '../parts/changes.js';
import {chosenEntry, configPermission, entryTabs, followEntry, fullName, place, trailTo} from '../parts/editor.js';
import {mayChange} from '../parts/entries.js';
import {here, redraw, route} from '../route.js';
import {session} from '../session.js';
import {t, time} from '../text.js';
import {ago, badge, button, card, heading, loaded, notice, pager, table} from '../ui.js';

/** The most that the server lists at once. */
const LISTED_MAX = 10_000;
const PAGE_SIZE = 6;

/**
 * The entry as a change has left it. The server keeps its text with the next change, which `nid` names.
 * @typedef {{id: string, change?: Change, nid?: string, kind: 'created' | 'changed' | 'deleted' | 'earlier',
 *   current: boolean}} Version
 */

export function view() {
  const key = chosenEntry();
  const need = configPermission('discover', key);
  const {entry, listeners} = followEntry(key);
  const changes = once('admin/cs/history/list', {...key, pageSize: LISTED_MAX}, {version: listeners.data?.entryId});
  return [
    heading(
      key.dataId || t('versions'),
      place(key),
      key.dataId && (!session.user || session.user.globalAdmin)
        ? button(t('purge'), () => purge(key, Boolean(entry.data)))
        : nothing,
      trailTo(),
    ),
    entryTabs(key),
    loaded(entry, present => loaded(changes, page => listed(key, versionsOf(page.pageItems), present), need), need),
  ];
}

/** @param {Key} key @param {boolean} exists */
function purge(key, exists) {
  propose({
    title: t('purge'),
    subject: fullName(key),
    need: t('administrator'),
    dangerous: true,
    effect: () => [html`<p>${t('purgeEffect')}</p>`, notice('warn', t(exists ? 'purgeKeepsText' : 'purgeEndsRestore'))],
    calls: () => ({method: 'DELETE', path: 'admin/cs/history', params: key}),
  });
}

/** @param {Change[]} changes The newest first. */
function versionsOf(changes) {
  /** @type {Version[]} */
  const versions = changes.map((change, index) => {
    const common = {id: change.id, change, current: index === 0};
    if (change.opType.startsWith('I')) return {...common, kind: 'created', nid: change.id};
    if (change.opType.startsWith('D')) return {...common, kind: 'deleted'};
    return {...common, kind: 'changed', nid: changes[index - 1]?.id};
  });
  const oldest = versions.at(-1);
  if (oldest && oldest.kind !== 'created') versions.push({id: '0', kind: 'earlier', nid: oldest.id, current: false});
  return versions;
}

/** @param {Version} version */
const nameOf = ({change}) => (change ? time(change.modifyTime) : t('version.earlier'));

/** @param {Key} key @param {Version[]} versions @param {Entry | null} present */
function listed(key, versions, present) {
  const {params} = route();
  const to = versions.find(each => each.id === params.to) ?? versions[0];
  if (!to) return card(t('versions'), html`<div class="empty">${t('noVersions')}</div>`);
  const from = versions.find(each => each.id === params.from) ?? versions[versions.indexOf(to) + 1];
  const pageNumber = Math.max(1, Math.trunc(Number(params.pageNo)) || 1);
  const pageItems = versions.slice((pageNumber - 1) * PAGE_SIZE, pageNumber * PAGE_SIZE);

  /** @param {Version | undefined} version @returns {Result<Text | null>} */
  function textOf(version) {
    if (version?.nid) return heldText(key, version.nid);
    return {data: version?.kind === 'changed' ? present : null};
  }

  /** @param {Version} version @param {'from' | 'to'} side @param {Version | undefined} chosen */
  function radio(version, side, chosen) {
    const choose = () => compare({from: from?.id, to: to?.id, [side]: version.id});
    return html`<input
      type="radio"
      name=${side}
      aria-label="${t(`side.${side}`)}: ${nameOf(version)}"
      .checked=${version === chosen}
      @change=${choose}
    />`;
  }

  /** @param {Version} version */
  const actions = ({id, nid, current}) => [
    button(t('showChange'), () => compare({from: undefined, to: id})),
    nid && !current && mayChange(key)
      ? button(t(present ? 'rollBack' : 'restoreEntry'), () => rollBack(key, nid, present))
      : nothing,
  ];

  /** @param {Version | undefined} version */
  const label = version => {
    if (!version) return t('absentEntry');
    const note = version.kind === 'deleted' ? t('version.deleted') : version.change?.srcUser;
    return [nameOf(version), note].filter(Boolean).join(' · ');
  };
  const need = configPermission('discover', key);
  const [before, after] = [textOf(from), textOf(to)];
  return [
    card(t('versionCount', versions.length), [
      table(
        pageItems,
        [
          {
            title: t('time'),
            cell: ({change}) =>
              change ? html`${ago(change.modifyTime)}<small>${time(change.modifyTime)}</small>` : t('notRecorded'),
          },
          {
            title: t('event'),
            cell: ({kind, current, change}) =>
              html`${t(`version.${kind}`)}
              ${current && present ? badge('good', t('currentVersion')) : nothing}${reason(change)}`,
          },
          {title: t('by'), cell: ({change}) => change && author(change)},
          {title: t('side.from'), cell: row => radio(row, 'from', from)},
          {title: t('side.to'), cell: row => radio(row, 'to', to)},
          {title: t('actions'), kind: 'actions', cell: actions},
        ],
        {key: row => row.id},
      ),
      pager({
        pageItems,
        pageNumber,
        pagesAvailable: Math.ceil(versions.length / PAGE_SIZE),
        totalCount: versions.length,
      }),
    ]),
    html`<div id="differences">
      ${card(
        t('differences'),
        loaded(before, old => loaded(after, fresh => comparison(old, fresh, label(from), label(to)), need), need),
      )}
    </div>`,
  ];
}

/** @param {{from?: string, to?: string}} sides */
function compare(sides) {
  history.replaceState(null, '', here({...sides, pageNo: route().params.pageNo}));
  redraw();
  if (!sides.from) document.querySelector('#differences')?.scrollIntoView({block: 'nearest'});
}
