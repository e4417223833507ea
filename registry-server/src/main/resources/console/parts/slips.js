// The warnings of the syntax check about a text that is well-formed.
/** @import {Finding} from '../types/entry.js' */
import {explain} from '../errors.js';
import {html, nothing} from '../lit.js';
import {t} from '../text.js';
import {button, notice} from '../ui.js';

const SHOWN_MAX = 3;

/** @param {Finding[]} [warnings] @param {(place: Finding) => void} [goTo] */
export function slips(warnings = [], goTo) {
  const [first] = warnings;
  if (!first) return nothing;
  const lines = warnings
    .slice(0, SHOWN_MAX)
    .map(
      ({line, column, message, fault}) =>
        html`<div><strong>${t('warningAt', line, column)}</strong> ${explain(fault, message)}</div>`,
    );
  const further = warnings.slice(SHOWN_MAX).map(each => each.line);
  return notice('warn', [
    html`<div>${lines}${further.length ? t('warningsInLines', further.join(', ')) : nothing}</div>`,
    goTo ? html`<div class="tools">${button(t('goToWarning'), () => goTo(first))}</div>` : nothing,
  ]);
}
