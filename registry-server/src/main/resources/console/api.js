// Calls of the public API. Paths are relative to /nacos/v3/.
/** @import {Call, Failure, Params, Responses, Result} from './types.js' */
import {query} from './route.js';
import {session, setUser} from './session.js';
import {t} from './text.js';

const CONFLICT = 20005;
const TIMEOUT_MILLIS = 60_000;

/** @returns {Record<string, string>} */
export function credentials() {
  return session.user ? {Authorization: `Bearer ${session.user.accessToken}`} : {};
}

/** @param {Failure} failure */
export function lacksPermission({status, message}) {
  return status === 403 && message.includes('authorization failed');
}

/** Whether the token is missing or no longer valid. @param {Failure} failure */
export function lacksLogin(failure) {
  return failure.status === 403 && !lacksPermission(failure) && /token|signature|user not found/i.test(failure.message);
}

/**
 * Unwraps a response, and ends a session that the server no longer accepts.
 * @param {number} status @param {any} body @returns {Result<any>}
 */
export function unwrap(status, body) {
  if (status === 200 && !body.code) return {data: body.code === 0 ? body.data : body, unreachable: body.unreachable};
  const failure = {status, message: body.code === CONFLICT ? t('conflict') : String(body.data ?? body.message ?? body)};
  if (session.user && lacksLogin(failure)) setUser(null, true);
  return {failure};
}

/** @param {Response} response */
export async function read(response) {
  const json = response.headers.get('Content-Type')?.includes('json');
  return unwrap(response.status, await (json ? response.json() : response.text()));
}

/** @param {Call} call @returns {Promise<Result<any>>} Never rejects. */
export async function send({method, path, params}) {
  const options = {method, headers: credentials(), signal: AbortSignal.timeout(TIMEOUT_MILLIS)};
  try {
    return await read(
      await (hasBody(method)
        ? fetch(`v3/${path}`, {...options, body: query(params)})
        : fetch(`v3/${path}?${query(params)}`, options)),
    );
  } catch (error) {
    return {failure: {status: 0, message: String(error)}};
  }
}

/**
 * @template {keyof Responses} P
 * @param {P} path @param {Params} [params] @returns {Promise<Result<Responses[P]>>}
 */
export function get(path, params = {}) {
  return send({method: 'GET', path, params});
}

/** Returns the call as a shell command, without passwords. @param {Call} call */
export function curl({method, path, params}) {
  const user = session.user ? ` -u ${quote(session.user.username)}` : '';
  const fields = [...query(params)].map(([name, value]) => {
    const field = name === 'content' ? 'content@FILE' : `${name}=${/password/i.test(name) ? 'PASSWORD' : value}`;
    return /^[\w=.:-]+$/.test(field) ? `-d ${field}` : `--data-urlencode ${quote(field)}`;
  });
  return [`curl${user} -X ${method} ${quote(new URL(`v3/${path}`, location.href).href)}`, ...fields].join(' ');
}

/** @param {string} method */
function hasBody(method) {
  return method === 'POST' || method === 'PUT';
}

/** @param {string} text */
function quote(text) {
  return /^[\w@=.:/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
