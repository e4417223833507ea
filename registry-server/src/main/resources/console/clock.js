// The server's time. The browser's clock may be minutes off, and only measures how long ago the server has told it.
let told = 0;
let offset = 0;

/** Call as soon as a response has brought the time. @param {number} [millis] */
export function setClock(millis = told) {
  if (millis !== told) offset = millis - Date.now();
  told = millis;
}

/** Lags by the travel of one response, so it is never in the server's future. */
export const serverNow = () => Date.now() + offset;
