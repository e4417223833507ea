// Calls of the public API. Paths are relative to /nacos/v3/.
/** @import {Call, Failure, Params, Responses, Result} from './types.js' */
import {readFault} from './errors.js';
import {query} from './route.js';
import {endSession, session} from './session.js';

/** For a response that names no fault, by its code or its status. @type {Record<number, string>} */
const KINDS = {
  20004: 'not-found',
  20005: 'conflict',
  403: 'forbidden',
  404: 'not-found',
  413: 'too-large',
  503: 'not-ready',
};
const TIMEOUT_MILLIS = 60_000;
/** Linux allows 128 KB for an argument. */
const ARGUMENT_CHARS_MAX = 100_000;

/**
 * The options of every request. A proxy may rewrite `Host`, use `Authorization`, or redirect to its own login. A
 * person can mend what the server would otherwise store with a warning.
 * @returns {RequestInit}
 */
export function requestOptions() {
  const token = session.user && {accessToken: session.user.accessToken};
  return {headers: {'Registry-Page-Host': location.host, Prefer: 'handling=strict', ...token}, redirect: 'manual'};
}

/** Whether a proxy has sent an error or a page in place of the server. @param {Response} response */
export function isFromProxy({ok, headers}) {
  return !headers.has('Registry-Process') && (!ok || Boolean(headers.get('Content-Type')?.includes('html')));
}

/** @param {Failure} failure */
export const lacksPermission = ({kind}) => kind === 'lacks-permission' || kind === 'not-allowed';

/** Whether the token is missing or no longer valid. @param {Failure} failure */
export const lacksLogin = ({kind}) => kind === 'login-needed';

/**
 * Unwraps a response, and ends a session that the server no longer accepts.
 * @param {number} status @param {any} body @param {string | null} [fault] @returns {Result<any>}
 */
export function unwrap(status, body, fault) {
  if (status === 200 && !body.code)
    return {
      data: body.code === 0 ? body.data : body,
      unreachable: body.unreachable,
      remaining: body.remaining,
      fault: fault ?? undefined,
    };
  const message = [body.data, body.message, body].find(each => typeof each === 'string');
  const failure = {
    status,
    code: body.code,
    message,
    ...readFault(fault ?? KINDS[body.code] ?? KINDS[status] ?? 'other'),
  };
  if (lacksLogin(failure)) endSession(true);
  return {failure};
}

/** @param {Response} response @returns {Promise<Result<any>>} */
export async function read(response) {
  if (isFromProxy(response)) {
    const login = response.status < 400 || response.status === 401;
    // Its status must not pass for the server's: a 404 would mean that an entry is absent.
    return {
      failure: {status: 0, kind: login ? 'proxy-login' : 'proxy-error', values: {status: String(response.status)}},
    };
  }
  const json = response.headers.get('Content-Type')?.includes('json');
  return unwrap(
    response.status,
    await (json ? response.json() : response.text()),
    response.headers.get('Registry-Fault'),
  );
}

/** @param {Call} call @returns {Promise<Result<any>>} Never rejects. */
export function send(call) {
  return call.saveAs ? download(call, call.saveAs) : request(call).then(read).catch(unanswered);
}

/** Saves the response as a file. @param {Call} call @param {string} fileName @returns {Promise<Result<any>>} Never rejects. */
export function download(call, fileName) {
  return request(call)
    .then(async response => {
      if (!response.ok || isFromProxy(response)) return read(response);
      const href = URL.createObjectURL(await response.blob());
      Object.assign(document.createElement('a'), {href, download: fileName}).click();
      setTimeout(() => URL.revokeObjectURL(href), TIMEOUT_MILLIS);
      return {data: fileName};
    })
    .catch(unanswered);
}

/** @param {unknown} error */
function unanswered(error) {
  console.info('call not answered', error);
  return {failure: {status: 0, kind: 'no-answer'}};
}

/** @param {Call} call */
function request(call) {
  const {method, path, params, file, json} = call;
  const options = {...requestOptions(), method, signal: AbortSignal.timeout(TIMEOUT_MILLIS)};
  if (isForm(call)) return fetch(`v3/${path}`, {...options, body: query(params)});
  let body;
  if (file) {
    body = new FormData();
    body.set('file', file);
  } else if (json !== undefined) {
    body = new Blob([JSON.stringify(json)], {type: 'application/json'});
  }
  return fetch(`v3/${path}?${query(params)}`, {...options, body});
}

/**
 * @template {keyof Responses} P
 * @param {P} path @param {Params} [params] @returns {Promise<Result<Responses[P]>>}
 */
export function get(path, params = {}) {
  return send({method: 'GET', path, params});
}

/** Returns the call as a shell command, without passwords. @param {Call} call */
export function curl(call) {
  const {method, path, params, file, json, saveAs} = call;
  const url = new URL(`v3/${path}`, location.href);
  const options = [];
  if (isForm(call)) options.push(...[...query(params)].map(formField));
  else url.search = query(params).toString();
  if (file) options.push(`-F ${quote(`file=@${/[,;"]/.test(file.name) ? JSON.stringify(file.name) : file.name}`)}`);
  // A text may hold secrets. Its placeholder is no JSON, so it cannot be stored by mistake.
  const body = JSON.stringify(json, (name, value) => (name === 'content' ? null : value))?.replaceAll(
    '"content":null',
    '"content":TEXT',
  );
  const piped = body?.length > ARGUMENT_CHARS_MAX;
  if (body) options.push(`-H 'Content-Type: application/json' -d ${piped ? '@-' : quote(body)}`);
  if (saveAs) options.push(`-o ${quote(saveAs)}`);
  const user = session.user ? ` -u ${quote(session.user.username)}` : '';
  return [`${piped ? `printf %s ${quote(body)} | ` : ''}curl${user} -X ${method} ${quote(url.href)}`, ...options].join(
    ' ',
  );
}

/** @param {[string, string]} parameter */
function formField([name, value]) {
  const field = name === 'content' ? 'content@FILE' : `${name}=${/password/i.test(name) ? 'PASSWORD' : value}`;
  return /^[\w=.:-]+$/.test(field) ? `-d ${field}` : `--data-urlencode ${quote(field)}`;
}

/** @param {Call} call */
function isForm({method, file, json}) {
  return method !== 'GET' && !file && json === undefined;
}

/** @param {string} text */
function quote(text) {
  return /^[\w@=.:/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
