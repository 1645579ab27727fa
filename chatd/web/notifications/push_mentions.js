/* push_mentions.js -- finds whom a reply from a notification mentions. The service worker knows no
 * members and has no Markdown parser, so it asks the server about each name. */

import { idBefore, isDirect } from '../../js/base/ids.js';
import { byName, groupMention, referencesIn, usersByName } from '../../js/base/mentions.js';

/** @import { Request } from './push_request.js' */

const SEARCHED_MAX = 10; // Names in one reply. It is also the server's limit for user groups.
const ALL_MAX = 100; // In a larger channel, only its admins can mention everybody.
const CODE_AND_LINKS = /(`+)[^]*?\1|https?:\/\/\S+/g;

/**
 * Returns the names of the members who match these words, and of the other users who do.
 * @param {Request} request @param {string} c @param {string[]} words
 */
async function search(request, c, words) {
    const pages = await Promise.all(words.map((q) => request('user.find', { q, limit: 10 })));
    /** @type {Map<string, string>} */
    const names = new Map(pages.flatMap(({ users }) => users).map(({ u, name }) => [u, name || u]));
    const members = new Set();
    for (const user of names.keys()) {
        const page = await request('chat.members', { c, from: idBefore(user), limit: 1 });
        if (page.members[0]?.u === user) members.add(user);
    }
    return { names, members };
}

/**
 * @param {Request} request
 * @param {{c: string, th?: number, text: string}} reply
 * @param {{count: number, role: string}} chat - as `chat.get` returns it
 * @returns {Promise<{mentions: string[], ment: string[], missed: string[]}>} missed: the names that
 *     notify nobody, as they were typed
 */
export async function mentionsIn(request, { c, th, text }, { count, role }) {
    const prose = isDirect(c) ? '' : text.replace(CODE_AND_LINKS, ' ');
    const words = referencesIn(prose, '@', () => undefined)
        .slice(0, SEARCHED_MAX)
        .map(({ from, to }) => prose.slice(from + 1, to).slice(0, 64));
    if (words.length === 0) return { mentions: [], ment: [], missed: [] };
    const { names, members } = await search(request, c, words);
    /** @type {{groups: {handle: string}[]}} */
    const { groups } = await request('usergroups', {}).catch(() => ({ groups: [] }));
    const group = byName(groups.map(({ handle }) => [handle, `@group:${handle}`]));
    const member = usersByName([...members], (user) => names.get(user) ?? user);
    // "@Ana Silva" must not notify the only Ana here, if Ana Silva is somebody else.
    const outsider = byName([...names].map(([user, name]) => [name, user]));
    const mayAll = !th && (count <= ALL_MAX || role === 'owner' || role === 'admin');
    /** @param {string} name */
    const lookup = (name) => groupMention(name) ?? group(name) ?? member(name) ?? outsider(name);
    /** @param {string} entry */
    const reaches = (entry) =>
        members.has(entry) || entry.startsWith('@group:') || (entry[0] === '@' && mayAll);
    const references = referencesIn(prose, '@', lookup).map((one, at) => ({
        typed: prose.slice(one.from, one.to),
        entries: at < SEARCHED_MAX ? (one.target?.filter(reaches) ?? []) : [],
    }));
    const all = [...new Set(references.flatMap(({ entries }) => entries))];
    return {
        mentions: all.filter((entry) => members.has(entry)),
        ment: all
            .filter((entry) => !members.has(entry))
            .map((entry) => (entry === '@here' ? '@online' : entry)),
        missed: references.filter(({ entries }) => entries.length === 0).map(({ typed }) => typed),
    };
}
