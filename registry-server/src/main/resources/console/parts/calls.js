// Plain words for the calls in the audit log, which records "METHOD path" or the type of a gRPC request, and for the
// errors that they were denied with.
import {detail} from '../errors.js';
import {t, term} from '../text.js';

/**
 * What a path is about, in every version of the API, with the segments that tell it. The first match counts.
 * @type {string[][]} Without segments, the topic is its own.
 */
const TOPICS = [
  ...'login rollback rewind import clone syntax repair restore backup beat member drain hold override promote'
    .split(' ')
    .map(topic => [topic]),
  ['gray', 'config/gray', 'config/beta'],
  ['changes', 'config/changes'],
  ['zone', 'ns/zone'],
  ['traffic', 'ns/traffic'],
  ['token', 'auth/token'],
  ['user', 'auth/account'],
  ['definition', 'role/definition'],
  ...'switches log key permission role user namespace metadata listener'.split(' ').map(topic => [topic]),
  ['versions', 'cs/history'],
  ['config', 'cs'],
  ['history', 'history', 'flight'],
  ['report', 'access'],
  ['connections', 'loader'],
  ['trial', 'ns/check/trial'],
  ['check', 'ns/cluster', 'ns/service/cluster', 'ns/check'],
  ['health', 'ns/health'],
  ['instance', 'instance', 'address'],
  ['consumers', 'consumers', 'subscribers', 'explain', 'client'],
  ['service', 'ns', 'prometheus'],
  ['state', 'core', 'actuator', 'server'],
];

export const SEGMENTS = TOPICS.flatMap(([topic = '', ...segments]) =>
  (segments.length ? segments : [topic]).map(segment => ({topic, segment, test: new RegExp(`/${segment}s?\\b`)})),
);
export const BY_OPERATOR = 'change=remove';

/** @type {Record<string, string>} */
export const REQUESTS = {
  InstanceRequest: 'POST.instance',
  BatchInstanceRequest: 'POST.instance',
  PersistentInstanceRequest: 'POST.instance',
  instances: 'POST.instance',
  AwaitSubscribersRequest: 'GET.consumers',
  ServiceQueryRequest: 'GET.instance',
  ServiceListRequest: 'GET.service',
  SubscribeServiceRequest: 'POST.subscription',
  AvoidanceRequest: 'POST.subscription',
  NamingFuzzyWatchRequest: 'POST.subscription',
  subscription: 'POST.subscription',
  watch: 'POST.subscription',
  ConfigQueryRequest: 'GET.config',
  ConfigPublishRequest: 'POST.config',
  ConfigRemoveRequest: 'DELETE.config',
  ConfigBatchListenRequest: 'POST.listener',
  ConfigFuzzyWatchRequest: 'POST.listener',
  listener: 'POST.listener',
};

/** Nacos's calls for a beta or a tag are those for the entry. @type {Record<string, string>} */
const GRAY = {'POST.config': 'PUT.gray', 'DELETE.config': 'DELETE.gray'};

/** The buttons that share a call with others: their text, the call, and what its detail has. */
export const BUTTONS = /** @type {const} */ ([
  ['disable', '*/override', 'change', 'disable'],
  ['enable', '*/override', 'change', 'enable'],
  ['disable', 'PUT */instance', 'enabled', 'false'],
  ['markHealthy', '*/health/', 'healthy', 'true'],
  ['markUnhealthy', '*/health/', 'healthy', 'false'],
  ['versionAction.restore', '*/changes', 'change', 'restore'],
  ['versionAction.import', '*/changes', 'change', 'import'],
  ['versionAction.clone', '*/changes', 'change', 'clone'],
]);

/** Returns an unknown call as it is. @param {string} call @param {Record<string, string | undefined>} [values] Its detail. */
export function callName(call, values = {}) {
  const [button] =
    BUTTONS.find(([, pattern, name, value]) => values[name] === value && call.match(pattern.replace('*', '.*'))) ?? [];
  if (button) return t(button);
  const kind = kindOf(call);
  const [method = '', topic = ''] = (
    ((values.grayName ?? values.tag) && GRAY[kind]) ||
    kind.replace('POST.gray', 'PUT.gray')
  ).split('.');
  const [verb, noun] = [term('verb', method, ''), term('topic', topic, '')];
  return term('call', `${method}.${topic}`, verb && noun ? t('verbAndNoun', verb, noun) : call);
}

/** @param {string} [kind] As the server names it. @param {string} [error] What the caller was told. */
export const denialCause = (kind, error) => term('denial', kind, '') || detail(error);

/** @param {{cause?: string, clientId?: string, detail?: string}} event */
export function instanceCause({cause, clientId = '#', detail}) {
  if (detail === BY_OPERATOR) return t('cause.operator');
  // A connection has no heartbeats: it times out if its client was asked to move.
  return cause === 'silence' && !clientId.includes('#') ? t('notMoved') : term('cause', cause);
}

/** The id of a client without a connection is its address and whether it is ephemeral. @param {string} id */
export function clientName(id) {
  const [, address, ephemeral] = /^(.+)#(true|false)$/.exec(id) ?? [];
  return address ? `${address} (${term('client', ephemeral)})` : id;
}

/** Returns "METHOD.topic". @param {string} call */
export function kindOf(call) {
  const [method, path = ''] = call.split(' ');
  return REQUESTS[call] ?? `${method}.${SEGMENTS.find(({test}) => test.test(path))?.topic}`;
}
