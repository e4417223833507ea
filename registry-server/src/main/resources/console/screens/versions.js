// The versions of one entry. The link's `from` and `to` name the two that are compared.
/** @import {Result} from '../types.js' */
/** @import {Change, Entry, Key, Release, Rule} from '../types/entry.js' */
/** @import {Text} from '../parts/changes.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {once} from '../live.js';
import {changeSetCard} from '../parts/change-set-card.js';
import {author, comparison, deed, heldText, reason, rollBack} from '../parts/changes.js';
import {
  chosenEntry,
  configPermission,
  entryTabs,
  followEntry,
  fullName,
  mention,
  place,
  trailTo,
} from '../parts/editor.js';
import {mayChange} from '../parts/entries.js';
import {followRelease, recordedRule, ruleChange, ruleText} from '../parts/gray.js';
import {administers} from '../rights.js';
import {here, redraw, route} from '../route.js';
import {session} from '../session.js';
import {t, terms, time} from '../text.js';
import {ago, badge, button, card, choice, filters, heading, loaded, notice, pager, table} from '../ui.js';

/** The most that the server lists at once. */
const LISTED_MAX = 10_000;
const PAGE_SIZE = 6;

/**
 * The plain text, or that of a gray release, as a change has left it. The server keeps it with the next change of the
 * same text, which `nid` names.
 * @typedef {{id: string, change?: Change, nid?: string, kind: 'created' | 'changed' | 'deleted' | 'earlier',
 *   current: boolean, grayName: string, rule?: Rule}} Version
 */

export function view() {
  const key = chosenEntry();
  const need = configPermission('discover', key);
  const {entry, listeners} = followEntry(key);
  const releases = listeners.data?.releases ?? [];
  const version = [listeners.data?.entryId, ...releases.map(release => release.modifyTime)].join('-');
  const changes = once('admin/cs/history/list', {...key, pageSize: LISTED_MAX}, {version});
  return [
    heading(
      key.dataId || t('versions'),
      place(key),
      key.dataId && session.user && administers() ? button(t('purge'), () => purge(key, Boolean(entry.data))) : nothing,
      trailTo(),
    ),
    entryTabs(key),
    loaded(
      entry,
      present =>
        loaded(changes, page => listed(key, versionsOf(page.pageItems, Boolean(present), releases), present), need),
      need,
    ),
  ];
}

/** @param {Key} key @param {boolean} exists */
function purge(key, exists) {
  propose({
    title: () => t('purge'),
    subject: fullName(key),
    need: t('administrator'),
    dangerous: true,
    effect: () => [html`<p>${t('purgeEffect')}</p>`, notice('warn', t(exists ? 'purgeKeepsText' : 'purgeEndsRestore'))],
    calls: () => ({method: 'DELETE', path: 'admin/cs/history', params: key}),
    report: () => t('purged', mention(key)),
  });
}

/** @param {Change[]} changes The newest first. @param {boolean} exists @param {Release[]} releases */
function versionsOf(changes, exists, releases) {
  /** The oldest change so far of each text. @type {Map<string, Change>} */
  const later = new Map();
  /** @param {Change | undefined} holder */
  const ruleIn = holder => (holder?.grayName ? recordedRule(holder.extInfo) : undefined);
  /** @type {Version[]} */
  const versions = changes.map(change => {
    const {id, grayName = ''} = change;
    const next = later.get(grayName);
    later.set(grayName, change);
    const common = {id, change, grayName, current: !next};
    if (change.opType.startsWith('I')) return {...common, kind: 'created', nid: id, rule: ruleIn(change)};
    if (change.opType.startsWith('D')) return {...common, kind: 'deleted', current: false, rule: ruleIn(change)};
    return {
      ...common,
      kind: 'changed',
      nid: next?.id,
      rule: ruleIn(next) ?? releases.find(each => each.grayName === grayName),
    };
  });
  for (const [grayName, oldest] of later) {
    if (oldest.opType.startsWith('I')) continue;
    versions.push({
      id: `0${grayName}`,
      grayName,
      kind: 'earlier',
      nid: oldest.id,
      rule: ruleIn(oldest),
      current: false,
    });
  }
  if (exists && later.size && !later.has('')) versions.push({id: '0', grayName: '', kind: 'earlier', current: true});
  return versions;
}

/** The end of a release leaves no text to compare. @param {Version} version */
const hasEnded = ({grayName, kind}) => Boolean(grayName) && kind === 'deleted';

/** What a version has replaced. The first text of a release replaces the plain one. @param {Version[]} versions @param {Version} version */
function predecessor(versions, version) {
  const grayName = version.kind === 'created' ? '' : version.grayName;
  return versions.slice(versions.indexOf(version) + 1).find(each => each.grayName === grayName);
}

/** Whether a change is part of a change set of several entries. @param {Change} [change] */
const isShared = change => (change?.changeSetEntries ?? 0) > 1;

/** @param {Change} [change] */
const setMark = change =>
  isShared(change) ? html`<small>${t('changeSet.of', change?.changeSetEntries ?? 0)}</small>` : nothing;

/** @param {Version} version */
const nameOf = ({change}) => (change ? time(change.modifyTime) : t('version.earlier'));

/** @param {Key} key @param {Version[]} versions @param {Entry | null} present */
function listed(key, versions, present) {
  const {params} = route();
  const found = versions.filter(each => !params.action || each.change?.action === params.action);
  const to = versions.find(each => each.id === params.to) ?? [...found, ...versions].find(each => !hasEnded(each));
  if (!to) return card(t('versions'), html`<div class="empty">${t('noVersions')}</div>`);
  const from = versions.find(each => each.id === params.from) ?? predecessor(versions, to);
  const pageNumber = Math.max(1, Math.trunc(Number(params.pageNo)) || 1);
  const pageItems = found.slice((pageNumber - 1) * PAGE_SIZE, pageNumber * PAGE_SIZE);

  /** @param {Version | undefined} version @returns {Result<Text | null>} */
  function textOf(version) {
    if (version?.nid) return heldText(key, version.nid);
    if (!version?.current) return {data: null};
    return version.grayName ? followRelease({...key, grayName: version.grayName}) : {data: present};
  }

  /** @param {Version} version @param {'from' | 'to'} side @param {Version | undefined} chosen */
  function radio(version, side, chosen) {
    if (hasEnded(version)) return nothing;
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
  const actions = ({id, nid, current, grayName}) => [
    button(t('showChange'), () => compare({from: undefined, to: id})),
    nid && !current && !grayName && mayChange(key)
      ? button(t(present ? 'rollBack' : 'restoreEntry'), () => rollBack(key, nid, present))
      : nothing,
  ];

  /** @param {Version | undefined} version */
  const label = version => {
    if (!version) return t('absentEntry');
    const note = version.kind === 'deleted' ? t('version.deleted') : version.change?.srcUser;
    return [version.grayName && t('gray.named', version.grayName), nameOf(version), note].filter(Boolean).join(' · ');
  };
  const need = configPermission('discover', key);
  const [before, after] = [textOf(from), textOf(to)];
  /** A release has no details of its own. @param {Text | null} old @param {Text | null} fresh */
  const compared = (old, fresh) =>
    comparison(
      key,
      old,
      old && fresh && (from?.grayName || to.grayName) ? {...old, content: fresh.content} : fresh,
      label(from),
      label(to),
    );
  return [
    filters(
      choice('action', t('versionAction'), [
        ['', t('all')],
        .../** @type {[string, string][]} */ (terms('versionAction')),
      ]),
    ),
    card(params.action ? t('versionsFound', found.length, versions.length) : t('versionCount', versions.length), [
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
            cell: ({kind, current, change, grayName, rule}) =>
              html`${grayName ? [badge('info', t('gray.named', grayName)), ' ', deed(change, t(`gray.version.${kind}`))] : deed(change, t(`version.${kind}`))}
              ${current && (grayName || present) ? badge('good', t('currentVersion')) : nothing}
              ${rule && html`<small>${ruleText(rule)}</small>`}${setMark(change)}${reason(change)}`,
          },
          {title: t('by'), cell: ({change}) => change && author(change)},
          {title: t('side.from'), cell: row => radio(row, 'from', from)},
          {title: t('side.to'), cell: row => radio(row, 'to', to)},
          {title: t('actions'), kind: 'actions', cell: row => (hasEnded(row) ? nothing : actions(row))},
        ],
        {key: row => row.id, empty: t('noSuchAction')},
      ),
      pager({
        pageItems,
        pageNumber,
        pagesAvailable: Math.ceil(found.length / PAGE_SIZE),
        totalCount: found.length,
      }),
    ]),
    html`<div id="differences">
      ${card(
        t('differences'),
        loaded(
          before,
          old => loaded(after, fresh => [ruleChange(from?.rule, to.rule), compared(old, fresh)], need),
          need,
        ),
      )}
    </div>`,
    to.change && isShared(to.change) ? changeSetCard(to.change, key.namespaceId) : nothing,
  ];
}

/** @param {{from?: string, to?: string}} sides */
function compare(sides) {
  history.replaceState(null, '', here({...sides, pageNo: route().params.pageNo}));
  redraw();
  if (!sides.from) document.querySelector('#differences')?.scrollIntoView({block: 'nearest'});
}
