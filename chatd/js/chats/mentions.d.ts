export type Pending = import('./inbox.js').Pending;
/** @typedef {import('./inbox.js').Pending} Pending */
export declare class Mentions {
    #private;
    client: import("../client.js").Client;
    /** Whether views report what they show. Otherwise, sending reads all earlier mentions. */
    tracking: boolean;
    /** @type {import('./keywords.js').Keywords | undefined} */
    keywords: import('./keywords.js').Keywords | undefined;
    /** A reply that the user has marked as unread. The main chat does not read it. */
    held: number;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    get available(): boolean;
    /** From now on, messages with one of the user's keywords count as mentions. */
    searchKeywords(): void;
    /**
     * Reports the messages on screen. Returns whether the read position may move to `last` now. If
     * not, the client emits `chat` or `inbox` when it may.
     * @param {string} c
     * @param {number} th - the root of the thread, or 0 for the main chat
     * @param {number} first
     * @param {number} last
     */
    shown(c: string, th: number, first: number, last: number): boolean;
    /** The first mention or kept message that has not been shown, or Infinity.
     * @param {string} c @param {number} th */
    firstUnseen(c: string, th: number): number;
    /** Keeps as many of these messages unread as the server has room for.
     * @param {string} c @param {number} th @param {Pending[]} messages */
    skip(c: string, th: number, messages: Pending[]): void;
    /** Takes deleted direct messages, and the user's own, out of the badge.
     * @param {string} c @param {any} ev - the latest event */
    correctCount(c: string, ev: any): void;
    /** Keeps unseen mentions and direct messages unread. Returns false while that is under way.
     * @param {string} c */
    keep(c: string, th?: number): boolean;
    /** The same for a message that is sent without the outbox. @param {string} c */
    beforeSend(c: string): Promise<void>;
    /** The same for a whole chat, when the inbox may lack some. @param {string} c */
    keepMissed(c: string): void;
    /**
     * Dismisses kept mentions and keywords.
     * @param {string} c
     * @param {number} [root] - of their thread, or 0 for the main chat; by default, all threads
     */
    dismiss(c: string, root?: number): void;
    /**
     * Keeps messages unread, or stops doing so. After a temporary failure it resolves, and tries again.
     * @param {string} c
     * @param {{unread?: number[], read?: number[], from?: number, th?: number}} seqs - th: their thread
     */
    mark(c: string, { unread, read, from, th }: {
        unread?: number[];
        read?: number[];
        from?: number;
        th?: number;
    }): Promise<void>;
}
