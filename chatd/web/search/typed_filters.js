/* typed_filters.js -- the filters `from:` and `in:` in the text of a search.
 *
 * The server ends a name at the first space unless it is quoted, and people do not quote names. */

import { plain } from '../../js/base/words.js';

/** @typedef {'u' | 'c'} Kind - the search page's parameter for `from:` and for `in:` */

/**
 * @typedef {object} Filter
 * @property {Kind} kind
 * @property {boolean} negated
 * @property {string} name - without quotes, `@` or `#`
 * @property {number} start - where the filter is in the text
 * @property {number} end
 */

// A phrase, which may contain anything, or a filter with a quoted or a bare name.
const PIECES =
    /["“-‟«»＂][^"“-‟«»＂]*["“-‟«»＂]|(?<!\S)(-?)(from|in):[@#]?(?:["“-‟«»＂]([^"“-‟«»＂]*)["“-‟«»＂]?|(\S*))/gi;

/** The length of the words at the start of `rest` that continue a name. @param {string} first @param {string} rest @param {string} name */
function continuation(first, rest, name) {
    const [start, ...others] = plain(name).split(/\s+/);
    let length = 0;
    for (const word of start === plain(first) ? others : []) {
        const [typed = ''] = rest.slice(length).match(/^\s+\S+/) ?? [];
        if (plain(typed.trim()) !== word) break;
        length += typed.length;
    }
    return length;
}

/**
 * Finds the filters in a text. A bare name takes as many of the next words as match a known name.
 * @param {string} text
 * @param {Record<Kind, string[]>} names
 * @returns {Filter[]}
 */
export function filtersIn(text, names = { u: [], c: [] }) {
    return [...text.matchAll(PIECES)].flatMap((match) => {
        const [all, minus, keyword, quoted, bare] = match;
        if (!keyword) return [];
        const kind = keyword.toLowerCase() === 'from' ? 'u' : 'c';
        const end = match.index + all.length;
        const rest = text.slice(end);
        const lengths = bare ? names[kind].map((name) => continuation(bare, rest, name)) : [];
        const more = lengths.reduce((a, b) => Math.max(a, b), 0);
        const name = quoted ?? bare + rest.slice(0, more);
        return [{ kind, negated: minus !== '', name, start: match.index, end: end + more }];
    });
}

/** @param {string} text @param {Filter[]} filters - in order @param {(filter: Filter) => string} replacement */
const replaced = (text, filters, replacement) =>
    filters.reduceRight(
        (result, filter) =>
            result.slice(0, filter.start) + replacement(filter) + result.slice(filter.end),
        text,
    );

/** @param {string} text @param {Filter[]} filters */
export const withoutFilters = (text, filters) =>
    replaced(text, filters, () => '')
        .replace(/ +/g, ' ')
        .trim();

/** Quotes the names of several words, and drops a filter that has no name yet. @param {string} text @param {Filter[]} filters */
export const withQuotedNames = (text, filters) =>
    replaced(text, filters, ({ kind, negated, name, start, end }) => {
        if (!/\s/.test(name)) return name && text.slice(start, end);
        return `${negated ? '-' : ''}${kind === 'u' ? 'from' : 'in'}:"${name}"`;
    }).trim();
