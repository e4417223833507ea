// The search over everything, which the key "/" opens.
/** @import {IconName} from './icons.js' */
/** @import {Responses, Result} from './types.js' */
import {openDialog} from './action.js';
import {get} from './api.js';
import {html, nothing, render} from './lit.js';
import {namespaceName} from './namespaces.js';
import {may, mayOpen} from './rights.js';
import {link, splitAddress} from './route.js';
import {t} from './text.js';
import {icon, loaded, valueOf} from './ui.js';

/** Of each kind. The server does not count addresses and applications. */
const HITS_MAX = 8;
/** Or a network. An address that has left has no hit, but may still have consumers and a history. */
const ADDRESS = /^(\d+(\.\d+){3}(:\d+)?|\[?[\da-f]*:[\da-f]*:[\da-f:.]*(%[\w.~-]+)?(\](:\d+)?)?)(\/\d+)?$/i;

export function openSearch() {
  if (document.querySelector('dialog')) return;
  const dialog = openDialog(t('search'));
  let text = '';
  let timer = 0;
  /** @type {Result<Responses['admin/ns/search']>} */
  let result = {};

  async function find() {
    const asked = text;
    const found = asked ? await get('admin/ns/search', {search: asked}) : {};
    if (asked === text) result = found;
    draw();
  }

  /** @param {Event} event */
  function typed(event) {
    text = valueOf(event).trim();
    clearTimeout(timer);
    timer = setTimeout(find, 150);
  }

  /** @param {KeyboardEvent} event */
  async function pressed(event) {
    if (event.isComposing) return;
    const stops = /** @type {HTMLElement[]} */ ([...dialog.querySelectorAll('input, a')]);
    const at = stops.findIndex(stop => stop === document.activeElement);
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      event.preventDefault();
      stops.at((at + (event.key === 'ArrowDown' ? 1 : -1)) % stops.length)?.focus();
    } else if (event.key === 'Enter' && at === 0) {
      await find();
      dialog.querySelector('a')?.click();
    }
  }

  /** @param {IconName} picture @param {string} name @param {string} kind @param {string} target */
  const hit = (picture, name, kind, target) =>
    mayOpen(target) &&
    html`<li>
      <a href=${target} @click=${() => dialog.close()}>${icon(picture)}${name} <small>${kind}</small></a>
    </li>`;

  /** A user who may not open an address still sees its services. @param {string} ip */
  function host(ip) {
    const kind = t(ip.includes('/') ? 'param.network' : 'address');
    return (
      hit('address', ip, kind, link('address', {ip})) ||
      hit('address', ip, kind, link('services', {namespaceId: '', search: ip}))
    );
  }

  /** @param {{namespaceId: string, groupName: string}} key */
  const place = ({namespaceId, groupName}) => `${namespaceName(namespaceId)} / ${groupName}`;

  /** @param {Responses['admin/ns/search']} found */
  function hits(found) {
    const {services, entries = [], addresses, applications, users, dubboApplications = []} = found;
    const everywhere = {namespaceId: may('discover', 'services') ? '' : undefined};
    const at = {...everywhere, ...splitAddress(text)};
    const about = [
      host(text),
      !text.includes('/') && hit('consumers', t('whoHas', text), t('consumers'), link('consumers', at)),
      hit('history', t('whatHappened', text), t('history'), link('history', at)),
    ];
    const exact = ADDRESS.test(text) || addresses.includes(text);
    const all = [
      ...(exact ? about : []),
      ...dubboApplications.map(each =>
        hit('services', each.application, t('applicationIn', namespaceName(each.namespaceId)), link('services', each)),
      ),
      ...services.map(each => hit('services', each.serviceName, place(each), link('service', each))),
      found.serviceCount > services.length &&
        hit(
          'search',
          t('showAll', found.serviceCount),
          t('services'),
          link('services', {namespaceId: '', search: text, flat: true}),
        ),
      ...entries.map(each => hit('configuration', each.dataId, place(each), link('entry', each))),
      ...Object.entries(found.entryCounts)
        .filter(([id, total]) => total > entries.filter(each => each.namespaceId === id).length)
        .map(([namespaceId, total]) =>
          hit(
            'search',
            t('showAll', total),
            `${t('configuration')} / ${namespaceName(namespaceId)}`,
            link('configuration', {namespaceId, search: text, generated: true}),
          ),
        ),
      ...addresses.filter(ip => ip !== text).map(host),
      addresses.length === HITS_MAX && hit('search', t('allMatches'), t('hosts'), link('address', {hosts: text})),
      ...applications.map(consumer =>
        hit('consumers', consumer, t('application'), link('consumers', {...everywhere, consumer})),
      ),
      applications.length === HITS_MAX &&
        hit('search', t('allMatches'), t('consumers'), link('consumers', {...everywhere, consumer: text})),
      ...users.map(search => hit('user', search, t('user'), link('access', {user: search}))),
      found.userCount > users.length &&
        hit('search', t('showAll', found.userCount), t('tab.users'), link('access', {tab: 'users', search: text})),
    ].filter(Boolean);
    return all.length
      ? html`<ul class="hits">
          ${all}
        </ul>`
      : html`<p class="empty" role="status">${t('noRows')}</p>`;
  }

  function draw() {
    render(
      html`<label>${t('searchAll')}<input spellcheck="false" @input=${typed} /></label>
        <div aria-live="polite">${text ? loaded(result, hits) : nothing}</div>`,
      dialog,
    );
  }
  dialog.setAttribute('closedby', 'any');
  dialog.addEventListener('keydown', pressed);
  draw();
}
