/* text_editing.js -- changes to what one writes that Ctrl+Z takes back, as if they had been typed. */

import { BOUNDARY } from '../../js/base/escapes.js';
import { FENCE } from '../markdown/fences.js';
import { insideFence, read, unescaped } from '../markdown/markdown.js';
import { asSent, isAmount } from '../markdown/typed.js';
import { h } from '../ui/dom.js';
import { command } from '../ui/keyboard.js';

/** @import { MessageBox } from './message_box.js' */

/** What stands around marked text, by key; capitals: with Shift. As markdown/markdown.js reads it.
 * @type {Record<string, string>} */
const MARKS = { b: '**', i: '_', X: '~~', e: '`', C: '`' };
const ANY_MARKER = /^ *(?:[-*\u2022](?: \[[ xX]\])?|\d{1,9}[.)]|>) /;
const ITEM_MARKER = /^( *)((?:[-*\u2022]|\d{1,9}[.)]) )/;
// What shows that the user writes the start of the line themselves.
const OWN_START = /^(?:(?:[-+*\u2022>]|\d{1,9}[.)])? |[-+\u2212]\p{Sc}?\d)$/u;
const LINE_MARKERS = {
    quote: { pattern: /^> /, marker: () => '> ' },
    bullets: { pattern: /^[-*\u2022] /, marker: () => '- ' },
    numbers: { pattern: /^\d+[.)] /, marker: (/** @type {number} */ at) => `${at + 1}. ` },
};

/** @type {WeakMap<MessageBox, string>} The text up to the last marker that continueList() added. */
const continued = new WeakMap();

/** In the place of what is selected. @param {MessageBox} area @param {string} text */
export function insert(area, text) {
    area.replace(area.selectionStart, area.selectionEnd, text);
}

/** A `:name:` counts only apart from words. @param {MessageBox} area @param {string} emoji */
export function insertEmoji(area, emoji) {
    const space = area.value[area.selectionStart - 1]?.trim() ? ' ' : '';
    insert(area, emoji[0] === ':' ? `${space}${emoji} ` : emoji);
}

/**
 * Moves the cursor past the closing mark in front of it, along with any spaces before the cursor.
 * @param {MessageBox} area @param {string} mark
 * @returns {boolean} false if there is no such mark
 */
function leaveSpan(area, mark) {
    const { value, selectionStart: at, selectionEnd } = area;
    const [, marks = '', next = ''] = /^([*_~`\u2063]*)(\S?)/.exec(value.slice(at)) ?? [];
    const before = value.slice(0, at).trimEnd();
    const spaces = value.slice(before.length, at);
    if (at !== selectionEnd || !marks.includes(mark) || !before.includes(mark)) return false;
    if (spaces && next) return false; // This mark opens a span.
    if (marks.includes(FENCE)) return false;
    let size = marks.indexOf(mark) + mark.length;
    if (marks[size] === BOUNDARY) size++;
    area.replace(before.length, at + size, marks.slice(0, size) + spaces);
    return true;
}

/**
 * Put marks around what is selected, or take them away.
 * @param {MessageBox} area
 * @param {string} mark
 */
export function mark(area, mark) {
    const { value, selectionStart, selectionEnd } = area;
    const selected = value.slice(selectionStart, selectionEnd);
    // Marks stand at words, not at blanks.
    const text = selected.trim();
    const from = selectionStart + (text === '' ? 0 : selected.indexOf(text));
    const size = mark.length;
    const end = from + text.length;
    if (value.slice(from - size, from) === mark && value.slice(end, end + size) === mark) {
        const outer =
            size + Number(value[from - size - 1] === BOUNDARY && value[end + size] === BOUNDARY);
        area.replace(from - outer, end + outer, text);
        area.setSelectionRange(from - outer, end - outer);
    } else if (mark === '`' && text.includes('\n')) {
        codeBlock(area);
    } else if (!leaveSpan(area, mark)) {
        // Most marks are text inside a word, and so anywhere in a Japanese sentence.
        const sample = `${value.substring(from - 2, from)}${mark}${text || 'xx'}${mark}${value.slice(end, end + 2)}`;
        const gap = read(asSent(sample)).every((piece) => typeof piece === 'string')
            ? BOUNDARY
            : '';
        area.replace(from, end, gap + mark + text + mark + gap);
        area.setSelectionRange(from + size + gap.length, end + size + gap.length);
    }
}

/** Puts fences around the selection, each on a line of its own. @param {MessageBox} area */
export function codeBlock(area) {
    const { value, selectionStart: from, selectionEnd: to } = area;
    const open = `${from === 0 || value[from - 1] === '\n' ? '' : '\n'}${FENCE}\n`;
    const close = `\n${FENCE}${to === value.length || value[to] === '\n' ? '' : '\n'}`;
    area.replace(from, to, open + value.slice(from, to) + close);
    // Enter would replace the code if it stayed selected.
    if (from === to) area.setSelectionRange(from + open.length, to + open.length);
}

/** Makes the selection a link, and selects what is left to fill in. @param {MessageBox} area */
export function link(area) {
    const { value, selectionStart: from, selectionEnd: to } = area;
    const selected = value.slice(from, to);
    const isAddress = /^https?:\/\/\S+$/.test(selected);
    const [label, address] = isAddress ? ['', selected] : [selected, 'https://'];
    area.replace(from, to, `[${label}](${address})`);
    const start = from + (label ? label.length + 3 : 1);
    area.setSelectionRange(start, label ? start + address.length : start);
}

/**
 * Starts each selected line with a marker, or removes the markers if all the lines have one.
 * @param {MessageBox} area
 * @param {keyof typeof LINE_MARKERS} kind
 */
export function markLines(area, kind) {
    const { value, selectionStart, selectionEnd } = area;
    const from = value.slice(0, selectionStart).lastIndexOf('\n') + 1;
    const to = `${value}\n`.indexOf('\n', Math.max(selectionStart, selectionEnd - 1));
    const lines = value.slice(from, to).split('\n');
    const { pattern, marker } = LINE_MARKERS[kind];
    // Before an amount, a dash would be a minus sign.
    const signed = kind === 'bullets' && lines.some(isAmount);
    const changed = lines.every((line) => pattern.test(line))
        ? lines.map((line) => line.replace(pattern, ''))
        : lines.map((line, at) => (signed ? '\u2022 ' : marker(at)) + line.replace(ANY_MARKER, ''));
    area.replace(from, to, changed.join('\n'));
    if (selectionStart < selectionEnd) area.setSelectionRange(from, area.selectionEnd);
}

/** @param {string} marker */
const nextMarker = (marker) =>
    marker.replace(/\d+/, (n) => String(Number(n) + 1)).replace(/\[x\]/i, '[ ]');

/**
 * Starts the next item of a list or the next line of a quote. An empty item ends the list.
 * @param {MessageBox} area
 * @returns {boolean} false if the cursor is in neither
 */
export function continueList(area) {
    const { value, selectionStart: to, selectionEnd } = area;
    const from = value.slice(0, to).lastIndexOf('\n') + 1;
    const [marker] = ANY_MARKER.exec(value.slice(from, to)) ?? [];
    if (!marker || to !== selectionEnd || insideFence(value.slice(0, to))) return false;
    // A line may also start with a minus sign or a date.
    if (/- $/.test(marker) && isAmount(value.slice(from + marker.length, to))) return false;
    if (/\d/.test(marker) && !/^ *1[.)] /m.test(value.slice(0, to))) return false;
    const next = nextMarker(marker);
    if (to === from + marker.length) area.replace(from, to, '');
    else insert(area, `\n${next}`);
    continued.set(area, area.value.slice(0, area.selectionStart));
    return true;
}

/** Drops the marker that continueList() added, once the user types one too, or indents. @param {MessageBox} area */
export function dropAddedMarker(area) {
    const { value, selectionStart: to } = area;
    const before = continued.get(area);
    if (!before || !value.startsWith(before)) return;
    const from = before.lastIndexOf('\n') + 1;
    const typed = value.slice(before.length, to);
    if (from === before.length || !OWN_START.test(typed)) return;
    if (before.endsWith('> ') && typed !== '> ') return; // A quote may contain a list.
    continued.delete(area); // Undo may bring the marker back.
    area.replace(from, to, typed);
}

/** Drops the boundaries of a pasted URL once the user types more of it. @param {MessageBox} area */
export function continueAddress(area) {
    const { value, selectionStart: to } = area;
    if (value[to - 2] !== BOUNDARY) return;
    const found = /\u2063https?:\/\/[^\s\u2063]+\u2063[a-z\d/#&=%]$/i.exec(value.slice(0, to));
    if (found) area.replace(found.index, to, unescaped(found[0]));
}

/**
 * Tab nests a list item under the one above it, and Shift+Tab takes that back. Where neither is
 * possible, the key moves the focus as usual.
 * @param {MessageBox} area @param {KeyboardEvent} event
 * @returns {boolean} whether the item was moved
 */
export function indentItem(area, event) {
    if (event.key !== 'Tab' || event.ctrlKey || event.altKey || event.metaKey) return false;
    const { value, selectionStart: at, selectionEnd } = area;
    const from = value.slice(0, at).lastIndexOf('\n') + 1;
    const [marker, indent, sign] = ITEM_MARKER.exec(value.slice(from)) ?? [];
    if (!marker || at !== selectionEnd || insideFence(value.slice(0, at))) return false;
    const above = value.slice(0, from).split('\n').slice(0, -1);
    const [, outer, parentSign] =
        above
            .slice(above.findLastIndex((line) => !/^ /.test(line) && !ITEM_MARKER.test(line)) + 1)
            .map((line) => ITEM_MARKER.exec(line))
            .findLast((item) => item && item[1].length <= indent.length - Number(event.shiftKey)) ??
        [];
    if (!parentSign || (!event.shiftKey && outer !== indent)) return false;
    event.preventDefault();
    const moved = event.shiftKey
        ? outer + (/\d/.test(sign) ? nextMarker(parentSign) : sign)
        : outer + ' '.repeat(parentSign.length) + sign.replace(/\d+/, '1');
    area.replace(from, from + marker.length, moved);
    const cursor = Math.max(from, at + moved.length - marker.length);
    area.setSelectionRange(cursor, cursor);
    return true;
}

/**
 * Do what a key asks for that marks text: bold, italics, crossed out, code.
 * @param {MessageBox} area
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

/** The Markdown that was last copied on this page. Pasting it keeps its formatting. */
export const copied = { text: '', markdown: '' };

/** Copies a message without its escapes, which would break a command.
 * Pages without TLS have no navigator.clipboard. @param {string} markdown @returns {boolean} */
export function copyText(markdown) {
    const text = unescaped(markdown);
    Object.assign(copied, { text, markdown });
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    const area = h('textarea.unseen', { readonly: true, 'aria-hidden': 'true' });
    area.value = text;
    area.style.whiteSpace = 'pre'; // Otherwise the copy loses its indentation.
    document.body.append(area);
    area.select();
    const done = document.execCommand('copy');
    area.remove();
    focused?.focus({ preventScroll: true });
    return done;
}
