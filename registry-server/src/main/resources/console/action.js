// Every change goes through one dialog, which shows its effect and its curl command, and offers an undo afterwards.
/** @import {Call, Failure, Result} from './types.js' */
import {lacksLogin, send} from './api.js';
import {joined, plainExplanation} from './errors.js';
import {html, nothing, render, repeat} from './lit.js';
import {refresh} from './live.js';
import {mistake} from './names.js';
import {announce} from './outcome.js';
import {redraw} from './route.js';
import {session} from './session.js';
import {t} from './text.js';
import {button, command, failed, notice} from './ui.js';

/**
 * @typedef {Record<string, string | undefined>} Values
 * @typedef {Record<string, File | undefined>} Files
 *
 * @typedef {object} Field
 * @property {string} name
 * @property {string} label
 * @property {string | number | boolean} [value] A checkbox yields "true" or "false", a file its name.
 * @property {'number' | 'password' | 'textarea' | 'checkbox' | 'file' | 'datetime-local'} [type]
 * @property {[string, string][]} [options]
 * @property {boolean} [optional]
 * @property {import('./names.js').Rule} [rule] Needed only if the name does not tell it.
 * @property {number} [min] For a password, its least length.
 * @property {number} [max]
 * @property {string} [placeholder]
 * @property {string} [hint]
 * @property {(value: string, set: (value: string) => void) => unknown} [control] Stands in place of label and input.
 * @property {(values: Values) => boolean} [when] Otherwise the field is hidden, and has no value.
 *
 * @typedef {object} Action
 * @property {() => string} title Also the label of the confirming button. A function, as the language may change.
 * @property {string | ((values: Values) => string | undefined)} [subject] The name of the thing.
 * @property {string} need The permission, in words.
 * @property {Field[]} [fields]
 * @property {(values: Values) => unknown} effect
 * @property {(values: Values, files: Files) => Call | Call[]} calls
 * @property {(values: Values, result: Result<any>, results: Result<any>[]) => Call | Call[] | Promise<Call | Call[]>} [undo]
 * @property {(result: Result<any>, values: Values) => boolean} [undoable]
 * @property {Guard} [guard]
 * @property {(values: Values) => boolean} [ready] While false, the action cannot be confirmed.
 * @property {(values: Values) => boolean} [allowed] The same, and the dialog names the permission.
 * @property {Afterwards<unknown>} [done] Runs after success.
 * @property {Afterwards<string | undefined>} [next] The link to follow then, unless the user has gone elsewhere.
 * @property {Afterwards<string | undefined | unknown[]>} report The sentence that says what was done, perhaps followed
 *   by links. The messages of an undo repeat the sentence, without the links.
 * @property {Afterwards<unknown>} [warning] Replaces it, if the result is not the one that was wanted.
 * @property {(values: Values) => Promise<{groupName: string, dataId: string}[] | undefined>} [reread] After a
 *   failure, reads again what `effect` and `calls` rest on. Returns the entries that have changed, unless it fails.
 * @property {boolean} [dangerous]
 *
 * @typedef {object} Guard The state that the change replaces. Neither it nor its undo is sent if that has changed. The
 *   check is a call of its own, so it misses simultaneous changes.
 * @property {unknown} seen
 * @property {() => Promise<Result<unknown>>} read
 * @property {(data: any, values: Values) => boolean} [written] Recognizes the change, if its response got lost.
 *
 * @typedef {{done: number, total: number}} Steps
 * @typedef {{result: Result<any>, results: Result<any>[], steps: Steps, unsure?: boolean}} Sent `unsure` if a call has
 *   failed without telling whether it was carried out.
 */

/**
 * @template T
 * @typedef {(result: Result<any>, values: Values, results: Result<any>[]) => T} Afterwards Gets the last call's result,
 *   and those of all calls.
 */

const NEWS_MAX = 6;

/** Reopens the dialog that had to wait for a login. @type {(() => void) | undefined} */
let resume;

addEventListener('handover', () => {
  resume = undefined;
  document.querySelector('dialog')?.close();
});
addEventListener('session', () => {
  if (!session.user) return;
  resume?.();
  resume = undefined;
});

/** @param {string} label @param {() => void} [instead] What Escape and a navigation do instead of closing. */
export function openDialog(label, instead) {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  const dismiss = instead ?? (() => dialog.close());
  dialog.ariaLabel = label;
  dialog.addEventListener('close', () => dialog.remove());
  dialog.addEventListener('dismiss', dismiss);
  // Browsers do not let a page cancel the event `cancel` twice in a row.
  dialog.addEventListener('keydown', event => {
    if (event.key !== 'Escape' || event.isComposing) return;
    event.preventDefault();
    dismiss();
  });
  // After the caller has rendered it, so that its first field gets the focus.
  queueMicrotask(() => dialog.showModal());
  return dialog;
}

/** @returns {Field} */
export function expiryField(value = '') {
  return {
    name: 'expiresAfterSeconds',
    label: t('expires'),
    value,
    options: [
      ['', t('never')],
      ['60', t('minutes', 1)],
      ['300', t('minutes', 5)],
      ['1800', t('minutes', 30)],
      ['14400', t('hours', 4)],
      ['86400', t('hours', 24)],
    ],
  };
}

/** @param {Action} action */
export function propose(action) {
  // A double click may get here twice, if the action first reads something.
  if (document.querySelector('dialog[open]')) return;
  const {fields = [], need} = action;
  const title = action.title();
  const dialog = openDialog(title, dismiss);
  let left = false;
  /** @type {Values} */
  const entered = Object.fromEntries(fields.map(field => [field.name, initialValue(field)]));
  /** @type {Files} */
  const files = {};
  /** @type {Sent | undefined} */
  let refused;
  /** Whether an attempt has ended without telling if it was carried out. */
  let uncertain = false;
  /** The names of what a refused attempt has not known. @type {string[] | undefined} */
  let news;
  let discarding = false;
  /** Present from the confirmation to the result. @type {Steps | undefined} */
  let steps;

  const shown = () => fields.filter(field => field.when?.(entered) ?? true);
  const values = () => Object.fromEntries(shown().map(({name}) => [name, entered[name]]));
  const allowed = () => action.allowed?.(values()) ?? true;
  const wellFormed = () => !shown().some(field => mistakeIn(field, entered[field.name]));
  const ready = () => allowed() && wellFormed() && action.ready?.(values()) !== false;

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    if (steps || !ready()) return;
    resume = refused = news = undefined;
    announce(undefined);
    const given = values();
    const sent = await sendAll(action, action.guard?.seen, action.calls(given, files), progressed, data =>
      Boolean(uncertain && action.guard?.written?.(data, given)),
    );
    const {result, results} = sent;
    const {failure} = result;
    const after = failure || !action.undo ? undefined : await action.guard?.read();
    if (failure && !lacksLogin(failure)) {
      news = (await action.reread?.(given))?.map(each => `${each.groupName}/${each.dataId}`);
    }
    steps = undefined;
    refresh();
    if (!failure) {
      dialog.close();
      announceDone(action, given, sent, after);
      action.done?.(result, given, results);
      const target = !left && action.next?.(result, given, results);
      return target && location.assign(target);
    }
    refused = sent;
    uncertain ||= Boolean(sent.unsure);
    if (lacksLogin(failure)) {
      resume = () => {
        refused = undefined;
        draw();
        if (!dialog.open) document.body.appendChild(dialog).showModal();
      };
    }
    if (dialog.open) draw();
    else announce(() => html`<span>${words(action, given).join(' ')}</span>${refusal(sent, need, uncertain)}`);
  }

  /** @param {Steps} now */
  function progressed(now) {
    steps = now;
    if (dialog.open) draw();
    else announce(() => html`<span>${words(action, values()).join(' ')}</span>${progress(now)}`);
  }

  /** The user has gone to another screen. A write that was sent goes on, in the message. */
  function leave() {
    if (!steps) return;
    left = true;
    dialog.close();
    progressed(steps);
  }

  function dismiss() {
    if (steps) return;
    const typed = shown().some(field => isTyped(field) && entered[field.name] !== initialValue(field));
    if (typed && !resume) ask(!discarding);
    else dialog.close();
  }

  /** @param {boolean} asking */
  function ask(asking) {
    discarding = asking;
    draw();
    /** @type {HTMLElement | null} */ (
      dialog.querySelector(asking ? '.tools button' : '.fields :is(input, textarea)')
    )?.focus();
  }

  function cancel() {
    resume = undefined;
    dismiss();
  }

  /** @param {Field} field */
  function edit(field) {
    const current = entered[field.name] ?? '';
    /** @param {string} value */
    function set(value) {
      entered[field.name] = value;
      redraw();
    }
    if (field.control) return html`<div class="field wide">${field.control(current, set)}</div>`;
    return input(field, current, event => {
      const {value, checked, files: chosen} = /** @type {HTMLInputElement} */ (event.target);
      files[field.name] = chosen?.[0];
      set(field.type === 'checkbox' ? String(checked) : (chosen?.[0]?.name ?? value));
    });
  }

  function draw() {
    dialog.setAttribute('closedby', steps ? 'none' : 'closerequest');
    const choices = discarding
      ? html`<strong role="alert">${t('discardTyped')}</strong>
          ${button(t('keepTyping'), () => ask(false))}${button(t('discard'), () => dialog.close(), 'danger')}`
      : html`${steps ? progress(steps) : button(t('cancel'), cancel)}
          <button
            class=${action.dangerous ? 'danger' : 'primary'}
            aria-disabled=${Boolean(steps)}
            ?disabled=${!steps && !ready()}
            @click=${ignoreSecondClick}
          >
            ${title}
          </button>`;
    render(
      html`<form @submit=${submit}>
        <h2>${title} <span>${words(action, values())[1]}</span></h2>
        <div class="fields">${repeat(shown(), field => field.name, edit)}</div>
        <div class="effect">${action.effect(values())}</div>
        ${command(action.calls(values(), files))} ${refused && refusal(refused, need, uncertain)}
        ${news?.length ? notice('info', newsText(news)) : nothing}
        ${allowed() ? nothing : notice('warn', t('lacks', session.user?.username ?? '', need))}
        <div class="tools">${choices}</div>
      </form>`,
      dialog,
    );
  }
  dialog.addEventListener('draw', draw);
  dialog.addEventListener('dismiss', leave);
  draw();
  redraw();
}

/** @param {Field} field */
const initialValue = ({value, type, options}) =>
  String(value ?? (type === 'checkbox' ? false : (options?.[0]?.[0] ?? '')));

/** @param {Field} field */
const isTyped = ({type, options}) => !options && type !== 'checkbox' && type !== 'file';

/** @param {Field} field @param {string} [value] */
const mistakeIn = (field, value) => (isTyped(field) ? mistake(field, value) : '');

/** That of the double click which has opened the dialog must not confirm it. @param {MouseEvent} event */
function ignoreSecondClick(event) {
  if (event.detail > 1) event.preventDefault();
}

/** @param {Action} action @param {Values} values @returns {[string, string]} */
const words = ({title, subject}, values) => [title(), (subject instanceof Function ? subject(values) : subject) ?? ''];

/** @param {string[]} names */
const newsText = names =>
  t(
    'dialogUpdated',
    [...names.slice(0, NEWS_MAX), ...(names.length > NEWS_MAX ? [t('andMore', names.length - NEWS_MAX)] : [])].join(
      ', ',
    ),
  );

/** @param {Steps} steps */
const progress = ({done, total}) =>
  total > 1
    ? html`<label class="progress"
        ><progress max=${total} value=${done}></progress>${t('stepOf', done + 1, total)}</label
      >`
    : html`<label class="progress"><progress></progress>${t('waitingForServer')}</label>`;

/** @param {Failure} failure */
const isUncertain = ({status, kind}) => (status === 0 || status >= 500) && kind !== 'not-written';

/** Adds to a failure what may have changed nevertheless. @param {Sent} sent @param {string} need @param {boolean} uncertain */
function refusal({result: {failure}, steps: {done, total}}, need, uncertain) {
  if (!failure) return nothing;
  // The change that is in the way may be the user's own.
  if (uncertain && failure.status === 409) return failed({status: 409, kind: 'changed-since-attempt'}, need);
  return [
    done ? notice('warn', t('partlyDone', done, total)) : nothing,
    failed(failure, need),
    uncertain && failure.kind !== 'maybe-written' ? notice('warn', t('perhapsDone')) : nothing,
  ];
}

/**
 * Stops at the first failure.
 * @param {Action} action @param {unknown} expected @param {Call | Call[]} calls
 * @param {(steps: Steps) => void} progressed @param {(data: unknown) => boolean} [written]
 * @returns {Promise<Sent>}
 */
async function sendAll({guard}, expected, calls, progressed, written) {
  const all = [calls].flat();
  /** @type {Result<any>[]} */
  const results = [];
  /** A call that only checks is no step. @param {Call[]} some */
  const counted = some => some.filter(call => call.method !== 'GET' || call.saveAs).length;
  const steps = () => ({done: counted(all.slice(0, results.length)), total: counted(all)});
  progressed(steps());
  let result = (await guard?.read()) ?? {};
  if (!result.failure && JSON.stringify(result.data) !== JSON.stringify(expected)) {
    if (written?.(result.data)) return {result: {}, results, steps: steps()};
    result = {failure: {status: 409, kind: 'conflict'}};
  }
  for (const call of result.failure ? [] : all) {
    progressed(steps());
    result = await send(call);
    const {failure} = result;
    if (failure) return {result, results, steps: steps(), unsure: call.method !== 'GET' && isUncertain(failure)};
    results.push(result);
  }
  return {result, results, steps: steps()};
}

/** @param {Action} action @param {Values} values @param {Sent} sent @param {Result<unknown>} [after] The guarded state. */
function announceDone(action, values, {result, results}, after) {
  const {undo, need} = action;
  const undoable = undo && !after?.failure && action.undoable?.(result, values) !== false;
  const offer = () => (undoable ? button(t('undo'), revert) : nothing);
  const report = () => [action.report(result, values, results)].flat();
  const sentence = () => String(report()[0]);
  let uncertain = false;

  async function revert() {
    if (!undo) return;
    const label = () => html`<span>${t('undoing', sentence())}</span>`;
    /** @param {Steps} steps */
    const progressed = steps => announce(() => [label(), progress(steps)]);
    progressed({done: 0, total: 1});
    const sent = await sendAll(action, after?.data, await undo(values, result, results), progressed);
    const {failure} = sent.result;
    uncertain ||= Boolean(sent.unsure);
    if (failure) announce(() => [label(), refusal(sent, need, uncertain), offer()]);
    else announceResult(() => t('undone', sentence()), sent.results);
    refresh();
  }

  const warning = () => action.warning?.(result, values, results);
  announceResult(() => warning() ?? report(), results, offer, Boolean(warning()));
}

/** @param {() => unknown} text @param {Result<any>[]} results @param {() => unknown} [tools] */
function announceResult(text, results, tools, stays = false) {
  announce(
    () => html`<span>${text()}${remarks(results).map(each => html`<strong> ${each}</strong>`)}</span>${tools?.()}`,
    !stays && !remarks(results).length,
  );
}

/** What the server has said besides its success. @param {Result<any>[]} results */
function remarks(results) {
  const all = results.flatMap(({data, unreachable, remaining, fault}) => [
    data?.warning && joined([t('perhapsNotHealed'), plainExplanation(data.fault, data.warning)]),
    unreachable && t('unreachable', unreachable.join(', ')),
    remaining && plainExplanation(fault, remaining.join(' ')),
  ]);
  return [...new Set(all.filter(Boolean))];
}

/** @param {Field} field @param {string} value @param {(event: Event) => void} changed */
function input(field, value, changed) {
  const wrong = mistakeIn(field, value);
  const hint = (wrong || field.hint) && `${field.name}-hint`;
  return html`<div class="field ${field.type ?? ''}">
    <label @input=${changed}>${field.label}${control(field, value, hint || nothing)}</label>
    ${hint && html`<small id=${hint} class=${wrong && 'mistake'} aria-live="polite">${wrong || field.hint}</small>`}
  </div>`;
}

/** Binds only the default value, so that a redraw leaves the typing alone. @param {Field} field @param {string} value @param {unknown} hint */
function control({type, options, optional, min, max, placeholder}, value, hint) {
  if (options) {
    return html`<select aria-describedby=${hint}>
      ${options.map(([each, text]) => html`<option value=${each} ?selected=${each === value}>${text}</option>`)}
    </select>`;
  }
  if (type === 'textarea') {
    return html`<textarea
      rows="6"
      placeholder=${placeholder ?? nothing}
      spellcheck="false"
      aria-describedby=${hint}
      ?required=${!optional}
      .defaultValue=${value}
    ></textarea>`;
  }
  if (type === 'checkbox') return html`<input type="checkbox" aria-describedby=${hint} ?checked=${value === 'true'} />`;
  return html`<input
    type=${type ?? 'text'}
    step=${type === 'datetime-local' ? 1 : 'any'}
    min=${min ?? nothing}
    minlength=${(type === 'password' && min) || nothing}
    max=${max ?? nothing}
    placeholder=${placeholder ?? nothing}
    autocomplete=${type === 'password' ? 'new-password' : 'off'}
    aria-describedby=${hint}
    .defaultValue=${type === 'password' ? '' : value}
    ?required=${!optional}
  />`;
}
