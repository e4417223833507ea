// What stands in place of services while there are none.
import {curl} from '../api.js';
import {html} from '../lit.js';
import {namespaces} from '../namespaces.js';
import {may} from '../rights.js';
import {route} from '../route.js';
import {session} from '../session.js';
import {t} from '../text.js';
import {card, copyable} from '../ui.js';

export function firstStep() {
  const serviceName = 'orders';
  const chosen = route().params.namespaceId;
  const namespaceId = (chosen ? [chosen] : ['public', ...namespaces().map(({id}) => id)]).find(id =>
    may('register', 'services', {namespaceId: id, groupName: 'DEFAULT_GROUP', serviceName}),
  );
  if (!namespaceId) return html`<p class="empty">${t('noServicesToSee')}</p>`;
  const params = {namespaceId: namespaceId === 'public' ? '' : namespaceId, serviceName, ip: '127.0.0.1', port: 8080};
  return card(
    t('firstStep'),
    html`<p>${t('firstStepText')} ${session.user && t('asksPassword')}</p>
      ${copyable(curl({method: 'POST', path: 'client/ns/instance', params}))}
      <p class="footnote">${t('firstStepMore', location.host)}</p>`,
  );
}
