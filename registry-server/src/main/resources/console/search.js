// The search over everything, which the key "/" opens.
/** @import {Responses, Result} from './types.js' */
import {openDialog} from './action.js';
import {get} from './api.js';
import {html, nothing, render} from './lit.js';
import {link, splitAddress} from './route.js';
import {t} from './text.js';
import {loaded, valueOf} from './ui.js';

/** An address that has left has no hit, but may still have consumers and a history. */
const ADDRESS = /^(\d+(\.\d+){3}(:\d+)?|\[?[\da-f]*:[\da-f]*:[\da-f:\]]*)$/i;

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

  /** @param {string} name @param {string} kind @param {string} target */
  const hit = (name, kind, target) =>
    html`<li>
      <a href=${target} @click=${() => dialog.close()}>${name} <small>${kind}</small></a>
    </li>`;

  /** @param {Responses['admin/ns/search']} found */
  function hits({services, addresses, applications, users}) {
    const about = [
      hit(text, t('address'), link('address', {ip: text})),
      hit(t('whoHas', text), t('consumers'), link('consumers', splitAddress(text))),
      hit(t('whatHappened', text), t('history'), link('history', splitAddress(text))),
    ];
    const exact = ADDRESS.test(text) || addresses.includes(text);
    const all = [
      ...(exact ? about : []),
      ...services.map(each => hit(each.serviceName, `${each.namespaceId} / ${each.groupName}`, link('service', each))),
      ...addresses.filter(ip => ip !== text).map(ip => hit(ip, t('address'), link('address', {ip}))),
      ...applications.map(consumer => hit(consumer, t('application'), link('consumers', {consumer}))),
      ...users.map(search => hit(search, t('user'), link('access', {tab: 'users', search}))),
    ];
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
