// Gray releases of one entry: their rules, and the dialogs that start, widen, promote and stop them.
/** @import {Call, Params, Result} from '../types.js' */
/** @import {Entry, GrayText, Key, Listener, Release, Rule} from '../types/entry.js' */
/** @import {Action, Field, Values} from '../action.js' */
import {propose} from '../action.js';
import {get} from '../api.js';
import {html, nothing} from '../lit.js';
import {once} from '../live.js';
import {redraw} from '../route.js';
import {t} from '../text.js';
import {loaded, notice, valueOf} from '../ui.js';
import {sideBySide} from './diff.js';
import {ABSENT, audience, configPermission, dataKeyOf, entryKey, followListeners, fullName} from './editor.js';
import {listenerName, mention, messageField, named, readEntry, shareOf} from './editor.js';
import {healing, healingHint} from './rollback.js';

const PATH = 'admin/cs/config/gray';
const LISTENERS = 'admin/cs/config/listeners';
const KINDS = /** @type {const} */ (['addresses', 'labels', 'percent']);
const OFFERED_MAX = 50;
const TYPING_MILLIS = 300;

/** @typedef {(typeof KINDS)[number]} Kind */
/** @typedef {Pick<Action, 'effect' | 'guard' | 'done'> & {message?: string}} Editor What the editor adds to a dialog. */

/** @param {Rule} rule @returns {Kind} */
const kindOf = rule => KINDS.find(kind => rule[kind] !== undefined) ?? 'addresses';

/** @param {Rule} source */
const ruleOf = ({addresses, labels, percent}) => ({addresses, labels, percent});

/** A Chinese comma separates what people type, but may be part of a stored value. @param {Values} values @param {Rule} [present] */
const typedRule = ({addresses, labels, percent}, present) => ({
  addresses: addresses?.replaceAll('，', ','),
  labels: labels === present?.labels ? labels : labels?.replaceAll('，', ','),
  percent,
});

/** @param {Rule} rule */
export function ruleText(rule) {
  const kind = kindOf(rule);
  const text = kind === 'percent' ? t('gray.share', rule.percent ?? '') : rule[kind];
  return html`<span class="gray-rule" title=${text}>${text?.replaceAll(',', ', ').replaceAll('&&', ' && ')}</span>`;
}

/** Shows two rules if they differ. @param {Rule} [before] @param {Rule} [after] */
export function ruleChange(before, after) {
  if (!before || !after || KINDS.every(kind => `${before[kind]}` === `${after[kind]}`)) return nothing;
  return html`<p class="detail">${t('gray.rule')} <del>${ruleText(before)}</del> → <ins>${ruleText(after)}</ins></p>`;
}

/** A version has its rule as Nacos writes it. @param {string} extInfo @returns {Rule} */
export function recordedRule(extInfo) {
  const {type, expr} = JSON.parse(JSON.parse(extInfo).gray_rule);
  if (type === 'tag') return {labels: `Vipserver-Tag=${expr}`};
  return type === 'tagv2' ? {labels: expr} : {[type === 'beta' ? 'addresses' : type]: expr};
}

/** Behind a load balancer, a read may reach a member that lags. @param {Key} key */
const reading = key => ({...entryKey(key), grayName: key.grayName, consistent: true});

/** A member of 2.0.0 answers with a list. @param {Result<GrayText | GrayText[]>} result @returns {Result<GrayText | null>} */
const only = ({data, failure}) =>
  failure?.kind === 'no-release' ? {data: null} : {data: Array.isArray(data) ? (data[0] ?? null) : data, failure};

/** Returns null as the data of a release that has ended. @param {Key} key With its `grayName`. */
export const readRelease = async key => only(await get(PATH, reading(key)));

/** The text may be too long for the stream, so it is fetched again after each write. @param {Key} key With its `grayName`. */
export function followRelease(key) {
  const {data} = followListeners(key);
  const release = data?.releases?.find(each => each.grayName === key.grayName);
  // Whether it replaces an edit depends on the base text.
  return only(once(PATH, reading(key), {version: release && `${release.modifyTime}-${data?.entryId}`}));
}

/** @param {Key} key @param {Params} params @returns {Call} */
const put = (key, params) => ({method: 'PUT', path: PATH, params: {...entryKey(key), ...params}});

/**
 * What the dialogs of a release share. The server compares only its text, so the guard adds its rule.
 * @param {GrayText} release @param {'saved' | 'widened' | 'promoted' | 'stopped'} outcome
 */
function about(release, outcome) {
  /** @param {GrayText | null} [each] */
  const state = each => (each ? [each.md5, ruleOf(each)] : null);
  async function read() {
    const {data, failure} = await readRelease(release);
    return {data: state(data), failure};
  }
  return {
    subject: `${fullName(release)} · ${release.grayName}`,
    need: configPermission('operate', release),
    guard: {seen: state(release), read},
    report: () => t(`gray.${outcome}`, release.grayName, mention(release)),
  };
}

/** @param {{dataId: string}} key @param {Entry | null} plain @param {string} content @param {string} label */
export const differenceTo = ({dataId}, plain, content, label) =>
  sideBySide(dataId, plain?.content ?? '', content, {
    beforeLabel: t(plain ? 'gray.plain' : 'absentEntry'),
    afterLabel: label,
  });

/** @param {string} list */
const items = list => list.split(/[,，]/).flatMap(item => item.trim() || []);

/** @param {string[]} list @param {string} item */
const toggled = (list, item) => (list.includes(item) ? list.filter(other => other !== item) : [...list, item]);

/** @typedef {{label: string, picked: boolean, toggle: () => string}} Offer `toggle` returns the new rule. */

/** @param {Listener} listener @param {string} rule @returns {Offer[]} */
function addressOffers(listener, rule) {
  const {clientIp} = listener;
  if (!clientIp) return [];
  const list = items(rule);
  return [
    {
      label: listenerName(listener),
      picked: list.includes(clientIp),
      toggle: () => toggled(list, clientIp).join(),
    },
  ];
}

/** @param {Listener} listener @param {string} rule @returns {Offer[]} */
function labelOffers({labels = {}}, rule) {
  const conditions = new Map(
    rule.split('&&').map(each => {
      const [name = '', values = ''] = each.split('=');
      return [name.trim(), items(values)];
    }),
  );
  // A rule cannot spell the others.
  const usable = Object.entries(labels).filter(([name, value]) => /^[\w.-]+$/.test(name) && !/[,，=&|]/.test(value));
  return usable.map(([name, value]) => ({
    label: `${name}=${value}`,
    picked: Boolean(conditions.get(name)?.includes(value)),
    toggle: () =>
      [...new Map(conditions).set(name, toggled(conditions.get(name) ?? [], value))]
        .flatMap(([each, values]) => (values.length ? `${each}=${values}` : []))
        .join(' && '),
  }));
}

/** An input for a rule, with what the present listeners declare to pick from. @param {Key} key @param {'addresses' | 'labels'} kind @param {string} [value] @returns {Field} */
function pickingField(key, kind, value) {
  let search = '';
  /** @param {Event} event */
  function find(event) {
    search = valueOf(event).trim();
    redraw();
  }
  /** @param {string} rule @param {(rule: string) => void} set */
  function control(rule, set) {
    const total = followListeners(key).data?.listeners.totalCount ?? 0;
    const asked = {...entryKey(key), claims: true, pageSize: OFFERED_MAX, sort: 'application'};
    const rows = once(LISTENERS, asked, {search, version: total}).data?.listeners.pageItems ?? [];
    const offers = rows.flatMap(row => (kind === 'labels' ? labelOffers : addressOffers)(row, rule));
    const distinct = [...new Map(offers.map(offer => [offer.label, offer])).values()];
    return html`<label
        >${t(`rule.${kind}`)}<input
          required
          spellcheck="false"
          placeholder=${kind === 'labels' ? 'env=canary,test && AppName=orders' : '10.1.0.7, 10.2.0.0/16'}
          .value=${rule}
          @input=${(/** @type {Event} */ event) => set(valueOf(event))}
      /></label>
      <small>${t(`gray.hint.${kind}`)} ${distinct.length ? t('gray.pick') : ''}</small>
      ${total > OFFERED_MAX ? html`<label>${t('gray.find', OFFERED_MAX, total)}<input type="search" @input=${find} /></label>` : nothing}
      <div class="gray-offers">
        ${distinct
          .sort((a, b) => a.label.localeCompare(b.label, 'en', {numeric: true}))
          .map(
            ({label, picked, toggle}) =>
              html`<button type="button" aria-pressed=${picked} @click=${() => set(toggle())}>${label}</button>`,
          )}
      </div>`;
  }
  return {name: kind, label: t(`rule.${kind}`), value, control, when: values => values.kind === kind};
}

/** @param {Key} key @param {Partial<Release>} present @returns {Field[]} */
function ruleFields(key, present) {
  // Nacos's beta takes no other rule.
  const kinds = present.grayName === 'beta' ? [KINDS[0]] : KINDS;
  return [
    {
      name: 'kind',
      label: t('gray.chooseBy'),
      value: kindOf(present),
      options: kinds.map(kind => [kind, t(`rule.${kind}`)]),
    },
    pickingField(key, 'addresses', present.addresses),
    pickingField(key, 'labels', present.labels),
    {
      name: 'percent',
      label: t('rule.percent'),
      type: 'number',
      value: present.percent ?? 10,
      min: 1,
      max: 100,
      hint: t('gray.hint.percent'),
      when: values => values.kind === 'percent',
    },
  ];
}

/** Returns a view of who would get a release. It asks after a pause in the typing. @param {Key} key @param {Release} [present] */
function preview(key, present) {
  let [typed, settled, timer] = ['', '', 0];
  /** @param {Values} values */
  return values => {
    const planned = {grayName: present?.grayName ?? values.grayName, ...typedRule(values, present)};
    if (typed !== JSON.stringify(planned)) {
      typed = JSON.stringify(planned);
      clearTimeout(timer);
      timer = setTimeout(() => ((settled = typed), redraw()), TYPING_MILLIS);
    }
    if (!planned.grayName || KINDS.every(kind => !values[kind]?.trim())) return notice('plain', t('gray.needsRule'));
    const all = followListeners(key).data;
    const total = all?.listeners.totalCount ?? 0;
    const before = present ? shareOf(all, present.grayName).total : 0;
    const result =
      typed === settled ? once(LISTENERS, {...entryKey(key), ...planned, claims: true}, {version: total}) : {};
    return loaded(
      result,
      ({listeners: {totalCount, pageItems}}) => [
        html`<p role="status">
          ${present ? t('gray.getNow', before) : ''} <strong>${t('gray.wouldGet', totalCount, total)}</strong>
          ${named(pageItems, totalCount)}
        </p>`,
        present && (totalCount < before || values.kind !== kindOf(present))
          ? notice('warn', t('gray.narrows'))
          : nothing,
      ],
      configPermission('discover', key),
    );
  };
}

/**
 * @param {Key} key @param {{content: string, encryptedDataKey: string, type?: string}} text
 * @param {Editor} editor
 */
export function startRelease(key, text, editor) {
  const who = preview(key);
  /** @param {string} [name] */
  const isTaken = name => Boolean(followListeners(key).data?.releases?.some(each => each.grayName === name?.trim()));
  propose({
    ...editor,
    title: () => t('gray.start'),
    subject: fullName(key),
    need: configPermission('operate', key),
    fields: [
      {name: 'grayName', label: t('gray.name'), value: key.grayName ?? (isTaken('canary') ? '' : 'canary')},
      ...ruleFields(key, {}),
      messageField(editor.message),
    ],
    effect: values => [
      isTaken(values.grayName) ? notice('warn', t('gray.taken', values.grayName ?? '')) : who(values),
      editor.effect(values),
    ],
    calls: values =>
      put(key, {grayName: values.grayName, ...typedRule(values), ...text, casMd5: ABSENT, message: values.message}),
    report: (_, {grayName = ''}) => t('gray.started', grayName, mention(key)),
  });
}

/** @param {GrayText} release */
function reached(release) {
  const share = shareOf(followListeners(release).data, release.grayName);
  const {data} = once(
    LISTENERS,
    {...entryKey(release), grayName: release.grayName, claims: true},
    {version: share.total},
  );
  return html`<p>${t('listenersReached', share.total)} ${named(data?.listeners.pageItems ?? [], share.total)}</p>`;
}

/** @param {GrayText} release @param {{content: string, encryptedDataKey: string}} text @param {Editor} editor */
export function changeText(release, text, editor) {
  propose({
    ...editor,
    ...about(release, 'saved'),
    // A new text leaves the rule alone, so that may have changed.
    guard: undefined,
    title: () => t('save'),
    fields: [messageField(editor.message)],
    effect: values => [editor.effect(values), reached(release)],
    calls: ({message}) => put(release, {grayName: release.grayName, ...text, casMd5: release.md5, message}),
  });
}

/** The rule of a tag of Nacos is fixed. @param {Release} release */
export const canWiden = ({grayName}) => !grayName.startsWith('tag_');

/** @param {GrayText} release */
export function widen(release) {
  const condition = {grayName: release.grayName, casMd5: release.md5};
  propose({
    ...about(release, 'widened'),
    title: () => t('gray.widen'),
    fields: [...ruleFields(release, release), messageField()],
    effect: preview(release, release),
    calls: values => put(release, {...condition, ...typedRule(values, release), message: values.message}),
    undo: () => put(release, {...condition, ...ruleOf(release)}),
  });
}

/** @param {GrayText} release @param {Entry | null} plain */
export function promote(release, plain) {
  const {grayName} = release;
  // Only an edit of which the dialog warns may be replaced.
  const casMd5 = () => (release.replacesEdit && plain ? plain.md5 : 'unedited');
  propose({
    ...about(release, 'promoted'),
    title: () => t('gray.promote'),
    fields: [messageField()],
    effect: () => [
      html`<p>${t('gray.promoteEffect')}</p>`,
      release.replacesEdit ? notice('warn', t('gray.replacesEdit')) : nothing,
      differenceTo(release, plain, release.content, t('afterwards')),
      audience(release, grayName),
    ],
    calls: ({message}) => ({
      method: 'POST',
      path: `${PATH}/promote`,
      params: {...entryKey(release), grayName, grayMd5: release.md5, casMd5: casMd5(), message},
    }),
    async reread() {
      const [{data: base}, {data: now}] = await Promise.all([readEntry(release), readRelease(release)]);
      if (base === undefined || !now || (base?.md5 === plain?.md5 && now.replacesEdit === release.replacesEdit))
        return undefined;
      [plain, release] = [base, {...release, replacesEdit: now.replacesEdit}];
      return [release];
    },
  });
}

/** @param {GrayText} release */
export function stop(release) {
  const {grayName, content, type} = release;
  propose({
    ...about(release, 'stopped'),
    title: () => t('gray.stop'),
    fields: [messageField()],
    dangerous: true,
    effect: () => [
      html`<p>${t(release.hasPlainText ? 'gray.stopEffect' : 'gray.stopOnly')}</p>`,
      reached(release),
      healingHint(release),
    ],
    calls: ({message}) =>
      healing({method: 'DELETE', path: PATH, params: {...entryKey(release), grayName, casMd5: release.md5, message}}),
    undo: () =>
      put(release, {grayName, ...ruleOf(release), content, type, encryptedDataKey: dataKeyOf(release), casMd5: ABSENT}),
  });
}
