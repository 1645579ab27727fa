/* stale_badges.js -- clears badges that the server's counts keep although nothing is left to read.
 * Both cases are rare, so mentions.js loads this on demand. */

import { pendingOf } from './inbox.js';
import { deletedIn, isForReader, isInMainChat } from './seen_range.js';

/** @import { Client } from '../client.js' */

const EVENTS_MAX = 200; // One page of `hist`.
const ACTIVITY_PAGE = 50;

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

/**
 * Reads the replies that were seen in the main chat, unless an earlier one in their thread still
 * waits for the user.
 * @param {Client} client @param {string} c @param {{s: number, th: number}[]} replies
 */
export async function readBroadcasts(client, c, replies) {
    const waiting = pendingOf(client.inbox.rows.get(c));
    const oldest = Math.min(...replies.map(({ th }) => th));
    let from;
    // The server lists fewer than 200 items for a chat.
    do {
        /** @type {{items: {s: number, th?: number, unread: boolean}[], next?: string}} */
        const page = await client.session.request('activity', { c, from, limit: ACTIVITY_PAGE });
        waiting.push(...page.items.filter(({ unread }) => unread));
        from = page.items.some(({ s }) => s <= oldest) ? undefined : page.next;
    } while (from);
    const unseen = waiting.filter((item) => !replies.some(({ s }) => s === item.s));
    for (const { s, th } of replies)
        if (!unseen.some((item) => item.th === th && item.s < s))
            await client.session.request('thread.mark', { c, th, read: s });
}
