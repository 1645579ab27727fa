export declare class SeenRange {
    #private;
    one: import("./conversation.js").Conversation;
    from: number;
    to: number;
    /** When the user was last watching the end of the chat, or 0 if they have stopped. */
    followedAt: number;
    /** @param {import('./conversation.js').Conversation} one */
    constructor(one: import('./conversation.js').Conversation);
    /** Whether new messages count as seen, even if a burst pushes them off the screen. */
    get following(): boolean;
    /** The first seq after the read position. Channels have no range. @returns {number} */
    get next(): number;
    /** Whether there may be unread messages before the range. */
    get hasGap(): boolean;
    /** The loaded unread messages outside the range. */
    get unseen(): {
        s: number;
    }[];
    /** Records the messages on screen. @param {number} first @param {number} last */
    add(first: number, last: number): void;
    /** Whether add() would leave a gap. @param {number} first @param {number} last */
    skips(first: number, last: number): boolean;
}
/** Whether an event is a message that counts as unread in the main chat. @param {any} ev */
export declare const isInMainChat: ({ k, th, broadcast, at }: any) => any;
/** The seqs that these events delete. @param {any[]} events */
export declare const deletedIn: (events: any[]) => Set<any>;
