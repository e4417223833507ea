// Every change goes through one dialog, which shows its effect and its curl command, and offers an undo afterwards.
/** @import {Call, Failure, Result} from './types.js' */
import {curl, lacksLogin, send} from './api.js';
import {html, nothing, render} from './lit.js';
import {refresh} from './live.js';
import {redraw} from './route.js';
import {session} from './session.js';
import {t} from './text.js';
import {button, failed, valueOf} from './ui.js';

/**
 * @typedef {Record<string, string | undefined>} Values
 * @typedef {{name: string, label: string, value?: string | number, type?: 'number' | 'password' | 'textarea',
 *   options?: [string, string][], optional?: boolean}} Field
 *
 * @typedef {object} Action
 * @property {string} title Also the label of the confirming button.
 * @property {string} [subject]
 * @property {string} need The permission, in words.
 * @property {Field[]} [fields]
 * @property {(values: Values) => unknown} effect
 * @property {(values: Values) => Call | Call[]} calls
 * @property {(values: Values) => Call | Call[] | Promise<Call>} [undo]
 * @property {{seen: unknown, read: () => Promise<Result<unknown>>}} [guard] The state that the change replaces. Neither
 *   it nor its undo is sent if that has changed. The check is a call of its own, so it misses simultaneous changes.
 * @property {boolean} [dangerous]
 */

/** @type {unknown} */
let message;

/** The outcome of the last action. It stays until it is dismissed. */
export function outcome() {
  return html`<div role="status">
    ${message ? html`<div class="toast">${message}${button(t('close'), () => announce(undefined))}</div>` : nothing}
  </div>`;
}

/** @param {unknown} content */
export function announce(content) {
  message = content;
  redraw();
}

/** Reopens the dialog that had to wait for a login. @type {(() => void) | undefined} */
let resume;

addEventListener('session', () => {
  if (session.user) {
    resume?.();
    resume = undefined;
  } else if (!session.expired) {
    announce(undefined);
  }
});
addEventListener('hashchange', () => document.querySelector('dialog')?.close());

/** @param {string} label */
export function openDialog(label) {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  dialog.ariaLabel = label;
  dialog.addEventListener('close', () => dialog.remove());
  // After the caller has rendered it, so that its first field gets the focus.
  queueMicrotask(() => dialog.showModal());
  return dialog;
}

/** @returns {Field} */
export function expiryField(value = '1800') {
  return {
    name: 'expiresAfterSeconds',
    label: t('expires'),
    value,
    options: [
      ['60', t('minutes', 1)],
      ['300', t('minutes', 5)],
      ['1800', t('minutes', 30)],
      ['14400', t('hours', 4)],
      ['86400', t('hours', 24)],
      ['', t('never')],
    ],
  };
}

/** @param {Action} action */
export function propose(action) {
  const {title, subject, fields = [], need} = action;
  const dialog = openDialog(title);
  /** @type {Values} */
  const values = Object.fromEntries(fields.map(field => [field.name, String(field.value ?? '')]));
  /** @type {Failure | undefined} */
  let failure;
  let busy = false;

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    if (busy) return;
    busy = true;
    draw();
    announce(undefined);
    const sent = {...values};
    const result = await sendAll(action, action.guard?.seen, action.calls(sent));
    failure = result.failure;
    busy = false;
    refresh();
    resume =
      failure && lacksLogin(failure)
        ? () => propose({...action, fields: fields.map(field => ({...field, value: values[field.name]}))})
        : undefined;
    if (failure) return dialog.open ? draw() : announce(failed(failure, need));
    dialog.close();
    await announceDone(action, sent, result);
  }

  /** @param {Field} field */
  const edit = field =>
    input(field, event => {
      values[field.name] = valueOf(event);
      draw();
    });

  function draw() {
    render(
      html`<form @submit=${submit}>
        <h2>${title} <span>${subject}</span></h2>
        <div class="fields">${fields.map(edit)}</div>
        <div class="effect">${action.effect(values)}</div>
        <pre>${[action.calls(values)].flat().map(curl).join('\n')}</pre>
        ${failure ? failed(failure, need) : nothing}
        <div class="tools">
          ${button(t('cancel'), () => {
            resume = undefined;
            dialog.close();
          })}<button class=${action.dangerous ? 'danger' : 'primary'} aria-disabled=${busy}>${title}</button>
        </div>
      </form>`,
      dialog,
    );
  }
  draw();
}

/** Stops at the first failure. @param {Action} action @param {unknown} expected @param {Call | Call[]} calls */
async function sendAll({guard}, expected, calls) {
  let result = (await guard?.read()) ?? {};
  if (!result.failure && JSON.stringify(result.data) !== JSON.stringify(expected))
    result = {failure: {status: 409, message: t('conflict')}};
  for (const call of [calls].flat()) {
    if (!result.failure) result = await send(call);
  }
  return result;
}

/** @param {Action} action @param {Values} values @param {Result<unknown>} result */
async function announceDone(action, values, {unreachable}) {
  const {title, subject = '', undo, need} = action;
  const after = await action.guard?.read();
  /** @type {unknown} */
  const revert =
    undo &&
    button(t('undo'), async () => {
      announce(undefined);
      const {failure} = await sendAll(action, after?.data, await undo(values));
      announce(failure ? [failed(failure, need), revert] : t('undone'));
      refresh();
    });
  announce(
    html`<span>${t('done', title, subject)} ${unreachable && t('unreachable', unreachable.join(', '))}</span>${revert}`,
  );
}

/** @param {Field} field @param {(event: Event) => void} changed */
function input({label, value = '', type, options, optional}, changed) {
  if (options) {
    return html`<label
      >${label}<select @input=${changed}>
        ${options.map(([each, text]) => html`<option value=${each} ?selected=${each === value}>${text}</option>`)}
      </select></label
    >`;
  }
  if (type === 'textarea') {
    return html`<label class="wide"
      >${label}<textarea rows="12" spellcheck="false" required .value=${value} @input=${changed}></textarea>
    </label>`;
  }
  return html`<label
    >${label}<input
      type=${type ?? 'text'}
      step="any"
      autocomplete=${type === 'password' ? 'new-password' : 'off'}
      value=${value}
      ?required=${!optional}
      @input=${changed}
  /></label>`;
}
