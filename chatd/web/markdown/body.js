/* body.js -- converts between the body of a message and its source, which the parser reads. Pure.
 *
 * A source has invisible escapes and boundaries. A body has none in its `text`, and lists their
 * positions instead (chatd/PROTOCOL.md, "Formatting"). */

import { BOUNDARY, ESCAPE, SIGN } from '../../js/base/escapes.js';

/**
 * @typedef {object} TextFields - positions count code points
 * @property {string} text
 * @property {number[][]} [literal] - ascending ranges [from, to) whose signs are plain text
 * @property {number[]} [boundaries]
 */

/** @param {string} source @returns {TextFields} */
export function textFields(source) {
    const [kept, literal] = /** @type {[string[], number[][]]} */ ([[], []]);
    /** @type {Set<number>} */
    const boundaries = new Set();
    let escaped = false;
    let inRange = false; // The last sign was escaped too.
    for (const char of source) {
        const at = kept.length;
        if (char === BOUNDARY) {
            boundaries.add(at);
        } else if (char !== ESCAPE) {
            kept.push(char);
            // In a code block, the escape of a fence comes before its indentation.
            if (char === ' ') continue;
            if (SIGN.test(char)) {
                if (escaped && inRange) literal[literal.length - 1][1] = at + 1;
                else if (escaped) literal.push([at, at + 1]);
                inRange = escaped;
            }
        }
        escaped = char === ESCAPE;
    }
    return {
        text: kept.join(''),
        ...(literal.length > 0 && { literal }),
        ...(boundaries.size > 0 && { boundaries: [...boundaries] }),
    };
}

/** @param {unknown} value @returns {any[]} */
const listOf = (value) => (Array.isArray(value) ? value : []);

/**
 * Returns the text of a body as the parser and the message box take it.
 * @param {{text: string, literal?: unknown, boundaries?: unknown}} body - the positions may be any JSON
 */
export function sourceOf({ text, literal, boundaries }) {
    if (!literal && !boundaries) return text;
    const chars = [...text];
    let at = 0;
    for (const [from, to] of listOf(literal).map(listOf)) {
        if (!Number.isInteger(from) || !Number.isInteger(to)) continue;
        for (at = Math.max(at, from); at < Math.min(to, chars.length); at++)
            if (SIGN.test(chars[at])) chars[at] = ESCAPE + chars[at];
    }
    const breaks = new Set(listOf(boundaries));
    return [...chars, ''].map((char, at) => (breaks.has(at) ? BOUNDARY + char : char)).join('');
}
