/* words.js -- text as people search by it: without case and accents, however it was typed. Pure.
 *
 * "Café" is cafe, whether its é is one character or two. The server does the same (proto/words.h). */

/** Letters that are not made of another one and an accent. @type {Record<string, string>} */
const LETTERS = { ß: 'ss', æ: 'a', œ: 'o', ø: 'o', ł: 'l', đ: 'd', ð: 'd', þ: 't', ı: 'i', ς: 'σ' };
const OTHERS = new RegExp(`[${Object.keys(LETTERS).join('')}]`, 'g');
const ACCENTS = /[\u0300-\u036f\u064b-\u0655]/g; // Arabic ones, too.

/** To compare with others of its kind, not to be shown. @param {string} text */
export function plain(text) {
    const letters = text.normalize('NFKD').replace(ACCENTS, '').toLowerCase();
    return letters.replace(OTHERS, (letter) => LETTERS[letter]);
}
