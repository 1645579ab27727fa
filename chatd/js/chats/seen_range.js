/* seen_range.js -- the part of a direct chat or group DM that has been on screen without a gap.
 *
 * Every message there is meant for the user, so the read position waits until this range reaches
 * back to it. A jump starts a new range. */

const FOLLOW_MS = 30000; // What arrives after a longer sleep or disconnection was not watched.

export class SeenRange {
    from = 0;
    to = 0;
    /** When the user was last watching the end of the chat, or 0 if they have stopped. */
    followedAt = 0;

    /** @param {import('./conversation.js').Conversation} one */
    constructor(one) {
        this.one = one;
    }

    /** Whether new messages count as seen, even if a burst pushes them off the screen. */
    get following() {
        return Date.now() - this.followedAt < FOLLOW_MS;
    }

    /** The first seq after the read position. Channels have no range. @returns {number} */
    get next() {
        const { c, chat, client, mine } = this.one;
        if (!client.titles.isDirect(c)) return Infinity;
        return Math.max(mine.read, client.marking.get(c)?.read ?? 0, chat.first - 1) + 1;
    }

    /** Whether there may be unread messages before the range. */
    get hasGap() {
        return this.from > this.next;
    }

    /** The loaded unread messages outside the range. */
    get unseen() {
        return this.#unread(this.one.chat.events).filter(
            ({ s }) => s < this.from || (s > this.to && !this.following),
        );
    }

    /** Records the messages on screen. @param {number} first @param {number} last */
    add(first, last) {
        if (last >= this.next) Object.assign(this, this.#extended(first, last));
    }

    /** Whether add() would leave a gap. @param {number} first @param {number} last */
    skips(first, last) {
        return last >= this.next && this.#extended(first, last).from > this.next;
    }

    /** @param {number} first @param {number} last */
    #extended(first, last) {
        const { past } = this.one;
        if (this.following) first = Math.min(first, this.to + 1);
        if (past.covers(first)) {
            const above = this.#unread(past.view.chat.events).findLast(({ s }) => s < first);
            first = above ? above.s + 1 : past.from;
        }
        const touches = first <= this.to + 1 && last + 1 >= this.from;
        if (!touches) return { from: first, to: last };
        return { from: Math.min(first, this.from), to: Math.max(last, this.to) };
    }

    /** @param {any[]} events @returns {{s: number}[]} */
    #unread(events) {
        const { next, one } = this;
        const { me, blocks } = one.client;
        const deleted = deletedIn(events);
        return events.filter(
            (ev) =>
                ev.s >= next &&
                isInMainChat(ev) &&
                !(ev.u === me || ev.x || deleted.has(ev.s) || blocks.users.has(ev.u)),
        );
    }
}

/** Whether an event is a message that counts as unread in the main chat. @param {any} ev */
export const isInMainChat = ({ k, th, broadcast, at }) => k === 'msg' && !at && (!th || broadcast);

/** The seqs that these events delete. @param {any[]} events */
export const deletedIn = (events) => new Set(events.map(({ k, re }) => k === 'del' && re));

/** Whether the user is meant to read a message. Of their own, that is only a scheduled note to self.
 * @param {import('../client.js').Client} client @param {string} c @param {any} ev */
export const isForReader = (client, c, { u, scheduled }) =>
    u !== client.me || (Boolean(scheduled) && c === client.direct(u));
