/* cache_sweep.js -- removes deleted and expired messages from the offline cache.
 *
 * A chat that is not open gets no events, only inbox rows. A row says what has expired, and usually
 * shows that nothing but messages were added. Otherwise the cached chat must catch up, and it is
 * dropped if that fails. cache.js loads this on demand. */

import { fetchUpTo } from './cache_fetch.js';
import { Chat } from './chat.js';

/** @import { Client } from '../client.js' */
/** @import { InboxRow } from '../base/types.js' */

const SOON_MS = 1000;
/* Unless a row shows a deletion, wait until the page's prefetching has had its turn. */
const SUSPECT_MS = 30000;
/* All members of a large channel get the same row, so they must not all fetch at once. */
const SPREAD_MS = 20000;

/** The number of events up to this one that are not messages. @param {any} ev */
const othersUpTo = (ev) => ev?.s - ev?.o;

/** @typedef {{lo: number, last: number, others: number}} Extent - what a cached chat covers */

/** @param {{lo: number, last: number, events: any[]}} chat @returns {Extent} */
const extentOf = ({ lo, last, events }) => ({ lo, last, others: othersUpTo(events.at(-1)) });

/** @param {Extent} extent @param {InboxRow} row */
const mayLackDeletion = (extent, { head, last }) =>
    head > extent.last && (last?.s !== head || othersUpTo(last) !== extent.others);

/** @param {Extent} extent @param {InboxRow} row */
const hasExpired = ({ lo }, { first = 1 }) => first > lo;

export class CacheSweep {
    /** @param {Client} client */
    constructor(client) {
        this.client = client;
        /** @type {Map<string, Extent>} As last read, so that most rows need no read. */
        this.extents = new Map();
        /** @type {Map<string, {head: number, start: number}>} Chats that must reach `head`. */
        this.suspects = new Map();
        this.timer = 0;
        this.again = false;
    }

    soon() {
        this.again = true;
        this.timer ||= setTimeout(async () => {
            this.again = false;
            await this.sweep().catch(() => {}); // The next change of the inbox tries again.
            this.timer = 0;
            if (this.again) this.soon();
        }, SOON_MS);
    }

    async sweep() {
        const { cache, session, inboxLoaded } = this.client;
        const db = await cache.db;
        if (!db || !session.online || !inboxLoaded) return;
        /** @type {Set<string>} */
        const cached = new Set(await db.getAllKeys('chats'));
        for (const known of [this.extents, this.suspects])
            for (const c of known.keys()) if (!cached.has(c)) known.delete(c);
        for (const c of cached) {
            const row = this.client.inbox.rows.get(c);
            if (!row || !this.needsLook(row)) continue;
            await this.sweepChat(row).catch((error) => error.lost || db.delete('chats', c));
        }
    }

    /** @param {InboxRow} row */
    needsLook(row) {
        // An open chat gets its events, and saves itself.
        if (this.client.conversations.get(row.c)?.phase === 'open') {
            this.extents.delete(row.c);
            return false;
        }
        const extent = this.extents.get(row.c);
        if (!extent || hasExpired(extent, row)) return true;
        return mayLackDeletion(extent, row) && this.isDue(extent, row);
    }

    /** @param {Extent} extent @param {InboxRow} row */
    isDue(extent, { c, head, last, large }) {
        let suspect = this.suspects.get(c);
        if (!suspect || suspect.head <= extent.last) {
            const start = performance.now() + (large ? Math.random() * SPREAD_MS : 0);
            this.suspects.set(c, (suspect = { head, start }));
        }
        const due = suspect.start + (last?.k === 'del' ? 0 : SUSPECT_MS) <= performance.now();
        this.again ||= !due;
        return due;
    }

    /** Throws if the cached chat cannot be kept. @param {InboxRow} row */
    async sweepChat(row) {
        const { client } = this;
        const { c, first = 1 } = row;
        const end = await client.endOf(c);
        if (!end || first > end.last + 1) throw new Error('the cached chat is obsolete');
        const extent = extentOf(end);
        const chat = new Chat(c);
        chat.restore(end);
        chat.forget(first);
        if (mayLackDeletion(extent, row) && this.isDue(extent, row)) {
            client.conversations.get(c)?.open(); // It has its own copy in memory.
            await this.catchUp(chat, row);
            await client.cache.keep({ c, client, chat });
        } else if (hasExpired(extent, row)) {
            await client.cache.keep({ ...end, c, client, chat });
        }
        this.extents.set(c, extentOf(chat));
    }

    /** @param {Chat} chat @param {InboxRow} row */
    async catchUp(chat, { head, last }) {
        // The user's own event lacks its device here.
        if (last?.k === 'del' && last.u !== this.client.me && last.s === chat.last + 1)
            chat.push(last);
        while (chat.last < head) {
            const before = chat.last;
            await fetchUpTo(this.client, chat, head);
            if (chat.last === before) throw new Error('the history page does not advance');
        }
    }
}
