/* keywords.js -- finds the user's keywords in unread messages, and lists them in the inbox rows.
 *
 * Each device finds the same hits after the read position, and drops them when they are read. A hit
 * in a thread becomes a kept mention when the main chat's position passes it. In an encrypted chat it
 * stays on this device instead: the server must not learn which messages contain a keyword.
 * A row gets `keywords`, and `searched`, the last event that was looked at. */

import { inRanges, pendingOf } from './inbox.js';

const EVENTS_MAX = 1000; // Of each chat's unread events, the latest are searched.
const PAGE = 200;
const HITS_MAX = 99;
const THREADS_MAX = 10; // How many threads' positions are requested at a time.

/** @typedef {import('./inbox.js').Pending} Pending */

export class Keywords {
    #running = false;
    #again = false;
    /** @type {WeakMap<object, number>} By row: its `read` when the threads' positions were checked. */
    #checked = new WeakMap();
    /** @type {{c: string, ev: any}[]} Messages that the client decrypts once it has their keys. */
    #unreadable = [];
    /** @type {{c: string, ev: any}[]} The hits in encrypted chats, with their edits and deletions. */
    #found = [];

    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        client.subscribe((/** @type {string} */ what) => {
            if (what === 'inbox') this.#run();
            if (what === 'chat') this.#searchDecrypted();
        });
        this.#run();
    }

    /** What the search has kept for local_message.js. @param {string} c */
    eventsOf(c) {
        return this.#found.filter((found) => found.c === c).map(({ ev }) => ev);
    }

    /** Searches one chat at a time. After a failure, the next change of the inbox tries again. */
    async #run() {
        const { client } = this;
        this.#again = true;
        if (this.#running) return;
        this.#running = true;
        while (this.#again && !client.inboxStale) {
            this.#again = false;
            for (const row of client.inbox.rows.values()) {
                if (row.searched !== row.head) await this.#search(row).catch(() => {});
                else if (row.keywords?.length) await this.#dropRead(row).catch(() => {});
            }
        }
        this.#running = false;
    }

    /** @param {any} row */
    async #search(row) {
        const { client } = this;
        const { c, head, read = 0, searched } = row;
        const wanted = client.prefs.keywords.length > 0 && !client.inbox.muted(row, client.now());
        const from = Math.max(searched ?? read, head - EVENTS_MAX) + 1;
        const events = wanted || row.keywords?.length ? await this.#events(row, from, head) : [];
        const current = client.inbox.rows.get(c);
        if (current) current.searched = head;
        // The events that were left out may include deletions.
        if (!wanted || from !== searched + 1)
            this.#found = this.#found.filter((found) => found.c !== c);
        this.#take(c, wanted ? events : events.filter(({ k }) => k === 'del'));
    }

    #searchDecrypted() {
        const readable = this.#unreadable.filter(({ ev }) => !ev.encryption?.reason);
        this.#unreadable = this.#unreadable.filter(({ ev }) => ev.encryption?.reason);
        for (const { c, ev } of readable) this.#take(c, [ev]);
    }

    /** @param {string} c @param {any[]} events */
    #take(c, events) {
        const { client } = this;
        const current = client.inbox.rows.get(c);
        if (!current) return;
        /** @type {Pending[]} */
        let hits = current.keywords ?? [];
        const isEncrypted = client.encryption.isEncrypted(c);
        for (const ev of events) {
            const { s, k, re, u, ts, th, broadcast } = ev;
            if (k === 'del') {
                hits = hits.filter((hit) => hit.s !== re);
                this.#unreadable = this.#unreadable.filter((one) => one.c !== c || one.ev.s !== re);
            } else if (ev.encryption?.reason) {
                this.#unreadable.push({ c, ev });
            } else if (this.#matches(c, ev)) {
                hits = [...hits, { s, th, broadcast, keyword: true, u, ts }];
            }
            if (!isEncrypted) continue;
            const changesHit =
                (k === 'edit' || k === 'del') && this.eventsOf(c).some((hit) => hit.s === re);
            if (changesHit || hits.at(-1)?.s === s) this.#found.push({ c, ev });
        }
        this.#found = this.#found.slice(-EVENTS_MAX);
        this.#unreadable = this.#unreadable.slice(-EVENTS_MAX);
        if (hits.length === 0 && !current.keywords?.length) return;
        if (hits !== current.keywords) this.#checked.delete(current);
        current.keywords = hits.slice(-HITS_MAX);
        client.emit('inbox');
    }

    /** @param {string} c @param {any} ev */
    #matches(c, ev) {
        const { client } = this;
        if (ev.k !== 'msg' || ev.at || ev.u === client.me || client.blocks.users.has(ev.u))
            return false;
        return (
            client.prefs.matchesKeyword(ev.b?.text || ev.media?.[0]?.name) &&
            client.encryption.isGenuine({ ...ev, c })
        );
    }

    /** @param {any} row @param {number} from @param {number} to @returns {Promise<any[]>} */
    async #events({ c, last }, from, to) {
        const { session, encryption } = this.client;
        const inRow = from === to && last?.s === to && last.b && !last.encryption?.pending;
        const events = inRow ? [last] : [];
        while (!inRow && from <= to) {
            const limit = Math.min(PAGE, to + 1 - from);
            const page = await session
                .request('hist', { c, from, limit, hot: true })
                .catch((/** @type {any} */ refusal) => {
                    if (refusal.lost || (refusal.retry && refusal.t !== 'COLD')) throw refusal;
                    return { ev: [] }; // Cold or expired.
                });
            events.push(...page.ev.filter((/** @type {any} */ { s }) => s <= to));
            from = page.next > from ? page.next : from + limit;
        }
        await Promise.all(events.map((ev) => encryption.decrypting.get(ev)));
        return events;
    }

    /** Drops the hits that were read on another device, or that the server keeps. @param {any} row */
    async #dropRead(row) {
        const { session, inbox, encryption, mentions, conversations } = this.client;
        if (this.#checked.get(row) === row.read) return;
        this.#checked.set(row, row.read);
        const { c } = row;
        const positions = new Map([[0, row.read]]);
        // A request about an encrypted hit's thread would reveal it too.
        const plain = encryption.isEncrypted(c) ? [] : row.keywords;
        for (const { th } of plain)
            if (th && !positions.has(th) && positions.size <= THREADS_MAX)
                positions.set(th, (await session.request('chat.thread', { c, th })).read);
        // Another device would no longer find a reply that the main chat's position has passed.
        // Only the device that moved it knows that the reply was not dismissed.
        const passed = Math.min(row.read, conversations.get(c)?.passed ?? 0);
        const stored = new Set(row.pending?.map((/** @type {Pending} */ { s }) => s));
        for (const hit of encryption.isEncrypted(c) ? [] : row.keywords) {
            const { s, th } = hit;
            const skipped = th && s > positions.get(th) && s <= passed;
            if (skipped && pendingOf(inbox.rows.get(c)).includes(hit)) {
                await mentions.mark(c, { unread: [s], th });
                stored.add(s);
            }
        }
        const current = inbox.rows.get(c);
        const isRead = (/** @type {Pending} */ { s, th = 0, broadcast }) =>
            stored.has(s) ||
            (broadcast ? [th, 0] : [th]).some(
                (view) => s <= positions.get(view) || inRanges(row.ranges, s, view),
            );
        if (!current?.keywords?.some(isRead)) return;
        current.keywords = current.keywords.filter((/** @type {Pending} */ hit) => !isRead(hit));
        this.client.emit('inbox');
    }
}
