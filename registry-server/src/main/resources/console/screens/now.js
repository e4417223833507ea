/** @import {Activity, Responses} from '../types.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import '../parts/chart.js';
import {audit, eventTable} from '../parts/events.js';
import {link} from '../route.js';
import {t, term, time} from '../text.js';
import {card, figures, heading, linkButton, loaded, notice} from '../ui.js';

export function view() {
  const problems = watch('admin/core/state/problems');
  const summary = watch('admin/core/state/summary');
  const history = watch('admin/ns/history', {limit: 6, audit: audit()});
  const drains = watch('admin/ns/drain/list', {pageSize: 1}).data?.totalCount;
  return html`${heading(t('now'), t('nowLead'), summary.failure && linkButton(t('services'), link('services')))}
  ${loaded(summary, data => [
    loaded(problems, all => (all.length ? all.map(problem) : notice('good', html`<strong>${t('allWell')}</strong>`))),
    drains ? notice('warn', html`${t('activeDrains', drains)} ${linkButton(t('show'), link('address'))}`) : nothing,
    figures([
      [t('services'), data.services],
      [t('instances'), data.instances],
      [t('connections'), data.connections],
      [t('subscriptions'), data.subscriptions],
      [t('members'), data.members.length],
    ]),
    data.services ? strip(data.activity) : firstStep(),
    card(
      t('latest'),
      loaded(history, entries => eventTable(entries, true)),
      linkButton(t('show'), link('history')),
    ),
  ])}`;
}

/** @param {Responses['admin/core/state/problems'][number]} each */
function problem({severity, kind, subject, text, advice, sinceMillis}) {
  const [namespaceId, groupName, serviceName] = subject.split('@@');
  const other = {
    'subscriber-behind': link('consumers', {behind: true}),
    refused: link('access'),
    unhealthy: link('services', {sort: '-unhealthy'}),
  }[kind];
  const target = serviceName ? link('service', {namespaceId, groupName, serviceName}) : (other ?? link('cluster'));
  return notice(
    severity === 'critical' ? 'bad' : 'warn',
    html`<div>
        <strong>${term('problem', kind)}</strong> ·
        ${term('severity', severity)}${sinceMillis ? ` · ${t('since', time(sinceMillis))}` : ''}
        <p lang="en">${text}<br />${advice}</p>
      </div>
      ${linkButton(t('show'), target)}`,
  );
}

/** @param {Activity} activity */
function strip(activity) {
  const totals = t('cameAndWent', ...[activity.came, activity.gone].map(steps => steps.reduce((a, b) => a + b, 0)));
  return card(
    t('lastMinutes'),
    html`<activity-chart role="img" aria-label=${totals} .activity=${activity}></activity-chart>`,
    totals,
  );
}

function firstStep() {
  const command = `curl ${new URL('v1/ns/instance', location.href)} -d serviceName=orders -d ip=127.0.0.1 -d port=8080`;
  return card(
    t('firstStep'),
    html`<p>${t('firstStepText', location.host)}</p>
      <pre>${command}</pre>`,
  );
}
