// Takes a namespace back to the link's `atMillis`, after a preview.
/** @import {Rewind, RewindStep} from '../types/entry.js' */
/** @import {Text} from '../parts/changes.js' */
import {openDialog, propose} from '../action.js';
import {get} from '../api.js';
import {serverNow} from '../clock.js';
import {html, nothing, render} from '../lit.js';
import {refresh, snapshot, snapshotMillis} from '../live.js';
import {namespaceName} from '../namespaces.js';
import {setLimits, undoing} from '../parts/change-sets.js';
import {comparison, heldText} from '../parts/changes.js';
import {configurationTabs} from '../parts/configuration-tabs.js';
import {configPermission, followEntry} from '../parts/editor.js';
import {mayChange, releasesIn} from '../parts/entries.js';
import {chosenNamespace, here, link, redraw, route} from '../route.js';
import {localTime, t, time} from '../text.js';
import {badge, button, card, heading, icon, loaded, notice, pager, table, valueOf} from '../ui.js';

const PATH = 'admin/cs/history/rewind';
const MINUTE = 60_000;
/** How far the known time of the server may lag. */
const TRAVEL_MILLIS = 2_000;
const PRESETS = /** @type {const} */ ([
  ['quarterHourAgo', 15 * MINUTE],
  ['hourAgo', 60 * MINUTE],
  ['dayAgo', 24 * 60 * MINUTE],
]);
const TONES = /** @type {const} */ ({restore: 'good', change: 'warn', delete: 'bad', unknown: 'plain'});

export function view() {
  const namespaceId = chosenNamespace();
  const {atMillis, pageNo} = route().params;
  const future = Number(atMillis) > serverNow() + TRAVEL_MILLIS;
  return [
    heading(t('configuration'), t('rewindLead')),
    configurationTabs(),
    timeField(Number(atMillis)),
    future ? notice('warn', t('futureTime', time(serverNow()))) : nothing,
    atMillis && !future
      ? loaded(
          snapshot(PATH, {namespaceId, atMillis, pageSize: 50}, {pageNo}),
          preview,
          configPermission('discover', {namespaceId}),
        )
      : html`<div class="card empty">${t('chooseTime')}</div>`,
  ];
}

/** @param {number} atMillis */
function timeField(atMillis) {
  /** @param {number} millis */
  function choose(millis) {
    // A date that is being typed passes through the first centuries.
    if (!(millis > 0)) return;
    history.replaceState(null, '', here({atMillis: millis - (millis % 1000)}));
    redraw();
  }
  return html`<div class="moment">
    <label
      >${t('pointInTime')}<input
        type="datetime-local"
        step="1"
        .value=${localTime(atMillis)}
        @change=${(/** @type {Event} */ event) => choose(new Date(valueOf(event)).getTime())}
    /></label>
    ${PRESETS.map(([label, millis]) => button(t(label), () => choose(serverNow() - millis)))}
  </div>`;
}

/** @param {Rewind} plan */
const summary = plan => t('rewindSummary', plan.changeCount, plan.restoreCount, plan.deleteCount);

/** @param {Rewind} plan */
function warning({complete, unknownCount, deletionsKnown}) {
  if (complete) return nothing;
  return notice(
    'warn',
    html`<div>
      <strong>${t('historyIncomplete')}</strong> ${unknownCount ? t('unknownEntries', unknownCount) : ''}
      ${deletionsKnown ? '' : t('deletionsUnknown')}
    </div>`,
  );
}

/** @param {Rewind} plan */
const stepsOf = plan => plan.changeCount + plan.restoreCount + plan.deleteCount;

/** @param {Rewind} plan */
const stoppedReleases = ({namespaceId, deleteCount, grayCount = 0}) =>
  deleteCount && (releasesIn(namespaceId)?.totalCount ?? 0) - grayCount;

/** @param {Rewind} plan */
function grayEffect(plan) {
  const {grayCount} = plan;
  const stopped = stoppedReleases(plan);
  return [
    grayCount ? notice('warn', t('gray.rewindKeeps', grayCount)) : nothing,
    stopped > 0 ? notice('warn', t('gray.rewindStops', stopped)) : nothing,
  ];
}

/** @param {Rewind} plan */
function preview(plan) {
  const {namespaceId, entries} = plan;
  const readMillis = snapshotMillis() ?? serverNow();
  return [
    warning(plan),
    grayEffect(plan),
    card(
      summary(plan),
      [
        table(
          entries.pageItems,
          [
            {
              title: t('dataId'),
              cell: ({groupName, dataId}) => html`<a href=${link('versions', {groupName, dataId})}>${dataId}</a>`,
            },
            {title: t('group'), cell: row => row.groupName},
            {title: t('rewindStep'), cell: row => badge(TONES[row.action], t(`step.${row.action}`))},
            {
              title: t('actions'),
              kind: 'actions',
              cell: row =>
                row.action === 'unknown'
                  ? nothing
                  : button(t('differences'), () => showStep(namespaceId, row, plan.atMillis)),
            },
          ],
          {empty: t('nothingToRewind')},
        ),
        pager(entries),
      ],
      [
        button(t('previewAgain'), refresh),
        stepsOf(plan) && mayChange({namespaceId})
          ? button([icon('undo'), t('rewindNamespace')], () => rewind(plan, readMillis), 'primary')
          : nothing,
      ],
    ),
  ];
}

/** @param {string} namespaceId @param {RewindStep} step @param {number} atMillis */
function showStep(namespaceId, {groupName, dataId, nid}, atMillis) {
  const key = {namespaceId, groupName, dataId};
  const need = configPermission('discover', key);
  const dialog = openDialog(t('differences'));
  /** @param {Text | null} now @param {Text | null} then */
  const compared = (now, then) =>
    comparison(key, now, then, t(now ? 'storedText' : 'absentEntry'), then ? time(atMillis) : t('absentEntry'));
  dialog.addEventListener('draw', () => {
    const past = nid ? heldText(key, nid) : {data: null};
    render(
      html`<form method="dialog">
        <h2>${t('differences')} <span>${dataId}</span></h2>
        ${loaded(followEntry(key).entry, now => loaded(past, then => compared(now, then), need), need)}
        <div class="tools"><button>${t('close')}</button></div>
      </form>`,
      dialog,
    );
  });
  dialog.dispatchEvent(new Event('draw'));
  redraw();
}

/** @param {Rewind} plan @param {number} readMillis */
function rewind(plan, readMillis) {
  const {namespaceId, atMillis, complete} = plan;
  let stopping = stoppedReleases(plan) > 0;
  propose({
    ...undoing(
      () => namespaceId,
      () => !stopping && stepsOf(plan) <= (setLimits().data?.entries ?? 0),
    ),
    title: () => t(complete ? 'rewindNamespace' : 'rewindAnyway'),
    subject: namespaceName(namespaceId),
    need: configPermission('operate', {namespaceId}),
    dangerous: true,
    effect: () => [
      html`<p><strong>${summary(plan)}</strong></p>
        <p>${t('rewindEffect', time(atMillis))}</p>`,
      warning(plan),
      grayEffect(plan),
      // The offer to undo needs them.
      loaded(setLimits(), () => nothing),
    ],
    calls: () => ({
      method: 'POST',
      path: PATH,
      params: {namespaceId, atMillis, token: plan.token, evenIfIncomplete: !complete || undefined},
    }),
    report: () => t('rewound', namespaceName(namespaceId), time(atMillis)),
    async reread() {
      const now = serverNow();
      const {data} = await get(PATH, {namespaceId, atMillis, pageSize: 1});
      if (!data || data.token === plan.token) return undefined;
      // A rewind to the time of the preview would take back exactly what has changed since.
      const since = await get(PATH, {namespaceId, atMillis: readMillis, pageSize: 500});
      [plan, readMillis] = [data, now];
      stopping = stoppedReleases(plan) > 0;
      return since.data?.entries.pageItems;
    },
  });
}
