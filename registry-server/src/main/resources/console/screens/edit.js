// The editor of one entry. Without a data id in the link, it creates one; with a `grayName`, it edits that release.
/** @import {Failure, Result} from '../types.js' */
/** @import {Entry, GrayText, Key, Verdict} from '../types/entry.js' */
/** @import {Draft} from '../parts/drafts.js' */
import {propose} from '../action.js';
import {send} from '../api.js';
import {explain} from '../errors.js';
import {html, keyed, nothing} from '../lit.js';
import {refresh} from '../live.js';
import {mistake} from '../names.js';
import {namespaceName} from '../namespaces.js';
import {announce} from '../outcome.js';
import {changeEntry, undoing} from '../parts/change-sets.js';
import {changeTo, comparison} from '../parts/changes.js';
import {Code} from '../parts/code.js';
import {
  detach,
  dropDraft,
  edits,
  findDraft,
  isEdited,
  matches,
  merged,
  otherEditors,
  rebase,
  startDraft,
  tidy,
} from '../parts/drafts.js';
import {
  audience,
  chosenEntry,
  configPermission,
  entryKey,
  followEntry,
  fullName,
  guard,
  isCiphertext,
  leftOut,
  mention,
  messageField,
  place,
  readEntry,
  stateOf,
  trailTo,
} from '../parts/editor.js';
import {mayChange, mayChangeAny} from '../parts/entries.js';
import {formatOf, hasSyntaxCheck, typeByExtension, TYPES} from '../parts/formats.js';
import {changeText, followRelease, readRelease, startRelease} from '../parts/gray.js';
import {MASK} from '../parts/secrets.js';
import {slips} from '../parts/slips.js';
import {writablePlace} from '../rights.js';
import {link, redraw, route} from '../route.js';
import {t, time} from '../text.js';
import {badge, button, card, failed, heading, linkButton, loaded, notice, valueOf} from '../ui.js';

const PAUSE_MILLIS = 600;
/** A longer text is checked only when it is saved. */
const CHECKED_WHILE_TYPING_MAX = 100_000;

/**
 * What the screen knows of a draft.
 * @typedef {object} Work
 * @property {Draft} draft
 * @property {Code} code
 * @property {string} settled The text at the last pause in the typing.
 * @property {number} [timer]
 * @property {Result<Verdict>} [syntax]
 * @property {{failure?: Failure, bySyntax?: boolean}} [stopped] Why the last save did not get to its dialog.
 * @property {boolean} [named] Whether a save has looked up the name of a new entry, which is followed from then on.
 * @property {boolean} [toSome] Whether the last save was to start a gray release.
 * @property {boolean} [busy]
 * @property {HTMLDialogElement | null} [dialog] That of the last save.
 * @property {string} [message] What has been typed into that dialog.
 */

/** @type {WeakMap<Draft, Work>} */
const works = new WeakMap();
/** @type {{draft: Draft, key: Key} | undefined} */
let shown;
/** The draft that the user has left, and was told of. @type {Draft | undefined} */
let reminded;

/** @returns {Key} */
function chosenText() {
  const key = chosenEntry();
  return {...key, grayName: (key.dataId && route().screen === 'edit' && route().params.grayName) || undefined};
}

/** @param {Key} key */
const follow = key => (key.grayName ? followRelease(key) : followEntry(key).entry);

/** @param {Key} key */
const overview = key => link('entry', entryKey(key));

export function view() {
  remindOfEdits();
  const key = chosenText();
  let draft = findDraft(key);
  const follows = key.dataId || draft?.base || (draft && works.get(draft)?.named);
  /** @type {Result<Entry | null>} */
  const present = follows ? follow(draft?.key ?? key) : {data: null};
  const theirs = present.data;
  const differs = () => theirs !== undefined && stateOf(theirs) !== stateOf(draft?.base);
  if (theirs !== undefined && (!draft || (key.dataId && differs() && !isEdited(draft)))) {
    if (draft) dropDraft(draft);
    draft = startDraft(key, theirs);
    if (!key.dataId && !route().params.groupName) draft.key.groupName = writablePlace('configuration').groupName;
  }
  const trail = trailTo(key.dataId ? chosenEntry() : undefined);
  if (!draft)
    return [
      heading(t('edit'), place(key), nothing, trail),
      loaded(present, () => nothing, configPermission('discover', key)),
    ];

  // A save has succeeded, perhaps without its answer.
  if (theirs && differs() && matches(filled(draft), theirs)) rebase(draft, theirs);
  const work = workOn(draft);
  if (differs() && work.dialog?.open) {
    draft.message = work.message;
    work.dialog.close();
  }
  shown = {draft, key};
  const error = work.syntax?.data?.valid === false ? work.syntax.data : undefined;
  const back = key.dataId ? overview(key) : link('configuration');
  const title = key.grayName ? t('gray.named', key.grayName) : t(draft.base ? 'editEntry' : 'createNamed', key.dataId);
  const saving = [
    key.grayName ? nothing : button(t('gray.start'), () => save(work, true)),
    html`<button type="button" class="primary" aria-disabled=${Boolean(work.busy)} @click=${() => save(work)}>
      ${t('save')}
    </button>`,
  ];
  return keyed(
    draft,
    html`<div class="editing" @keydown=${(/** @type {KeyboardEvent} */ event) => saveByKey(event, work)}>
      ${heading(
        key.dataId ? title : t('newEntry'),
        key.dataId ? place(key) : namespaceName(key.namespaceId),
        [
          isEdited(draft)
            ? [badge('warn', t('unsaved')), button(t('discard'), () => discard(work, back))]
            : linkButton(t('cancel'), back),
          maySave(draft) ? saving : nothing,
        ],
        trail,
      )}
      ${otherEditors(key).map(user => notice('warn', t('editsOfUser', user)))}
      ${maySave(draft) ? nothing : notice('warn', t('readOnlyEntry', configPermission('operate', draft.key)))}
      ${differs() ? conflict(work, theirs ?? null) : nothing} ${encryption(draft)}
      ${key.dataId && !key.grayName ? leftOut(key) : nothing} ${key.grayName ? nothing : details(work, !key.dataId)}
      ${work.code.view(draft.key.dataId, format(draft), error, isCiphertext(draft.values))} ${verdict(work, error)}
    </div>`,
  );
}

/** @param {Draft} draft */
const maySave = ({key}) => (key.dataId && key.groupName ? mayChange(key) : mayChangeAny(key.namespaceId));

addEventListener('hashchange', remindOfEdits);

/** Tells a user who has left the editor that the edits are kept, until the user is back. */
function remindOfEdits() {
  const left = shown;
  const {screen} = route();
  // These two screens show a draft by themselves.
  const ahead = screen === 'edit' || screen === 'entry' ? findDraft(chosenText()) : undefined;
  if (ahead && ahead === reminded) {
    reminded = undefined;
    announce(undefined);
  }
  if (!left || (screen === 'edit' && ahead === left.draft)) return;
  shown = undefined;
  if (!isEdited(left.draft)) dropDraft(left.draft);
  if (ahead === left.draft || !isEdited(findDraft(left.key))) return;
  reminded = left.draft;
  announce(() => [
    html`<span>${t('editsKept', left.draft.key.dataId || t('newEntry'))}</span>`,
    linkButton(t('continueEditing'), link('edit', left.key)),
  ]);
}

/** @param {Draft} draft */
function workOn(draft) {
  const known = works.get(draft);
  if (known) return known;
  const code = new Code(draft.values.content, content => {
    draft.values.content = content;
    changed(work);
  });
  /** @type {Work} */
  const work = {draft, code, settled: draft.values.content};
  works.set(draft, work);
  void settle(work);
  return work;
}

/** @param {Pick<Draft, 'key' | 'base' | 'values'>} draft */
const filled = ({key, base, values}) => ({...tidy(values, base), type: values.type || typeByExtension(key.dataId)});

/** @param {Draft} draft */
function encryption({key, base, values}) {
  if (isCiphertext(values)) return notice('warn', t('encryptedEntry'));
  return key.dataId.startsWith('cipher-') && !base?.decrypted ? notice('warn', t('cipherName')) : nothing;
}

/** @param {Draft} draft */
function format(draft) {
  return isCiphertext(draft.values) ? 'text' : formatOf(draft.values.type, draft.key);
}

/** @param {Work} work */
function changed(work) {
  work.stopped = undefined;
  clearTimeout(work.timer);
  work.timer = setTimeout(() => settle(work), PAUSE_MILLIS);
  redraw();
}

/** @param {Work} work */
async function settle(work) {
  work.settled = work.draft.values.content;
  if (work.settled.length > CHECKED_WHILE_TYPING_MAX) work.syntax = undefined;
  else await checkSyntax(work);
  redraw();
}

/** Returns an empty result for a text that cannot be checked. @param {Work} work @returns {Promise<Result<Verdict>>} */
async function checkSyntax(work) {
  const {content} = work.draft.values;
  const type = format(work.draft);
  const checked = hasSyntaxCheck(type) && content.trim();
  const result = checked ? await send({method: 'POST', path: 'admin/cs/config/syntax', params: {type, content}}) : {};
  if (content === work.draft.values.content && type === format(work.draft)) work.syntax = result;
  return result;
}

/** @param {Work} work @param {boolean} naming */
function details(work, naming) {
  const {key, values} = work.draft;
  /** @param {'dataId' | 'groupName'} name @param {string} label */
  const nameField = (name, label) =>
    html`<label class="field"
      >${label}<input
        required
        name=${name}
        spellcheck="false"
        .defaultValue=${key[name]}
        @input=${(/** @type {Event} */ event) => {
          key[name] = valueOf(event).trim();
          work.named = false;
          detach(work.draft);
          changed(work);
        }}
      /><small class="mistake" aria-live="polite">${mistake({name}, key[name])}</small></label
    >`;
  /** @param {'type' | 'appName' | 'desc' | 'configTags'} name */
  const set = name => (/** @type {Event} */ event) => {
    work.draft.values[name] = valueOf(event);
    changed(work);
  };
  const {type} = filled(work.draft);
  return html`<div class="fields">
    ${naming ? [nameField('dataId', t('dataId')), nameField('groupName', t('group'))] : nothing}
    <label class="field kind"
      >${t('type')}<select @change=${set('type')}>
        ${[...new Set([...TYPES, type])].map(each => html`<option .selected=${each === type}>${each}</option>`)}
      </select></label
    >
    <label class="field"
      >${t('application')}<input spellcheck="false" maxlength="64" .value=${values.appName} @input=${set('appName')}
    /></label>
    <label class="field"
      >${t('tags')}<input placeholder=${t('tagsHint')} .value=${values.configTags} @input=${set('configTags')}
    /></label>
    <label class="field about"
      >${t('description')}<textarea rows="1" maxlength="1024" .value=${values.desc} @input=${set('desc')}></textarea>
    </label>
  </div>`;
}

/** The line below the text: its syntax, and why a save has stopped. @param {Work} work @param {Verdict | undefined} error */
function verdict(work, error) {
  const {stopped, syntax, draft} = work;
  const anyway = stopped?.bySyntax ? button(t('saveAnyway'), () => save(work, work.toSome, true)) : nothing;
  /** @type {unknown} */
  let content = syntax?.data?.valid ? badge('good', t('wellFormed', format(draft).toUpperCase())) : nothing;
  if (stopped?.failure) {
    content = [failed(stopped.failure, configPermission('discover', draft.key)), anyway];
  } else if (error) {
    content = notice(
      'bad',
      html`<div>
          <strong>${stopped ? t('notSaved') : ''} ${t('syntaxErrorAt', error.line, error.column)}</strong>
          ${explain(error.fault, error.message)}
        </div>
        <div class="tools">${button(t('goToError'), () => work.code.goTo(error))}${anyway}</div>`,
    );
  } else if (syntax?.data?.warnings) {
    content = slips(syntax.data.warnings, place => work.code.goTo(place));
  }
  return html`<div class="verdict" role="status">${content}</div>`;
}

/** Why the text of a draft is gone. @param {Draft} draft @param {string} by */
function absence({key, base}, by) {
  if (!key.grayName) return t('deletedMeanwhile', by);
  const promoted = followEntry(/** @type {Key} */ (entryKey(key))).entry.data?.content === base?.content;
  return t(promoted ? 'gray.promotedMeanwhile' : 'gray.endedMeanwhile');
}

/** @param {Work} work @param {Entry | null} theirs */
function conflict(work, theirs) {
  const {draft} = work;
  const values = merged({base: draft.base, values: {...draft.values, content: work.settled}}, theirs);
  const mine = filled({key: draft.key, base: theirs, values});
  const by = changeTo(draft.key, theirs)?.srcUser ?? t('somebody');
  const cause = draft.base ? t('changedMeanwhile', by, time(theirs?.modifyTime ?? 0)) : t('existsAlready');
  function keep() {
    const {content} = draft.values;
    rebase(draft, theirs);
    if (draft.values.content !== content) works.delete(draft);
    changed(work);
  }
  return html`<div class="conflict">
    ${card(
      t('editConflict'),
      [
        html`<div class="notice warn" role="alert">${theirs ? cause : absence(draft, by)}</div>`,
        comparison(draft.key, theirs, mine, t(theirs ? 'storedText' : 'absentEntry'), t('yourText')),
        theirs && draft.base
          ? html`<details ?open=${[draft.base.content, mine.content].includes(theirs.content)}>
              <summary>${t('theirChange')}</summary>
              ${comparison(draft.key, draft.base, theirs, t('asOpened'), t('storedText'))}
            </details>`
          : nothing,
      ],
      [button(t('discardMine'), () => discard(work, overview(draft.key))), button(t('keepMine'), keep)],
    )}
  </div>`;
}

/** @param {Work} work @param {string} back */
function discard({draft}, back) {
  propose({
    title: () => t('discard'),
    subject: () => draft.key.dataId || t('newEntry'),
    need: '',
    dangerous: true,
    effect: () => [
      html`<p>${t('discardEdits')}</p>`,
      comparison(draft.key, draft.base, filled(draft), t('asOpened'), t('yourText')),
    ],
    calls: () => [],
    report: () => t('editsDiscarded'),
    done: () => leave(draft, back),
  });
}

/** @param {Draft} draft @param {string} target */
function leave(draft, target) {
  dropDraft(draft);
  if (shown?.draft !== draft) return redraw();
  shown = undefined;
  location.assign(target);
}

/** @param {KeyboardEvent} event @param {Work} work */
function saveByKey(event, work) {
  if (!['s', 'S'].includes(event.key) || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  void save(work);
}

/** Opens the dialog, unless the text is malformed or the entry has changed. @param {Work} work */
async function save(work, toSome = false, evenIfMalformed = false) {
  const {draft} = work;
  const fields = /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll('.editing .fields input'));
  fields.forEach(field => field.setCustomValidity(mistake(field, field.value)));
  if (work.busy || !maySave(draft) || ![...fields].every(field => field.reportValidity())) return;
  const key = {...draft.key};
  const values = {...draft.values};
  clearTimeout(work.timer);
  Object.assign(work, {busy: true, toSome, named: true, stopped: undefined, settled: values.content});
  redraw();
  const [syntax, present] = await Promise.all([
    evenIfMalformed ? work.syntax : checkSyntax(work),
    (key.grayName ? readRelease : readEntry)(key),
  ]);
  work.busy = false;
  redraw();
  if (shown?.draft !== draft) return;
  if (JSON.stringify([key, values]) !== JSON.stringify([draft.key, draft.values])) return save(work, toSome);
  const malformed = syntax?.data?.valid === false;
  if (present.failure) {
    work.stopped = present;
  } else if (stateOf(present.data) !== stateOf(draft.base)) {
    work.stopped = {failure: {status: 409, kind: 'conflict'}};
    refresh();
    document.querySelector('.conflict')?.scrollIntoView();
  } else if (!values.content.trim()) {
    work.stopped = {failure: {status: 400, kind: 'empty-text'}};
  } else if (values.content.includes(MASK) && !draft.base?.content.includes(MASK)) {
    work.stopped = {failure: {status: 400, kind: 'pasted-mask', values: {mask: MASK}}};
  } else if (!evenIfMalformed && (malformed || syntax?.failure)) {
    work.stopped = {failure: syntax.failure, bySyntax: true};
    if (syntax.data) work.code.goTo(syntax.data);
  } else {
    confirmSave(work, syntax?.data, toSome);
    work.dialog = document.querySelector('dialog');
  }
}

/** @param {Work} work @param {Verdict | undefined} syntax @param {boolean} toSome */
function confirmSave(work, syntax, toSome) {
  const {draft} = work;
  const {base} = draft;
  const key = {...draft.key};
  const values = filled(draft);
  const {content, encryptedDataKey} = values;
  const changes = edits(values, base);
  /** What the dialogs share. @param {typeof values | Entry} after @param {() => unknown} [more] */
  const editor = (after, more) => ({
    message: draft.message,
    /** @param {import('../action.js').Values} typed */
    effect(typed) {
      work.message = typed.message;
      return [
        slips(syntax?.warnings),
        comparison(key, base, after, t(base ? 'storedText' : 'absentEntry'), t('yourText')),
        syntax?.valid === false ? notice('warn', t('savingMalformed')) : nothing,
        more?.(),
      ];
    },
    // The user may have typed on while the answer was on its way.
    done: () => matches(filled(draft), values) && leave(draft, overview(key)),
  });
  if (key.grayName && base)
    return changeText(/** @type {GrayText} */ (base), {content, encryptedDataKey}, editor(values));
  if (key.grayName || toSome) {
    // A release has the type of its entry.
    const type = base || key.grayName ? undefined : values.type;
    const dropped = Object.keys(changes).some(name => name !== 'content' && (name !== 'type' || base));
    return startRelease(
      key,
      {content, encryptedDataKey, type},
      {
        ...editor({...(base ?? values), content}, () => (dropped ? notice('warn', t('gray.onlyText')) : nothing)),
        guard: key.grayName ? undefined : guard(key, base),
      },
    );
  }
  propose({
    ...editor(values, () => [audience(key)]),
    ...undoing(() => key.namespaceId),
    title: () => t('save'),
    subject: fullName(key),
    fields: [messageField(draft.message)],
    need: configPermission('operate', key),
    // After a save whose answer got lost, the base is what that has stored.
    calls: ({message}) => changeEntry(key, draft.base, {...changes, content, encryptedDataKey}, {message}),
    report: () => t('entrySaved', mention(key)),
  });
}
