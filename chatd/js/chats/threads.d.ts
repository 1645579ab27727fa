export type Followed = {
    c: string;
    /**
     * - the message that it hangs on
     */
    th: number;
    /**
     * - when something was said there last
     */
    ts: number;
    /**
     * - by whom
     */
    u: string;
    /**
     * - I have not read it
     */
    isNew: boolean;
    /**
     * - how many unread replies mention me
     */
    mentions?: number;
    /**
     * - that message as it is now; null: I cannot read it
     */
    root: {
        u: string;
        b?: object;
        media?: object[];
    } | null;
    /**
     * - `root` is null because that message is in cold history, which is unavailable
     */
    cold?: boolean;
};
/**
 * @typedef {object} Followed - a thread that I follow
 * @property {string} c
 * @property {number} th - the message that it hangs on
 * @property {number} ts - when something was said there last
 * @property {string} u - by whom
 * @property {boolean} isNew - I have not read it
 * @property {number} [mentions] - how many unread replies mention me
 * @property {{u: string, b?: object, media?: object[]} | null} root - that message as it is now; null: I cannot read it
 * @property {boolean} [cold] - `root` is null because that message is in cold history, which is unavailable
 */
export declare class Threads {
    client: import("../client.js").Client;
    /** @type {Map<string, {follow: boolean, until: number}>} In order of asking. */
    known: Map<string, {
        follow: boolean;
        until: number;
    }>;
    /** The read position that was sent last. */
    marked: {
        c: string;
        th: number;
        read: number;
    };
    /** @type {Map<string, {roots: Set<number>, count: number, reply: number, loading: boolean}>}
     * By chat: its unread threads, when the inbox had this count and this latest reply. */
    unreadRoots: Map<string, {
        roots: Set<number>;
        count: number;
        reply: number;
        loading: boolean;
    }>;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** Whether each thread has its own read position. */
    get hasPositions(): boolean;
    /** How many threads have unread replies, in all chats. */
    get unread(): number;
    /**
     * Whether a thread has unread replies. The client emits `chat` when the answer has been loaded.
     * @param {string} c
     * @param {number} th
     */
    isUnread(c: string, th: number): any;
    /** The roots of a chat's unread threads. @param {string} c @returns {Promise<number[]>} */
    listUnread(c: string): Promise<number[]>;
    /**
     * The user has seen a thread up to seq `read`. Called at every drawing, which also retries.
     * @param {string} c
     * @param {number} th
     * @param {number} read
     */
    read(c: string, th: number, read: number): Promise<void>;
    /** Marks all threads of a chat as read. @param {string} c */
    readAll(c: string): Promise<void>;
    get able(): boolean;
    /** @param {string} c @param {number} th - the message that it hangs on */
    follows(c: string, th: number): Promise<boolean>;
    /**
     * Asks whether the user follows a thread, and how far they have read it.
     * @param {string} c @param {number} th @returns {Promise<{follow: boolean, read?: number}>}
     */
    state(c: string, th: number): Promise<{
        follow: boolean;
        read?: number;
    }>;
    /** @param {string} c @param {number} th @param {boolean} follow */
    set(c: string, th: number, follow: boolean): Promise<void>;
    /**
     * I said something there: who does so follows, unless they said otherwise before.
     * @param {string} c
     * @param {number} th
     */
    said(c: string, th: number): void;
    /** @param {string} c @param {number} th @param {boolean} follow @param {number} ms */
    keep(c: string, th: number, follow: boolean, ms: number): void;
    /**
     * A page of those that I follow, the latest first.
     * @param {string} from - `next` of the page before, or ''
     * @returns {Promise<{threads: Followed[], next?: string, more: boolean}>}
     */
    list(from: string): Promise<{
        threads: Followed[];
        next?: string;
        more: boolean;
    }>;
    /**
     * What a message says now, and in which thread, if in one; null: I cannot read it.
     * @param {string} c
     * @param {number} s
     * @returns {Promise<{u: string, ts: number, b?: object, th?: number, media?: object[]} | null>}
     */
    message(c: string, s: number): Promise<{
        u: string;
        ts: number;
        b?: object;
        th?: number;
        media?: object[];
    } | null>;
}
