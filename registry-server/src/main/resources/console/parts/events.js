// The table of history entries. Their causes and details are recorded as terse English, which this puts into words.
/** @import {History, HistoryEvent} from '../types.js' */
import {html, nothing} from '../lit.js';
import {namespaceName} from '../namespaces.js';
import {administers, mayOpen} from '../rights.js';
import {link} from '../route.js';
import {session} from '../session.js';
import {percent, t, term, time} from '../text.js';
import {addressLink, badge, memberName, placeOf, serviceLink, table, textLink} from '../ui.js';
import {callName, clientName, denialCause, instanceCause, kindOf} from './calls.js';

/** @type {Record<string, import('../ui.js').Tone>} */
const TONES = {
  came: 'good',
  gone: 'bad',
  'let-go': 'bad',
  refused: 'bad',
  held: 'warn',
  drained: 'warn',
  operated: 'info',
  dropped: 'warn',
};

/** Covers a heartbeat timeout or an owner lease between a cause and its effect. */
const NEARBY_MILLIS = 70_000;
const UNCERTAIN = /^outcome unknown: \w+ /;
const ENTRY = /^([^ =]+?)@@([^ ]+?)@@(\S+) ?/;
/** The server quotes a value that looks like several parameters. */
const PARAMETERS = /\w+="(?:\\.|[^"\\])*"(?= |$)|\S.*?(?= \w+=|$)/gs;
/** These parameters have a column. */
const IN_COLUMNS = [
  'namespaceId',
  'customNamespaceId',
  'namespace',
  'groupName',
  'serviceName',
  'ip',
  'port',
  'username',
  'network',
  'zone',
  'change',
];

/** Only administrators may see all callers. */
export const audit = () => (session.user && administers()) || undefined;

/** @param {History} history */
export function eventTable({entries, next}, brief = false) {
  return table(
    entries,
    [
      {
        title: t('time'),
        cell: ({event, members}) => html`<time title="${t('seenBy')} ${names(members)}">${time(event.atMillis)}</time>`,
      },
      {
        title: t('event'),
        cell: ({event, generated}) => kindBadge(event, generated),
      },
      {title: t('concerns'), cell: ({event, members}) => subject(event, members)},
      entries.some(({event}) => event.ip) && {title: t('address'), cell: ({event}) => addressLink(event)},
      {title: t('cause'), cell: ({event, denial}) => [cause(event, denial), brief ? nothing : details(event)]},
      Boolean(audit() ?? entries.some(({event}) => event.user)) && {
        title: t('by'),
        cell: ({event}) => (brief ? (event.user ?? event.address) : caller(event)),
      },
      !brief && {title: t('related'), kind: 'links', cell: ({event}) => related(event)},
    ],
    {empty: t(next ? 'noneYet' : 'noRows')},
  );
}

/** A call that has failed may still take effect. @param {HistoryEvent} event @param {unknown} generated */
function kindBadge({kind, detail = ''}, generated) {
  if (UNCERTAIN.test(detail)) return badge('warn', t('outcomeUnknown'));
  return generated ? badge('plain', t('generated')) : badge(TONES[kind] ?? 'plain', term('kind', kind));
}

/** @param {string[]} members */
const names = members => members.map(memberName).join(', ');

/** Takes a detail apart. @param {HistoryEvent} event */
function parse({kind, detail = ''}) {
  const text = kind === 'refused' ? '' : detail.replace(UNCERTAIN, '');
  const [key = '', namespaceId = '', groupName = '', dataId] = ENTRY.exec(text) ?? [];
  const rest = text.slice(key.length);
  const parts = kind === 'changed' ? rest.split(/, (?=\w+: )/) : (rest.match(PARAMETERS) ?? []);
  /** @type {Record<string, string | undefined>} */
  const values = Object.fromEntries(
    parts.filter(Boolean).map(part => {
      const [, name = part, quoted, plain = ''] = /^(\w+)(?:=|: )(?:"(.*)"|(.*))$/s.exec(part) ?? [];
      return [name, quoted?.replace(/\\(.)/g, '$1') ?? plain];
    }),
  );
  return {entry: dataId && {namespaceId, groupName, dataId}, values};
}

/** @param {HistoryEvent} event @param {string[]} members */
function subject(event, members) {
  const {entry, values} = parse(event);
  const namespaceId = values.customNamespaceId ?? values.namespaceId ?? values.namespace;
  if (event.service) return serviceLink(event.service);
  if (event.resource) return denied(event.resource);
  if (entry) return [textLink(entry.dataId, link('entry', entry)), placeOf(entry)];
  const topic = event.kind === 'operated' ? kindOf(event.cause ?? '').split('.')[1] : undefined;
  const ofMember = ['started', 'stopped', 'dropped'].includes(event.kind) ? names(members) : undefined;
  const named = /** @type {const} */ ([
    ['namespace', namespaceId && knownName(namespaceId, values.namespaceName)],
    ['param.network', values.network && textLink(values.network, link('address', {ip: values.network}))],
    ['zone', topic === 'zone' ? values.name : values.zone],
    ['member', topic === 'member' ? (values.address ?? values.id) : ofMember],
    ['user', values.username],
    ['role', values.role],
  ]).find(([, name]) => name);
  return named ? html`${named[1]}<small>${t(named[0])}</small>` : nothing;
}

/** A deleted namespace has only the name that was recorded. @param {string} id */
const knownName = (id, recorded = id) => (namespaceName(id) === id ? recorded : namespaceName(id));

/** Names an entry as elsewhere, and anything wider as its permission. @param {string} resource */
function denied(resource) {
  const [, namespaceId = '', groupName = '', dataId] = /^([^:*]+):([^*]+?):config\/([^*]+)$/.exec(resource) ?? [];
  const entry = dataId && {namespaceId, groupName, dataId};
  return entry ? [textLink(entry.dataId, link('entry', entry)), placeOf(entry)] : html`<code>${resource}</code>`;
}

/** @param {HistoryEvent} event @param {string} [denial] */
function cause(event, denial) {
  const {kind, cause = '', count, clientId = ''} = event;
  const run = /^incarnation (\d+)$/.exec(cause)?.[1];
  let text = kind === 'operated' ? callName(cause, parse(event).values) : instanceCause(event);
  if (kind === 'refused') text = denialCause(denial, cause);
  if (run) text = kind === 'stopped' ? t('orderlyStop') : run === '1' ? t('firstStart') : t('restart', Number(run) - 1);
  // The id of a member's imports; that of an HTTP client has a #.
  if (/^[^#]+_mirror_\w+$/.test(clientId)) text = `${text} (${t('mirror')})`;
  return html`<span title=${kind === 'operated' || kind === 'refused' ? cause : nothing}
    >${text}${count ? ` ×${count}` : ''}</span
  >`;
}

/** @param {HistoryEvent} event */
function details(event) {
  const {kind, detail = ''} = event;
  if (kind === 'refused') return html`<small title=${detail}>${callName(detail)}</small>`;
  if (detail.startsWith('still listed: ')) return html`<small>${t('stillListed')}</small>`;
  const hidden =
    kind.startsWith('drain') || /\/member$/.test(event.cause ?? '') ? [...IN_COLUMNS, 'id', 'address'] : IN_COLUMNS;
  const {values} = parse(event);
  /** @param {string} name */
  const label = name => term(values.grayName ? 'rule' : 'param', name, term('param', name));
  const shown = Object.entries(values)
    .filter(([name]) => !hidden.includes(name))
    .map(([name, value = '']) => [label(name), spell(name, value)].filter(Boolean).join(': '));
  return html`<small>${shown.join(' · ')}</small>`;
}

/** @param {string} name @param {string} value */
function spell(name, value) {
  if (name.endsWith('Millis')) return value === '0' ? t('never') : time(Number(value));
  if (name === 'checkType' || name === 'type') return term('checker', value);
  if (name === 'protectThreshold') return Number(value) < 0 ? t('off') : `${percent(Number(value))}%`;
  if (name === 'clientId') return clientName(value);
  if (name === 'namespaces') return value.split(',').map(namespaceName).join(', ');
  if (name === 'scope' || name === 'action') return term(name, value);
  if (
    !['healthy', 'enabled', 'ephemeral', 'weight', 'ports', 'readOnly', 'nearby', 'useInstancePort4Check'].includes(
      name,
    )
  )
    return value;
  return value
    .split(' to ')
    .map(each => term('value', each))
    .join(' → ');
}

/** @param {HistoryEvent} event */
const caller = ({user, address}) =>
  user || address ? html`${user}<small class="address">${address}</small>` : nothing;

/** @param {HistoryEvent} event */
function related({service, ip, atMillis}) {
  const period = {fromMillis: atMillis - NEARBY_MILLIS, toMillis: atMillis + NEARBY_MILLIS};
  const wide = link('history', {...(ip ? {ip} : service), ...period});
  const nearby = mayOpen(wide) ? wide : link('history', {...service, ...period});
  return html`${service && html`<a href=${link('history', {...service, atMillis: atMillis - 1})}>${t('justBefore')}</a>`}
    <a href=${nearby}>${t('nearby')}</a>`;
}
