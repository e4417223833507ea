// Exports, clones and deletes the entries that a filter finds. The server divides them into batches that fit one call.
/** @import {Call, Params, Result} from '../types.js' */
/** @import {Batch, Name, Preview} from '../types/entries.js' */
/** @import {Values} from '../action.js' */
import {propose} from '../action.js';
import {get, send} from '../api.js';
import {html, nothing} from '../lit.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {link, redraw} from '../route.js';
import {t} from '../text.js';
import {failed, linkButton, loaded, notice} from '../ui.js';
import {configPermission} from './editor.js';
import {NAMES_SHOWN, cloneTargets, entryCount, grayWarning, nameKey} from './entries.js';
import {policyEffect, policyField, someNames, written} from './entries.js';

const PATH = 'admin/cs/config';
/** Keeps each curl command below the 128 KB that Linux allows for an argument. */
const BODY_CHARS_MAX = 120_000;
const LONGEST_ID = '9'.repeat(19);
const TYPING_MILLIS = 300;

/**
 * @typedef {Params & {namespaceId: string}} Filter
 * @typedef {{filter: Filter, batches: Batch[], total: number, names: Name[]}} Found
 */

let latest = {link: ''};

/** Fixes which entries match now, and proposes an action on them. @param {Filter} filter @param {(found: Found) => void} act */
export async function withEntries(filter, act) {
  const mine = (latest = {link: location.hash});
  const [batches, first] = await Promise.all([
    get(`${PATH}/batches`, filter),
    get(`${PATH}/list`, {...filter, pageSize: NAMES_SHOWN}),
  ]);
  // The user has left, or has clicked again.
  if (latest !== mine || location.hash !== mine.link) return;
  const failure = batches.failure ?? first.failure;
  if (failure) return announce(failed(failure, configPermission('discover', {namespaceId: filter.namespaceId})));
  if (!batches.data?.length) return announce(t('noRows'));
  const total = batches.data.reduce((sum, batch) => sum + batch.ids.length, 0);
  act({filter, batches: batches.data, total, names: first.data?.pageItems ?? []});
}

/**
 * Makes an item of each id, and divides the items among calls.
 * @template T
 * @param {Batch[]} batches @param {(id: string) => T} item
 */
function bodies(batches, item) {
  const size = Math.ceil(BODY_CHARS_MAX / (JSON.stringify(item(LONGEST_ID)).length + 1));
  return batches.flatMap(({ids}) =>
    Array.from({length: Math.ceil(ids.length / size)}, (_, i) => ids.slice(i * size, (i + 1) * size).map(item)),
  );
}

/** @param {Found} found */
export function exportEntries({filter, batches, total, names}) {
  const {namespaceId} = filter;
  const stem = `${namespaceId}-${new Date().toLocaleDateString('sv')}`;
  propose({
    title: t('export.title'),
    subject: entryCount(total),
    need: configPermission('discover', {namespaceId}),
    effect: () => [
      html`<p>${t('export.effect')}</p>`,
      someNames(names, total),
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
  });
}

/** @param {Found} found @param {() => void} done @param {Name[]} [all] The names of all, if they are known. */
export function deleteEntries({filter: {namespaceId}, batches, total, names}, done, all) {
  const atMillis = Date.now();
  propose({
    title: t('entries.delete'),
    subject: entryCount(total),
    need: configPermission('operate', {namespaceId}),
    dangerous: true,
    effect: () => [
      html`<p>${t('entries.deleteEffect', entryCount(total), namespaceName(namespaceId))}</p>`,
      someNames(names, total),
      grayWarning(t('gray.manyStopped'), namespaceId, all),
      html`<p>${t('entries.wayBack')}</p>`,
    ],
    calls: () =>
      bodies(batches, id => id).map(ids => ({
        method: 'DELETE',
        path: `${PATH}/batch`,
        params: {namespaceId, ids: ids.join()},
      })),
    done() {
      done();
      announce([
        html`<span>${t('entries.deleted', entryCount(total))}</span>`,
        linkButton(t('entries.restore'), link('deleted', {namespaceId})),
        total > 1 ? linkButton(t('configurationTab.rewind'), link('rewind', {namespaceId, atMillis})) : nothing,
      ]);
    },
  });
}

/** @param {Found} found */
export function cloneEntries({filter: {namespaceId}, batches, total}) {
  /** @type {[string, string][]} */
  const targets = cloneTargets().map(each => [each.id, each.name]);
  /** @type {{of: string, result: Result<Preview>}} */
  let preview = {of: '', result: {}};

  /** @param {Values} values @param {string} path @param {string} [policy] @returns {Call[]} */
  const calls = ({target, group}, path, policy) =>
    bodies(batches, configId => ({configId, targetGroupName: group?.trim() || undefined})).map(json => ({
      method: 'POST',
      path: `${PATH}/${path}`,
      params: {namespaceId: target, policy},
      json,
    }));

  /** Starts to load the preview if the values are new. @param {Values} values @returns {Result<Preview>} */
  function previewOf(values) {
    const of = JSON.stringify([values.target, values.group]);
    if (preview.of !== of) {
      const mine = (preview = {of, result: {}});
      if (!values.target) return mine.result;
      setTimeout(async () => {
        mine.result = await previewAll(calls(values, 'clone/preview'), () => preview === mine);
        redraw();
      }, TYPING_MILLIS);
    }
    return preview.result;
  }

  propose({
    title: t('clone.title'),
    subject: entryCount(total),
    need: t('clone.need'),
    fields: [
      {
        name: 'target',
        label: t('clone.target'),
        options: targets.length > 1 ? [['', t('entries.choose')], ...targets] : targets,
      },
      {name: 'group', label: t('clone.group'), rule: 'group-name', placeholder: t('clone.sameGroup'), optional: true},
      policyField(() => Boolean(preview.result.data?.changed.length)),
    ],
    effect: values =>
      values.target
        ? loaded(previewOf(values), data => policyEffect(data, values.target ?? '', values.policy), t('clone.need'))
        : t('clone.choose'),
    ready: values => written(previewOf(values).data, values.policy) > 0,
    calls: values => (values.target ? calls(values, 'clone', values.policy ?? 'SKIP') : []),
    done: (_, {target = ''}) =>
      announce([
        html`<span>${t('clone.done', namespaceName(target))}</span>`,
        linkButton(t('show'), link('configuration', {namespaceId: target})),
        target === namespaceId
          ? nothing
          : linkButton(t('configurationTab.compare'), link('compare', {namespaceId, other: target})),
      ]),
  });
}

/** Joins the previews of several calls. @param {Call[]} calls @param {() => boolean} wanted @returns {Promise<Result<Preview>>} */
async function previewAll(calls, wanted) {
  /** @type {Preview} */
  const all = {added: [], changed: [], equal: [], invalid: [], unrecognized: []};
  for (const call of calls) {
    if (!wanted()) return {};
    const {data, failure} = await send(call);
    if (failure) return {failure};
    all.added.push(...data.added);
    all.changed.push(...data.changed);
    all.equal.push(...data.equal);
  }
  // The server finds two copies with one name only within a call.
  const names = [...all.added, ...all.changed, ...all.equal].map(nameKey).sort();
  const twice = names.find((name, i) => name === names[i + 1]);
  return twice ? {failure: {status: 400, kind: 'cloned-twice', values: {name: twice}}} : {data: all};
}
