// Exports, clones and deletes the entries that a filter finds. The server divides them into batches that fit one call.
/** @import {Call, Params, Result} from '../types.js' */
/** @import {Batch, Preview, Row} from '../types/entries.js' */
/** @import {Values} from '../action.js' */
import {propose} from '../action.js';
import {get, send} from '../api.js';
import {serverNow} from '../clock.js';
import {html, nothing} from '../lit.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {link, redraw} from '../route.js';
import {t} from '../text.js';
import {failed, linkButton, loaded, notice} from '../ui.js';
import {changeOf, changeSet, setLimits, setsNote, undoing} from './change-sets.js';
import {configPermission} from './editor.js';
import {NAMES_SHOWN, changedBetween, cloneTargets, entryCount, grayWarning, nameKey} from './entries.js';
import {policyEffect, policyField, setsOf, someNames, writtenCount} from './entries.js';

const PATH = 'admin/cs/config';
/** The most entries of a batch, and of a page. */
export const BATCH_MAX = 10_000;
const TYPING_MILLIS = 300;

/**
 * @typedef {Params & {namespaceId: string}} Filter
 * @typedef {{filter: Filter, batches: Batch[], total: number, rows: Row[]}} Found
 */

let latest = {link: ''};

/**
 * Fixes which entries match now, and proposes an action on them.
 * @param {Filter} filter @param {(found: Found) => void} act @param {boolean} [all] Whether that needs all rows.
 */
export async function withEntries(filter, act, all) {
  const mine = (latest = {link: location.hash});
  const found = await get(`${PATH}/batches`, filter);
  const {data: batches = []} = found;
  let {failure} = found;
  const rows = [];
  for (const {fromEntry, beforeEntry} of all ? batches : batches.slice(0, 1)) {
    const page = await get(`${PATH}/list`, {
      ...filter,
      fromEntry,
      beforeEntry,
      pageSize: all ? BATCH_MAX : NAMES_SHOWN,
    });
    failure ??= page.failure;
    rows.push(...(page.data?.pageItems ?? []));
  }
  // The user has left, or has clicked again.
  if (latest !== mine || location.hash !== mine.link) return;
  const refusal = failure;
  if (refusal) return announce(() => failed(refusal, configPermission('discover', {namespaceId: filter.namespaceId})));
  if (!rows.length) return announce(() => t('noRows'));
  act({filter, batches, total: batches.reduce((sum, batch) => sum + batch.ids.length, 0), rows});
}

/** @template T @param {T[]} items @param {number} size */
const divided = (items, size) =>
  Array.from({length: Math.ceil(items.length / size)}, (_, i) => items.slice(i * size, (i + 1) * size));

/** @param {Found} found */
export function exportEntries({filter, batches, total, rows}) {
  const {namespaceId} = filter;
  const stem = `${namespaceId}-${new Date(serverNow()).toLocaleDateString('sv')}`;
  propose({
    title: () => t('export.title'),
    subject: () => entryCount(total),
    need: configPermission('discover', {namespaceId}),
    effect: () => [
      html`<p>${t('export.effect')}</p>`,
      someNames(rows, total),
      grayWarning(t('export.noReleases'), namespaceId, filter.ids ? rows : undefined),
      batches.length > 1 ? notice('plain', t('export.several', batches.length)) : nothing,
    ],
    calls: () =>
      batches.map(({fromEntry, beforeEntry, ids}, i) => ({
        method: 'GET',
        path: `${PATH}/export`,
        // An export refuses an id that it does not find.
        params: filter.ids ? {namespaceId, ids: ids.join()} : {...filter, fromEntry, beforeEntry},
        saveAs: batches.length > 1 ? `${stem}-${i + 1}-of-${batches.length}.zip` : `${stem}.zip`,
      })),
    report: () => t('export.done', entryCount(total)),
  });
}

/** @param {Found} found With all rows. @param {() => void} done */
export function deleteEntries({filter: {namespaceId}, rows}, done) {
  const changes = rows.map(row => changeOf(row, row, {delete: true}));
  function sets() {
    const {data} = setLimits();
    return data ? divided(changes, data.entries) : [];
  }
  /** @type {unknown} */
  let stopped = nothing;
  propose({
    ...undoing(
      () => namespaceId,
      () => stopped === nothing,
    ),
    title: () => t('entries.delete'),
    subject: () => entryCount(rows.length),
    need: configPermission('operate', {namespaceId}),
    dangerous: true,
    effect() {
      if (stopped === nothing) stopped = grayWarning(t('gray.manyStopped'), namespaceId, rows);
      return [
        html`<p>${t('entries.deleteEffect', entryCount(rows.length), namespaceName(namespaceId))}</p>`,
        someNames(rows, rows.length),
        stopped,
        loaded(setLimits(), () => setsNote(sets().length)),
      ];
    },
    ready: () => sets().length > 0,
    calls: () => sets().map(entries => changeSet(namespaceId, entries)),
    done,
    report: () => [
      t('entries.deleted', entryCount(rows.length)),
      ' ',
      linkButton(t('show'), link('deleted', {namespaceId})),
    ],
  });
}

/**
 * @param {Pick<Found, 'filter' | 'batches' | 'total'>} found @param {string} [into] The namespace to preselect.
 * @param {boolean} [replacing] Whether the user has selected entries that differ there.
 */
export function cloneEntries({filter: {namespaceId}, batches, total}, into, replacing) {
  /** @type {[string, string][]} */
  const targets = cloneTargets().map(each => [each.id, each.name]);
  /** One for each batch. @type {{of: string, result: Result<Preview[]>}} */
  let previews = {of: '', result: {}};

  /** @param {Values} values @param {Batch} batch @param {string} path @param {Params} [params] @returns {Call} */
  const call = ({target, group}, {ids}, path, params) => ({
    method: 'POST',
    path: `${PATH}/${path}`,
    params: {namespaceId: target, ...params},
    json: ids.map(configId => ({configId, targetGroupName: group?.trim() || undefined})),
  });

  /** Starts to load the previews if the values are new. @param {Values} values */
  function previewsOf(values) {
    const of = JSON.stringify([values.target, values.group]);
    if (previews.of !== of) {
      const mine = (previews = {of, result: {}});
      if (!values.target) return previews.result;
      setTimeout(async () => {
        const calls = batches.map(batch => call(values, batch, 'clone/preview'));
        mine.result = await previewAll(calls, () => previews === mine);
        redraw();
      }, TYPING_MILLIS);
    }
    return previews.result;
  }

  /** @param {Values} values */
  const calls = values =>
    batches.flatMap((batch, i) => {
      const preview = previewsOf(values).data?.[i];
      const {policy = 'SKIP'} = values;
      return setsOf(preview, policy) ? call(values, batch, 'clone', {policy, token: preview?.token}) : [];
    });

  propose({
    ...undoing(({target = ''}) => target),
    title: () => t('clone.title'),
    subject: () => entryCount(total),
    need: t('clone.need'),
    fields: [
      {
        name: 'target',
        label: t('clone.target'),
        value: into,
        options: targets.length > 1 ? [['', t('entries.choose')], ...targets] : targets,
      },
      {name: 'group', label: t('clone.group'), rule: 'group-name', placeholder: t('clone.sameGroup'), optional: true},
      policyField(
        () => Boolean(previews.result.data?.some(each => each.changed.length)),
        replacing ? 'OVERWRITE' : undefined,
      ),
    ],
    effect: values =>
      values.target
        ? loaded(previewsOf(values), data => policyEffect(data, values.target ?? '', values.policy), t('clone.need'))
        : t('clone.choose'),
    ready: values => calls(values).length > 0,
    calls,
    async reread(values) {
      const before = previews.result.data ?? [];
      const {data} = await previewAll(
        batches.map(batch => call(values, batch, 'clone/preview')),
        () => true,
      );
      if (data) previews.result = {data};
      return data && changedBetween(before, data);
    },
    report: (_, {target = ''}, results) => [
      t('clone.done', namespaceName(target), writtenCount(results)),
      ' ',
      target === namespaceId
        ? nothing
        : linkButton(t('configurationTab.compare'), link('compare', {namespaceId, other: target})),
    ],
  });
}

/** @param {Call[]} calls @param {() => boolean} wanted @returns {Promise<Result<Preview[]>>} */
async function previewAll(calls, wanted) {
  /** @type {Preview[]} */
  const all = [];
  for (const call of calls) {
    if (!wanted()) return {};
    const {data, failure} = await send(call);
    if (failure) return {failure};
    all.push(data);
  }
  // The server finds two copies with one name only within a call.
  const names = all
    .flatMap(({added, changed, equal}) => [...added, ...changed, ...equal])
    .map(nameKey)
    .sort();
  const twice = names.find((name, i) => name === names[i + 1]);
  return twice ? {failure: {status: 400, kind: 'cloned-twice', values: {name: twice}}} : {data: all};
}
