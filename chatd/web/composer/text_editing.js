/* text_editing.js -- changes to what one writes that Ctrl+Z takes back, as if they had been typed. */

import { h } from '../ui/dom.js';
import { command } from '../ui/keyboard.js';

/** What stands around marked text, by key; capitals: with Shift. As markdown/markdown.js reads it.
 * @type {Record<string, string>} */
const MARKS = { b: '**', i: '_', X: '~~', e: '`', C: '`' };

/**
 * Put text in the place of what stands between two offsets; the cursor is behind it then.
 * @param {HTMLTextAreaElement} area
 * @param {number} from
 * @param {number} to
 * @param {string} text
 */
export function replace(area, from, to, text) {
    area.focus({ preventScroll: true });
    area.setSelectionRange(from, to);
    const command = text === '' ? 'delete' : 'insertText';
    // Nothing else fills the field's history; all browsers know it.
    if (from === to && text === '') return;
    if (document.execCommand(command, false, text)) return;
    area.setRangeText(text, from, to, 'end');
    area.dispatchEvent(new Event('input', { bubbles: true }));
}

/** In the place of what is selected. @param {HTMLTextAreaElement} area @param {string} text */
export function insert(area, text) {
    replace(area, area.selectionStart, area.selectionEnd, text);
}

/**
 * Put marks around what is selected, or take them away.
 * @param {HTMLTextAreaElement} area
 * @param {string} mark
 */
function mark(area, mark) {
    const { value, selectionStart, selectionEnd } = area;
    const selected = value.slice(selectionStart, selectionEnd);
    // Marks stand at words, not at blanks.
    const text = selected.trim();
    const from = selectionStart + (text === '' ? 0 : selected.indexOf(text));
    const size = mark.length;
    const end = from + text.length;
    if (value.slice(from - size, from) === mark && value.slice(end, end + size) === mark) {
        replace(area, from - size, end + size, text);
        area.setSelectionRange(from - size, end - size);
    } else if (mark === '`' && text.includes('\n')) {
        replace(area, from, end, `\`\`\`\n${text}\n\`\`\``);
    } else {
        replace(area, from, end, mark + text + mark);
        area.setSelectionRange(from + size, end + size);
    }
}

/**
 * Do what a key asks for that marks text: bold, italics, crossed out, code.
 * @param {HTMLTextAreaElement} area
 * @param {KeyboardEvent} event
 * @returns {boolean} whether it was one of these
 */
export function marked(area, event) {
    const letter = command(event);
    if (!Object.hasOwn(MARKS, letter)) return false;
    event.preventDefault();
    mark(area, MARKS[letter]);
    return true;
}

/** Pages without TLS have no navigator.clipboard. @param {string} text @returns {boolean} */
export function copyText(text) {
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    const area = h('textarea.unseen', { readonly: true, 'aria-hidden': 'true' });
    area.value = text;
    document.body.append(area);
    area.select();
    const copied = document.execCommand('copy');
    area.remove();
    focused?.focus({ preventScroll: true });
    return copied;
}
