/* escapes.js -- the invisible characters that tell the Markdown parser how to read a sign. Pure.
 *
 * They are in drafts, and in messages that were stored before version 0.5. The server has the same
 * rule for escapes (chatd/slack/markdown.h). */

/** A word joiner. The sign after it is plain text. */
export const ESCAPE = '\u2060';
/** An invisible separator. A mark next to it works inside a word, and a URL between two is a whole link. */
export const BOUNDARY = '\u2063';

/** The characters that can be escaped. */
export const SIGN = /[*_~`[\]>+#|:@\uff20\d\u2022-]/;
export const ESCAPES = new RegExp(`${ESCAPE}(?=${SIGN.source})`, 'g');

/** The text without its escapes and boundaries. @param {string} text */
export const unescaped = (text) => text.replace(ESCAPES, '').replaceAll(BOUNDARY, '');
