// Ace draws all rows of a wrapped line after each key, and a line of a megabyte has thousands. This replaces a private
// method of its text layer, so that it draws only the rows in view.
/** @import {Ace} from 'ace-builds' */

/** A line with fewer rows is left to Ace. */
const ROWS_MIN = 100;
const MARGIN_ROWS = 5;

/** @param {Ace.Editor} editor */
export function drawOnlyRowsInView(editor) {
  const layer = Reflect.get(editor.renderer, '$textLayer');
  const drawLine = layer.$renderLine.bind(layer);
  /** Returns the offsets at which a line wraps; Ace's types have this wrong. @param {number} line */
  const breaksOf = line =>
    /** @type {number[]} */ (/** @type {unknown} */ (editor.session.getRowSplitData(line) ?? []));

  /** @param {HTMLElement} parent @param {number} line @param {unknown} fold */
  layer.$renderLine = (parent, line, fold) => {
    const breaks = breaksOf(line);
    if (breaks.length < ROWS_MIN) return drawLine(parent, line, fold);
    const {session, renderer} = editor;
    const top = Math.floor(session.getScrollTop() / renderer.lineHeight) - session.documentToScreenRow(line, 0);
    const from = Math.min(Math.max(0, top - MARGIN_ROWS), breaks.length);
    const to = from + Math.ceil(renderer.layerConfig.height / renderer.lineHeight) + 2 * MARGIN_ROWS;
    const start = breaks[from - 1] ?? 0;
    const shown = breaks.slice(from, to).map(offset => offset - start);
    // The tokens hold the masks of secrets.
    const text = session.getTokens(line).reduce((all, token) => all + token.value, '');
    layer.$renderWrappedLine(parent, [{type: 'text', value: text.slice(start, breaks[to])}], shown);
    parent.querySelector('div')?.style.setProperty('margin-top', `${from * renderer.lineHeight}px`);
  };

  let drawnAt = '';
  editor.renderer.on('afterRender', () => {
    const {firstRow, lastRow, height} = editor.renderer.layerConfig;
    const before = drawnAt;
    drawnAt = `${editor.session.getScrollTop()} ${height}`;
    for (let line = firstRow; line <= lastRow && drawnAt !== before; line++) {
      if (breaksOf(line).length >= ROWS_MIN) editor.renderer.updateText();
    }
  });
}
