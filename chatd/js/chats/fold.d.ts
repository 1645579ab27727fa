export type State = {
    /**
     * - the body of its latest edit
     */
    b?: any;
    /**
     * - about that edit, or a later one, in an encrypted chat
     */
    warning?: string;
    deleted: boolean;
    pinned: boolean;
    /**
     * - the number of replies in its thread
     */
    replies: number;
    /**
     * - `users` may be incomplete
     * for reactions that the server counted
     */
    reactions: Map<string, {
        count: number;
        users: Set<string>;
    }>;
};
/**
 * Applies edits, deletions, reactions, pins and thread replies to the messages that they refer to.
 * @param {any[]} events - in order
 * @param {string} me
 * @returns {Map<number, State>} the state of each affected message, by sequence number
 */
export declare function foldOf(events: any[], me: string): Map<number, State>;
