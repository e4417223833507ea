// What stands in place of services while there are none.
import {curl} from '../api.js';
import {html} from '../lit.js';
import {route} from '../route.js';
import {session} from '../session.js';
import {t} from '../text.js';
import {card, copyable} from '../ui.js';

export function firstStep() {
  const params = {namespaceId: route().params.namespaceId, serviceName: 'orders', ip: '127.0.0.1', port: 8080};
  return card(
    t('firstStep'),
    html`<p>${t('firstStepText')} ${session.user && t('asksPassword')}</p>
      ${copyable(curl({method: 'POST', path: 'client/ns/instance', params}))}
      <p class="footnote">${t('firstStepMore', location.host)}</p>`,
  );
}
