export declare class Inbox {
    rows: Map<any, any>;
    iv: any;
    /** @type {Set<string>} Chats that the whole list, which is on its way, did not name yet. */
    doubted: Set<string>;
    constructor();
    take({ iv, chats, gone }: {
        chats?: any[];
        gone?: any[];
        iv: any;
    }): Set<any>;
    doubt(): void;
    settle(): void;
    event(ev: any, { mine, mentioned }: {
        mentioned?: boolean;
        mine?: boolean;
    }): boolean;
    /**
     * Updates a group call's participants.
     * @param {{c: string, ver: number}} call
     * @returns {boolean} whether they changed
     */
    called(call: {
        c: string;
        ver: number;
    }): boolean;
    read(c: any, s: any): void;
    /**
     * Applies the user's own settings for chat c, as in `chat.mine`.
     * @param {string} c
     * @param {{mute?: boolean | number, rule?: string, pin?: boolean, hide?: boolean, unseen?: boolean,
     *     unread_from?: number, section?: number}} fields
     */
    mine(c: string, { mute, ...fields }: {
        mute?: boolean | number;
        rule?: string;
        pin?: boolean;
        hide?: boolean;
        unseen?: boolean;
        unread_from?: number;
        section?: number;
    }): void;
    /** Whether a chat is muted at time `now`. @param {any} row @param {number} now */
    muted(row: any, now: number): boolean;
    list(hidden?: boolean): any[];
    unread(now: any): number;
}
export type Pending = {
    s: number;
    th?: number;
    broadcast?: boolean;
    kept?: boolean;
    keyword?: boolean;
    u?: string;
    ts?: number;
};
/** @typedef {{s: number, th?: number, broadcast?: boolean, kept?: boolean, keyword?: boolean, u?: string, ts?: number}} Pending */
/** The unread messages that mention me or contain one of my keywords. @param {any} row @returns {Pending[]} */
export declare const pendingOf: ({ pending, keywords, read }?: any) => Pending[];
/** The seqs that are kept unread in the main chat. @param {any} row */
export declare const keptIn: (row: any) => number[];
/**
 * How many unread messages of a chat mention me. Servers without thread read positions report only
 * `ment`, which also counts plain replies in followed threads.
 * @param {{ment?: number, mentions?: number, pending?: Pending[]}} row
 */
export declare const mentionsOf: (row: {
    ment?: number;
    mentions?: number;
    pending?: Pending[];
}) => number;
/**
 * A chat's unread messages and mentions, without those in its threads.
 * @param {{unread?: number, ment?: number, mentions?: number, thread_unread?: number, thread_mentions?: number,
 *     pending?: Pending[]}} row
 */
export declare const outsideThreads: (row: {
    unread?: number;
    ment?: number;
    mentions?: number;
    thread_unread?: number;
    thread_mentions?: number;
    pending?: Pending[];
}) => {
    unread: number;
    mentions: number;
};
/**
 * When a chat's newest message was originally written; 0 if it has none.
 * @param {{last?: {ts: number, at?: number, after?: number}}} row
 */
export declare const timeOf: ({ last }: {
    last?: {
        ts: number;
        at?: number;
        after?: number;
    };
}) => number;
