/** @import {Result} from '../types.js' */
/** @import {Entry} from '../types/entry.js' */
/** @import {Compared, Comparison, Name, State} from '../types/entries.js' */
import {propose} from '../action.js';
import {get, send} from '../api.js';
import {explain} from '../errors.js';
import {html, nothing} from '../lit.js';
import {once, refresh, snapshot} from '../live.js';
import {NAMESPACES, namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {BATCH_MAX, cloneEntries} from '../parts/batches.js';
import {changeEntry, undoing} from '../parts/change-sets.js';
import {comparison} from '../parts/changes.js';
import {configurationTabs} from '../parts/configuration-tabs.js';
import {merged} from '../parts/diff.js';
import {audience, configPermission, dataKeyOf, entryKey, isCiphertext, mention, messageField} from '../parts/editor.js';
import {PAGE_SIZE, entryCount, fieldNames, listableNamespaces} from '../parts/entries.js';
import {mayChange, nameKey, tally, wrapping} from '../parts/entries.js';
import {formatOf, hasSyntaxCheck} from '../parts/formats.js';
import {isRevealed, revealButton} from '../parts/secrets.js';
import {selecting} from '../parts/selection.js';
import {slips} from '../parts/slips.js';
import {changesAllShown} from '../rights.js';
import {chosenNamespace, here, link, redraw, route} from '../route.js';
import {t} from '../text.js';
import {badge, button, card, choice, command, failed, filter, filters, heading, icon} from '../ui.js';
import {linkButton, loaded, notice, pager, table} from '../ui.js';

const TONES = /** @type {const} */ ({different: 'warn', onlyHere: 'plain', onlyThere: 'plain', equal: 'good'});
const STATES = /** @type {State[]} */ (Object.keys(TONES));
/** The entries that a clone would change in the other namespace. @type {State[]} */
const SOURCES = ['different', 'onlyHere'];
const KEYS_SHOWN = 20;

export function view() {
  const namespaceId = chosenNamespace();
  const {other: wanted, dataId, groupName} = route().params;
  const other = wanted === namespaceId ? undefined : wanted;
  if (other && dataId && groupName) return pair({dataId, groupName}, namespaceId, other);
  return [
    heading(t('configuration'), t('compare.lead')),
    configurationTabs(),
    loaded(once(NAMESPACES), () => overview(namespaceId, other)),
  ];
}

/** @param {State} state @param {string} namespaceId @param {string} other */
const stateName = (state, namespaceId, other) =>
  t(`compare.${state}`, namespaceName(state === 'onlyThere' ? other : namespaceId));

/** @param {string} namespaceId @param {string} [other] */
function overview(namespaceId, other) {
  /** @type {[string, string][]} */
  const others = listableNamespaces()
    .filter(each => each.id !== namespaceId)
    .map(each => [each.id, each.name]);
  if (other && !others.some(([id]) => id === other)) others.push([other, other]);
  if (!others.length) return notice('plain', t('compare.alone'));
  return [
    filters(
      choice('other', t('compare.with', namespaceName(namespaceId)), [['', t('entries.choose')], ...others]),
      other
        ? [
            filter('search', t('search'), t('entries.searchHint')),
            filter('group', t('group')),
            choice('byKey', t('compare.texts'), [
              ['', t('compare.whole')],
              ['true', t('compare.byKey')],
            ]),
          ]
        : nothing,
    ),
    other ? differences(namespaceId, other) : html`<p class="empty">${t('compare.chooseFirst')}</p>`,
  ];
}

/** @param {string} namespaceId @param {string} other */
function differences(namespaceId, other) {
  const {search, group, state, pageNo, byKey} = route().params;
  const path = 'admin/cs/config/compare';
  const both = {namespaceId, otherNamespaceId: other, pageSize: PAGE_SIZE};
  const shown = {keyword: search, groupName: group && `*${group}*`, state, pageNo};
  /** @param {Comparison} data */
  const counts = data =>
    STATES.map(each => ({
      label: stateName(each, namespaceId, other),
      number: data[each],
      tone: TONES[each],
      target: here({state: each === state ? undefined : each}),
      current: each === state,
    }));
  /** @param {Name} name */
  const pairLink = ({dataId, groupName}) => here({dataId, groupName, pageNo});
  /** @param {Compared} row */
  const clonable = row => SOURCES.includes(row.state) && mayChange({...row, namespaceId: other});

  /** @param {Comparison} data */
  function list(data) {
    const {pageItems, totalCount} = data.entries;
    const differing = SOURCES.reduce((sum, each) => sum + (state && state !== each ? 0 : data[each]), 0);
    const offered = pageItems.filter(clonable);
    const wholly = differing <= BATCH_MAX && changesAllShown(other);
    const selection = selecting(offered, wholly ? differing : offered.length);
    async function clone() {
      const from = location.hash;
      const all = selection.all && wholly ? await get(path, {...both, ...shown, pageNo: 1, pageSize: BATCH_MAX}) : {};
      const {failure} = all;
      if (failure) return announce(() => failed(failure, t('compare.need')));
      const rows = (all.data?.entries.pageItems ?? offered).filter(row => clonable(row) && selection.has(row));
      const ids = rows.flatMap(row => row.id ?? []);
      const replacing = rows.some(row => row.state === 'different');
      if (from === location.hash)
        cloneEntries({filter: {namespaceId}, batches: [{ids}], total: ids.length}, other, replacing);
    }
    const keys = byKey ? keyDifferences(pageItems, namespaceId, other) : undefined;
    return card(
      selection.count ? t('entries.selected', selection.count, totalCount) : entryCount(totalCount),
      [
        keys?.note,
        table(
          pageItems,
          [
            offered.length > 0 && selection.column,
            {title: t('dataId'), cell: row => html`<a href=${pairLink(row)}>${wrapping(row.dataId)}</a>`},
            {title: t('group'), cell: row => row.groupName},
            {
              title: t('compare.state'),
              cell: row => badge(TONES[row.state], stateName(row.state, namespaceId, other)),
            },
            {
              title: t('entries.differsIn'),
              cell: row => (row.differences.length ? [fieldNames(row.differences), keys?.of(row)] : nothing),
            },
          ],
          {key: nameKey},
        ),
        pager(data.entries),
      ],
      [
        selection.selectAll,
        selection.count ? button([icon('copy'), t('compare.clone', namespaceName(other))], clone) : nothing,
        byKey ? revealButton() : nothing,
        state ? linkButton(t('compare.showAll'), here({state: undefined})) : nothing,
        button(t('compare.again'), refresh),
      ],
    );
  }
  return loaded(
    snapshot(path, both, shown),
    data => [
      data.notCompared ? notice('warn', t('compare.notCompared', entryCount(data.notCompared))) : nothing,
      tally(counts(data)),
      list(data),
      command({method: 'GET', path, params: {...both, ...shown}}),
    ],
    t('compare.need'),
  );
}

/** The keys in which the texts of these rows differ. @param {Compared[]} rows @param {string} namespaceId @param {string} other */
function keyDifferences(rows, namespaceId, other) {
  const texts = rows.filter(row => row.differences.includes('content'));
  if (!texts.length) return undefined;
  const ids = texts.map(row => row.id).join();
  const params = {namespaceId, otherNamespaceId: other, ids, showSecrets: isRevealed()};
  const result = snapshot('admin/cs/config/compare/keys', params);
  /** @param {string} [value] */
  const shown = value => (value === undefined ? html`<i>${t('notSet')}</i>` : html`<code>${value || '""'}</code>`);
  /** @param {Compared} row */
  function of(row) {
    if (!result.data || !texts.includes(row)) return nothing;
    const found = result.data.rows.find(each => nameKey(each) === nameKey(row));
    if (!found) return html`<small>${t(result.data.cursor ? 'compare.tooLong' : 'compare.sameKeys')}</small>`;
    if (!found.keys) return html`<small>${t('compare.noKeys')}</small>`;
    const more = found.omitted + found.keys.slice(KEYS_SHOWN).length;
    return html`<ul class="key-differences">
      ${found.keys
        .slice(0, KEYS_SHOWN)
        .map(({key, here, there}) => html`<li><code>${key}:</code> ${shown(here)} ≠ ${shown(there)}</li>`)}
      ${more ? html`<li>${t('andMore', more)}</li>` : nothing}
    </ul>`;
  }
  const order = t('compare.keyOrder', namespaceName(namespaceId), namespaceName(other));
  return {of, note: loaded(result, () => html`<p class="footnote">${order}</p>`, t('compare.need'))};
}

/** One entry in both namespaces. @param {Name} name @param {string} namespaceId @param {string} other */
function pair(name, namespaceId, other) {
  const first = read(name, namespaceId);
  const second = read(name, other);
  const back = here({dataId: undefined, groupName: undefined, pageNo: route().params.pageNo});
  return [
    heading(name.dataId, name.groupName, nothing, [
      [t('configuration'), link('configuration')],
      [t('compare.both', namespaceName(namespaceId), namespaceName(other)), back],
    ]),
    loaded(
      first,
      mine =>
        loaded(second, theirs => sides(mine, theirs), configPermission('discover', {...name, namespaceId: other})),
      configPermission('discover', {...name, namespaceId}),
    ),
  ];
}

/** @typedef {Partial<Entry> & {namespaceId: string}} Side An absent entry has only its key. */

/** @param {Name} name @param {string} namespaceId @returns {Result<Side>} */
function read(name, namespaceId) {
  const result = snapshot('admin/cs/config', {namespaceId, ...name});
  return result.failure?.status === 404 ? {data: {namespaceId, ...name}} : result;
}

/** @param {Side} side */
const stored = side => (side.id ? /** @type {Entry} */ (side) : null);

/** The selected differences. Other texts clear them. */
let selection = {of: '', rows: /** @type {Set<number>} */ (new Set())};

/** Returns nothing if the texts cannot be merged. @param {Side} mine @param {Side} theirs */
function pickedRows(mine, theirs) {
  const of = JSON.stringify([mine.id, mine.md5, theirs.id, theirs.md5]);
  if (selection.of !== of) selection = {of, rows: new Set()};
  const both = [mine, theirs];
  const mergeable = both.every(side => side.id && !isCiphertext(side)) && mine.content !== theirs.content;
  return mergeable && both.some(mayChange) ? selection.rows : undefined;
}

/** @param {Side} mine @param {Side} theirs */
function sides(mine, theirs) {
  if (!mine.id && !theirs.id) return notice('plain', t('compare.neither'));
  const fields = /** @type {const} */ (['content', 'type', 'desc', 'configTags', 'appName']);
  const equal = fields.every(field => mine[field] === theirs[field]) && dataKeyOf(mine) === dataKeyOf(theirs);
  const inBoth = equal ? 'equal' : 'different';
  const state = mine.id && theirs.id ? inBoth : mine.id ? 'onlyHere' : 'onlyThere';
  const picked = pickedRows(mine, theirs);
  /** @param {Side} source @param {Side} target */
  function offer(source, target) {
    if (!source.id || equal || !mayChange(target)) return nothing;
    const into = namespaceName(target.namespaceId);
    return picked?.size
      ? button([icon('copy'), t('compare.copyPicked', into, picked.size)], () =>
          merge(merged(mine.content ?? '', theirs.content ?? '', picked, target === theirs), target),
        )
      : button([icon('copy'), t('compare.copyTo', into)], () =>
          copy(source, target, () => html`<p>${t(target.id ? 'compare.replaces' : 'compare.creates', into)}</p>`),
        );
  }
  /** @param {Side} side */
  const open = side =>
    side.id ? linkButton(t('compare.open', namespaceName(side.namespaceId)), link('entry', entryKey(side))) : nothing;
  return [
    card(
      stateName(state, mine.namespaceId, theirs.namespaceId),
      [
        comparison(
          {dataId: mine.dataId ?? ''},
          stored(mine),
          stored(theirs),
          namespaceName(mine.namespaceId),
          namespaceName(theirs.namespaceId),
          picked,
        ),
        picked ? html`<p class="footnote">${t('compare.pickHint')}</p>` : nothing,
      ],
      [offer(mine, theirs), offer(theirs, mine)],
    ),
    html`<div class="tools">${open(mine)}${open(theirs)}</div>`,
  ];
}

/** Lines of two well-formed texts may make a malformed one. @param {string} content @param {Side} target */
function merge(content, target) {
  const type = formatOf(target.type ?? '', target);
  /** @type {Result<any>} */
  let syntax = {};
  const checked = hasSyntaxCheck(type) && content.trim();
  if (checked) {
    void send({method: 'POST', path: 'admin/cs/config/syntax', params: {type, content}}).then(result => {
      syntax = result;
      redraw();
    });
  }
  copy({...target, content}, target, () => [
    html`<p>${t('compare.merges', namespaceName(target.namespaceId))}</p>`,
    checked
      ? loaded(syntax, ({valid, line, column, message, fault, warnings}) =>
          valid
            ? slips(warnings)
            : notice(
                'bad',
                explain(fault, message, text => `${t('syntaxErrorAt', line, column)} ${text}`),
              ),
        )
      : nothing,
  ]);
}

/**
 * Writes the text that the user sees, and only over the entry that the user sees.
 * @param {Side} source @param {Side} target @param {() => unknown} lead
 */
function copy(source, target, lead) {
  const entry = /** @type {Entry} */ ({...source, namespaceId: target.namespaceId});
  const into = namespaceName(target.namespaceId);
  const {content, type, appName, desc = '', configTags = ''} = entry;
  const change = {content, type, appName, desc, configTags, encryptedDataKey: dataKeyOf(entry)};
  propose({
    ...undoing(() => target.namespaceId),
    title: () => t('compare.copyTo', into),
    subject: nameKey(entry),
    need: configPermission('operate', target),
    fields: [messageField()],
    effect: () => [
      lead(),
      comparison(entry, stored(target), entry, t('compare.now', into), t('compare.afterwards')),
      audience(entry),
    ],
    calls: ({message}) => changeEntry(entry, target, change, {message, action: 'clone'}),
    report: () => t('entrySaved', mention(entry)),
  });
}
