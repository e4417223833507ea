// The token lives in this tab's storage. There is no cookie, so other sites cannot act with it.
import {redraw} from './route.js';

/** @typedef {{accessToken: string, username: string, globalAdmin: boolean, endsAt: number}} User */

const KEY = 'registry.session';

/** @type {{user: User | null, expired: boolean}} */
export const session = {user: JSON.parse(sessionStorage.getItem(KEY) ?? 'null'), expired: false};

/** @param {User | null} user */
export function setUser(user, expired = false) {
  Object.assign(session, {user, expired});
  sessionStorage.setItem(KEY, JSON.stringify(user));
  dispatchEvent(new Event('session'));
  redraw();
}

// A single long timer would not count the time that the computer sleeps.
setInterval(() => {
  if (session.user && Date.now() >= session.user.endsAt) setUser(null, true);
}, 1000);
