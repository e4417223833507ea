// What the screens of a service have in common.
/** @import {Service} from '../types.js' */
/** @import {ServiceRow} from '../types/naming.js' */
import {html, nothing} from '../lit.js';
import {namespaceName} from '../namespaces.js';
import {link} from '../route.js';
import {t, term} from '../text.js';
import {badge, heading, icon, linkButton, tabs, textLink} from '../ui.js';

/** The states of the catalog, with their tones. */
export const SERVICE_STATES = /** @type {const} */ ({
  down: 'bad',
  'none-serving': 'bad',
  'partly-serving': 'warn',
  serving: 'good',
  empty: 'plain',
});

/** @param {ServiceRow} row */
export function stateOf({instances, serving, outage, avoided, retained}) {
  if (outage) return 'down';
  if (!serving) return instances ? 'none-serving' : 'empty';
  return serving < instances || avoided || retained ? 'partly-serving' : 'serving';
}

/** @param {ServiceRow} row */
export const serviceTone = row => SERVICE_STATES[stateOf(row)];

/** @param {ServiceRow} row */
export const serviceState = row => badge(serviceTone(row), term('serviceState', stateOf(row)));

/** @param {Pick<ServiceRow, 'instances' | 'serving' | 'unhealthy' | 'disabled' | 'retained'>} row */
export function serviceHealth({instances, serving, unhealthy, disabled, retained = 0}) {
  const alive = serving - retained;
  return html`<span class="service-health"
    >${healthBar({serving: alive, unhealthy: unhealthy + retained, disabled})}<span
      >${instances ? t('servingOf', alive, instances) : t('serviceState.empty')}</span
    ></span
  >`;
}

/** @param {ServiceRow} row */
export const applicationLink = ({application, service: {namespaceId}}) =>
  application ? textLink(application, link('services', {namespaceId, application})) : nothing;

export const noServiceChosen = () => heading(t('service'), t('noRows'), linkButton(t('services'), link('services')));

/**
 * @param {Service} service @param {{summary: ServiceRow, dnsName?: string} | undefined} detail
 * @param {string} [tab] None for the instances.
 */
export function serviceHeading(service, detail, tab) {
  const {summary, dnsName} = detail ?? {};
  /** @param {string} [tab] */
  const to = tab => (tab === 'graph' ? link('graph', service) : link('service', {...service, tab}));
  /** @type {[string, string][]} */
  const links = [
    [t('instances'), to()],
    [t('whoCallsWhom'), to('graph')],
    [t('traffic'), to('traffic')],
    [t('serviceSettings'), to('settings')],
  ];
  // Last, because it appears only once the service has loaded, and must not move a tab under the pointer.
  if (summary) links.push([t('healthChecks'), to('checks')]);
  return [
    heading(
      service.serviceName,
      summary &&
        html`${serviceState(summary)}
        ${t(summary.ephemeral ? 'ephemeral' : 'persistent')}${summary.application ? html`<span class="dns">${t('application')} ${applicationLink(summary)}</span>` : nothing}${dnsName ? html`<span class="dns">${t('dnsName')} <code>${dnsName}</code></span>` : nothing}`,
      [
        linkButton([icon('consumers'), t('consumers')], link('consumers', service)),
        linkButton([icon('history'), t('history')], link('history', service)),
        linkButton([icon('compare'), t('compare')], link('cluster', service)),
      ],
      serviceTrail(service),
    ),
    tabs(links, to(tab)),
  ];
}

/** @param {Service} service @returns {[string, string][]} */
const serviceTrail = ({namespaceId, groupName}) => [
  [t('services'), link('services', {namespaceId: ''})],
  [namespaceName(namespaceId), link('services', {namespaceId})],
  [groupName, link('services', {namespaceId, search: groupName})],
];

/** The breadcrumbs of another screen about a service. @param {Service} service @returns {[string, string][]} */
export const trailThrough = service => [...serviceTrail(service), [service.serviceName, link('service', service)]];

/** Shows why a search by address has found a row. @param {{addresses?: string[]}} [row] */
export const foundAddresses = row => row?.addresses?.map(each => html`<div class="address">${each}</div>`);

/** @param {{serving: number, unhealthy: number, disabled: number}} instances */
function healthBar({serving, unhealthy, disabled}) {
  const label = t('healthOf', serving, unhealthy, disabled);
  // The content policy forbids the style attribute, but not the property.
  /** @param {string} tone @param {number} share */
  const part = (tone, share) => (share ? html`<i class=${tone} .style=${`flex-grow: ${share}`}></i>` : nothing);
  return html`<span class="health" role="img" aria-label=${label} title=${label}
    >${part('good', serving)}${part('bad', unhealthy)}${part('plain', disabled)}</span
  >`;
}
