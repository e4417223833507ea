// The LDAP directory and the OpenID provider of the member that answers, with a test of the directory's settings.
/** @import {Result} from '../types.js' */
import {send} from '../api.js';
import {detail} from '../errors.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {redraw} from '../route.js';
import {t, term} from '../text.js';
import {badge, card, loaded, table} from '../ui.js';

/** @typedef {{ok: boolean, steps: {url: string, step: string, ok: boolean, detail: string}[]}} Report */

/** Empty while a test runs. @type {Result<Report> | undefined} */
let report;

addEventListener('session', () => (report = undefined));

export function sources() {
  return loaded(
    watch('auth/source/list'),
    data => [
      card(
        t('loginSources'),
        table(
          data.sources,
          [
            {title: t('protocolOfLogin'), cell: row => row.name.toUpperCase()},
            {title: t('address'), cell: row => html`<code>${row.address}</code>`},
            {
              title: t('sourceProblem'),
              cell: row =>
                row.problem ? html`${badge('bad', t('stepFailed'))} <small>${detail(row.problem)}</small>` : '–',
            },
          ],
          {empty: t('noLoginSources')},
        ),
      ),
      data.sources.length
        ? card(
            t('groupRoles'),
            table(
              data.groupRoles,
              [
                {title: t('userGroup'), cell: row => row.group},
                {title: t('role'), cell: row => row.role},
              ],
              {empty: t('noGroupRoles')},
            ),
          )
        : nothing,
      data.sources.some(source => source.name === 'ldap') ? ldapTest() : nothing,
    ],
    t('administrator'),
  );
}

function ldapTest() {
  return card(
    t('ldapTest'),
    html`<p>${t('ldapTestLead')}</p>
      <form class="filters" @submit=${runTest}>
        <label>${t('user')}<input name="username" autocomplete="off" /></label>
        <label>${t('password')}<input name="password" type="password" autocomplete="new-password" /></label>
        <button class="primary">${t('runTest')}</button>
      </form>
      <div aria-live="polite">${report ? loaded(report, steps, t('administrator')) : nothing}</div>`,
  );
}

/** @param {Report} result */
function steps(result) {
  const several = new Set(result.steps.map(row => row.url)).size > 1;
  return table(result.steps, [
    several && {title: t('address'), cell: row => html`<code>${row.url}</code>`},
    {title: t('testStep'), cell: row => term('step', row.step)},
    {title: t('stepResult'), cell: row => (row.ok ? badge('good', t('stepPassed')) : badge('bad', t('stepFailed')))},
    {title: t('stepDetail'), cell: row => html`<code>${row.detail || '–'}</code>`},
  ]);
}

/** @param {Event} event */
async function runTest(event) {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
  const params = {username: String(form.get('username')), password: String(form.get('password'))};
  const running = (report = {});
  redraw();
  const result = await send({method: 'POST', path: 'auth/ldap/test', params});
  if (report === running) report = result;
  redraw();
}
