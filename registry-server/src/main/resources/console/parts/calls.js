// Plain words for the calls in the audit log, which records "METHOD path" or the type of a gRPC request, and for the
// errors that they were denied with.
import {detail} from '../errors.js';
import {t, term, terms} from '../text.js';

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

const SEGMENTS = TOPICS.flatMap(([topic = '', ...segments]) =>
  (segments.length ? segments : [topic]).map(segment => ({topic, segment, test: new RegExp(`/${segment}s?\\b`)})),
);
const SYNONYMS_MAX = 100;

/** @type {Record<string, string>} */
const REQUESTS = {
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

/** Returns an unknown call as it is. @param {string} call @param {boolean} [gray] Whether it has named a gray release. */
export function callName(call, gray) {
  const kind = REQUESTS[call] ?? classify(call);
  const [method = '', topic = ''] = ((gray && GRAY[kind]) || kind.replace('POST.gray', 'PUT.gray')).split('.');
  const [verb, noun] = [term('verb', method, ''), term('topic', topic, '')];
  return term('call', `${method}.${topic}`, verb && noun ? t('verbAndNoun', verb, noun) : call);
}

/** @param {string} [kind] As the server names it. @param {string} [error] What the caller was told. */
export const denialCause = (kind, error) => term('denial', kind, '') || detail(error);

/** A connection has no heartbeats: it times out if its client was asked to move. @param {{cause?: string, clientId?: string}} event */
export const instanceCause = ({cause, clientId = '#'}) =>
  cause === 'silence' && !clientId.includes('#') ? t('notMoved') : term('cause', cause);

/** @param {string} call */
function classify(call) {
  const [method, path = ''] = call.split(' ');
  return `${method}.${SEGMENTS.find(({test}) => test.test(path))?.topic}`;
}

/** Tells the server which recorded texts the words of a search stand for, since it knows no translation. */
export function synonyms(search = '') {
  const calls = ['POST', 'PUT', 'DELETE', 'GET'].flatMap(method =>
    SEGMENTS.map(({segment}) => `${method} */${segment}`),
  );
  const labels = [
    ...terms('kind').map(([kind, label]) => [`${kind}|*`, label]),
    ...terms('cause').map(([cause, label]) => [`*|${cause}*`, label]),
    ...terms('param').map(([name, label]) => [`*|*|*${name}*`, label]),
    ['started|*', `${t('firstStart')} ${t('restart')}`],
    ['stopped|*', t('orderlyStop')],
    ...[...Object.keys(REQUESTS), ...calls].map(call => [`*|${call}*`, callName(call)]),
  ];
  /** A few Latin letters occur in too many words. @param {string} label @param {string} word */
  const has = (label, word) => (/^\w{1,3}$/.test(word) ? label.split(/\W/) : label).includes(word);
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  return words
    .flatMap(word =>
      labels
        .filter(([, label = '']) => has(label.toLowerCase(), word))
        .slice(0, SYNONYMS_MAX / words.length)
        .map(([pattern]) => `${word} ${pattern}`),
    )
    .join('\n');
}
