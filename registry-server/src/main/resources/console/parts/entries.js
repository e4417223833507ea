// What the screens about many configuration entries share.
/** @import {Page, Result} from '../types.js' */
/** @import {Entry} from '../types/entry.js' */
/** @import {Name, Preview} from '../types/entries.js' */
/** @import {Field} from '../action.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaces} from '../namespaces.js';
import {may, mayAny} from '../rights.js';
import {route} from '../route.js';
import {count, t, term} from '../text.js';
import {notice} from '../ui.js';
import {setsNote} from './change-sets.js';

export const PAGE_SIZE = 50;
export const NAMES_SHOWN = 6;
const RELEASES_MAX = 500;

/** The namespaces whose entries the user may list. */
export const listableNamespaces = () => namespaces().filter(({id}) => mayAny('discover', 'configuration', id));

/** The namespaces that the user may clone into. */
export const cloneTargets = () => listableNamespaces().filter(({id}) => mayChangeAny(id));

/** @param {Partial<Entry>} entries Without a name, all of the namespace. */
export const mayChange = entries => may('operate', 'configuration', entries);

/** @param {string} namespaceId */
export const mayChangeAny = namespaceId => mayAny('operate', 'configuration', namespaceId);

/** @param {number} number */
export const entryCount = number => (number === 1 ? t('entries.one') : t('entries.many', number));

/** @param {Name} name */
export const nameKey = ({groupName, dataId}) => `${groupName}/${dataId}`;

/** The first gray releases of a namespace. @param {string} namespaceId */
export const releasesIn = namespaceId => watch('admin/cs/config/gray/list', {namespaceId, pageSize: RELEASES_MAX}).data;

/**
 * Warns if some of these entries have gray releases, or may have.
 * @param {string} warning @param {string} namespaceId @param {Name[]} [names] Absent, any entry counts.
 */
export function grayWarning(warning, namespaceId, names) {
  const {pageItems = [], totalCount = 0} = releasesIn(namespaceId) ?? {};
  const released = new Map(pageItems.map(each => [nameKey(each), each]));
  const found = names?.filter(name => released.has(nameKey(name))) ?? [...released.values()];
  const unsure = totalCount > pageItems.length;
  return found.length || unsure
    ? [notice('warn', warning), found.length ? someNames(found, found.length) : nothing]
    : nothing;
}

/** Lets a long name wrap after its punctuation. @param {string} name */
export const wrapping = name => (name.length < 30 ? name : name.split(/(?<=[.:_-])/).map(part => html`${part}<wbr />`));

/** @param {string[]} fields */
export const fieldNames = fields => fields.map(field => html`<span class="tag">${term('entryField', field)}</span>`);

/** Names the first of `total` entries. @param {Name[]} names @param {number} total */
export function someNames(names, total) {
  const shown = names.slice(0, NAMES_SHOWN);
  return html`<ul class="entry-names">
    ${shown.map(({dataId, groupName}) => html`<li>${dataId} <span>${groupName}</span></li>`)}
    ${total > shown.length ? html`<li><span>${t('andMore', total - shown.length)}</span></li>` : nothing}
  </ul>`;
}

/**
 * Counts that also choose what a list shows.
 * @param {{label: string, number: number, tone: string, target: string, current: boolean}[]} kinds
 */
export const tally = kinds =>
  html`<div class="tally">
    ${kinds.map(
      ({label, number, tone, target, current}) =>
        html`<a class=${number ? tone : 'plain'} href=${target} aria-current=${current ? 'true' : nothing}
          ><span>${label}</span> <strong>${count(number)}</strong></a
        >`,
    )}
  </div>`;

/**
 * The page that the link names, of a list that the browser holds whole.
 * @template T
 * @param {T[]} rows @returns {Page<T>}
 */
export function pageOf(rows) {
  const pagesAvailable = Math.ceil(rows.length / PAGE_SIZE);
  const pageNumber = Math.max(1, Math.min(Math.trunc(Number(route().params.pageNo)) || 1, pagesAvailable));
  const pageItems = rows.slice((pageNumber - 1) * PAGE_SIZE, pageNumber * PAGE_SIZE);
  return {totalCount: rows.length, pageNumber, pagesAvailable, pageItems};
}

/** What an import or a clone does with entries that exist. @param {() => boolean} when @param {string} [value] @returns {Field} */
export const policyField = (when, value) => ({
  name: 'policy',
  value,
  label: t('policy.label'),
  options: [
    ['SKIP', t('policy.SKIP')],
    ['OVERWRITE', t('policy.OVERWRITE')],
  ],
  when,
});

/** How many change sets a policy takes. @param {Preview | undefined} preview @param {string} [policy] */
export const setsOf = (preview, policy) => preview?.changeSets[policy === 'OVERWRITE' ? 'overwrite' : 'skip'] ?? 0;

/** The entries that a later preview shows in another state. @param {Preview[]} before @param {Preview[]} after */
export function changedBetween(before, after) {
  /** @param {Preview[]} previews */
  const states = previews =>
    previews.flatMap(preview =>
      /** @type {const} */ (['added', 'changed', 'equal']).flatMap(kind =>
        preview[kind].map(row => ({
          row,
          state: `${nameKey(row)} ${kind} ${'differences' in row && [row.storedMd5, row.differences]}`,
        })),
      ),
    );
  const known = new Set(states(before).map(each => each.state));
  return states(after).flatMap(({row, state}) => (known.has(state) ? [] : row));
}

/** What the calls of an import or a clone have written. @param {Result<{succCount: number}>[]} results */
export const writtenCount = results => entryCount(results.reduce((sum, {data}) => sum + (data?.succCount ?? 0), 0));

/** @param {Preview[]} previews @param {string} namespaceId @param {string} [policy] */
export function policyEffect(previews, namespaceId, policy) {
  const added = previews.flatMap(each => each.added);
  const changed = previews.flatMap(each => each.changed);
  const equal = previews.flatMap(each => each.equal);
  const replacing = policy === 'OVERWRITE';
  return [
    added.length ? html`<p>${t('policy.creates', entryCount(added.length))}</p>` : nothing,
    changed.length
      ? html`<p>${t(replacing ? 'policy.replaces' : 'policy.keeps', entryCount(changed.length))}</p>
          ${someNames(changed, changed.length)}`
      : nothing,
    equal.length ? html`<p>${t('policy.equal', entryCount(equal.length))}</p>` : nothing,
    grayWarning(t('gray.manyLeftOut'), namespaceId, replacing ? [...added, ...changed] : added),
    setsNote(previews.reduce((sum, each) => sum + setsOf(each, policy), 0)),
  ];
}
