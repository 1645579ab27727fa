/* words.js -- text as people search by it: without case and accents, however it was typed. Pure.
 *
 * "Café" is cafe, whether its é is one character or two. The server does the same
 * (chatd/proto/normalize.h), except that Korean syllables and the Russian short i stay decomposed
 * here, so that a name matches while an input method is still composing it. */

/** Characters that are not made of another one and an accent. @type {Record<string, string>} */
const LETTERS = {
    ...{ ß: 'ss', æ: 'ae', œ: 'oe', ø: 'o', ł: 'l', đ: 'd', ð: 'd', þ: 'th', ħ: 'h', ŧ: 't' },
    ...{ ı: 'i', ς: 'σ' },
    ...{ '\u2018': "'", '\u2019': "'", '\u02bb': "'", '\u02bc': "'" },
    // Arabic, Persian and Urdu keyboards have different forms of alef, kaf, yeh and heh.
    ...{ '\u0671': '\u0627', '\u06a9': '\u0643', '\u0649': '\u064a', '\u06cc': '\u064a' },
    ...{ '\u0629': '\u0647', '\u06c1': '\u0647', '\u06c3': '\u0647', '\u06d5': '\u0647' },
};
const OTHERS = new RegExp(`[${Object.keys(LETTERS).join('')}]`, 'g');
const INVISIBLE = /\p{Default_Ignorable_Code_Point}|\u0640/gu; // And the tatweel.
// Accents, Hebrew points and Arabic vowels.
const MARKS = /(?=\p{M})[\u0300-\u036f\u0591-\u06ed\u1dc0-\u1dff\ufe20-\ufe2f\u1ab0-\u1aff]/gu;
const DIGIT = /\p{Nd}/u;
const OTHER_DIGITS = /(?!\d)\p{Nd}/gu;

/** Unicode has the digits of each script in a row, from zero to nine. @param {string} digit */
function asciiDigit(digit) {
    const code = Number(digit.codePointAt(0));
    let before = 0;
    while (DIGIT.test(String.fromCodePoint(code - before - 1))) before++;
    return String(before % 10);
}

/** To compare with others of its kind, not to be shown. @param {string} text */
export function plain(text) {
    const letters = text.normalize('NFKD').replace(INVISIBLE, '').replace(MARKS, '').toLowerCase();
    return letters.replace(OTHERS, (letter) => LETTERS[letter]).replace(OTHER_DIGITS, asciiDigit);
}
