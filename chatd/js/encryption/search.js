/* search.js -- reads a chat backwards on this device, to search it or to export it. It keeps no index. */

import { stem } from 'porter2';

import { unescaped } from '../base/escapes.js';
import { t } from '../base/translate.js';
import { namedLike, phrase as normalizePhrase, plain } from '../base/words.js';
import { KEYCAPS, pollOf } from '../chats/polls.js';
import { isTemporary } from '../connection/wire.js';
import { oneLine } from '../users/people.js';
import { encryptionError } from './keys.js';

/** @import { Client } from '../client.js' */

const PAGE = 200;
const TRIES_MAX = 5;
const PAUSE_MS = 500;
const NAMESAKES_MAX = 50; // As on the server.
const BLOCKING = new Set(['locked', 'offline', 'unavailable']);
const MARKUP = /[*_~`]/g;
const WORDS = /[\p{L}\p{M}\p{N}]+/gu;
const LINK = /https?:\/\/|\bwww\.\S/i;
const TERMS =
    /(-(?!-))?(?:(from|in|has|is|before|after|on):(?:\s+(?!\s|-|OR(?!\S)|\S*:))?)?(?:"([^"]*)"?|(\S+))/gi;

/** Repeats a read after a temporary failure. @param {() => Promise<any>} read */
async function withRetries(read) {
    for (let tries = 1; ; tries++) {
        try {
            return await read();
        } catch (/** @type {any} */ error) {
            if (!isTemporary(error) || tries === TRIES_MAX) throw error;
            await new Promise((go) => setTimeout(go, error.after_ms ?? PAUSE_MS * 2 ** tries));
        }
    }
}

/** Returns a decrypted page. @param {Client} client @param {{c: string, th?: number, from?: number}} place */
async function pageOf({ session, encryption }, place) {
    const page = await session.request('hist', { ...place, back: true, fold: true, limit: PAGE });
    await Promise.all(page.ev.map((/** @type {object} */ ev) => encryption.decrypting.get(ev)));
    const reasons = page.ev.map((/** @type {any} */ ev) => ev.encryption?.reason);
    const reason = reasons.find((/** @type {string} */ one) => BLOCKING.has(one));
    if (reason) throw encryptionError(reason, `cannot decrypt the chat now (${reason})`);
    return page;
}

/**
 * Yields the folded messages of a chat or a thread, newest first. A message comes after its replies.
 * @param {Client} client
 * @param {string} c
 * @param {AbortSignal} [signal]
 * @param {number} [th]
 * @param {Set<number>} [broadcasts] - those yielded so far, which the chat and a thread both list
 * @returns {AsyncGenerator<any>}
 */
async function* messagesOf(client, c, signal, th, broadcasts = new Set()) {
    for (let from = Infinity; !signal?.aborted;) {
        const place = { c, th, from: from === Infinity ? undefined : from };
        const { ev, prev } = await withRetries(() => pageOf(client, place));
        // Keys that a member shared on this page unlock the messages before them.
        await client.encryption.features?.history.settled(c, ev);
        for (const one of ev.reverse()) {
            if (one.k !== 'msg' || one.s === th || broadcasts.has(one.s)) continue;
            if (one.broadcast) broadcasts.add(one.s);
            if (th === undefined && one.t?.[0] > 0)
                yield* messagesOf(client, c, signal, one.s, broadcasts);
            if (signal?.aborted) return;
            if (!one.x && one.b !== undefined) yield one;
        }
        if (!(prev > 0 && prev < from)) return;
        from = prev;
    }
}

/** @param {any} ev @returns {string} */
function textOf(ev) {
    const { text } = ev.e?.b ?? ev.b ?? {};
    return typeof text === 'string' ? unescaped(text) : '';
}

/** @param {any} ev @returns {string[]} */
const fileNames = ({ media }) =>
    Array.isArray(media) ? media.map((file) => String(file?.name ?? '')) : [];

/** @param {string} text */
const normalized = (text) => normalizePhrase(text.replace(MARKUP, ''));

/** The Snowball stem, under the server's conditions, or else ''. @param {string} word - normalized */
function stemOf(word) {
    const result = /^[a-z]+$/.test(word) ? stem(word) : '';
    return result.length >= 3 ? result : '';
}

/** The values of `has:`. @type {Map<string, (ev: any) => boolean>} */
const CONTENTS = new Map([
    ['link', (ev) => LINK.test(textOf(ev))],
    ['file', (ev) => fileNames(ev).length > 0],
    [
        'image',
        ({ media }) => Array.isArray(media) && media.some((file) => /^image\//i.test(file?.mime)),
    ],
]);

/** Returns the start and end of a year, month or day in this device's time zone. @param {string} text @param {number} now */
function periodOf(text, now) {
    const today = new Date(now);
    const back = ['today', 'yesterday'].indexOf(text);
    const iso = text.replace(/^(\d+)\.(\d+)\.(\d+)$/, '$3-$2-$1');
    if (back < 0 && !/^\d{4}(-\d\d?){0,2}$/.test(iso)) return undefined;
    const parts =
        back < 0
            ? iso.split('-').map(Number)
            : [today.getFullYear(), today.getMonth() + 1, today.getDate() - back];
    /** @param {number[]} date */
    const startOf = ([year, month = 1, day = 1]) => new Date(year, month - 1, day);
    const start = startOf(parts);
    if (back < 0 && start.getMonth() + 1 !== (parts[1] ?? 1)) return undefined; // February 30.
    parts[parts.length - 1]++;
    return [start.getTime(), startOf(parts).getTime()];
}

/**
 * @typedef {object} Name - the value of a `from:` or `in:` filter
 * @property {string} text
 * @property {Promise<string[]> | undefined} users - the server's matches, if it was asked
 * @property {boolean} unknown - the server has no such user, and no author has matched
 */

/** Calls with the same signal are one search, which resolves each name once. @type {WeakMap<AbortSignal, Map<string, Name>>} */
const resolved = new WeakMap();

/**
 * Only the server knows usernames and email addresses, so it is asked for a name.
 * @param {Client} client @param {Map<string, Name>} names @param {string} text @param {boolean} mayAsk
 */
function nameOf({ people }, names, text, mayAsk) {
    const name = names.get(text) ?? { text, users: undefined, unknown: false };
    names.set(text, name);
    if (mayAsk && plain(text).replace(/^@/, '') !== 'me')
        name.users ??= people.find(text, NAMESAKES_MAX).then((found) => {
            name.unknown = found.length === 0;
            return found.map(({ user }) => user);
        });
    name.users?.catch(() => {}); // isNamed() reports a failure.
    return name;
}

/** Whether a name refers to this user. @param {Client} client @param {string} u @param {Name} name */
async function isNamed({ me, people }, u, name) {
    const wanted = plain(name.text).replace(/^@/, '');
    if (wanted === 'me') return u === me;
    const users = (await name.users) ?? [];
    if (users.includes(u)) return true;
    if (users.length === 1 && name.text.includes('@')) return false; // A @username or an address.
    await people.load([u]);
    const named = plain(String(u)) === wanted || namedLike(people.name(u), wanted);
    name.unknown &&= !named;
    return named;
}

/** @param {string} text */
const wordsOf = (text) =>
    normalizePhrase(text)
        .match(/[\p{L}\p{M}\p{N}\p{So}]+/gu)
        ?.join(' ');

/** Whether `in:` names this chat. A whole title wins over the parts of others. @param {Client} client @param {string} c @param {Name} typed */
async function isIn(client, c, typed) {
    const name = typed.text;
    if (c === name) return true;
    if (c.startsWith('d/')) {
        const users = name.startsWith('#') ? [] : c.split('/').slice(1);
        const named = await Promise.all(users.map((u) => isNamed(client, u, typed)));
        return named.includes(true);
    }
    if (name.startsWith('@')) return false;
    const groups = [...client.inbox.rows.keys()].filter((one) => !one.startsWith('d/'));
    const exact = groups.filter((one) => wordsOf(client.title(one) ?? '') === wordsOf(name));
    if (exact.length > 0 && !name.includes('*')) return exact.includes(c);
    return namedLike(client.title(c) ?? '', name);
}

/** @typedef {(ev: any, said: string, words: string[]) => boolean | Promise<boolean>} Test */

/**
 * Returns the test for a filter, or nothing if its value is not valid.
 * @param {Client} client @param {string} c @param {string} filter @param {string} value
 * @param {() => Name} name
 * @returns {Test | undefined}
 */
function filterTest(client, c, filter, value, name) {
    /** @type {Promise<boolean> | undefined} */
    let here;
    if (filter === 'from') return (ev) => isNamed(client, ev.u, name());
    if (filter === 'in') return () => (here ??= isIn(client, c, name()));
    if (filter === 'has') return CONTENTS.get(value);
    if (filter === 'is') return value === 'thread' ? (ev) => Boolean(ev.th) : undefined;
    const period = periodOf(value, client.now());
    if (!period) return undefined;
    return ({ ts, at = ts }) =>
        filter === (at < period[0] ? 'before' : at < period[1] ? 'on' : 'after');
}

/**
 * Returns the test for a word or a phrase, and for the words to highlight.
 * @param {string} typed @param {boolean} bare - it has no quotes, so a word's English forms match too
 */
function textTest(typed, bare) {
    const text = normalized(typed);
    const parts = normalizePhrase(typed).match(WORDS) ?? [];
    const wanted = bare && parts.length === 1 ? stemOf(text) : '';
    /** @param {string} word */
    const isForm = (word) => word[0] === wanted[0] && stemOf(word) === wanted;
    return {
        /** @type {Test} */
        test: (_, said, words) => said.includes(text) || words.some(isForm),
        /** @param {string} word */
        marks: (word) => parts.some((part) => word.includes(part)) || isForm(word),
    };
}

/**
 * Splits a query into clauses, as the server does. A message must meet one term of each clause.
 * @param {Client} client @param {string} c @param {string} query
 * @param {Map<string, Name>} names
 */
function clausesOf(client, c, query, names) {
    /** @type {{wanted: boolean, filter?: string, test: Test, marks?: (word: string) => boolean, name?: () => Name}[][]} */
    const clauses = [];
    const parts = [...query.replace(/[\u201c\u201d\u201e]/g, '"').matchAll(TERMS)];
    let afterOr = false;
    for (const [at, [all, minus, name, phrase, word]] of parts.entries()) {
        if (all === 'OR' && !afterOr && clauses.length > 0 && at + 1 < parts.length) {
            afterOr = true;
            continue;
        }
        const [wanted, filter, value] = [!minus, name?.toLowerCase(), phrase ?? word];
        // After a space or a quote, a name that is still being typed may be one of the secret words.
        const mayAsk =
            !/[\s"]/.test(all) && (filter === 'from' || (c.startsWith('d/') && value[0] !== '#'));
        const named = () => nameOf(client, names, value.trim(), mayAsk);
        const test = filter && filterTest(client, c, filter, plain(value).trim(), named);
        const text = normalized(filter ? all.slice(minus?.length) : value);
        if (text === '') continue;
        if (!afterOr) clauses.push([]);
        afterOr = false;
        clauses[clauses.length - 1].push(
            test
                ? { wanted, filter, test, name: named }
                : {
                      wanted,
                      ...textTest(filter ? all.slice(minus?.length) : value, phrase === undefined),
                  },
        );
    }
    // Several `from:` filters mean any of those users, and likewise for `in:`.
    const alike = ['from', 'in'].map((kind) =>
        clauses.filter((terms) => terms.every(({ wanted, filter }) => wanted && filter === kind)),
    );
    const others = clauses.filter((terms) => !alike.flat().includes(terms));
    return [...others, ...alike.map((all) => all.flat()).filter((terms) => terms.length > 0)];
}

/** The decoded form of each percent-encoded part of a text's links. @param {string} text */
const decodedLinks = (text) =>
    (text.match(/(?:https?:\/\/|\bwww\.)\S+/gi) ?? [])
        .flatMap((link) => link.split(/[/?&=#]/))
        .flatMap((part) => {
            try {
                return part.includes('%') ? [decodeURIComponent(part)] : [];
            } catch {
                return [];
            }
        });

/** @param {ReturnType<typeof clausesOf>} clauses @param {any} ev */
async function matches(clauses, ev) {
    const text = textOf(ev);
    const all = normalizePhrase([text, ...decodedLinks(text), ...fileNames(ev)].join(' '));
    const [said, words] = [normalized(all), all.match(WORDS) ?? []];
    for (const terms of clauses) {
        let met = false;
        for (const { wanted, test } of terms) met ||= (await test(ev, said, words)) === wanted;
        if (!met) return false;
    }
    return true;
}

/**
 * @param {Client} client @param {string} c @param {string} query
 * @param {(ev: any, marks: (word: string) => boolean) => void} onHit @param {AbortSignal} signal
 */
export async function search(client, c, query, onHit, signal = new AbortController().signal) {
    const names = resolved.get(signal) ?? new Map();
    resolved.set(signal, names);
    const clauses = clausesOf(client, c, query, names);
    const terms = clauses.flat();
    if (!terms.some(({ wanted, filter }) => wanted || filter)) return [];
    const authors = terms.flatMap(({ filter, name }) =>
        filter === 'from' && name ? [name()] : [],
    );
    const places = clauses.filter((terms) => terms.every(({ filter }) => filter === 'in'));
    /** @param {string} word */
    const marks = (word) =>
        terms.some((term) => term.wanted && term.marks?.(normalizePhrase(word)));
    for await (const ev of (await matches(places, {})) ? messagesOf(client, c, signal) : []) {
        if (ev.encryption?.reason || ev.b?.type === 'history') continue;
        if ((await matches(clauses, ev)) && !signal.aborted) onHit(ev, marks);
    }
    return authors.filter(({ unknown }) => unknown).map(({ text }) => text);
}

/** @param {string} text */
const withoutControls = (text) => text.replace(/(?!\t)[\p{Cc}\u2028\u2029]/gu, ' ');

/** Every line of the text is indented, so that none can pose as another message. @param {Client} client @param {any} ev */
function entryOf({ people }, ev) {
    const time = new Date(ev.at ?? ev.ts).toISOString().replace('T', ' ').slice(0, 19);
    const head = `#${ev.s} ${time} UTC ${oneLine(people.name(ev.u))} (${oneLine(String(ev.u))})`;
    const notes = [ev.th && `\u21b3 #${Number(ev.th)}`, ev.e && t('edited')].filter(Boolean);
    const reactions = (ev.r ?? []).map((/** @type {any[]} */ [e, count]) => `${e} ${count}`);
    const lines = [
        ...textOf(ev)
            .split(/\r\n|[\n\r]/)
            .filter((line, _, all) => line !== '' || all.length > 1),
        ...fileNames(ev).map((name) => `\u{1f4ce} ${name}`),
        ...(reactions.length > 0 ? [reactions.join(', ')] : []),
    ];
    const trouble = ev.encryption?.reason ?? ev.encryption?.warning;
    if (trouble) notes.push(`[${trouble}]`);
    return `${[head, ...notes].join(' ')}\n${lines.map((line) => `    ${withoutControls(line)}\n`).join('')}\n`;
}

/**
 * Returns a message's reactions. In a poll, each option has its votes, of which a person has only one.
 * The votes are left out if the server refuses them for good, as it does for a poll that was just deleted.
 * @param {Client} client @param {string} c @param {any} ev
 */
async function reactionsOf({ session }, c, { s, r = [], b, e, fwd, encryption }) {
    const keycaps = KEYCAPS.slice(0, pollOf(e?.b ?? b)?.options.length ?? 0);
    if (keycaps.length === 0 || fwd || encryption) return r;
    const others = r.filter((/** @type {any[]} */ [emoji]) => !keycaps.includes(emoji));
    const result = await withRetries(() => session.request('poll.get', { c, s })).catch((error) => {
        if (isTemporary(error)) throw error;
    });
    if (!result) return others;
    const votes = Object.values(result.votes);
    return [
        ...keycaps.map((keycap, at) => [keycap, votes.filter((vote) => vote === at + 1).length]),
        ...others,
    ];
}

/** @param {Client} client @param {string} c @param {AbortSignal} [signal] */
export async function exportChat(client, c, signal) {
    /** @type {Blob[]} A browser can move blobs to disk. */
    const parts = [];
    let entries = [];
    client.title(c); // This requests it, if it is not known yet.
    for await (const ev of messagesOf(client, c, signal)) {
        await client.people.load([ev.u]);
        entries.push(entryOf(client, { ...ev, r: await reactionsOf(client, c, ev) }));
        if (entries.length < PAGE) continue;
        parts.push(new Blob(entries.reverse()));
        entries = [];
    }
    signal?.throwIfAborted();
    const title = oneLine(client.title(c) ?? c);
    const all = [`${title}\n\n`, ...entries.reverse(), ...parts.reverse()];
    return new Blob(all, { type: 'text/plain;charset=utf-8' });
}
