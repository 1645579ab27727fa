/* cache_fetch.js -- reads new events for the cached copy of a chat that is not open. */

/** @import { Client } from '../client.js' */
/** @import { Chat } from './chat.js' */

const PAGE = 200;

/**
 * Reads one page toward `head`, or only the latest events if the chat is too far behind.
 * @param {Client} client @param {Chat} chat @param {number} head
 */
export async function fetchUpTo(client, chat, head) {
    const { c } = chat;
    const near = head - chat.last <= PAGE;
    const page = near ? { from: chat.last + 1 } : { back: true };
    const { ev, next, first } = await client.session.request(
        'hist',
        { c, limit: PAGE, hot: true, ...page },
        { raw: true },
    );
    if (!near) chat.begin({ head: ev[0].s - 1, first });
    chat.fill(chat.last + 1, ev, next);
    chat.forget(first);
}
