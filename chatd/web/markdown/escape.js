/* escape.js -- makes pasted text render as itself, by putting an escape before its marks. Pure. */

import { ESCAPE } from '../../js/base/escapes.js';
import { addressAt } from './inline_rules.js';
import { proseOf, read } from './markdown.js';
import { asSent } from './typed.js';

// What may start a mention or an emoji.
const SIGNS =
    /(?<![\w.+-])[@\uff20](?=\S)|(?:(?<![\p{L}\p{N}]):|:(?=[\u3040-\u9fff]))(?=[\p{L}\p{M}\p{N}_+-]{1,60}:)/gu;
const MARKUP = /[*~[]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|\](?=\()|(https?:\/\/|www\.)/u;
const MARKS = new RegExp(`${MARKUP.source}|${SIGNS.source}`, 'giu');
const BLOCK_START = /^[ \t]*(?=(?:[-+\u2022]|>+|#+|\d+[.)])(?:\s|$)|\[[ xX]\] |[-:|][-:| \t]+$)/gm;

/** Escapes the marks within lines, except in URLs. @param {string} plain */
export function escapeInline(plain) {
    const text = plain.replaceAll(ESCAPE, '').replaceAll('`', `${ESCAPE}\``);
    const firstItalic = text.search(/(?<!\S)_/);
    let urlEnd = 0;
    return text.replace(MARKS, (mark, scheme, at) => {
        if (at < urlEnd) return mark;
        if (!scheme) return ESCAPE + mark;
        urlEnd = at + addressAt(text, at).length;
        // An underscore at its end is a part of it, unless it may close an earlier one.
        if (urlEnd > at && (firstItalic < 0 || firstItalic > at))
            while (text[urlEnd] === '_') urlEnd++;
        return mark;
    });
}

/** Escapes the text of a link. @param {string} text */
export const escapeLabel = (text) => text.replace(/[*_~`[\]]/g, `${ESCAPE}$&`);

/** Escapes what would start a quote, list, heading or table. @param {string} text */
export const escapeBlocks = (text) => text.replace(BLOCK_START, `$&${ESCAPE}`);

/** @param {import('./markdown.js').Piece} piece @returns {string} */
const textOf = (piece) => (typeof piece === 'string' ? piece : piece.pieces.map(textOf).join(''));

/** The characters that a reader sees if this is sent from the composer. @param {string} markdown */
export const shownText = (markdown) => read(asSent(markdown)).map(textOf).join('');

/** @param {string} markdown */
const countSigns = (markdown) =>
    proseOf(read(asSent(markdown)))
        .join('\n')
        .match(SIGNS)?.length;

/**
 * Returns Markdown that shows a text as it is. It has no escapes unless it needs some.
 * @param {string} text
 * @param {string} before - the Markdown that precedes it
 * @param {string} after - the Markdown that follows it
 */
export function literal(text, before = '', after = '') {
    const escaped = escapeBlocks(escapeInline(text));
    if (escaped === text) return text;
    const [raw, safe] = [before + text + after, before + escaped + after];
    const same = shownText(raw) === shownText(safe) && countSigns(raw) === countSigns(safe);
    return same ? text : escaped;
}
