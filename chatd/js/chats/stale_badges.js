/* stale_badges.js -- clears badges that the server's counts keep although nothing is left to read.
 * That is rare, so mentions.js loads this on demand. */

import { deletedIn, isForReader, isInMainChat } from './seen_ranges.js';

/** @import { Client } from '../client.js' */

const PAGE_EVENTS = 200;
const EVENTS_MAX = 2000;

/** @type {WeakMap<Client, Promise<void>>} A new device may have many chats to check. */
const lastCheck = new WeakMap();

/** Lists in a chat's row the unread messages that are deleted or the user's own.
 * @param {Client} client @param {string} c */
export function findUncounted(client, c) {
    const run = () => check(client, c);
    const done = lastCheck.get(client)?.then(run, run) ?? run();
    lastCheck.set(client, done);
    return done;
}

/** @param {Client} client @param {string} c */
async function check(client, c) {
    const { head, read = 0 } = client.inbox.rows.get(c);
    /** @type {any[]} */
    const ev = [];
    for (let from = Math.max(read, head - EVENTS_MAX) + 1; from <= head; from = ev.at(-1).s + 1) {
        const page = await client.session.request('hist', {
            c,
            from,
            limit: PAGE_EVENTS,
            hot: true,
        });
        ev.push(...page.ev);
        if (!page.more || page.ev.length === 0) break;
    }
    const deleted = deletedIn(ev.filter(({ s }) => s <= head));
    const messages = ev.filter(
        (event) => isInMainChat(event) && (deleted.has(event.s) || !isForReader(client, c, event)),
    );
    const row = client.inbox.rows.get(c);
    if (!row) return;
    row.uncounted = messages.map(({ s }) => s);
    client.emit('inbox');
}
