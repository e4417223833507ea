// What the listeners of an entry have made of their text.
/** @import {Listener, Listeners} from '../types/entry.js' */
import {html, nothing} from '../lit.js';
import {t, term} from '../text.js';
import {badge, notice} from '../ui.js';
import {listenerName, outcomesOf} from './editor.js';

const FAILURES = ['rejected', 'retrying'];
const NAMED_MAX = 5;

/** The worst first. @type {Record<string, import('../ui.js').Tone>} */
const TONES = {
  rejected: 'bad',
  retrying: 'bad',
  behind: 'bad',
  applying: 'info',
  'restart-needed': 'warn',
  received: 'plain',
  applied: 'good',
};

/** The list for a planned release has no states. @param {Listener} row */
const stateOf = ({state, current}) => state ?? (current ? 'received' : 'behind');

/** @param {Listener} row */
const reasonOf = row => (row.state === 'retrying' ? t('retryingReason') : row.reason);

/** @param {Listener} row */
export const stateCell = row => [
  badge(TONES[stateOf(row)] ?? 'info', term('listenerState', stateOf(row))),
  reasonOf(row) ? html`<small>${reasonOf(row)}</small>` : nothing,
];

/** Counts the states of the listeners of a release, or of the plain text. @param {Listeners | undefined} data */
export function stateCounts(data, grayName = '') {
  const states = outcomesOf(data, grayName)?.states ?? {};
  const counts = Object.entries(TONES).map(([state, tone]) =>
    states[state] ? [badge(tone, `${term('listenerState', state)} ${states[state]}`), ' '] : nothing,
  );
  return [counts, states.received ? html`<div><small>${t('onlyReceived')}</small></div>` : nothing];
}

/** @param {Listeners | undefined} data @param {string} grayName @param {unknown} wayBack */
export function failureNotice(data, grayName, wayBack) {
  const states = outcomesOf(data, grayName)?.states ?? {};
  if (!data || !FAILURES.some(state => states[state])) return nothing;
  const rows = data.listeners.pageItems.filter(
    row => (row.grayName ?? '') === grayName && FAILURES.includes(stateOf(row)),
  );
  return notice('bad', [
    html`<div role="alert">
      <strong>
        ${states.rejected ? t('listenersRejected', states.rejected) : nothing}
        ${states.retrying ? t('listenersRetrying', states.retrying) : nothing}
      </strong>
      ${rows.slice(0, NAMED_MAX).map(row => html`<div>${listenerName(row)} · ${reasonOf(row)}</div>`)}
    </div>`,
    wayBack,
  ]);
}
