/** @import {Call, Result} from '../types.js' */
/** @import {Entry} from '../types/entry.js' */
/** @import {Member} from '../parts/zip.js' */
/** @import {Changed, Malformed, Name, Preview} from '../types/entries.js' */
import {openDialog, propose} from '../action.js';
import {send} from '../api.js';
import {serverNow} from '../clock.js';
import {explain} from '../errors.js';
import {html, nothing, render} from '../lit.js';
import {ownSnapshot, snapshot} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {undoing} from '../parts/change-sets.js';
import {comparison} from '../parts/changes.js';
import {configPermission, entryKey} from '../parts/editor.js';
import {changedBetween, fieldNames, mayChange, nameKey, pageOf, policyEffect, policyField} from '../parts/entries.js';
import {PAGE_SIZE, setsOf, someNames, tally, wrapping, writtenCount} from '../parts/entries.js';
import {zip} from '../parts/zip.js';
import {writablePlace} from '../rights.js';
import {chosenNamespace, here, link, redraw, route} from '../route.js';
import {t} from '../text.js';
import {button, card, command, heading, icon, loaded, notice, pager, table} from '../ui.js';
import {copyable, filter, filters} from '../ui.js';

/** The server closes the connection of a larger upload, so the browser would not see its refusal. */
const BYTES_MAX = 32 << 20;
const KINDS = /** @type {const} */ ([
  ['changed', 'warn'],
  ['added', 'good'],
  ['equal', 'plain'],
  ['unreadable', 'bad'],
]);

/**
 * @typedef {{file: File, loose?: Member[], group?: string}} Choice For plain files, `file` is their archive for a group.
 * @typedef {Choice & {namespaceId?: string, preview?: Result<Preview>, readMillis?: number}} Upload
 *   The chosen archive, and what is known of it in one namespace.
 */

/** @type {Upload | undefined} */
let upload;

/** The name of a chosen SQL dump, which only the command line reads. */
let dump = '';

/** A preview that has been out of sight is stale. */
const keepOnlyFile = () => (upload = upload && {file: upload.file, loose: upload.loose, group: upload.group});

addEventListener('hashchange', () => route().screen === 'import' || keepOnlyFile());
addEventListener('hashchange', () => route().screen === 'import' || (dump = ''));
addEventListener('session', keepOnlyFile);
addEventListener('handover', () => (upload = undefined));

export function view() {
  const namespaceId = chosenNamespace();
  const usual = writablePlace('configuration').groupName;
  const group = route().params.groupName || usual;
  if (upload?.loose && upload.group !== group) upload = packed(upload.loose, group);
  if (upload && upload.namespaceId !== namespaceId) upload = previewed(upload, namespaceId);
  const current = upload;
  if (current) ownSnapshot(current.readMillis, keepOnlyFile);
  return [
    heading(t('import.title'), t('import.lead', namespaceName(namespaceId)), nothing, [
      [t('configuration'), link('configuration')],
    ]),
    html`<label class="drop ${current ? 'chosen' : ''}">
      ${icon('upload')}<strong>${current ? title(current) : t('import.choose')}</strong>
      <span>${t(current ? 'import.another' : 'import.formats')}</span>
      <input type="file" multiple @change=${choose} />
    </label>`,
    dump ? [notice('plain', t('import.dump')), copyable(dumpCommand())] : nothing,
    current?.loose ? filters(filter('groupName', t('import.group'), usual)) : nothing,
    current &&
      loaded(current.preview ?? {}, data => review(current, data), configPermission('discover', {namespaceId})),
  ];
}

/** @param {Event} event */
async function choose(event) {
  const input = /** @type {HTMLInputElement} */ (event.target);
  const chosen = [...(input.files ?? [])];
  if (!chosen.length) return;
  dump = chosen.find(file => /\.sql(\.(gz|bz2|xz|zip|zst))?$/i.test(file.name))?.name ?? '';
  try {
    upload = dump ? undefined : await copied(chosen);
  } catch (error) {
    announce(() => notice('bad', String(error)));
  }
  // Otherwise choosing the same file again, after mending it, would go unnoticed.
  input.value = '';
  location.replace(link('import', {groupName: route().params.groupName}));
  redraw();
}

/** A copy, so that the import sends the very bytes of the preview. @param {File[]} chosen @returns {Promise<Choice>} */
async function copied(chosen) {
  const all = new File(chosen, chosen[0]?.name ?? '');
  if (all.size > BYTES_MAX) return {file: all};
  if (chosen.length === 1 && (/\.zip$/i.test(all.name) || (await all.slice(0, 4).text()) === 'PK\x03\x04')) {
    return {file: new File([await all.arrayBuffer()], all.name)};
  }
  const loose = chosen.map(async file => ({name: file.name, bytes: new Uint8Array(await file.arrayBuffer())}));
  return {file: all, loose: await Promise.all(loose)};
}

/** @param {Member[]} loose @param {string} group @returns {Choice} */
function packed(loose, group) {
  // The server refuses the escaped name, but would take a slash for a directory around the group.
  const directory = group.replace(/[/\\]/g, encodeURIComponent);
  const members = loose.map(({name, bytes}) => ({
    name: /^\.meta(data)?\.yml$/.test(name) ? name : `${directory}/${name}`,
    bytes,
  }));
  return {file: zip(members, `${directory}.zip`), loose, group};
}

/** @param {Choice} choice */
const title = ({file, loose = []}) => (loose.length > 1 ? t('import.files', loose.length) : (loose[0] ?? file).name);

const dumpCommand = () =>
  `registry import --from=${/^[\w.-]+$/.test(dump) ? dump : 'FILE'} --server=${location.origin}`;

/** @param {Upload} of @returns {Call} */
const previewCall = ({file, namespaceId}) => ({
  method: 'POST',
  path: 'admin/cs/config/import/preview',
  params: {namespaceId},
  file,
});

/** @param {Choice} choice @param {string} namespaceId */
function previewed({file, loose, group}, namespaceId) {
  /** @type {Upload} */
  const started = {file, loose, group, namespaceId, readMillis: serverNow()};
  if (file.size > BYTES_MAX) return {...started, preview: {failure: {status: 413, kind: 'file-too-large'}}};
  void send(previewCall(started)).then(preview => {
    started.preview = preview;
    redraw();
  });
  return started;
}

/** @param {Upload} current @param {Preview} preview */
function review(current, preview) {
  const unreadable = [...preview.invalid, ...preview.unrecognized.map(file => ({file, fault: 'stray-file'}))];
  const lists = {...preview, unreadable};
  const [kind] =
    KINDS.find(([each]) => each === route().params.show) ?? KINDS.find(([each]) => lists[each].length) ?? KINDS[1];
  const changes = setsOf(preview, 'OVERWRITE');
  const stored = [...preview.changed, ...preview.equal];
  const keys = [...preview.added, ...stored].map(name => ({...name, namespaceId: current.namespaceId}));
  const denied = keys.find(key => !mayChange(key));
  return [
    tally(
      KINDS.map(([each, tone]) => ({
        label: t(`import.${each}`),
        number: lists[each].length,
        tone,
        target: here({show: each}),
        current: each === kind,
      })),
    ),
    notice(changes ? 'plain' : 'good', [
      html`<span>${t(changes ? 'import.notYet' : 'import.nothing')}</span>`,
      changes && !denied ? button(t('import.start'), () => start(current), 'primary') : nothing,
    ]),
    changes && denied ? notice('warn', t('import.needs', configPermission('operate', denied))) : nothing,
    stored.length ? html`<p class="footnote">${t('import.labelsStay')}</p>` : nothing,
    syntaxFindings(preview),
    card(t(`import.${kind}`), kind === 'unreadable' ? files(unreadable) : entries(lists[kind], kind)),
    command(previewCall(current)),
  ];
}

/** @param {Preview} preview */
function syntaxFindings({syntax, warnings = []}) {
  const {malformed = [], unchecked = 0} = syntax ?? {};
  return [
    unchecked ? notice('warn', t('import.unchecked', unchecked)) : nothing,
    findings(malformed, t('import.malformed'), notice('bad', t('import.malformedCount', malformed.length))),
    findings(warnings, t('import.warnings'), notice('warn', t('import.warningCount', warnings.length))),
  ];
}

/** @param {Malformed[]} rows @param {string} title @param {unknown} summary */
function findings(rows, title, summary) {
  if (!rows.length) return nothing;
  return card(title, [
    summary,
    table(rows.slice(0, PAGE_SIZE), [
      {title: t('dataId'), cell: row => wrapping(row.dataId)},
      {title: t('group'), cell: row => row.groupName},
      {
        title: t('import.reason'),
        cell: row => explain(row.fault, row.message, text => t('import.errorAt', row.line, row.column, text)),
      },
    ]),
    rows.length > PAGE_SIZE ? t('andMore', rows.length - PAGE_SIZE) : nothing,
  ]);
}

/** The malformed texts that a policy writes. @param {Preview | undefined} preview @param {string} [policy] @returns {Malformed[]} */
function malformedWritten(preview, policy) {
  if (!preview?.syntax) return [];
  const keys = new Set([...preview.added, ...(policy === 'OVERWRITE' ? preview.changed : [])].map(nameKey));
  return preview.syntax.malformed.filter(each => keys.has(nameKey(each)));
}

/** @param {{file: string, reason?: string, fault?: string}[]} rows */
function files(rows) {
  const page = pageOf(rows.map(({file, reason, fault}, index) => ({file, reason: explain(fault, reason), index})));
  const columns = /** @type {const} */ (['file', 'reason']);
  return [
    table(
      page.pageItems,
      columns.map(column => ({title: t(`import.${column}`), cell: row => row[column]})),
    ),
    pager(page),
  ];
}

/** @param {(Name | Changed)[]} rows @param {string} kind */
function entries(rows, kind) {
  const page = pageOf(rows);
  return [
    table(
      page.pageItems,
      [
        {title: t('dataId'), cell: row => wrapping(row.dataId)},
        {title: t('group'), cell: row => row.groupName},
        kind === 'changed' && {
          title: t('entries.differsIn'),
          cell: row => ('differences' in row ? fieldNames(row.differences) : nothing),
        },
        kind === 'changed' && {
          title: t('actions'),
          kind: 'actions',
          cell: row => ('imported' in row ? button(t('differences'), () => showChange(row)) : nothing),
        },
      ],
      {key: nameKey},
    ),
    pager(page),
  ];
}

/** @param {Changed} row */
function showChange(row) {
  const key = entryKey({...row, namespaceId: chosenNamespace()});
  const dialog = openDialog(t('differences'));
  /** @param {Entry} stored */
  function changes(stored) {
    const [details, texts] = comparison(
      stored,
      stored,
      {...stored, ...row.imported},
      t('import.stored'),
      t('import.inArchive'),
    );
    return [details, row.imported.content === undefined ? nothing : texts];
  }
  const omitted = row.differences.includes('content') && row.imported.content === undefined;
  const draw = () =>
    render(
      html`<form method="dialog">
        <h2>${row.dataId} <span>${row.groupName}</span></h2>
        <p>${t('entries.differsIn')} ${fieldNames(row.differences)}</p>
        ${loaded(snapshot('admin/cs/config', key), changes, configPermission('discover', key))}
        ${omitted ? notice('plain', t('import.noDiff')) : nothing}
        <div class="tools"><button>${t('close')}</button></div>
      </form>`,
      dialog,
    );
  dialog.addEventListener('draw', draw);
  draw();
}

/** @param {Upload} shown */
function start(shown) {
  const {file, namespaceId = ''} = shown;
  // The preview on the screen may be hours old, and must not hide an entry that would be replaced.
  const current = (upload = previewed(shown, namespaceId));
  const preview = () => current.preview?.data;
  propose({
    ...undoing(() => namespaceId),
    title: () => t('import.title'),
    subject: () => t('import.into', title(shown), namespaceName(namespaceId)),
    need: configPermission('operate', {namespaceId}),
    fields: [
      policyField(() => Boolean(preview()?.changed.length)),
      {
        name: 'anyway',
        label: t('import.anyway'),
        type: 'checkbox',
        when: ({policy}) => malformedWritten(preview(), policy).length > 0,
      },
    ],
    effect: ({policy}) =>
      loaded(
        current.preview ?? {},
        data => effect(data, namespaceId, policy),
        configPermission('discover', {namespaceId}),
      ),
    ready: ({policy, anyway}) => setsOf(preview(), policy) > 0 && anyway !== 'false',
    calls: ({policy = 'SKIP'}) => ({
      method: 'POST',
      path: 'admin/cs/config/import',
      params: {namespaceId, policy, token: preview()?.token, skipInvalid: preview()?.invalid.length ? true : undefined},
      file,
    }),
    async reread() {
      const before = preview();
      const {data} = Object.assign(current, {
        preview: await send(previewCall(current)),
        readMillis: serverNow(),
      }).preview;
      return before && data && changedBetween([before], [data]);
    },
    report: (_, __, results) => t('import.done', namespaceName(namespaceId), writtenCount(results)),
    done() {
      // The user may have chosen another file meanwhile.
      if (upload?.file === file) upload = undefined;
    },
    next: () => link('configuration', {namespaceId}),
  });
}

/** @param {Preview} preview @param {string} namespaceId @param {string} [policy] */
function effect(preview, namespaceId, policy) {
  const unused = preview.invalid.length + preview.unrecognized.length;
  const malformed = malformedWritten(preview, policy);
  return [
    policyEffect([preview], namespaceId, policy),
    policy === 'OVERWRITE' ? html`<p>${t('import.labelsStay')}</p>` : nothing,
    malformed.length
      ? [notice('bad', t('import.malformedCount', malformed.length)), someNames(malformed, malformed.length)]
      : nothing,
    unused ? notice('warn', t('import.leavesOut', unused)) : nothing,
  ];
}
