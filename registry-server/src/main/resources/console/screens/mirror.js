/** @import {Compared, Comparison, MemberLink, Obstacle, Report, Verdict} from '../types/mirror.js' */
/** @import {Tone} from '../ui.js' */
import {detail} from '../errors.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {nameOf} from '../parts/applications.js';
import {here, listing, route} from '../route.js';
import {count, fromNow, t, term, time} from '../text.js';
import {
  badge,
  card,
  choice,
  filter,
  heading,
  icon,
  loaded,
  memberName,
  notice,
  pager,
  permission,
  serviceLink,
  table,
} from '../ui.js';

const SIDES = /** @type {const} */ (['here', 'both', 'there']);

/** What a verdict leaves out even if all is well. These alone stay folded. */
const STANDING = ['publishers', 'readers', 'http-readers', 'uncreated-namespaces', 'other-data'];

/** @type {Record<string, Tone>} */
const TONES = {
  equal: 'good',
  pending: 'info',
  unknown: 'plain',
  'changed-there': 'warn',
  differing: 'warn',
  current: 'good',
  settling: 'info',
  connecting: 'warn',
  here: 'info',
  both: 'warn',
  there: 'plain',
};

export function view() {
  const {namespaceId, state, side} = route().params;
  const {search, pageNo} = listing();
  const report = watch('admin/core/mirror', {namespaceId}, {state, side, search, pageNo});
  return [heading(t('mirror'), lead(report.data)), loaded(report, content, permission('discover', {namespaceId}))];
}

/** @param {Report} [report] */
function lead(report) {
  if (!report?.settings) return nothing;
  const {servers, direction, namespaces} = report.settings;
  const scope = namespaces.length ? t('mirrorScope', namespaces.map(namespaceName).join(', ')) : '';
  return `${term('direction', direction).replace('{0}', servers.join(', '))} ${scope}`;
}

/** @param {Report} report */
function content({move, switchOff, settings, links, comparison}) {
  if (!comparison) return notice('plain', term('obstacle', move.reasons[0]?.reason));
  const {comparedMillis, error} = comparison;
  // A link that is denied says what the mirror's user lacks.
  const denial = links.find(link => link.denied)?.error;
  const cause = denial ?? error ?? links.find(link => link.error)?.error;
  const age = error && comparedMillis ? t('comparedAt', time(comparedMillis)) : '';
  const lead = t(denial ? 'mirrorDenied' : error ? 'mirrorUnreadable' : 'mirrorCut');
  const trouble = cause
    ? notice(
        'warn',
        html`<span>${lead}<small>${detail(cause)}</small></span
          ><span>${age}</span>`,
      )
    : nothing;
  const connections = card(t('connections'), linkTable(links));
  if (settings?.permanent) return [trouble, connections, comparedMillis ? services(comparison) : nothing];
  return [
    html`<div class="verdicts" role="status">${moving(move, comparison)}${switchingOff(switchOff, comparison)}</div>`,
    trouble,
    comparedMillis ? [progress(comparison), services(comparison)] : nothing,
    comparison.consumersThere ? consumers(comparison) : nothing,
    connections,
  ];
}

/** @param {Verdict} verdict @param {Comparison} comparison */
function moving(verdict, comparison) {
  const rest = caveats(verdict, comparison);
  if (verdict.safe) return tile('good', 'good', t('safeToMove'), [html`<p>${t('safeToMoveLead')}</p>`, rest]);
  const waiting = verdict.reasons.every(({reason}) => ['starting', 'settling', 'unknown'].includes(reason));
  const reasons = [obstacles(verdict.reasons, comparison), rest];
  return waiting
    ? tile('warn', 'history', t('notYetKnown'), reasons)
    : tile('bad', 'critical', t('notSafeToMove'), reasons);
}

/** @param {Verdict} verdict @param {Comparison} comparison */
function switchingOff(verdict, comparison) {
  if (comparison.error) return tile('plain', 'info', t('obstacle.unreadable'), html`<p>${t('offForGood')}</p>`);
  const rest = caveats(verdict, comparison);
  if (!verdict.safe) return tile('plain', 'info', t('keepRunning'), [obstacles(verdict.reasons, comparison), rest]);
  const title = t(route().params.namespaceId ? 'namespaceMoved' : 'safeToSwitchOff');
  return tile('good', 'good', title, [html`<p>${t('switchOffLead')}</p>`, rest]);
}

/** @param {Tone} tone @param {import('../icons.js').IconName} picture @param {string} title @param {unknown} body */
const tile = (tone, picture, title, body) =>
  html`<section class="notice ${tone}">
    <h2>${icon(picture)}${title}</h2>
    ${body}
  </section>`;

/** @param {Verdict} verdict @param {Comparison} comparison */
const caveats = ({warnings, notCompared}, comparison) => [
  warnings?.length ? [html`<h3>${t('checkFirst')}</h3>`, obstacles(warnings, comparison)] : nothing,
  notCompared?.length
    ? html`<details ?open=${notCompared.some(({reason}) => !STANDING.includes(reason))}>
        <summary>${t('notCompared')}</summary>
        ${obstacles(notCompared, comparison)}
      </details>`
    : nothing,
];

/** An obstacle that is a state of services leads to them. @param {Obstacle[]} reasons @param {Comparison} comparison */
const obstacles = (reasons, {states}) =>
  html`<ul>
    ${reasons.map(({reason, count: number, text, examples = []}) => {
      const words = term('obstacle', reason, text).replace('{0}', count(number));
      const target = here({state: reason, side: undefined, search: undefined});
      const more = number > examples.length ? ', …' : '';
      const names = examples.length ? html`<small>${examples.join(', ')}${more}</small>` : nothing;
      return html`<li>${reason in states ? html`<a href=${target}>${words}</a>` : words}${names}</li>`;
    })}
  </ul>`;

/** @param {Record<string, number>} shares By side. */
const bar = shares =>
  html`<span class="health" aria-hidden="true"
    >${SIDES.map(side => (shares[side] ? html`<i class=${TONES[side]} .style=${`flex-grow: ${shares[side]}`}></i>` : nothing))}</span
  >`;

/** @param {Comparison} comparison */
function progress({sides}) {
  const total = sides.here + sides.both + sides.there;
  const legend = SIDES.map(
    side =>
      html`<a class="legend ${TONES[side]}" href=${here({side, state: undefined, search: undefined})}
        >${term('side', side)} ${count(sides[side])}</a
      >`,
  );
  return total ? card(t('movedOf', sides.here, total), html`<div class="moved">${bar(sides)}</div>`, legend) : nothing;
}

/** @param {Comparison} comparison */
function services({services: page, states}) {
  /** @param {string} family @param {readonly string[]} values @returns {[string, string][]} */
  const options = (family, values) => [
    ['', t('all')],
    ...values.map(value => /** @type {[string, string]} */ ([value, term(family, value)])),
  ];
  const rows = table(
    page.pageItems,
    [
      {title: t('service'), cell: row => serviceLink(row.service)},
      {
        title: t('state'),
        cell: row =>
          html`${badge(TONES[row.state] ?? 'bad', term('compared', row.state))}<small
              >${row.sinceMillis ? t('since', time(row.sinceMillis)) : ''}</small
            >`,
      },
      {title: t('registeredOn'), cell: registered},
      {
        title: t('consumersThere'),
        kind: 'number',
        cell: row => (row.consumersThere ? count(row.consumersThere) : nothing),
      },
      page.pageItems.some(row => row.differenceCount || row.error) && {title: t('whatDiffers'), cell: differences},
    ],
    {key: row => JSON.stringify(row.service)},
  );
  return card(
    t('services'),
    [rows, pager(page)],
    [
      choice('state', t('state'), options('compared', Object.keys(states))),
      choice('side', t('registeredOn'), options('side', SIDES)),
      filter('search', t('search')),
    ],
  );
}

/** @param {Compared} row */
function registered({instancesHere, instancesThere}) {
  const words = [instancesHere && t('countHere', instancesHere), instancesThere && t('countThere', instancesThere)];
  return html`<span class="service-health"
    >${bar({here: instancesHere, there: instancesThere})}<span>${words.filter(Boolean).join(', ') || '–'}</span></span
  >`;
}

/** Instances that differ for the same reason share a line. @param {Compared} row */
function differences({differences: first, differenceCount, error}) {
  if (error) return html`${t('serviceNotCompared')}<small>${detail(error)}</small>`;
  if (!differenceCount) return nothing;
  /** @type {Map<string, typeof first>} */
  const groups = new Map();
  for (const each of first) {
    const key = `${each.state} ${each.reason} ${each.message} ${each.cause} ${each.node}`;
    groups.set(key, [...(groups.get(key) ?? []), each]);
  }
  const more = differenceCount - first.length;
  const lines = [...groups.values()].map((group, index) => {
    const {state, reason, message, cause, node} = /** @type {(typeof first)[0]} */ (group[0]);
    const addresses = group.map(({ip, port}) => `${ip}:${port}`).join(', ');
    return html`<p>
      ${term('difference', cause, '') || term('difference', reason)}
      ${term('remedy', cause, '') || term('remedy', reason, '') || term('remedy', state, '')}
      ${node ? t('onNode', node) : ''}
      <small>${addresses} ${more && index === groups.size - 1 ? t('moreNodes', more) : ''}</small>
      ${message ? html`<small>${detail(message)}</small>` : nothing}
    </p>`;
  });
  return html`<div class="differences">${lines}</div>`;
}

/** @param {Comparison} comparison */
function consumers({consumers: first, consumersThere}) {
  /** @type {Map<string, string[]>} */
  const addresses = new Map();
  for (const {application, ip} of first) {
    const name = nameOf({application}) || t('unnamedApplication');
    addresses.set(name, [...(addresses.get(name) ?? []), ip]);
  }
  return card(
    t('stillSubscribed'),
    table(
      [...addresses],
      [
        {title: t('application'), cell: ([name]) => name},
        {title: t('address'), cell: ([, ips]) => ips.map(ip => html`<span class="tag">${ip}</span>`)},
      ],
    ),
    first.length < consumersThere ? t('firstOf', first.length, consumersThere) : nothing,
  );
}

/** @param {MemberLink[]} links */
const linkTable = links =>
  table(
    links,
    [
      {title: t('member'), cell: link => memberName(link.member)},
      {
        title: t('state'),
        cell: link =>
          html`${badge(TONES[link.state] ?? 'bad', term('link', link.state))}<small
              >${link.sinceMillis ? t('since', time(link.sinceMillis)) : ''}</small
            >`,
      },
      {title: t('connectedTo'), cell: link => link.server ?? nothing},
      {
        title: t('copiedHere'),
        kind: 'number',
        cell: ({importedInstances, retainedInstances, retainedUntilMillis}) =>
          html`${count(importedInstances)}${retainedUntilMillis ? html`<small>${t('retainedCopies', retainedInstances, fromNow(retainedUntilMillis))}</small>` : nothing}`,
      },
      {title: t('copiedThere'), kind: 'number', cell: link => count(link.exportedInstances)},
    ],
    {key: link => link.member},
  );
