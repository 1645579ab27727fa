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
     * @param {{mute?: boolean | number, rule?: string, pin?: boolean, hide?: boolean, unseen?: boolean}} fields
     */
    mine(c: string, { mute, ...fields }: {
        mute?: boolean | number;
        rule?: string;
        pin?: boolean;
        hide?: boolean;
        unseen?: boolean;
    }): void;
    /** Whether a chat is muted at time `now`. @param {any} row @param {number} now */
    muted(row: any, now: number): boolean;
    list(hidden?: boolean): any[];
    unread(now: any): number;
}
/**
 * How many unread messages of a chat mention me. Servers without thread read positions report only
 * `ment`, which also counts plain replies in followed threads.
 * @param {{ment?: number, mentions?: number}} row
 */
export declare const mentionsOf: ({ ment, mentions }: {
    ment?: number;
    mentions?: number;
}) => number;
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
