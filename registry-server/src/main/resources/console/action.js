// Every change goes through one dialog, which shows its effect and its curl command, and offers an undo afterwards.
/** @import {Call, Failure, Result} from './types.js' */
import {lacksLogin, send} from './api.js';
import {html, nothing, render, repeat} from './lit.js';
import {refresh} from './live.js';
import {announce} from './outcome.js';
import {redraw} from './route.js';
import {session} from './session.js';
import {t} from './text.js';
import {button, command, failed} from './ui.js';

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
 * @property {number} [min] For a password, its least length.
 * @property {number} [max]
 * @property {string} [placeholder]
 * @property {string} [hint]
 * @property {(value: string, set: (value: string) => void) => unknown} [control] Stands in place of label and input.
 * @property {(values: Values) => boolean} [when] Otherwise the field is hidden, and has no value.
 *
 * @typedef {object} Action
 * @property {string} title Also the label of the confirming button.
 * @property {string} [subject]
 * @property {string} need The permission, in words.
 * @property {Field[]} [fields]
 * @property {(values: Values) => unknown} effect
 * @property {(values: Values, files: Files) => Call | Call[]} calls
 * @property {(values: Values) => Call | Call[] | Promise<Call>} [undo]
 * @property {{seen: unknown, read: () => Promise<Result<unknown>>}} [guard] The state that the change replaces. Neither
 *   it nor its undo is sent if that has changed. The check is a call of its own, so it misses simultaneous changes.
 * @property {(values: Values) => boolean} [ready] While false, the action cannot be confirmed.
 * @property {(result: Result<any>, values: Values, results: Result<any>[]) => unknown} [done] Runs after success, with
 *   the last call's result and those of all calls.
 * @property {(result: Result<any>, values: Values, results: Result<any>[]) => unknown} [report] Replaces "Done".
 * @property {boolean} [dangerous]
 */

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
  const {title, subject, fields = [], need} = action;
  const dialog = openDialog(title, dismiss);
  /** @type {Values} */
  const entered = Object.fromEntries(fields.map(field => [field.name, initialValue(field)]));
  /** @type {Files} */
  const files = {};
  /** @type {Failure | undefined} */
  let failure;
  let busy = false;
  let discarding = false;
  /** How far an action of several calls is. @type {{done: number, total: number} | undefined} */
  let steps;

  const shown = () => fields.filter(field => field.when?.(entered) ?? true);
  const values = () => Object.fromEntries(shown().map(({name}) => [name, entered[name]]));

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    if (busy || action.ready?.(values()) === false) return;
    busy = true;
    draw();
    resume = undefined;
    announce(undefined);
    const sent = values();
    const {result, results} = await sendAll(action, action.guard?.seen, action.calls(sent, files), (done, total) => {
      steps = total > 1 ? {done, total} : undefined;
      draw();
    });
    failure = result.failure;
    busy = false;
    steps = undefined;
    refresh();
    if (failure && lacksLogin(failure)) {
      resume = () => {
        failure = undefined;
        draw();
        if (!dialog.open) document.body.appendChild(dialog).showModal();
      };
    }
    if (failure) return dialog.open ? draw() : announce(failed(failure, need));
    dialog.close();
    await announceDone(action, sent, result, action.report?.(result, sent, results));
    action.done?.(result, sent, results);
  }

  function dismiss() {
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
    const choices = discarding
      ? html`<strong role="alert">${t('discardTyped')}</strong>
          ${button(t('keepTyping'), () => ask(false))}${button(t('discard'), () => dialog.close(), 'danger')}`
      : html`${button(t('cancel'), cancel)}
          <button
            class=${action.dangerous ? 'danger' : 'primary'}
            aria-disabled=${busy}
            ?disabled=${action.ready?.(values()) === false}
          >
            ${title}
          </button>`;
    render(
      html`<form @submit=${submit}>
        <h2>${title} <span>${subject}</span></h2>
        <div class="fields">${repeat(shown(), field => field.name, edit)}</div>
        <div class="effect">${action.effect(values())}</div>
        ${command(action.calls(values(), files))} ${failure ? failed(failure, need) : nothing}
        <div class="tools">
          ${steps && html`<label class="progress"><progress max=${steps.total} value=${steps.done}></progress>${t('stepOf', steps.done + 1, steps.total)}</label>`}${choices}
        </div>
      </form>`,
      dialog,
    );
  }
  dialog.addEventListener('draw', draw);
  draw();
  redraw();
}

/** @param {Field} field */
const initialValue = ({value, type, options}) =>
  String(value ?? (type === 'checkbox' ? false : (options?.[0]?.[0] ?? '')));

/** @param {Field} field */
const isTyped = ({type, options}) => !options && type !== 'checkbox' && type !== 'file';

/**
 * Stops at the first failure.
 * @param {Action} action @param {unknown} expected @param {Call | Call[]} calls
 * @param {(done: number, total: number) => void} [progressed]
 */
async function sendAll({guard}, expected, calls, progressed) {
  let result = (await guard?.read()) ?? {};
  if (!result.failure && JSON.stringify(result.data) !== JSON.stringify(expected))
    result = {failure: {status: 409, message: t('conflict')}};
  const results = [];
  const all = [calls].flat();
  for (const call of all) {
    if (result.failure) break;
    progressed?.(results.length, all.length);
    result = await send(call);
    results.push(result);
  }
  return {result, results};
}

/** @param {Action} action @param {Values} values @param {Result<unknown>} result @param {unknown} report */
async function announceDone(action, values, {data, unreachable}, report) {
  const {title, subject = '', undo, need} = action;
  const after = await action.guard?.read();
  /** @type {unknown} */
  const revert =
    undo &&
    button(t('undo'), async () => {
      announce(undefined);
      const {data: undone, failure} = (await sendAll(action, after?.data, await undo(values))).result;
      announce(
        failure ? [failed(failure, need), revert] : (unhealed(undone) ?? t('undone')),
        !failure && !unhealed(undone),
      );
      refresh();
    });
  announce(
    html`<span
        >${unhealed(data) ?? report ?? t('done', title, subject)}
        ${unreachable && t('unreachable', unreachable.join(', '))}</span
      >${revert}`,
    !unreachable && !unhealed(data),
  );
}

/** A way back says if it may not have reached an application. @param {any} data */
const unhealed = data => (data?.warning ? t('perhapsNotHealed', data.warning) : undefined);

/** @param {Field} field @param {string} value @param {(event: Event) => void} changed */
function input(field, value, changed) {
  const hint = field.hint && `${field.name}-hint`;
  return html`<div class="field ${field.type ?? ''}">
    <label @input=${changed}>${field.label}${control(field, value, hint ?? nothing)}</label>
    ${hint && html`<small id=${hint}>${field.hint}</small>`}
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
