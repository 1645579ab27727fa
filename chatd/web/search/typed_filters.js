/* typed_filters.js -- the filters `from:` and `in:` in the text of a search.
 *
 * The server ends a name at the first space unless it is quoted, and people do not quote names.
 * The search page loads this file on first use. */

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

const LOOKUPS_MAX = 8; // The server takes no more names in a query.
const NAMES_MAX = 20; // Those that are loaded for the first word of a name.

// A phrase, which may contain anything, or a filter with a quoted or a bare name.
const PIECES =
    /["“-‟«»＂][^"“-‟«»＂]*["“-‟«»＂]|(?<!\S)(-?)(from|in):(?:\s+(?!\s|-|OR(?!\S)|\S*:))?[@#]?(?:["“-‟«»＂]([^"“-‟«»＂]*)["“-‟«»＂]?|(\S*))/gi;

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

/** Quotes the names of several words, and drops a filter that has no name yet. @param {string} text @param {Filter[]} filters */
export function withQuotedNames(text, filters) {
    let result = text;
    for (const { kind, negated, name, start, end } of filters.toReversed()) {
        if (/^\S+$/.test(name)) continue;
        const filter = name && `${negated ? '-' : ''}${kind === 'u' ? 'from' : 'in'}:"${name}"`;
        result = result.slice(0, start) + filter + result.slice(end);
    }
    return result.trim();
}

/**
 * Returns a text's filters, and the query for the server.
 * @param {import('../../js/client.js').Client} client
 * @param {string} text
 * @param {{people: boolean, channels: boolean}} may - which names the server may be asked for
 */
export async function parse(client, text, may) {
    const names = {
        u: [...client.people.known.values()].map(({ name }) => name),
        c: [...client.inbox.rows.keys()].map((c) => client.title(c) ?? ''),
    };
    /** @param {Filter} filter */
    const lookUp = async ({ kind, name }) => {
        if (kind === 'u' && may.people) {
            for (const found of await client.people.find(name, NAMES_MAX)) names.u.push(found.name);
        } else if (kind === 'c' && may.channels) {
            const { groups } = await client.groups.browse(name, { limit: NAMES_MAX });
            for (const { title } of groups) names.c.push(title);
        }
    };
    const followed = filtersIn(text).filter(({ name, end }) => name && end < text.trimEnd().length);
    await Promise.allSettled(followed.slice(0, LOOKUPS_MAX).map(lookUp));
    const filters = filtersIn(text, names);
    return { filters, q: withQuotedNames(text, filters) };
}
