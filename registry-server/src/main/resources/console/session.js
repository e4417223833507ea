// The login. Open tabs pass its token to each other, but only the tabs store it, so it goes with the last of them.
// There is no cookie, so other sites cannot act with it.
import {redraw} from './route.js';

/** @typedef {{accessToken: string, username: string, globalAdmin: boolean, endsAt: number}} User */

const KEY = 'registry.session';
/** Names the current login by its end. A tab that slept through a logout, or is restored later, learns of it here. */
const CURRENT = 'registry.login';
const ASK = 'ask';

const tabs = new BroadcastChannel(KEY);

/** @type {{user: User | null, expired: boolean}} */
export const session = {user: null, expired: false};

/** Logs all tabs in or out. @param {User | null} user */
export function setUser(user, expired = false) {
  localStorage.setItem(CURRENT, String(user?.endsAt));
  tabs.postMessage({user, expired});
  adopt({user, expired});
}

/** @param {typeof session} state */
function adopt({user, expired}) {
  if (user?.accessToken === session.user?.accessToken && user?.endsAt === session.user?.endsAt) return;
  Object.assign(session, {user, expired});
  sessionStorage.setItem(KEY, JSON.stringify(user));
  dispatchEvent(new Event('session'));
  redraw();
}

function checkEnd() {
  if (session.user && Date.now() >= session.user.endsAt) adopt({user: null, expired: true});
}

/** @type {User | null} */
const stored = JSON.parse(sessionStorage.getItem(KEY) ?? 'null');
if (stored && String(stored.endsAt) === localStorage.getItem(CURRENT)) session.user = stored;
else sessionStorage.removeItem(KEY);
checkEnd();

tabs.onmessage = ({data}) => {
  if (data !== ASK) adopt(data);
  else if (session.user) tabs.postMessage(session);
};
if (!session.user) tabs.postMessage(ASK);
// A single long timer would not count the time that the computer sleeps.
setInterval(checkEnd, 1000);
