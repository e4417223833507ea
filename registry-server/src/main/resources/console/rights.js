// What the user may see. The server decides; this only keeps the console from offering or making calls that it denies.
/** @import {Grant, Result} from './types.js' */
import {polled} from './live.js';
import {namespaces} from './namespaces.js';
import {chosenNamespace, route} from './route.js';
import {session} from './session.js';

/** @typedef {{namespaceId?: string, groupName?: string, serviceName?: string, dataId?: string}} Names Absent means all. */
/** @typedef {'services' | 'configuration'} Area */

/** @type {Grant} */
const EVERYTHING = {
  namespaceId: '*',
  groupName: '*',
  name: '*',
  services: true,
  configuration: true,
  actions: ['register', 'discover', 'operate'],
};

/** @returns {Result<Grant[]>} */
export function grants() {
  if (!session.user) return {data: [EVERYTHING]};
  const result = polled('admin/core/access/grants');
  return result.failure ? {data: [EVERYTHING]} : result;
}

/** Also true without a login, where the dialog offers one. */
export const administers = () =>
  !session.user || (polled('auth/caller').data?.administrator ?? session.user.globalAdmin);

/** A name that every pattern fits, and that nobody can type. */
const ANY = '\0';

/** Names for "at least one service or entry", in a namespace or in any. @param {string} [namespaceId] @returns {Names} */
export const anyIn = namespaceId => ({namespaceId: namespaceId || ANY, groupName: ANY, serviceName: ANY, dataId: ANY});

/** @param {string} pattern `*` stands for any text. */
function fits(pattern, text = '*') {
  if (text === ANY) return true;
  const [first = '', ...rest] = pattern.split('*');
  const last = rest.pop();
  if (last === undefined) return text === first;
  let at = first.length;
  for (const part of rest) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return text.startsWith(first) && text.slice(at).endsWith(last);
}

/** @param {string} action @param {Area} area */
const held = (action, area) => (grants().data ?? []).filter(grant => grant[area] && grant.actions.includes(action));

/** @param {'register' | 'discover' | 'operate'} action @param {Area} area @param {Names} [names] */
export function may(action, area, {namespaceId, groupName, serviceName, dataId} = {}) {
  return held(action, area).some(
    grant =>
      fits(grant.namespaceId, namespaceId) &&
      fits(grant.groupName, groupName) &&
      fits(grant.name, area === 'services' ? serviceName : dataId),
  );
}

/** The parameter that narrows a call about all services to those that the user may read. */
export const onlyVisible = () => (may('discover', 'services') ? {} : {visible: true});

/**
 * Whether the user may do this with anything in a namespace, or in any.
 * @param {'discover' | 'operate'} action @param {Area} area @param {string} [namespaceId]
 */
export const mayAny = (action, area, namespaceId) => may(action, area, anyIn(namespaceId));

/** Where a creation starts: as near to the chosen namespace and the default group as the user may write. @param {Area} area */
export function writablePlace(area) {
  const chosen = chosenNamespace();
  const namespaceId = [chosen, ...namespaces().map(({id}) => id)].find(id => mayAny('operate', area, id)) ?? chosen;
  const groupName = ['DEFAULT_GROUP', ...held('operate', area).map(grant => grant.groupName.replaceAll('*', ''))].find(
    groupName => may('operate', area, {...anyIn(namespaceId), groupName}),
  );
  return {namespaceId, groupName: groupName ?? 'DEFAULT_GROUP'};
}

/** @param {Area} area @param {string} [namespaceId] */
const seesAny = (area, namespaceId) => mayAny('discover', area, namespaceId);

/** Whether the user may change every entry that it may read in a namespace. @param {string} namespaceId */
export const changesAllShown = namespaceId =>
  held('discover', 'configuration')
    .filter(grant => fits(grant.namespaceId, namespaceId))
    .every(({groupName, name}) => may('operate', 'configuration', {namespaceId, groupName, dataId: name}));

/** Whether the screen behind a link has anything to show to the user. @param {string} target */
export function mayOpen(target) {
  const {screen, params} = route(target);
  const {namespaceId, groupName = 'DEFAULT_GROUP', serviceName, dataId} = params;
  const one = namespaceId ?? 'public';
  switch (screen) {
    case 'now':
    case 'address':
    case 'cluster':
      return may('discover', 'services') || (seesAny('services') && held('operate', 'services').length > 0);
    case 'services':
      return seesAny('services', namespaceId);
    case 'history':
      return serviceName
        ? may('discover', 'services', {namespaceId: one, groupName, serviceName})
        : seesAny('services', namespaceId) || seesAny('configuration', namespaceId);
    case 'service':
    case 'graph':
    case 'consumers':
      return may('discover', 'services', serviceName ? {namespaceId: one, groupName, serviceName} : {namespaceId});
    case 'mirror':
      return may('discover', 'services', {namespaceId});
    case 'configuration':
    case 'deleted':
    case 'import':
    case 'compare':
      return seesAny('configuration', one);
    case 'entry':
    case 'edit':
    case 'versions':
      return dataId
        ? may('discover', 'configuration', {namespaceId: one, groupName, dataId})
        : seesAny('configuration', one);
    case 'rewind':
      return may('discover', 'configuration', {namespaceId: one});
    default:
      return true;
  }
}
