// The entries of a recorded change set, and its undo.
/** @import {Change} from '../types/entry.js' */
import {propose} from '../action.js';
import {html, nothing} from '../lit.js';
import {once} from '../live.js';
import {link, listing} from '../route.js';
import {t, term} from '../text.js';
import {button, card, icon, loaded, pager, table} from '../ui.js';
import {undoCall, undoing} from './change-sets.js';
import {deed} from './changes.js';
import {configPermission, messageField} from './editor.js';
import {grayWarning, mayChange, someNames} from './entries.js';

/** The server sends the texts with each row. */
const PAGE_SIZE = 10;
const KINDS = new Map([
  ['I', 'created'],
  ['U', 'changed'],
  ['D', 'deleted'],
]);

/** @param {Change} change One of the set. @param {string} namespaceId */
export function changeSetCard({changeSetId: id = '', changeSetEntries: total = 0}, namespaceId) {
  const {pageNo} = listing('extra.');
  const result = once('admin/cs/history/changeSet', {namespaceId, id, pageSize: PAGE_SIZE}, {pageNo});
  const undoable = result.data?.totalCount === total && result.data.pageItems.every(mayChange);
  /** @param {Change} row */
  const versionLink = ({groupName, dataId, id: to}) =>
    html`<a href=${link('versions', {groupName, dataId, to})}>${dataId}</a>`;
  return card(
    t('changeSet.of', total),
    loaded(
      result,
      page => [
        table(
          page.pageItems,
          [
            {title: t('dataId'), cell: versionLink},
            {title: t('group'), cell: row => row.groupName},
            {title: t('event'), cell: row => deed(row, term('version', KINDS.get(row.opType.trim())))},
          ],
          {key: row => row.id},
        ),
        pager(page, 'extra.pageNo'),
        page.totalCount < total
          ? html`<p class="footnote">${t('changeSet.hidden', total - page.totalCount)}</p>`
          : nothing,
      ],
      configPermission('discover', {namespaceId}),
    ),
    undoable ? button([icon('undo'), t('changeSet.undo')], () => undo(namespaceId, id)) : nothing,
  );
}

/** @param {string} namespaceId @param {string} id */
function undo(namespaceId, id) {
  const need = t('changeSet.need');
  const preview = () => once('admin/cs/history/undo', {namespaceId, id});
  const changing = () => preview().data?.entries.filter(each => each.action !== 'unchanged') ?? [];
  /** @param {'created' | 'updated' | 'deleted'} action */
  function names(action) {
    const found = changing().filter(each => each.action === action);
    return found.length ? [html`<p>${t(`changeSet.${action}`)}</p>`, someNames(found, found.length)] : nothing;
  }
  const effect = () =>
    changing().length
      ? [
          [names('updated'), names('created'), names('deleted')],
          grayWarning(t('gray.manyLeftOut'), namespaceId, changing()),
        ]
      : t('changeSet.undoneAlready');
  propose({
    ...undoing(() => namespaceId),
    title: () => t('changeSet.undo'),
    subject: id,
    need,
    dangerous: true,
    fields: [messageField()],
    effect: () => loaded(preview(), effect, need),
    allowed: () => changing().every(name => mayChange({...name, namespaceId})),
    ready: () => changing().length > 0,
    calls: ({message}) => undoCall(namespaceId, id, message),
    report: () => t('changeSet.undone', id),
  });
}
