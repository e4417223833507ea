/** @import {History, Problem, Responses} from '../types.js' */
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import '../parts/chart.js';
import {audit, eventTable} from '../parts/events.js';
import {firstStep} from '../parts/first-step.js';
import {lookOf, problemList} from '../parts/problems.js';
import {onlyVisible} from '../rights.js';
import {here, link, route} from '../route.js';
import {t, time} from '../text.js';
import {card, figures, heading, icon, linkButton, loaded, notice, textLink} from '../ui.js';

const PROBLEMS_SHOWN = 5;

export function view() {
  const scope = onlyVisible();
  const problems = watch('admin/core/state/problems', scope);
  const summary = watch('admin/core/state/summary', scope);
  const latest = {...scope, fold: true, audit: audit(), namespaceId: route().params.namespaceId};
  const history = watch('admin/ns/history', {...latest, limit: 6});
  const changes = watch('admin/ns/history', {...latest, limit: 5, kind: 'operated'}).data;
  const drains = !scope.visible && watch('admin/ns/drain/list', {pageSize: 1}).data?.totalCount;
  return [
    heading(t('now'), t(scope.visible ? 'nowVisibleLead' : 'nowLead')),
    loaded(summary, data => [
      tiles(data, problems.data),
      scope.visible ? nothing : isUnused(data) ? firstStep() : trend(data),
    ]),
    loaded(problems, problemCard),
    drains ? notice('warn', [t('activeDrains', drains), linkButton(t('show'), link('address'))]) : nothing,
    changes?.folded ? changesCard(changes) : nothing,
    card(
      t('latest'),
      loaded(history, entries => eventTable(entries, true)),
      linkButton(t('history'), link('history')),
    ),
  ];
}

/** Where Dubbo runs, one deployment makes thousands of events, which would bury these. @param {History} changes */
const changesCard = changes =>
  card(
    t('latestChanges'),
    [
      eventTable(changes, true),
      html`<p class="footnote">
        ${t('writesHidden', changes.folded ?? 0)}
        ${textLink(t('showGenerated'), link('history', {kind: 'operated', generated: true}))}
      </p>`,
    ],
    linkButton(t('history'), link('history', {kind: 'operated'})),
  );

/** @param {Responses['admin/core/state/summary']} summary @param {Problem[] | undefined} problems */
function tiles({services, instances, connections, subscriptions, members}, problems) {
  const all = {namespaceId: ''};
  const up = members.filter(member => member.figures?.status === 'UP').length;
  const [tone, picture] = problems?.[0] ? lookOf(problems[0]) : /** @type {const} */ (['good', 'good']);
  return figures([
    [t('services'), services, {picture: 'services', target: link('services', all)}],
    [t('instances'), instances, {picture: 'address', target: link('services', {...all, sort: '-instances'})}],
    [t('connections'), connections, {picture: 'compare', target: link('cluster')}],
    [t('subscriptions'), subscriptions, {picture: 'consumers', target: link('consumers', all)}],
    [
      t('membersUp'),
      `${up} / ${members.length}`,
      {picture: 'cluster', target: link('cluster'), tone: up < members.length ? 'bad' : undefined},
    ],
    [t('problems'), problems?.length ?? '…', {picture, tone: problems && tone}],
  ]);
}

/** A server that is still starting, or has just lost its services, is not new. @param {Responses['admin/core/state/summary']} summary */
const isUnused = ({services, members, activity}) =>
  !services && !activity.gone.some(Boolean) && members.some(({self, figures}) => self && figures?.status === 'UP');

/** A member knows only what happened since its start. @param {Responses['admin/core/state/summary']} summary */
function trend({activity, members}) {
  const startedMillis = members.find(({self}) => self)?.figures?.startedMillis ?? 0;
  const [came, gone] = [activity.came, activity.gone].map(steps => steps.reduce((a, b) => a + b, 0));
  const totals = [t('cameTotal', came ?? 0), t('goneTotal', gone ?? 0)];
  return card(
    startedMillis > activity.fromMillis ? t('sinceStart', time(startedMillis)) : t('lastMinutes'),
    html`<activity-chart role="img" aria-label=${totals.join(', ')} .activity=${activity}></activity-chart>`,
    html`<span class="legend good">${totals[0]}</span><span class="legend bad">${totals[1]}</span>`,
  );
}

/** @param {Problem[]} problems */
function problemCard(problems) {
  if (!problems.length)
    return notice(
      'good',
      html`<strong>${icon('good')} ${t(onlyVisible().visible ? 'visibleWell' : 'allWell')}</strong>`,
    );
  const shown = route().params.all ? problems : problems.slice(0, PROBLEMS_SHOWN);
  return card(
    t('problems'),
    problemList(shown),
    shown.length < problems.length ? linkButton(t('showAll', problems.length), here({all: true})) : nothing,
  );
}
