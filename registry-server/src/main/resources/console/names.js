// The server's rules for names, so that a form can tell a mistake while it is typed. Each is named like its error.
import {joined} from './errors.js';
import {t, term} from './text.js';

/** What Java counts as white space or a control character. */
const BLANK = String.raw`\p{Cc} \u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000`;

/** @param {number} max @param {RegExp} pattern */
const upTo = (max, pattern) => (/** @type {string} */ name) => name.length <= max && pattern.test(name);

const RULES = {
  'namespace-id': upTo(64, /^[\w-]+$/),
  'namespace-name': upTo(256, /^[^@#$%^&*]+$/),
  'service-name': upTo(512, new RegExp(`^(?!@|.*@@)[^${BLANK}\\u4e00-\\u9fa5]+$`, 'u')),
  'group-name': upTo(128, /^[\w:.-]+$/),
  'cluster-name': upTo(64, /^[A-Za-z\d-]+$/),
  'data-id': upTo(256, /^(?!\.\.?$)[\w:.-]+$/),
  'gray-name': upTo(128, /^[\p{L}\p{Nd}_:.-]+$/u),
  'zone-name': upTo(64, /^[A-Za-z\d][\w:.-]*$/),
  'account-name': upTo(64, new RegExp(`^[^${BLANK}"\\\\]+$`, 'u')),
  'token-name': upTo(64, /^[\p{L}\p{N}._ -]+$/u),
  port: (/** @type {string} */ port) => /^\d{1,10}$/.test(port) && Number(port) <= 65_535,
  host: (/** @type {string} */ host) =>
    upTo(128, /^[\w.-]+$/)(host) ||
    URL.canParse(`http://[${host.replace(/^\[(.*)\]$/, '$1').replace(/%[\w.~-]+$/, '')}]`),
};

/** @typedef {keyof typeof RULES | `${keyof typeof RULES}*`} Rule With a star, that of a pattern of such names. */

/** A field that is named like one of these parameters has its rule. @type {Record<string, Rule>} */
const PARAMETERS = {
  namespaceId: 'namespace-id',
  serviceName: 'service-name',
  groupName: 'group-name',
  clusterName: 'cluster-name',
  dataId: 'data-id',
  grayName: 'gray-name',
  username: 'account-name',
  role: 'account-name',
  ip: 'host',
  port: 'port',
};

/**
 * Returns the sentence about a typed value that the server would refuse, or nothing. An empty one is left to `required`.
 * @param {{name: string, rule?: Rule, optional?: boolean}} field
 */
export function mistake({name, rule = PARAMETERS[name], optional}, value = '') {
  if (!rule || !value) return '';
  if (!value.trim()) return optional ? '' : t('onlyBlanks');
  const plain = /** @type {keyof typeof RULES} */ (rule.replace('*', ''));
  const isPattern = plain !== rule;
  const example = isPattern ? value.replaceAll('*', 'x') : value;
  return RULES[plain](example.trim()) ? '' : joined([term('error', plain), isPattern && t('starHint')]);
}
