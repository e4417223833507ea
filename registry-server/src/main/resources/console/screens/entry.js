/** @import {Result} from '../types.js' */
/** @import {Entry, GrayText, Key, Listeners, Release} from '../types/entry.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {watch} from '../live.js';
import {declared, nameCell, nameHint} from '../parts/applications.js';
import {changeEntry, undoing} from '../parts/change-sets.js';
import {changeTo, lastChanges, messageOf, rollBack} from '../parts/changes.js';
import {findDraft, isEdited} from '../parts/drafts.js';
import {isDefinition} from '../parts/dubbo.js';
import {
  chosenEntry,
  configPermission,
  entryKey,
  entryTabs,
  followEntry,
  followListeners,
  fullName,
  mention,
  messageField,
  place,
  recipients,
  shareOf,
  trailTo,
} from '../parts/editor.js';
import {mayChange} from '../parts/entries.js';
import {showExamples} from '../parts/examples.js';
import {formatOf} from '../parts/formats.js';
import {canWiden, differenceTo, followRelease, promote, ruleText, stop, widen} from '../parts/gray.js';
import {linesOf} from '../parts/line-ends.js';
import {failureNotice, stateCell, stateCounts} from '../parts/listener-states.js';
import {hasNacosListeners} from '../parts/rollback.js';
import {isRevealed, maskedLines, Masks, revealButton} from '../parts/secrets.js';
import {link, listing, redraw} from '../route.js';
import {t, term} from '../text.js';
import {
  addressLink,
  ago,
  badge,
  button,
  card,
  filter,
  heading,
  icon,
  linkButton,
  loaded,
  memberName,
  mergedPager,
  notice,
  progress,
  table,
} from '../ui.js';

/** A browser lays out all of a text, but the editor only what is in view. */
const SHOWN_CHARS_MAX = 50_000;
const SHOWN_LINES_MAX = 1_000;

/**
 * @type {WeakMap<Entry, {revealed: boolean, lines: unknown[], rest: number, content: string, masks: Masks,
 *   rows: ReturnType<Masks['rows']>}>}
 */
const drawn = new WeakMap();

export function view() {
  const key = chosenEntry();
  const need = configPermission('discover', key);
  const {entry, listeners: all} = followEntry(key);
  const {data} = entry;
  const releases = all.data?.releases ?? [];
  return [
    heading(key.dataId || t('configuration'), place(key), data ? actions(data) : nothing, trailTo()),
    entryTabs(key),
    isEdited(findDraft(key))
      ? notice('warn', [t('editsKept', key.dataId), linkButton(t('continueEditing'), link('edit', key))])
      : nothing,
    loaded(
      entry,
      found => [
        failureNotice(all.data, '', wayBack(key, found)),
        found
          ? facts(found, all)
          : notice('plain', [
              t(releases.length ? 'gray.noPlain' : 'noEntry'),
              mayChange(key) ? linkButton(t('create'), link('edit', key)) : nothing,
            ]),
        releases.map(release => releaseCard({...key, grayName: release.grayName}, release, found, all.data)),
        found ? text(found, releases.length ? t('gray.plain') : t('text')) : nothing,
      ],
      need,
    ),
    entry.failure ? nothing : listeners(key, need, releases.length > 0),
  ];
}

/** @param {Entry} entry */
const actions = entry => [
  button([icon('code'), t('example.title')], () => showExamples(entry)),
  mayChange(entry)
    ? [
        button([icon('remove'), t('entries.delete')], () => remove(entry)),
        linkButton([icon('edit'), t('edit')], link('edit', entryKey(entry)), 'primary'),
      ]
    : nothing,
];

/** Takes back the change that led to the present state. @param {Key} key @param {Entry | null} entry */
function wayBack(key, entry) {
  const change = mayChange(key) ? lastChanges(key).at(0) : undefined;
  if (!change) return nothing;
  const goBack = () => (entry && change.opType.startsWith('I') ? remove(entry, true) : rollBack(key, change.id, entry));
  return button([icon('undo'), t('goBack')], goBack, 'primary');
}

/** @param {Entry} entry @param {Result<Listeners>} listeners */
function facts(entry, {data}) {
  const change = changeTo(entry, entry);
  const by = change?.srcUser;
  const total = data?.listeners.totalCount ?? 0;
  return html`<dl class="card entry-facts">
    ${fact(t('listeners'), data && html`<div role="status">${total ? progress(total, data.behind) : t('noListeners')}${stateCounts(data)}</div>`)}
    ${fact(t('modified'), html`${ago(entry.modifyTime)}${by ? ` · ${by}` : ''}`)} ${fact(t('type'), entry.type)}
    ${fact(t('application'), declared(entry.appName))} ${fact(t('encryption'), encryption(entry))}
    ${fact(
      t('tags'),
      entry.configTags?.split(',').map(tag => html`<span class="tag">${tag}</span>`),
    )}
    ${fact(t('changeMessage'), messageOf(change))} ${fact(t('description'), entry.desc, 'about')}
  </dl>`;
}

/** @param {string} name @param {unknown} value */
const fact = (name, value, kind = '') =>
  value
    ? html`<div class=${kind}>
        <dt>${name}</dt>
        <dd>${value}</dd>
      </div>`
    : nothing;

/** @param {Key} key @param {Release} release @param {Entry | null} plain @param {Listeners | undefined} all */
function releaseCard(key, release, plain, all) {
  const result = followRelease(key);
  const {total, behind} = shareOf(all, release.grayName);
  /** @param {GrayText} seen */
  const tools = seen => [
    linkButton(t('gray.editText'), link('edit', key)),
    button(t('gray.stop'), () => stop(seen)),
    canWiden(seen) ? button(t('gray.widen'), () => widen(seen)) : nothing,
    button(t('gray.promote'), () => promote(seen, plain), 'primary'),
  ];
  const {data: changeable} = mayChange(key) ? result : {};
  return card(
    t('gray.named', release.grayName),
    [
      failureNotice(
        all,
        release.grayName,
        changeable ? button([icon('undo'), t('goBack')], () => stop(changeable), 'primary') : nothing,
      ),
      html`<dl class="entry-facts">
        ${fact(t('listeners'), html`<div role="status">${total ? progress(total, behind) : t('gray.nobody')}${stateCounts(all, release.grayName)}</div>`)}
        ${fact(t('gray.rule'), ruleText(release))} ${fact(t('gray.began'), result.data && ago(result.data.createTime))}
      </dl>`,
      loaded(
        result,
        seen => seen && differenceTo(key, plain, seen.content, release.grayName),
        configPermission('discover', key),
      ),
    ],
    result.data && mayChange(key) ? tools(result.data) : nothing,
  );
}

/** @param {Entry} entry */
function encryption({dataId, encryptedDataKey, decrypted}) {
  if (encryptedDataKey) return t(decrypted ? 'encryption.server' : 'encryption.client');
  return dataId.startsWith('cipher-') && badge('warn', t('encryption.none'));
}

/** Dubbo writes a definition as one line. @param {Entry} entry */
function readable({groupName, dataId, content}) {
  try {
    return isDefinition(groupName, dataId) ? JSON.stringify(JSON.parse(content), null, 2) : content;
  } catch (error) {
    if (error instanceof SyntaxError) return content;
    throw error;
  }
}

/** The colours follow once the editor has loaded. @param {Entry} entry */
function linesToDraw(entry) {
  const known = drawn.get(entry);
  const {content, masks} = known ?? {content: readable(entry), masks: new Masks()};
  const rows = masks.rows(entry.dataId, content);
  if (known?.revealed === isRevealed() && known.rows === rows) return known;
  const whole = maskedLines(content, rows).join('');
  const lines = linesOf(whole.slice(0, SHOWN_CHARS_MAX)).slice(0, SHOWN_LINES_MAX);
  const plain = {revealed: isRevealed(), lines, rest: whole.length - lines.join('').length, content, masks, rows};
  drawn.set(entry, plain);
  const format = formatOf(entry.type, entry);
  if (format !== 'text') {
    void import('../parts/code.js').then(async ({coloured}) => {
      Object.assign(plain, {lines: await coloured(lines, format)});
      redraw();
    });
  }
  return plain;
}

/** @param {Entry} entry @param {string} title */
function text(entry, title) {
  const {lines, rest, rows} = linesToDraw(entry);
  return card(
    title,
    [
      html`<pre class="entry-text" tabindex="0">${lines.map(line => html`<span>${line}</span>`)}</pre>`,
      rest > 0 ? html`<small><a href=${link('edit', chosenEntry())}>${t('restInEditor', rest)}</a></small>` : nothing,
    ],
    rows.size ? revealButton() : undefined,
  );
}

/** @param {Key} key @param {string} need @param {boolean} gray Whether the entry has releases. */
function listeners(key, need, gray) {
  const result = watch('admin/cs/config/listeners', {...key, pageSize: 20, states: true}, {...listing(), claims: true});
  return card(
    t('listeners'),
    loaded(
      result,
      data => [
        table(
          data.listeners.pageItems.map((row, index) => ({...row, index})),
          [
            {
              title: t('application'),
              sort: 'application',
              cell: row => html`${nameCell(row)}<small>${term('protocol', row.protocol)}</small>`,
            },
            {
              title: t('address'),
              sort: 'address',
              cell: row => [
                addressLink(row),
                row.clientIp && row.clientIp !== row.ip ? html`<small>${t('declares', row.clientIp)}</small>` : nothing,
              ],
            },
            gray && {title: t('text'), cell: row => (row.grayName ? badge('info', row.grayName) : t('gray.plain'))},
            {
              title: t('state'),
              sort: 'state',
              cell: stateCell,
            },
            {title: t('member'), sort: 'member', cell: row => memberName(row.member)},
          ],
          {empty: t(listing().search ? 'noRows' : 'noListeners')},
        ),
        nameHint(data.listeners.pageItems),
        mergedPager(data.listeners),
      ],
      need,
    ),
    filter('search', t('search')),
  );
}

/** @param {Entry} entry */
function remove(entry, heal = false) {
  /** An undo would not bring these back. @type {string[] | undefined} */
  let stopped;
  propose({
    ...undoing(
      () => entry.namespaceId,
      () => !stopped,
    ),
    title: () => t('entries.delete'),
    subject: fullName(entry),
    fields: [
      messageField(),
      {
        name: 'heal',
        label: t('healOnRemoval'),
        type: 'checkbox',
        value: heal,
        when: () => heal || hasNacosListeners(entry),
      },
    ],
    need: configPermission('operate', entry),
    dangerous: true,
    effect() {
      stopped = followListeners(entry).data?.releases?.map(release => release.grayName) ?? stopped;
      return [
        html`<p>${t('removeEntryEffect')}</p>`,
        stopped ? notice('warn', t('gray.deletionStops', stopped.join(', '))) : nothing,
        recipients(entry, true),
      ];
    },
    calls: ({message, heal: asked}) =>
      changeEntry(entry, entry, {delete: true}, {message, heal: asked === 'true' ? 'always' : undefined}),
    report: () => t('entries.deleted', mention(entry)),
  });
}
