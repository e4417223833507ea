// The problems of the cluster, one row each.
/** @import {Problem} from '../types.js' */
import {detail, folds, joined, quoted} from '../errors.js';
import {html, nothing, repeat} from '../lit.js';
import {namespaceName} from '../namespaces.js';
import {link} from '../route.js';
import {t, term, time} from '../text.js';
import {ago, icon, linkButton} from '../ui.js';
import {callName} from './calls.js';

/** @type {Record<string, [import('../ui.js').Tone, import('../icons.js').IconName]>} */
const LOOKS = {critical: ['bad', 'critical'], warning: ['warn', 'warning']};

/** @param {Problem} problem @returns {(typeof LOOKS)[string]} */
export const lookOf = ({severity}) => LOOKS[severity] ?? ['info', 'info'];

/** @param {Problem[]} problems */
export const problemList = problems =>
  html`<ul class="problems">
    ${repeat(problems, ({kind, subject, reason}) => `${kind} ${subject} ${reason}`, row)}
  </ul>`;

/** @param {Problem} problem */
function row(problem) {
  const [tone, picture] = lookOf(problem);
  const {text, advice, lang, cause} = sentences(problem);
  return html`<li class=${tone}>
    <span class="badge">${icon(picture)} ${term('severity', problem.severity)}</span>
    <details>
      <summary>
        <strong>${term('problem', problem.kind, t('problem.other'))}</strong>
        <span lang=${lang}>${text}</span> ${icon('next')}
      </summary>
      <p><strong>${t('advice')}</strong> <span lang=${lang}>${advice}</span></p>
      ${cause && html`<p>${folds() ? detail(cause) : html`<small>${quoted(cause)}</small>`}</p>`}
    </details>
    ${problem.sinceMillis ? ago(problem.sinceMillis) : nothing} ${linkButton(t('show'), target(problem))}
  </li>`;
}

/** A member of another version may report a problem that has only its English sentences. @param {Problem} problem */
function sentences({kind, reason, subject, text, advice, values = {}}) {
  if (!term('text', reason, '')) return {text, advice, lang: 'en'};
  const {namespaceId = '', groupName, serviceName, action = '', addresses = '', cause, endsMillis, omitted} = values;
  const place = [namespaceId !== 'public' && namespaceName(namespaceId), groupName !== 'DEFAULT_GROUP' && groupName]
    .filter(Boolean)
    .join(' / ');
  const client = values.clientName && t('clientAt', values.clientName, values.clientAddress ?? '');
  const denial = term('denial', values.denial, '');
  /** @type {Record<string, string | undefined>} */
  const words = {
    ...values,
    subject: reason === 'subscriber-behind' && client ? client : subject,
    subscriber: client ?? values.subscriber,
    settings: term('limitSettings', values.limitSource, values.settings),
    service: place ? `${serviceName} (${place})` : serviceName,
    addresses: Number(values.count) > addresses.split(', ').length ? t('andOthers', addresses) : addresses,
    action: callName(action),
    cause: denial || (folds() ? t('seeServersWords') : quoted(cause)),
    endsMillis: time(Number(endsMillis)),
  };
  /** @param {string} family */
  const fill = (family, key = reason) => term(family, key).replace(/\{(\w+)\}/g, (_, name) => words[name] ?? '');
  const parts = [
    fill('text'),
    values.holderKind && fill('holder', values.holderKind),
    values.resource && t('deniedResource', values.resource),
    values.inferredApplication && t('clientRegisters', values.inferredApplication),
    values.application && t('callerIs', values.application),
    values.user && t('userIs', values.user),
    omitted && t('moreOfKind', Number(omitted)),
  ];
  const steps = [values.holderLarge && t('holder.advice'), fill('advice')];
  const told = denial || (kind === 'refused' && !folds());
  return {text: joined(parts), advice: joined(steps), lang: nothing, cause: told ? '' : cause};
}

/** @param {Problem} problem */
function target({kind, subject, values = {}}) {
  const [namespaceId, groupName, serviceName] = subject.split('@@');
  if (kind === 'subscriber-behind') return link('consumers', {behind: true, namespaceId: ''});
  if (kind.startsWith('mirror-'))
    return link('mirror', {namespaceId: serviceName ? namespaceId : '', search: serviceName});
  if (kind === 'gray-release' || kind.startsWith('config-'))
    return link('entry', {namespaceId: values.namespaceId, groupName: values.groupName, dataId: values.dataId});
  if (kind === 'dns-clash') return link('services', {namespaceId: ''});
  if (kind === 'login-source') return link('access', {tab: 'sources'});
  if (kind === 'refused') return link('access');
  return serviceName ? link('service', {namespaceId, groupName, serviceName}) : link('cluster');
}
