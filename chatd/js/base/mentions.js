/* mentions.js -- whom a text mentions: members by id or name after an @. Pure. */

import { plain } from './words.js';

const MENTIONED_MAX = 64; // As the server takes them.

/**
 * @param {string} text
 * @param {string[]} users - those who may be meant
 * @param {(user: string) => string} nameOf
 * @param {Map<string, string>} chosen - users who were chosen, with their names: of several people
 *     with one name they are meant
 * @returns {string[]}
 */
export function mentionsIn(text, users, nameOf, chosen = new Map()) {
    const said = plain(text);
    if (!said.includes('@')) return [];
    const taken = new Set([...chosen.values()].map(plain));
    /** @param {string} user */
    const meant = (user) => {
        const name = nameOf(user);
        return (
            stands(said, user) ||
            ((chosen.has(user) || !taken.has(plain(name))) && stands(said, name))
        );
    };
    return users.filter(meant).slice(0, MENTIONED_MAX);
}

/** Whether a text mentions everybody. @param {string} text */
export const mentionsAll = (text) => /(?<![\w.+-])@(all|here)(?![\p{L}\p{N}_])/iu.test(text);

/**
 * Whether an event mentions a user, alone or with everybody.
 * @param {{b?: any, ment?: string[]}} event @param {string} user
 */
export function mentions({ b, ment }, user) {
    const named = [ment, b?.mentions].filter(Array.isArray).flat();
    return [user, '@all', '@here', '@online'].some((name) => named.includes(name));
}

/**
 * Whether an @ and a name stand there, and the name ends.
 * @param {string} said
 * @param {string} name
 */
function stands(said, name) {
    const wanted = `@${plain(name)}`;
    for (let at = said.indexOf(wanted); at >= 0; at = said.indexOf(wanted, at + 1))
        if (!/^[\p{L}\p{N}_]/u.test(said.slice(at + wanted.length))) return true;
    return false;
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
