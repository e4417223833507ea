// The message about the last action, which stays while the user goes to other screens.
import {html, nothing} from './lit.js';
import {redraw} from './route.js';
import {t} from './text.js';
import {button} from './ui.js';

const SUCCESS_SHOWN_MILLIS = 12_000;

/** @type {(() => unknown) | undefined} */
let message;
let fading = 0;

/** The outcome of the last action. A failure stays until it is dismissed. */
export function outcome() {
  return html`<div class="outcome" role="status">
    ${message ? html`<div class="toast">${message()}${button(t('close'), () => announce(undefined))}</div>` : nothing}
  </div>`;
}

/** @param {(() => unknown) | undefined} content A function, as the language may change. */
export function announce(content, fades = false) {
  message = content;
  clearTimeout(fading);
  if (fades) fading = setTimeout(fade, SUCCESS_SHOWN_MILLIS);
  redraw();
}

/** Waits while the user is in another tab, or about to use the message's buttons. */
function fade() {
  const toast = document.querySelector('.toast');
  if (document.hidden || toast?.matches(':hover, :focus-within')) return announce(message, true);
  toast?.animate({opacity: 0}, 400);
  fading = setTimeout(() => announce(undefined), 300);
}

addEventListener('handover', () => announce(undefined));
