import {send} from '../api.js';
import {html, nothing} from '../lit.js';
import {here, redraw} from '../route.js';
import {setUser} from '../session.js';
import {t} from '../text.js';
import {heading} from '../ui.js';

let error = '';

export function view() {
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
  const {data, failure} = await send({method: 'POST', path: 'auth/user/login', params});
  if (failure) {
    error = {0: t('noAnswer'), 403: t('wrongLogin')}[failure.status] ?? failure.message;
    return redraw();
  }
  error = '';
  history.replaceState(null, '', here({login: undefined}));
  setUser({...data, endsAt: Date.now() + data.tokenTtl * 1000});
}
