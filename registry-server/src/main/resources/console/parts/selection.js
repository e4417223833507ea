// The selected rows of a list of entries. Another page or filter clears them, so nothing unseen stays selected.
/** @import {Name} from '../types/entries.js' */
import {html, nothing} from '../lit.js';
import {redraw} from '../route.js';
import {t} from '../text.js';
import {button} from '../ui.js';

/** The ids are those of the selected rows, or with `all` those of the others. */
let selection = {of: '', ids: /** @type {string[]} */ ([]), all: false};

/** @param {string[]} ids */
export function select(ids, all = false) {
  selection = {of: location.hash, ids, all};
  redraw();
}

addEventListener('hashchange', () => select([]));

/** @param {string} label @param {boolean} checked @param {boolean} partly @param {() => void} toggle */
const checkbox = (label, checked, partly, toggle) =>
  html`<input
    type="checkbox"
    aria-label=${label}
    .checked=${checked}
    .indeterminate=${partly && !checked}
    @change=${toggle}
  />`;

/**
 * @template {Name & {id?: string}} T
 * @param {T[]} shown The rows of the page that can be selected. @param {number} total Those of all pages.
 */
export function selecting(shown, total) {
  if (selection.of !== location.hash) selection = {of: location.hash, ids: [], all: false};
  const {ids, all} = selection;
  /** @param {T} row */
  const has = ({id = ''}) => ids.includes(id) !== all;
  const rows = shown.filter(has);
  const count = all ? total - shown.length + rows.length : rows.length;
  const wholePage = shown.length > 0 && rows.length === shown.length;
  /** @param {T} row */
  const toggle = ({id = ''}) => select(ids.includes(id) ? ids.filter(other => other !== id) : [...ids, id], all);
  const togglePage = () => select(wholePage || all ? [] : shown.map(({id = ''}) => id), all && !wholePage);
  return {
    all,
    count,
    has,
    /** The selected rows of this page. */
    rows,
    exceptIds: all ? ids : [],
    /** @type {import('../ui.js').Column<T>} */
    column: {
      kind: 'select',
      title: checkbox(t('entries.selectPage'), wholePage, rows.length > 0, togglePage),
      cell: row =>
        shown.includes(row)
          ? checkbox(t('entries.select', row.dataId, row.groupName), has(row), false, () => toggle(row))
          : nothing,
    },
    selectAll:
      count && count < total ? button(t('entries.selectAll', total), () => select([], true), 'select-all') : nothing,
  };
}
