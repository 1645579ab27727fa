/* stale_badges.js -- clears badges that the server's counts keep although nothing is left to read.
 * That is rare, so mentions.js loads this on demand. */

import { deletedIn, isForReader, isInMainChat } from './seen_ranges.js';

/** @import { Client } from '../client.js' */

const EVENTS_MAX = 200; // One page of `hist`.

/** Lists in a chat's row the unread messages that are deleted or the user's own.
 * @param {Client} client @param {string} c */
export async function findUncounted(client, c) {
    const { head, read = 0 } = client.inbox.rows.get(c);
    const from = Math.max(read, head - EVENTS_MAX) + 1;
    /** @type {{ev: any[]}} */
    const { ev } = await client.session.request('hist', { c, from, limit: EVENTS_MAX, hot: true });
    const deleted = deletedIn(ev.filter(({ s }) => s <= head));
    const messages = ev.filter(
        (event) => isInMainChat(event) && (deleted.has(event.s) || !isForReader(client, c, event)),
    );
    const row = client.inbox.rows.get(c);
    if (!row) return;
    row.uncounted = messages.map(({ s }) => s);
    client.emit('inbox');
}
