/* conversations.js -- lists what is unread, from the inbox rows alone. A conversation is the main
 * part of a chat, or one of its threads. */

import { outsideThreads, pendingOf } from '../../js/chats/inbox.js';
import { isListed } from '../sidebar/sections.js';

/** @import { Client } from '../../js/client.js' */
/** @typedef {{c: string, th: number, rank: number}} Listed - th: 0 for the main chat */

// The ranks, most urgent first. All but the last are addressed to the user.
const DIRECT = 0;
const MENTION = 1;
const REPLY = 2;
export const OTHER = 3;

/** @param {Client} client @param {Iterable<any>} rows @returns {Listed[]} */
export function unreadIn(client, rows) {
    const all = [];
    for (const row of rows) {
        const { c, unseen } = row;
        const { unread, mentions } = outsideThreads(row);
        const isDirect = client.titles.isDirect(c);
        const isHeard = isListed(row) && !client.inbox.muted(row, client.now());
        if (mentions > 0 || client.activity.markedUnread(row) > 0)
            all.push({ c, th: 0, rank: isDirect ? DIRECT : MENTION });
        else if (unseen || (unread > 0 && isHeard))
            all.push({ c, th: 0, rank: isDirect ? DIRECT : OTHER });
        const mentioning = pendingOf(row).flatMap(({ th }) => th ?? []);
        for (const th of new Set([...mentioning, ...(row.pending_threads ?? [])]))
            all.push({
                c,
                th,
                rank: isDirect ? DIRECT : mentioning.includes(th) ? MENTION : REPLY,
            });
    }
    return all;
}

/** The Inbox's badge: how many conversations are addressed to the user. @param {Client} client */
export const inboxCount = (client) =>
    unreadIn(client, client.inbox.rows.values()).filter(({ rank }) => rank < OTHER).length;
