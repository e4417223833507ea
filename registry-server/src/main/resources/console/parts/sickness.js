// Why an instance that is alive does not work, and who says so.
/** @import {Diagnosis} from '../types/naming.js' */
import {html, nothing} from '../lit.js';
import {t, term} from '../text.js';

/** The words that a failed check marks an instance with, and the keys of their texts. */
const CHECKS = new Map([
  ['connection refused', 'refused'],
  ['connection timed out', 'connect-timeout'],
  ['host unreachable', 'unreachable'],
  ['response timed out', 'response-timeout'],
  ['no valid HTTP response', 'bad-response'],
]);

/** A provider's own reason is its text, and is never translated. @param {Diagnosis} sick */
function causeOf({source, cause}) {
  if (source === 'provider') return t('sick.provider', cause);
  if (source === 'check') return t('sick.check', term('check', CHECKS.get(cause), cause));
  const status = /^status (\w+)$/.exec(cause)?.[1];
  return status ? t('callStatus', status) : term('sickCause', cause.replaceAll(' ', '-'), cause);
}

/** @param {Diagnosis} sick */
export const sickness = sick =>
  html`<small class="why">${causeOf(sick)}</small
    >${sick.consumers ? html`<small class="why">${t('avoidedBy', sick.consumers)}</small>` : nothing}`;
