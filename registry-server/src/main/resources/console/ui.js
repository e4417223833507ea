// The building blocks of screens. Values are bound as text, never as HTML.
/** @import {Call, Failure, Page, Result, Service} from './types.js' */
import {curl, lacksLogin, lacksPermission} from './api.js';
import {sentence} from './errors.js';
import {icon} from './icons.js';
import {html, nothing, repeat} from './lit.js';
import {namespaceName} from './namespaces.js';
import {may, mayOpen} from './rights.js';
import {chosenNamespace, here, joinAddress, link, listing, redraw, route} from './route.js';
import {session} from './session.js';
import {count, fromNow, t, time} from './text.js';

export {icon};

/** @typedef {'good' | 'warn' | 'bad' | 'info' | 'plain'} Tone */

/**
 * @template T
 * @typedef {{title: unknown, cell: (row: T) => unknown, sort?: string,
 *   kind?: 'number' | 'actions' | 'links' | 'select'}} Column The title of a `select` column may be a checkbox.
 */

/** @param {Tone} tone @param {string} text */
export const badge = (tone, text) => html`<span class="badge ${tone}">${text}</span>`;

/** @param {Tone} tone @param {unknown} content */
export const notice = (tone, content) => html`<div class="notice ${tone}">${content}</div>`;

/** @param {unknown} label @param {() => unknown} act */
export const button = (label, act, kind = '') =>
  html`<button type="button" class=${kind} @click=${act}>${label}</button>`;

/**
 * Absent if the user may not change what the names stand for.
 * @param {import('./rights.js').Area} area @param {import('./rights.js').Names} names
 * @param {unknown} label @param {() => unknown} act
 */
export const writeButton = (area, names, label, act, kind = '') =>
  may('operate', area, names) ? button(label, act, kind) : nothing;

/** Absent if the user may not open the target. @param {unknown} label @param {string} target */
export const linkButton = (label, target, kind = '') =>
  mayOpen(target) ? html`<a class="button ${kind}" href=${target}>${label}</a>` : nothing;

/** Plain text if the user may not open the target. @param {unknown} label @param {string} target */
export const textLink = (label, target) => (mayOpen(target) ? html`<a href=${target}>${label}</a>` : html`${label}`);

/**
 * @param {string} title @param {unknown} lead @param {unknown} [tools]
 * @param {[string, string][]} [trail] The labels and links of the screens above this one.
 */
export const heading = (title, lead, tools, trail) =>
  html`<div class="heading">
    <div>
      ${trail && html`<nav class="trail" aria-label=${t('trail')}>${trail.map(crumb)}</nav>`}
      <h1 tabindex="-1">${title}</h1>
      <p>${lead}</p>
    </div>
    <div class="tools">${tools}</div>
  </div>`;

/** @param {[string, string]} step */
const crumb = ([label, target]) => html`${textLink(label, target)}${icon('next')}`;

/** @param {[string, string][]} links Labels with their links. @param {string} current */
export const tabs = (links, current) =>
  html`<div class="tabs">
    ${links.filter(([, target]) => mayOpen(target)).map(([label, target]) => html`<a href=${target} aria-current=${target === current ? 'page' : nothing}>${label}</a>`)}
  </div>`;

/** @param {number} millis */
export const ago = millis => html`<time title=${time(millis)}>${fromNow(millis)}</time>`;

/** The curl command of what a button does. @param {Call | Call[]} calls */
export function command(calls) {
  const text = [calls].flat().map(curl).join('\n');
  return text
    ? html`<details class="command">
        <summary>${t('asCommand')}</summary>
        ${copyable(text)}
      </details>`
    : nothing;
}

/** A browser would wrap a line between the hyphen and the name of an option. @param {string} text */
const withWholeOptions = text =>
  text.split(/( --?[a-zA-Z][\w-]{0,20})/).map((part, i) => (i % 2 ? html`${' '}<span>${part.slice(1)}</span>` : part));

/** @param {string} text */
export const copyable = text =>
  html`<div class="copyable">
    <pre>${withWholeOptions(text)}</pre>
    <button type="button" aria-label=${t('copy')} title=${t('copy')} @click=${copy}>
      ${icon('copy')}${icon('check')}
    </button>
  </div>`;

/** Copies by selection, because pages served over plain HTTP have no `navigator.clipboard`. @param {Event} event */
function copy(event) {
  const pressed = /** @type {HTMLElement} */ (event.currentTarget);
  getSelection()?.selectAllChildren(/** @type {Element} */ (pressed.previousElementSibling));
  pressed.classList.toggle('copied', document.execCommand('copy'));
  setTimeout(() => pressed.classList.remove('copied'), 2000);
}

/** @param {string} title @param {unknown} content @param {unknown} [tools] */
export const card = (title, content, tools) =>
  html`<section class="card">
    <div class="heading">
      <h2 aria-live="polite">${title}</h2>
      <div class="tools">${tools}</div>
    </div>
    ${content}
  </section>`;

/**
 * @param {[string, number | string, {picture?: import('./icons.js').IconName, target?: string, tone?: Tone}?][]} values
 */
export const figures = values =>
  html`<dl class="figures">
    ${values.map(([name, value, {picture, target, tone} = {}]) => {
      const text = typeof value === 'number' ? count(value) : value;
      return html`<div class=${tone ?? ''}>
        <dt>${target ? textLink(name, target) : name}${picture && icon(picture)}</dt>
        <dd>${text}</dd>
      </div>`;
    })}
  </dl>`;

/** @param {number} total @param {number} behind */
export const progress = (total, behind) =>
  total
    ? html`<label class="progress"
        ><progress max=${total} value=${total - behind}></progress>${t('upToDateOf', total - behind, total)}</label
      >`
    : nothing;

/** @param {Service} service */
export const serviceLink = service =>
  html`${textLink(service.serviceName, link('service', service))}${placeOf(service)}`;

/** Names the namespace and group, unless they are what the user expects. @param {{namespaceId: string, groupName: string}} key */
export function placeOf({namespaceId, groupName}) {
  const unusual = [
    namespaceId !== chosenNamespace() && namespaceName(namespaceId),
    groupName !== 'DEFAULT_GROUP' && groupName,
  ].filter(Boolean);
  return unusual.length ? html`<small>${unusual.join(' / ')}</small>` : nothing;
}

/**
 * Names in a sentence what a rule is for: a service, with its group if that is unusual, or else a namespace.
 * @param {{namespaceId: string, groupName?: string, serviceName?: string}} scope
 */
export function scopeName({namespaceId, groupName, serviceName}) {
  if (!serviceName) return namespaceName(namespaceId);
  return groupName === 'DEFAULT_GROUP' ? serviceName : `${groupName} / ${serviceName}`;
}

/** @param {{ip?: string, port?: number}} at */
export function addressLink({ip, port}) {
  return ip
    ? html`<span class="address">${textLink(joinAddress({ip, port}) ?? ip, link('address', {ip}))}</span>`
    : nothing;
}

/** A standalone server that listens on all interfaces reports an address that nobody can call. @param {string} address */
export const memberName = address => (/^(0\.0\.0\.0|\[[0:]+\]):\d+$/.test(address) ? location.host : address);

export const loginLink = () => html`<a class="button" href=${here({login: true})}>${t('logIn')}</a>`;

/** Describes a permission, for the case that it is missing. @param {string} action @param {Partial<Service>} [on] */
export function permission(action, {namespaceId = '*', groupName = '*', serviceName = '*'} = {}) {
  return t('permissionOn', action, `${namespaceId}:${groupName}:naming/${serviceName}`);
}

/** @param {Failure} failure @param {string} need */
export function failed(failure, need) {
  /** @type {unknown} */
  let text = sentence(failure);
  const {action, resource} = failure.values ?? {};
  const missing = action && resource ? t('permissionOn', action, resource) : need;
  if (lacksPermission(failure)) text = t('lacks', session.user?.username ?? '', missing);
  if (lacksLogin(failure)) text = html`${t('needsLogin', need)} ${loginLink()}`;
  return html`<div class="notice bad" role="alert">${text}</div>`;
}

/**
 * Renders a result, and names the members that are missing from it.
 * @template T
 * @param {Result<T>} result @param {(data: T) => unknown} view
 */
export function loaded({data, failure, unreachable}, view, need = permission('discover')) {
  if (failure) return failed(failure, need);
  if (data === undefined) return html`<p class="empty" aria-busy="true">${t('loading')}</p>`;
  return html`${unreachable ? notice('warn', t('unreachable', unreachable.join(', '))) : nothing}${view(data)}`;
}

/**
 * @template T
 * @param {T[]} rows @param {(Column<T> | false)[]} wanted
 * @param {{key?: (row: T) => string, faded?: (row: T) => boolean, empty?: unknown, prefix?: string}} [options]
 *   The key keeps the focus on its row while others come and go.
 */
export function table(rows, wanted, {key = row => JSON.stringify(row), faded, empty = t('noRows'), prefix = ''} = {}) {
  if (!rows.length) return html`<div class="empty">${empty}</div>`;
  const columns = wanted.filter(column => column !== false);
  /** @param {T} row */
  const cells = row =>
    columns.map(
      ({title, kind, cell}) =>
        html`<td class=${kind ?? ''} data-title=${typeof title === 'string' ? title : nothing}>${cell(row)}</td>`,
    );
  return html`<div class="scroll" tabindex="0">
    <table>
      <thead>
        <tr>
          ${columns.map(column => header(column, prefix))}
        </tr>
      </thead>
      <tbody>
        ${repeat(
          rows,
          key,
          row =>
            html`<tr class=${faded?.(row) ? 'faded' : ''}>
              ${cells(row)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/** @param {Omit<Column<never>, 'cell'>} column @param {string} prefix */
function header({title, sort, kind}, prefix) {
  if (!sort) return html`<th class=${kind}>${title}</th>`;
  const current = listing(prefix).sort ?? '';
  const [first, second] = kind === 'number' ? [`-${sort}`, sort] : [sort, `-${sort}`];
  const direction = new Map([
    [sort, 'ascending'],
    [`-${sort}`, 'descending'],
  ]).get(current);
  return html`<th class=${kind} aria-sort=${direction ?? 'none'}>
    <a href=${here({[`${prefix}sort`]: current === first ? second : first})}>${title}</a>
  </th>`;
}

/** From beyond the last page, it leads to that one. @param {Page<unknown>} page */
export function pager({pageNumber, pagesAvailable, totalCount}, name = 'pageNo') {
  const last = Math.max(1, pagesAvailable);
  if (pageNumber > last && pageNumber === Number(route().params[name])) {
    history.replaceState(null, '', here({...route().params, [name]: last}));
    redraw();
  }
  if (pagesAvailable < 2 && pageNumber < 2) return nothing;
  return html`<div class="pager">
    <span>${t('pageOf', pageNumber, pagesAvailable, totalCount)}</span>
    ${pageNumber > 1 ? linkButton(t('previous'), here({[name]: pageNumber - 1})) : nothing}
    ${pageNumber < pagesAvailable ? linkButton(t('next'), here({[name]: pageNumber + 1})) : nothing}
  </div>`;
}

/** Lists that are merged from all members end after 40 pages. @param {Page<unknown>} page */
export const mergedPager = page => pager({...page, pagesAvailable: Math.min(page.pagesAvailable, 40)});

/** @param {Event} event */
export const valueOf = event => /** @type {HTMLInputElement} */ (event.target).value;

/** What was typed into filters, untrimmed and possibly not yet in the URL. @type {Map<string, string>} */
const typed = new Map();
let typing = 0;

/** Applies a filter after a pause in the typing. @param {string} name @param {string} value */
export function setFilter(name, value) {
  typed.set(name, value);
  clearTimeout(typing);
  typing = setTimeout(() => {
    history.replaceState(null, '', here(Object.fromEntries([...typed].map(([key, text]) => [key, text.trim()]))));
    redraw();
  }, 150);
}

/** @param {string} name */
export const filterValue = name => typed.get(name) ?? route().params[name] ?? '';

addEventListener('hashchange', () => {
  clearTimeout(typing);
  typed.clear();
});

/** An input that is bound to a parameter of the URL. @param {string} name @param {string} label @param {string[]} [hints] */
export function filter(name, label, placeholder = '', hints = []) {
  /** @param {InputEvent} event */
  const changed = event => event.isComposing || setFilter(name, valueOf(event));
  return html`<label
      >${label}<input
        @compositionend=${changed}
        type="search"
        spellcheck="false"
        placeholder=${placeholder}
        list=${hints.length ? `${name}-hints` : nothing}
        .value=${filterValue(name)}
        @input=${changed}
    /></label>
    <datalist id="${name}-hints">${hints.map(hint => html`<option value=${hint}></option>`)}</datalist>`;
}

/** @param {string} name @param {string} label @param {[string, string][]} options Values with their texts. */
export function choice(name, label, options) {
  /** @param {Event} event */
  const changed = event => setFilter(name, valueOf(event));
  return html`<label
    >${label}<select @change=${changed}>
      ${options.map(([value, text]) => html`<option value=${value} .selected=${value === filterValue(name)}>${text}</option>`)}
    </select></label
  >`;
}

/** @param {...unknown} inputs */
export const filters = (...inputs) => html`<div class="filters">${inputs}</div>`;

/**
 * Absent for a user whom another name would shut out of the screen.
 * @param {boolean} [anywhere] Whether the screen can look for a name in all namespaces and groups.
 */
export function serviceFilters(anywhere) {
  const {namespaceId, serviceName, name} = route().params;
  if (anywhere && !serviceName && (name || !namespaceId)) return [filter('name', t('service'))];
  if (!may('discover', 'services', {namespaceId: chosenNamespace()})) return nothing;
  return [
    filter('serviceName', t('service')),
    serviceName ? filter('groupName', t('group'), 'DEFAULT_GROUP') : nothing,
  ];
}
