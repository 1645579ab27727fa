/* replies.js -- a thread: a message, its root, and what was said about it there.
 *
 * What the chat's window has of it comes from there, and is kept when the window moves on; what is
 * older is asked for, the latest page first. */

const PAGE = 100;
const SOUGHT_MAX = 2000; // A jump loads at most this many replies.
const AGAIN_MS = 1000;

export class Replies {
    /**
     * @param {import('../../js/chats/conversation.js').Conversation} one
     * @param {number} root - its seq
     */
    constructor(one, root) {
        this.one = one;
        this.root = root;
        /** @type {Map<number, any>} Events by seq. */
        this.events = new Map();
        /** @type {number | undefined} */
        this.from = undefined; // The place in the thread before which more is to be had.
        /** @type {number} The events are complete from this seq to `last`. */
        this.lo = one.chat.lo;
        this.last = one.chat.last;
        this.loading = false;
        this.failed = false; // The last page was refused for good.
        this.joined = true;
        /** @type {{back: boolean} | null} The next page is in cold history, which is unavailable. */
        this.unavailable = null;
    }

    retry() {
        this.unavailable = null;
        this.one.client.changed(this.one.c);
    }

    get whole() {
        return this.lo <= this.root;
    }

    /** @param {number} s */
    covers(s) {
        return !this.one.past.opening && (this.whole || s >= this.lo);
    }

    /* A reply's place in its thread is not known, so this pages backward until it is covered. */
    around() {
        if (this.events.size < SOUGHT_MAX && !this.failed) this.before();
        return this.loading || this.one.past.opening;
    }

    after() {}

    /* All that is known, in order. */
    list() {
        const { lo, last, events } = this.one.chat;
        // The window starts over when the chat opens, and after a long absence.
        if (lo > this.last + 1 || last < this.last)
            Object.assign(this, { events: new Map(), from: undefined, lo });
        this.lo = Math.min(this.lo, lo);
        this.last = last;
        for (const ev of events)
            if (ev.s === this.root || ev.th === this.root || this.events.has(ev.re))
                if (!this.events.has(ev.s)) this.events.set(ev.s, ev);
        return [...this.events.values()].sort((a, b) => a.s - b.s);
    }

    /* A page further up. */
    async before() {
        const { one, root, from, events } = this;
        const { client, c, readFields } = one;
        if (this.whole || this.loading || this.unavailable || !client.session.online) return;
        this.loading = true;
        this.failed = false;
        client.changed(c);
        try {
            const page = { ...readFields, th: root, fold: true, back: true, limit: PAGE, from };
            const { ev, head, prev } = await client.session.request('hist', page);
            for (const message of ev)
                if (message.s < this.lo)
                    events.set(message.s, Object.assign(message, { asOf: head }));
            if (events === this.events) {
                this.from = prev;
                this.lo = prev === undefined ? 0 : Math.min(this.lo, ev[0]?.s ?? Infinity);
            }
        } catch (/** @type {any} */ refusal) {
            this.failed = !refusal.lost && !refusal.retry;
            if (refusal.t === 'COLD') this.unavailable = { back: true };
            else if (!refusal.lost) await new Promise((go) => setTimeout(go, AGAIN_MS));
        }
        this.loading = false;
        client.changed(c);
    }

    /* As rowsOf() takes a conversation. */
    get view() {
        const { one } = this;
        /** @param {number} s @param {string[]} others */
        const ticks = (s, others) => one.chat.ticks(s, others, s > this.root ? this.root : 0);
        const chat = { events: this.list(), lo: this.lo, ticks };
        return { chat, outbox: one.outbox, others: () => one.others(), direct: one.direct };
    }
}
