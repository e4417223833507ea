// The login. Open tabs pass its token to each other, but only the tabs store it, so it goes with the last of them.
// There is no cookie, so other sites cannot act with it.
import {redraw} from './route.js';

/** @typedef {{accessToken: string, username: string, globalAdmin: boolean, endsAt: number}} User */

const KEY = 'registry.session';
/**
 * Names the current login by its end, and is empty after a logout. It decides, and messages only carry the token,
 * because a tab may sleep through them or be restored later.
 */
const CURRENT = 'registry.login';
const ASK = 'ask';

const tabs = new BroadcastChannel(KEY);

/** @type {{user: User | null, expired: boolean}} */
export const session = {user: JSON.parse(sessionStorage.getItem(KEY) ?? 'null'), expired: false};

/** Whose work this tab holds. It outlasts an expired login; a logout or another user causes the event `handover`. */
let owner = session.user?.username;

/** Logs all tabs in. @param {User} user */
export function startSession(user) {
  localStorage.setItem(CURRENT, String(user.endsAt));
  adopt(user);
}

/** Logs all tabs out, unless they have a later login than this one. */
export function endSession(expired = false) {
  if (isCurrent(session.user)) localStorage.setItem(CURRENT, expired ? 'expired' : '');
  dropIfEnded();
}

/** @param {User | null} user */
function isCurrent(user) {
  return user !== null && Date.now() < user.endsAt && String(user.endsAt) === localStorage.getItem(CURRENT);
}

/** @param {User | null} user */
function adopt(user) {
  Object.assign(session, {user, expired: !user && Boolean(localStorage.getItem(CURRENT))});
  sessionStorage.setItem(KEY, JSON.stringify(user));
  if (!session.expired) {
    if (owner && owner !== user?.username) dispatchEvent(new Event('handover'));
    owner = user?.username;
  }
  dispatchEvent(new Event('session'));
  redraw();
}

function dropIfEnded() {
  if (!session.user || isCurrent(session.user)) return;
  adopt(null);
  tabs.postMessage(ASK);
}

function catchUp() {
  if (session.user) dropIfEnded();
  else tabs.postMessage(ASK);
}

tabs.onmessage = ({data}) => {
  if (data !== ASK && !isCurrent(session.user) && isCurrent(data)) adopt(data);
  if (data === ASK && isCurrent(session.user)) tabs.postMessage(session.user);
};
addEventListener('storage', catchUp);
document.addEventListener('visibilitychange', catchUp);
// A single long timer would not count the time that the computer sleeps.
setInterval(dropIfEnded, 1000);
catchUp();
