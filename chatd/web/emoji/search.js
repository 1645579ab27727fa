/* search.js -- finds emoji by their names. Pure. */

import { foldName, partsOf } from './emoji.js';

/** @import { Emoji } from './emoji.js' */

/**
 * Those with words that begin like each of the text's; who typed a short name finds it first.
 * @param {Emoji[][]} groups
 * @param {string} text
 * @param {number} most
 */
export function findEmoji(groups, text, most) {
    const code = foldName(text.trim());
    const parts = partsOf(text);
    const ranks = /** @type {Emoji[][]} */ ([[], [], []]);
    if (parts.length === 0 && code === '') return [];
    for (const one of groups.flat()) {
        const begins = one.codes.some((known) => known.startsWith(code));
        /** @param {string} part */
        const named = (part) => one.words.some((word) => word.startsWith(part));
        if (one.codes.includes(code)) ranks[0].push(one);
        else if (begins) ranks[1].push(one);
        else if (parts.length > 0 && parts.every(named)) ranks[2].push(one);
    }
    return ranks.flat().slice(0, most);
}
