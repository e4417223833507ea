// The names of clients. The server infers one for a client that declares none.
import {html} from '../lit.js';
import {t} from '../text.js';

/** @typedef {{application: string, inferredApplication?: string}} Named */

/** Empty if the client has no name. @param {Named} client */
export const nameOf = ({application, inferredApplication}) =>
  inferredApplication ?? (application === 'unknown' ? '' : application);

/** For a table, where the address stands in for a missing name. @param {Named & {ip: string}} client */
export const nameCell = client =>
  html`<span title=${client.inferredApplication ? t('inferredName') : nameOf(client) ? '' : t('noName')}
    >${nameOf(client) || client.ip}</span
  >`;
