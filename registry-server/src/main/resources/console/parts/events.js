// The table of history entries.
/** @import {History, HistoryEvent} from '../types.js' */
import {html} from '../lit.js';
import {link} from '../route.js';
import {session} from '../session.js';
import {t, term, time} from '../text.js';
import {addressLink, badge, serviceLink, table} from '../ui.js';

/** @type {Record<string, import('../ui.js').Tone>} */
const TONES = {
  came: 'good',
  gone: 'bad',
  'let-go': 'bad',
  refused: 'bad',
  held: 'warn',
  drained: 'warn',
  operated: 'warn',
  dropped: 'warn',
};

/** Covers a heartbeat timeout or an owner lease between a cause and its effect. */
const NEARBY_MILLIS = 70_000;

/** Only the administrator may see callers. */
export const audit = () => session.user?.globalAdmin || undefined;

/** @param {History} history */
export function eventTable({entries, next}, brief = false) {
  return table(
    entries,
    [
      {
        title: t('time'),
        cell: ({event, members}) => html`<time>${time(event.atMillis)}</time>${brief ? '' : recorders(members)}`,
      },
      {title: t('event'), cell: ({event}) => badge(TONES[event.kind] ?? 'plain', term('kind', event.kind))},
      {title: t('service'), cell: ({event}) => event.service && serviceLink(event.service)},
      {title: t('address'), cell: ({event}) => addressLink(event)},
      {
        title: t('cause'),
        cell: ({event}) =>
          html`${term('cause', event.cause)}${event.count ? ` ×${event.count}` : ''}<small
              >${brief ? '' : event.detail}</small
            >`,
      },
      Boolean(audit()) && {title: t('by'), cell: ({event}) => caller(event)},
      !brief && {title: t('related'), kind: 'links', cell: ({event}) => related(event)},
    ],
    {empty: t(next ? 'noneYet' : 'noRows')},
  );
}

/** @param {string[]} members */
function recorders(members) {
  const text = members.length > 1 ? t('memberCount', members.length) : members;
  return html`<small class="address" title="${t('seenBy')} ${members.join(', ')}">${text}</small>`;
}

/** @param {HistoryEvent} event */
export const caller = ({user, address}) => html`${user}<small class="address">${address}</small>`;

/** @param {HistoryEvent} event */
function related({service, ip, atMillis}) {
  const nearby = link('history', {
    ...(ip ? {ip} : service),
    fromMillis: atMillis - NEARBY_MILLIS,
    toMillis: atMillis + NEARBY_MILLIS,
  });
  return html`${service && html`<a href=${link('history', {...service, atMillis: atMillis - 1})}>${t('justBefore')}</a>`}
    <a href=${nearby}>${t('nearby')}</a>`;
}
