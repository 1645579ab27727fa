/* mentions.js -- finds the people and channels that a text names after an @ or a #. Pure. */

import { plain } from './words.js';

const REFERENCES_MAX = 200; // In one text. This bounds the work for a text that is all signs.
const NAME_MAX = 80;
const SIGNS = { '@': /(?<![\w.+-])[@\uff20](?=\S)/g, '#': /(?<![\w&/#])[#\uff03](?=\S)/g };
const WORD = /^[\p{L}\p{N}](?:[\p{L}\p{M}\p{N}_.-]*[\p{L}\p{M}\p{N}])?/u;
const WORD_PART = /[\p{L}\p{M}\p{N}_]/u;

/** The words that mention a whole channel, and what each means. @type {[string, string][]} */
export const GROUP_MENTIONS = [
    ['channel', '@all'],
    ['all', '@all'],
    ['everyone', '@all'],
    ['here', '@here'],
];

/**
 * Returns the users that each name means. A user is known by id and by name, and also by first
 * name if no other user has it.
 * @param {string[]} users
 * @param {(user: string) => string} nameOf
 * @param {Map<string, string>} chosen - the names of users who were picked from the suggestions.
 *     Such a name means only them.
 * @returns {Map<string, string[]>} the keys are in the form that plain() returns
 */
export function usersByName(users, nameOf, chosen = new Map()) {
    /** @param {Iterable<[user: string, name: string]>} pairs */
    const index = (pairs) => {
        /** @type {Map<string, string[]>} */
        const found = new Map();
        for (const [user, name] of pairs) {
            const key = plain(name);
            found.set(key, [...new Set(found.get(key)).add(user)]);
        }
        return found;
    };
    /** @param {string} user @returns {[string, string][]} */
    const idAndName = (user) => [
        [user, user],
        [user, nameOf(user)],
    ];
    const firstNames = index(users.map((user) => [user, nameOf(user).split(' ')[0]]));
    return new Map([
        ...[...firstNames].filter(([, found]) => found.length === 1),
        ...index(users.flatMap(idAndName)),
        ...index(chosen),
    ]);
}

/**
 * Finds the longest known name after each sign. Where no name follows, the reference is the next
 * word, and has no target.
 * @template Target
 * @param {string} text
 * @param {'@' | '#'} sign
 * @param {Map<string, Target>} names - the keys are in the form that plain() returns
 * @returns {{from: number, to: number, target?: Target}[]} `from` is the index of the sign
 */
export function referencesIn(text, sign, names) {
    const found = [];
    let signs = 0;
    let next = 0;
    for (const { index: from } of text.matchAll(SIGNS[sign])) {
        if (from < next) continue;
        if (++signs > REFERENCES_MAX) break;
        const rest = text.slice(from + 1, from + 2 + NAME_MAX);
        let length = Math.min(rest.length, NAME_MAX);
        let target;
        for (; length > 0; length--) {
            if (WORD_PART.test(rest[length] ?? '')) continue;
            target = names.get(plain(rest.slice(0, length)));
            if (target !== undefined) break;
        }
        length ||= WORD.exec(rest)?.[0].length ?? 0;
        next = from + 1 + length;
        if (length > 0) found.push({ from, to: next, target });
    }
    return found;
}

/**
 * Whether an event mentions a user, alone or with everybody.
 * @param {{b?: any, ment?: string[]}} event @param {string} user
 */
export function mentions({ b, ment }, user) {
    const named = [ment, b?.mentions].filter(Array.isArray).flat();
    return [user, '@all', '@here', '@online'].some((name) => named.includes(name));
}

/**
 * Whether each of the wanted words is the beginning of one of a name's, or the name's own.
 * @param {string} name @param {string} wanted
 */
export function namedLike(name, wanted) {
    const words = plain(name).split(/[\s._-]+/);
    /** @param {string} part */
    const begins = (part) => words.some((word) => word.startsWith(part));
    return (
        plain(name).startsWith(plain(wanted)) ||
        plain(wanted)
            .split(/[\s._-]+/)
            .every(begins)
    );
}
