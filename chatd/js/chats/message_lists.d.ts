export type Client = import('../client.js').Client;
export type Item = {
    c: string;
    s: number;
    /**
     * - the root of its thread
     */
    th?: number;
    /**
     * - when it was written, or for a saved message, when it was saved
     */
    ts: number;
    /**
     * - its author; only in the activity list
     */
    u?: string;
    /**
     * - only in the activity list
     */
    kind?: 'mention' | 'reply' | 'keyword';
    /**
     * - only in the activity list
     */
    unread?: boolean;
    /**
     * - how many skipped direct messages it stands for, as the first of them
     */
    count?: number;
    /**
     * - the event as `hist` folds it; null if it is deleted or cannot be read
     */
    message: any;
    /**
     * - `message` is null because cold history is unavailable
     */
    cold?: boolean;
};
/** @typedef {import('../client.js').Client} Client */
/**
 * @typedef {object} Item
 * @property {string} c
 * @property {number} s
 * @property {number} [th] - the root of its thread
 * @property {number} ts - when it was written, or for a saved message, when it was saved
 * @property {string} [u] - its author; only in the activity list
 * @property {'mention' | 'reply' | 'keyword'} [kind] - only in the activity list
 * @property {boolean} [unread] - only in the activity list
 * @property {number} [count] - how many skipped direct messages it stands for, as the first of them
 * @property {any} message - the event as `hist` folds it; null if it is deleted or cannot be read
 * @property {boolean} [cold] - `message` is null because cold history is unavailable
 */
/**
 * Runs `read` for a page of items at a time, so that a long list does not flood the connection.
 * @template T, R
 * @param {T[]} items @param {(item: T) => Promise<R>} read
 */
export declare function readEach<T, R>(items: T[], read: (item: T) => Promise<R>): Promise<any[]>;
/**
 * @param {Client} client
 * @param {{c: string, s: number, keyword?: boolean, u?: string, ts?: number}} item - with `keyword`, an
 *     encrypted message is not requested. If this device lacks it, the result has only `u` and `ts`.
 * @returns {Promise<{message: any, cold?: boolean}>}
 */
export declare function readMessage(client: Client, { c, s, keyword, u, ts }: {
    c: string;
    s: number;
    keyword?: boolean;
    u?: string;
    ts?: number;
}): Promise<{
    message: any;
    cold?: boolean;
}>;
export type Row = {
    c: string;
    read?: number;
    unseen?: boolean;
    unread_from?: number;
    ment?: number;
    mentions?: number;
    threads?: number;
    pending_threads?: number[];
};
export declare class Activity {
    #private;
    client: import("../client.js").Client;
    /** @param {Client} client */
    constructor(client: Client);
    get available(): boolean;
    /**
     * A page of mentions and replies, the latest first.
     * @param {{c?: string, from?: string, kinds?: ('mention' | 'reply')[], per_thread?: boolean}} options -
     *     from: `next` of the page before
     */
    list(options?: {
        c?: string;
        from?: string;
        kinds?: ('mention' | 'reply')[];
        per_thread?: boolean;
    }): Promise<{
        next?: string;
        more: boolean;
        items: {
            c: string;
            s: number;
            th?: number;
            ts: number;
            u?: string;
            kind?: 'mention' | 'reply' | 'keyword';
            count?: number;
            message: any;
            cold?: boolean;
            unread: boolean;
        }[];
    }>;
    /** The list's badge. */
    get unread(): any;
    /** What a chat adds to the badge. A thread counts once, and so do all skipped direct messages.
     * @param {Row} row */
    count(row: Row): number;
    /** A chat's unread mentions, including those that the user has marked as unread. @param {Row} row */
    mentions(row: Row): number;
    /**
     * How many mentions the user has marked as unread, which the inbox does not count. The client
     * emits `inbox` when the answer has been loaded.
     * @param {Row} row
     */
    markedUnread(row: Row): number;
}
export declare class Saved {
    #private;
    client: import("../client.js").Client;
    /** Counts the changes, on any device. */
    version: number;
    /** @param {Client} client */
    constructor(client: Client);
    get available(): boolean;
    /** The list may have changed. */
    invalidate(): void;
    /** Whether a message is saved. The client emits `chat` when that changes.
     * @param {string} c @param {number} s */
    has(c: string, s: number): boolean;
    /** @param {string} c @param {number} s @param {boolean} saved */
    set(c: string, s: number, saved: boolean): Promise<void>;
    /** A page, the most recently saved first. @param {string} [from] - `next` of the page before */
    list(from?: string): Promise<{
        items: Item[];
        next?: string;
        more: boolean;
    }>;
}
