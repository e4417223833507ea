/** @import {Failure} from '../types.js' */
import {send} from '../api.js';
import {sentence} from '../errors.js';
import {html, nothing} from '../lit.js';
import {once} from '../live.js';
import {here, redraw, route} from '../route.js';
import {session, startSession} from '../session.js';
import {t} from '../text.js';
import {button, heading, loaded} from '../ui.js';

/** Keeps the link that was open while the browser is at the OpenID provider. */
const RETURN = 'registry.return';

/** @type {Failure | undefined} */
let failure;
let byProvider = false;
let collecting = false;

addEventListener('session', () => (failure = undefined));

export function view() {
  if (route().params.login === 'oidc') {
    if (!collecting) void collect();
    return loaded({}, () => nothing);
  }
  const provider = once('../v1/auth/oidc/config').data?.loginUrl;
  return html`<form class="card login" @submit=${logIn}>
    ${heading(t('logIn'), t(provider ? 'ssoLead' : 'loginLead'))}
    ${provider ? button(t('ssoSignIn'), () => leaveFor(provider), 'primary') : nothing}
    <label>${t('user')}<input name="username" autocomplete="username" required /></label>
    <label>${t('password')}<input name="password" type="password" autocomplete="current-password" required /></label>
    ${failure ? html`<div class="notice bad" role="alert">${explain(failure)}</div>` : nothing}
    <button class=${provider ? '' : 'primary'}>${t('logIn')}</button>
  </form>`;
}

/** @param {Failure} failed */
const explain = failed => sentence(failed, text => (byProvider && failed.status ? t('ssoFailed', text) : text));

/** @param {string} url */
function leaveFor(url) {
  sessionStorage.setItem(RETURN, here({login: true}));
  if (dispatchEvent(new Event('beforesignin', {cancelable: true}))) return location.assign(url);
  // Unsaved edits live only in this page. Another tab signs in, passes the login on, and is closed.
  const other = open(url);
  addEventListener('session', () => session.user && other?.close(), {once: true});
}

async function collect() {
  collecting = byProvider = true;
  const result = await send({method: 'POST', path: '../v1/auth/oidc/session', params: {}});
  history.replaceState(null, '', sessionStorage.getItem(RETURN) ?? here({login: true}));
  sessionStorage.removeItem(RETURN);
  collecting = false;
  finish(result);
}

/** @param {Event} event */
async function logIn(event) {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
  const params = {username: String(form.get('username')).trim(), password: String(form.get('password'))};
  const result = await send({method: 'POST', path: 'auth/user/login', params});
  byProvider = false;
  finish(result);
}

/** @param {import('../types.js').Result<any>} result */
function finish(result) {
  failure = result.failure;
  if (failure) return redraw();
  history.replaceState(null, '', here({login: undefined}));
  startSession({...result.data, endsAt: Date.now() + result.data.tokenTtl * 1000});
}
