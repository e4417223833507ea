// Creates, configures and deletes a service.
/** @import {Field, Values} from '../action.js' */
/** @import {Call, Service} from '../types.js' */
/** @import {ServiceDetail} from '../types/naming.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {namespaceName, namespaces} from '../namespaces.js';
import {announce} from '../outcome.js';
import {anyIn, may, mayAny, writablePlace} from '../rights.js';
import {link} from '../route.js';
import {percent, t} from '../text.js';
import {card, failed, icon, permission, writeButton} from '../ui.js';
import {editedMetadata, metadata, metadataField, metadataParam} from './metadata.js';

const PATH = 'admin/ns/service';

/** @param {string} [percentage] */
const thresholdEffect = percentage => (percentage ? t('thresholdEffect', percentage) : t('noThresholdEffect'));

/** @param {string} [value] @returns {Field} */
const thresholdField = value => ({
  name: 'threshold',
  label: t('thresholdPercent'),
  value,
  type: 'number',
  min: 0,
  max: 100,
  optional: true,
  placeholder: t('off'),
});

/** @param {Values} values */
const settingParams = ({threshold, metadata}) => ({
  protectThreshold: threshold ? Number((Number(threshold) / 100).toPrecision(7)) : -1,
  metadata: metadataParam(editedMetadata(metadata)),
});

/** @param {Service} [named] */
export function createService(named) {
  /** @param {Values} values @returns {Service} */
  const service = ({namespaceId = '', groupName = '', serviceName = ''}) => ({
    namespaceId,
    groupName: groupName.trim(),
    serviceName: serviceName.trim(),
  });
  const {namespaceId, groupName} = named ?? writablePlace('services');
  const ids = new Set([
    namespaceId,
    ...namespaces()
      .map(({id}) => id)
      .filter(id => mayAny('operate', 'services', id)),
  ]);
  propose({
    title: () => t('createService'),
    report: (_, values) => t('done.createService', service(values).serviceName),
    subject: values => service(values).serviceName,
    need: t('operateThere'),
    allowed: values =>
      may('operate', 'services', {...service(values), serviceName: service(values).serviceName || anyIn().serviceName}),
    fields: [
      {name: 'serviceName', label: t('service'), value: named?.serviceName},
      {name: 'groupName', label: t('group'), value: groupName},
      {name: 'namespaceId', label: t('namespace'), options: [...ids].map(id => [id, namespaceName(id)])},
      {
        name: 'ephemeral',
        label: t('type'),
        options: [
          ['true', t('ephemeral')],
          ['false', t('persistent')],
        ],
      },
      thresholdField(),
      metadataField(),
    ],
    effect: ({ephemeral, threshold}) =>
      html`<p>${t(ephemeral === 'true' ? 'ephemeralEffect' : 'persistentEffect')} ${t('createdStays')}</p>
        <p>${thresholdEffect(threshold)}</p>`,
    calls: values => ({
      method: 'POST',
      path: PATH,
      params: {...service(values), ephemeral: values.ephemeral, ...settingParams(values)},
    }),
    next: (_, values) => link('service', service(values)),
  });
}

/** @param {ServiceDetail} detail */
export function settingsView(detail) {
  const {service, ephemeral, instances, metadata: pairs} = detail.summary;
  const threshold = percent(detail.protectThreshold);
  /** @param {string} name @param {unknown} value @param {string} [note] */
  const fact = (name, value, note) =>
    html`<dt>${name}</dt>
      <dd>${value}<small>${note}</small></dd>`;
  return [
    card(
      t('serviceSettings'),
      html`<dl class="service-facts">
        ${fact(t('type'), t(ephemeral ? 'ephemeral' : 'persistent'), t(ephemeral ? 'ephemeralEffect' : 'persistentEffect'))}
        ${fact(t('protectionThreshold'), threshold ? `${threshold}%` : t('off'), thresholdEffect(threshold))}
        ${fact(t('metadata'), pairs ? metadata(pairs, Infinity) : t('noMetadata'))}
      </dl>`,
      writeButton('services', service, [icon('edit'), t('edit')], () => editService(detail)),
    ),
    !may('operate', 'services', service)
      ? nothing
      : card(
          t('deleteService'),
          html`<p class="footnote">${t(instances ? 'deleteNeedsEmpty' : 'deleteServiceEffect')}</p>`,
          html`<button type="button" class="danger" ?disabled=${instances > 0} @click=${() => deleteService(service)}>
            ${icon('remove')}${t('deleteService')}
          </button>`,
        ),
  ];
}

/** @param {Service} service */
async function readSettings(service) {
  const {data, failure} = await get(PATH, service);
  return {data: data && {share: data.protectThreshold, pairs: data.metadata, selector: data.selector}, failure};
}

/** @param {ServiceDetail} detail */
async function editService({summary: {service}, protectThreshold}) {
  const {data: seen, failure} = await readSettings(service);
  if (!seen) return announce(() => failure && failed(failure, permission('discover', service)));
  // This call reports 0 for a service without settings, which has no threshold.
  const threshold = percent(seen.share || protectThreshold);
  const pairs = metadataField(seen.pairs);
  // The call replaces all settings, so it repeats the selector.
  const {type, expression} = seen.selector;
  const selector = type === 'none' ? undefined : JSON.stringify({type, expression});
  /** @param {Values} values @returns {Call} */
  const call = values => ({method: 'PUT', path: PATH, params: {...service, ...settingParams(values), selector}});
  propose({
    title: () => t('save'),
    report: () => t('done.editService', service.serviceName),
    subject: service.serviceName,
    need: permission('operate', service),
    fields: [thresholdField(threshold), pairs],
    effect: values =>
      html`<p>${thresholdEffect(values.threshold)}</p>
        <p>${t('createdStays')}</p>`,
    calls: call,
    undo: () => call({threshold, metadata: String(pairs.value)}),
    // A service cannot return to having no settings.
    undoable: () => protectThreshold !== undefined,
    guard: {seen, read: () => readSettings(service)},
  });
}

/** @param {Service} service */
export function deleteService(service) {
  propose({
    title: () => t('deleteService'),
    report: () => t('done.deleteService', service.serviceName),
    subject: service.serviceName,
    need: permission('operate', service),
    dangerous: true,
    effect: () => t('deleteServiceEffect'),
    calls: () => ({method: 'DELETE', path: PATH, params: service}),
    next: () => link('services'),
  });
}
