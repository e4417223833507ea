/** @import {Failure} from '../types.js' */
import {send} from '../api.js';
import {html, nothing} from '../lit.js';
import {here, redraw} from '../route.js';
import {startSession} from '../session.js';
import {t} from '../text.js';
import {heading} from '../ui.js';

/** @type {Failure | undefined} */
let failure;

addEventListener('session', () => (failure = undefined));

export function view() {
  const error = failure && ({0: t('noAnswer'), 403: t('wrongLogin')}[failure.status] ?? failure.message);
  return html`<form class="card login" @submit=${logIn}>
    ${heading(t('logIn'), t('loginLead'))}
    <label>${t('user')}<input name="username" autocomplete="username" required /></label>
    <label>${t('password')}<input name="password" type="password" autocomplete="current-password" required /></label>
    ${error ? html`<div class="notice bad" role="alert">${error}</div>` : nothing}
    <button class="primary">${t('logIn')}</button>
  </form>`;
}

/** @param {Event} event */
async function logIn(event) {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
  const params = {username: String(form.get('username')).trim(), password: String(form.get('password'))};
  const result = await send({method: 'POST', path: 'auth/user/login', params});
  failure = result.failure;
  if (failure) return redraw();
  history.replaceState(null, '', here({login: undefined}));
  startSession({...result.data, endsAt: Date.now() + result.data.tokenTtl * 1000});
}
