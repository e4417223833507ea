// The text editor: Ace, which loads with this module. Its colours are in entry.css.
/** @import {Ace} from 'ace-builds' */
/** @import {Finding, Verdict} from '../types/entry.js' */
import {html, nothing} from '../lit.js';
import {redraw} from '../route.js';
import {language, t} from '../text.js';
import {button, icon} from '../ui.js';
import {END_NAMES, LineEnds} from './line-ends.js';
import {drawOnlyRowsInView} from './long-lines.js';
import {isRevealed, masked, Masks, revealButton} from './secrets.js';

const ROOT = 'console/lib/ace-builds';
const BOM = /^\uFEFF+/;
/** Some patterns of Ace's modes take quadratic time in the length of a line. */
const COLOURED_LINE_MAX = 5_000;
/** These would load files that the server does not have. */
const UNUSED_COMMANDS = ['showSettingsMenu', 'openCommandPalette', 'gotoline', 'goToNextError', 'goToPreviousError'];
const MESSAGES = /** @type {const} */ ([
  'editor.scroller.aria-roledescription',
  'editor.scroller.aria-label',
  'text-input.aria-roledescription',
  'text-input.aria-label',
  'search-box.find.placeholder',
  'search-box.find-all.text',
  'search-box.replace.placeholder',
  'search-box.replace-next.text',
  'search-box.replace-all.text',
  'search-box.toggle-replace.title',
  'search-box.toggle-regexp.title',
  'search-box.toggle-case.title',
  'search-box.toggle-whole-word.title',
  'search-box.toggle-in-selection.title',
  'search-box.search-counter',
]);

/** @param {'script' | 'link'} tag @param {object} properties */
const load = (tag, properties) =>
  new Promise((onload, onerror) =>
    document.head.append(Object.assign(document.createElement(tag), {...properties, onload, onerror})),
  );

await Promise.all([
  load('script', {src: `${ROOT}/src-min-noconflict/ace.js`}),
  load('link', {rel: 'stylesheet', href: `${ROOT}/css/ace.css`}),
]);

/** @type {typeof import('ace-builds')} */
const ace = Reflect.get(window, 'ace');
ace.config.set('useStrictCSP', true);
ace.config.set('basePath', `${ROOT}/src-min-noconflict`);

/** One editor shows each text in turn. @type {{editor: Ace.Editor, language: string} | undefined} */
let shared;

function dropEditor() {
  // Ace destroys the session that it shows.
  shared?.editor.setSession(ace.createEditSession(''));
  shared?.editor.destroy();
  shared = undefined;
}

// The next user must not see what is in the search box.
addEventListener('session', dropEditor);

function sharedEditor() {
  // Ace reads its messages only once.
  if (shared?.language === language) return shared.editor;
  dropEditor();
  const messages = Object.fromEntries(MESSAGES.map(name => [name, t(`ace.${name}`)]));
  ace.config.setMessages({...ace.require('ace/lib/default_english_messages').defaultEnglishMessages, ...messages});
  const editor = ace.edit(document.createElement('div'), {
    enableKeyboardAccessibility: true,
    textInputAriaLabel: t('text'),
    behavioursEnabled: false,
    displayIndentGuides: false,
    showFoldWidgets: false,
    showPrintMargin: false,
  });
  editor.setTheme({cssClass: 'ace-registry'});
  editor.renderer.setScrollMargin(6, 6, 0, 0);
  editor.commands.removeCommands(Object.fromEntries(UNUSED_COMMANDS.map(name => [name, name])));
  editor.on('changeSelection', redraw);
  drawOnlyRowsInView(editor);
  // Without folds and annotations, the gutter has nothing to operate.
  Object.assign(editor.container.querySelector('.ace_gutter') ?? {}, {tabIndex: -1, ariaHidden: 'true'});
  shared = {editor, language};
  return editor;
}

/** @param {string[]} lines */
const hasLongLine = lines => lines.some(line => line.length > COLOURED_LINE_MAX);

/** Returns lines in the editor's colours. @param {string[]} lines @param {string} format @returns {Promise<unknown[]>} */
export async function coloured(lines, format) {
  if (hasLongLine(lines)) return lines;
  const {Mode} = await new Promise(loaded => ace.config.loadModule(`ace/mode/${format}`, loaded));
  /** @type {Ace.Tokenizer} */
  const tokenizer = new Mode().getTokenizer();
  /** @type {string | string[]} */
  let state = 'start';
  return lines.map(line => {
    const text = line.replace(/[\r\n]+$/, '');
    const read = tokenizer.getLineTokens(text, state);
    state = read.state;
    const spans = read.tokens.map(
      ({type, value}) => html`<span class=${type.replace(/^|\./g, ' ace_')}>${value}</span>`,
    );
    return [spans, line.slice(text.length)];
  });
}

/** A text with its cursor and undo history. */
export class Code {
  #session;
  #ends;
  #changed;
  /** Kept out of the lines, so that nothing is typed before it. */
  #bom;
  #keepsBom = true;
  #plain;
  #pending = false;
  /** @type {{verdict: Verdict, marker: number} | undefined} */
  #marked;
  #masks = new Masks();
  #dataId = '';
  /** The lines, joined. @type {string | undefined} */
  #joined;
  /** A change may move the masks of other lines. @type {unknown} */
  #drawnMasks;

  /** @param {string} text @param {(text: string) => void} changed */
  constructor(text, changed) {
    this.#bom = BOM.exec(text)?.[0] ?? '';
    const body = text.slice(this.#bom.length);
    this.#ends = new LineEnds(body);
    this.#changed = changed;
    this.#session = ace.createEditSession(body);
    this.#plain = hasLongLine(this.#lines());
    const tabs = /^\t/m.test(body);
    this.#session.setOptions({
      useWorker: false,
      useSoftTabs: !tabs,
      tabSize: tabs ? 4 : 2,
      wrap: this.#plain || matchMedia('(width < 40rem)').matches,
      indentedSoftWrap: false,
    });
    const tokensOf = this.#session.getTokens.bind(this.#session);
    this.#session.getTokens = row => this.#masked(row, tokensOf(row));
    this.#session.on('change', delta => {
      this.#ends.track(delta, row => this.#session.getLine(row));
      if (!this.#plain && hasLongLine([...delta.lines, this.#session.getLine(delta.start.row)])) {
        this.#plain = true;
        this.#session.setMode('ace/mode/text');
        queueMicrotask(() => this.#session.setOption('wrap', true));
      }
      // One command may make thousands of changes.
      if (!this.#pending) queueMicrotask(() => this.#report());
      this.#pending = true;
    });
  }

  #lines() {
    return this.#session.getDocument().getAllLines();
  }

  #secrets() {
    return this.#masks.rows(this.#dataId, (this.#joined ??= this.#lines().join('\n')));
  }

  /** Ace draws tokens, and edits its lines. A dot has the width of its character. @param {number} row @param {Ace.Token[]} tokens */
  #masked(row, tokens) {
    const ranges = !isRevealed() && this.#secrets().get(row);
    if (!ranges) return tokens;
    const dot = (char = '') => (this.#session.isFullWidth(char.charCodeAt(0)) ? '＊' : '•');
    const line = masked(this.#session.getLine(row), ranges, secret => secret.replace(/[^\t]/g, dot));
    let at = 0;
    return tokens.map(token => ({...token, value: line.slice(at, (at += token.value.length))}));
  }

  #report() {
    this.#pending = false;
    this.#joined = undefined;
    const body = this.#ends.join(this.#lines());
    // A pasted text may bring its own mark.
    this.#changed(this.#keepsBom && !BOM.test(body) ? this.#bom + body : body);
  }

  /** @param {Finding} place */
  goTo({line, column}) {
    sharedEditor().gotoLine(line, column - 1, false);
    sharedEditor().focus();
  }

  /** @param {Verdict | undefined} verdict */
  #mark(verdict) {
    if (verdict === this.#marked?.verdict) return;
    if (this.#marked) {
      this.#session.removeMarker(this.#marked.marker);
      this.#session.removeGutterDecoration(this.#marked.verdict.line - 1, 'malformed');
    }
    this.#marked = undefined;
    if (!verdict) return;
    const row = verdict.line - 1;
    this.#session.addGutterDecoration(row, 'malformed');
    this.#marked = {verdict, marker: this.#session.addMarker(new ace.Range(row, 0, row, 1), 'malformed', 'fullLine')};
  }

  /** @param {string} dataId @param {string} format @param {Verdict | undefined} error @param {boolean} readOnly */
  view(dataId, format, error, readOnly) {
    this.#dataId = dataId;
    const editor = sharedEditor();
    const session = this.#session;
    editor.setSession(session);
    session.setMode(`ace/mode/${this.#plain ? 'text' : format}`);
    editor.setReadOnly(readOnly);
    const masks = !isRevealed() && this.#secrets();
    if (this.#drawnMasks !== masks) editor.renderer.updateText();
    this.#drawnMasks = masks;
    this.#mark(error);
    const {row, column} = editor.getCursorPosition();
    const setBom = (on = false) => {
      this.#keepsBom = on;
      this.#report();
    };
    return html`<div class="code">
      ${editor.container}
      <div class="status">
        <span>${t('cursorAt', row + 1, column + 1)}</span>
        <span>${this.#ends.kinds.map(end => END_NAMES[end]).join(' + ')}</span>
        ${this.#plain ? html`<span>${t('noColours')}</span>` : nothing}
        <span class="keys">${t('editorKeys')}</span>
        ${this.#bom ? toggle(t('byteOrderMark'), this.#keepsBom, setBom) : nothing}
        ${toggle(t('wrapLines'), session.getUseWrapMode(), on => session.setOption('wrap', on))}
        ${this.#secrets().size ? revealButton() : nothing}
        ${button([icon('search'), t('findAndReplace')], () => editor.execCommand(readOnly ? 'find' : 'replace'))}
      </div>
    </div>`;
  }
}

/** @param {string} label @param {boolean} on @param {(on: boolean) => void} set */
function toggle(label, on, set) {
  function flip() {
    set(!on);
    redraw();
  }
  return html`<label><input type="checkbox" .checked=${on} @change=${flip} />${label}</label>`;
}
