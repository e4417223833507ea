// The table of consumers.
/** @import {Consumer} from '../types/naming.js' */
import {html} from '../lit.js';
import {t, term} from '../text.js';
import {addressLink, badge, serviceLink, table, memberName} from '../ui.js';
import {nameCell, nameHint} from './applications.js';

/** @param {Consumer[]} rows @param {boolean} sortable @param {boolean} [holders] Whether they were asked about an address. */
export function subscriptionTable(rows, sortable, holders) {
  /** @param {string} column */
  const by = column => (sortable ? column : undefined);
  return [
    table(
      rows,
      [
        {
          title: t('application'),
          sort: by('application'),
          cell: row => html`${nameCell(row)}<small>${row.agent}</small>`,
        },
        {title: t('address'), sort: by('address'), cell: address},
        {
          title: t('service'),
          sort: by('service'),
          cell: row => html`${serviceLink(row.service)}<small>${row.clusters}</small>`,
        },
        {
          title: t('state'),
          sort: by('state'),
          cell: row => html`${state(row)}<small>${holders && !row.holds ? t('mayHave') : ''}</small>`,
        },
        {title: t('member'), sort: by('member'), cell: row => memberName(row.member)},
      ],
      {
        key: row => JSON.stringify([row.member, row.clientId, row.service, row.clusters]),
      },
    ),
    nameHint(rows),
  ];
}

/** Adds the address that the client declares. It is unverified, so it gets no link. @param {Consumer} row */
function address({ip, clientIp, protocol}) {
  return html`${addressLink({ip})}<small>${term('protocol', protocol)}</small
    ><small>${clientIp && clientIp !== ip ? t('declares', clientIp) : ''}</small>`;
}

/** @param {Consumer} row */
function state({behindSeconds, protocol}) {
  if (behindSeconds !== undefined) return badge('bad', t('behindFor', behindSeconds));
  return protocol === 'udp' ? badge('plain', t('sentUdp')) : badge('good', t('upToDate'));
}
