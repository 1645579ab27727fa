/* prefetch.js -- fetches the latest messages of chats that nobody opened here: they can be read
 * offline, and stand at once when they are opened.
 *
 * One chat after the other, a while after anything changed: who waits for an answer comes first. */

import { fetchUpTo } from '../../js/chats/cache_fetch.js';
import { Chat } from '../../js/chats/chat.js';

/** @import { Client } from '../../js/client.js' */
/** @import { InboxRow } from '../../js/base/types.js' */

const CHATS_MAX = 50; // The first of the list.
const WAIT_MS = 10000; // And up to twice as long, so that not all clients ask at once.
const PAUSE_MS = 250;

/** @param {import('../../js/client.js').Client} client - with a cache */
export function fetchAhead(client) {
    /** @type {Map<string, number>} The head that was asked for; it may not be there to be had. */
    const asked = new Map();
    let timer = 0;
    const next = () =>
        client.inbox
            .list()
            .slice(0, CHATS_MAX)
            .find(({ c, head }) => head > (asked.get(c) ?? 0) && !client.conversations.has(c));
    const fetch = async () => {
        const able = client.session.online && client.inboxLoaded && (await client.cache.db);
        const row = able ? next() : undefined;
        if (row) {
            // The first row may be from the cache, which shortens its event.
            const event =
                asked.has(row.c) && !client.encryption.isEncrypted(row.c) ? row.last : undefined;
            asked.set(row.c, row.head);
            await fetchOne(client, row, event).catch(() => {}); // With its next message, then.
        }
        timer = row ? setTimeout(fetch, PAUSE_MS) : 0;
    };
    const fetchSoon = () => (timer ||= setTimeout(fetch, WAIT_MS * (1 + Math.random())));
    client.subscribe((/** @type {string} */ what) => what === 'inbox' && fetchSoon());
    if (client.inboxLoaded) fetchSoon();
}

/** @param {Client} client @param {InboxRow} row @param {InboxRow['last']} event - the last one */
async function fetchOne(client, { c, head }, event) {
    const chat = new Chat(c);
    const end = await client.endOf(c);
    if (end) chat.restore(end);
    if (head <= chat.last) return;
    // The user's own event lacks its device here.
    if (event?.b && event.u !== client.me && event.s === chat.last + 1) chat.push(event);
    if (head > chat.last) await fetchUpTo(client, chat, head);
    if (!client.conversations.has(c)) await client.cache.keep({ c, client, chat });
}
