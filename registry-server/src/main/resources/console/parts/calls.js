// Plain words for the calls in the audit log, which records "METHOD path" or the type of a gRPC request, and for the
// errors that they were denied with.
import {t, term} from '../text.js';

/** What a path is about, in every version of the API. The first match counts. @type {[RegExp, string][]} */
const TOPICS = [
  [/\/(login|rollback|rewind|import|clone|syntax|repair|restore|backup|beat|member|drain|hold|override|promote)\b/, ''],
  [/\/config\/(gray|beta)\b/, 'gray'],
  [/\/config\/(changes)\b/, ''],
  [/\/ns\/(zone|traffic)\b/, ''],
  [/\/auth\/token/, 'token'],
  [/\/auth\/account/, 'user'],
  [/\/role\/definition/, 'definition'],
  [/\/(switches|log|key|permission|role|user|namespace|metadata|listener)s?\b/, ''],
  [/\/cs\/history/, 'versions'],
  [/\/cs\//, 'config'],
  [/\/(history|flight)\b/, 'history'],
  [/\/access\//, 'report'],
  [/\/loader\//, 'connections'],
  [/\/ns\/(service\/)?cluster/, 'check'],
  [/\/ns\/health/, 'health'],
  [/\/(instance|address)/, 'instance'],
  [/\/(consumers|subscribers|explain|client)\b/, 'consumers'],
  [/\/(ns|prometheus)\b/, 'service'],
  [/\/(core|actuator|server)\//, 'state'],
];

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
  const [method = '', topic = ''] = ((gray && GRAY[kind]) || kind).split('.');
  const [verb, noun] = [term('verb', method, ''), term('topic', topic, '')];
  return term('call', `${method}.${topic}`, verb && noun ? t('verbAndNoun', verb, noun) : call);
}

/**
 * The error opens with the words that Nacos clients look for, may go on with a sentence, and may end with advice to the
 * caller, which is left out.
 */
export function denialCause(error = '') {
  const cause = error.replace(/ \(expected[: ].*/s, '');
  const [, opening, sentence] = /^([a-z ]+!) (.+)/s.exec(cause) ?? [];
  return term('cause', cause, sentence ? `${term('cause', opening)}: ${sentence}` : cause);
}

/** A connection has no heartbeats: it times out if its client was asked to move. @param {{cause?: string, clientId?: string}} event */
export const instanceCause = ({cause, clientId = '#'}) =>
  cause === 'silence' && !clientId.includes('#') ? t('notMoved') : term('cause', cause);

/** @param {string} call */
function classify(call) {
  const [method, path = ''] = call.split(' ');
  const [pattern, topic] = TOPICS.find(([each]) => each.test(path)) ?? [];
  return `${method}.${topic || pattern?.exec(path)?.[1]}`;
}
