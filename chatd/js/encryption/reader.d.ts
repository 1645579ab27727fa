export type Result = {
    s?: number;
    id?: string;
    b?: any;
    media?: any[];
    target?: string;
    warning?: string;
    reason?: string;
};
export type Target = {
    id?: string;
    u?: string;
    reason?: string;
    cold?: Error;
    refusal?: Error;
};
export type Host = {
    keys: import('./keys.js').Keys;
    /**
     * - returns one masked event, if it exists
     */
    fetch: (c: string, s: number, hot: boolean) => Promise<any>;
    validate: (content: {
        b: any;
        media?: any[];
    }) => {
        b?: any;
        media?: any[];
    };
};
export declare class Reader {
    host: Host;
    /** By chat and seq. @type {Map<string, Target>} */
    targets: Map<string, Target>;
    /** By fingerprint. @type {Map<string, Result>} */
    recent: Map<string, Result>;
    /** Chats in which a fetch failed because the user was not a member. @type {Set<string>} */
    refused: Set<string>;
    /** @param {Host} host */
    constructor(host: Host);
    /** The cluster was restored, so a seq may now be another event's. */
    clear(): void;
    /** Notes what an event says, so that it is never shown as pending. @param {string} c @param {any} wire @param {Result} result */
    remember(c: string, wire: any, result: Result): void;
    /** Shows an event at once if it was just read or written. False: decrypt() still needs it. @param {string} c @param {any} ev */
    recall(c: string, ev: any): boolean;
    /**
     * Decrypts events of one chat. It never rejects: each event says why it is unreadable.
     * @param {string} c
     * @param {any[]} events
     * @param {boolean} hot - do not wait for cold history
     * @returns {Promise<any[]>} with `hot`, the edits and reactions that were left as they are,
     *     because their message is in cold history
     */
    decrypt(c: string, events: any[], hot?: boolean): Promise<any[]>;
    /** @param {string} c @param {any[]} wires @returns {Promise<Result[]>} */
    call(c: string, wires: any[]): Promise<Result[]>;
    /** Returns the id and author of message s, or why it cannot be read. @param {string} c @param {number} s @returns {Promise<Target>} */
    target(c: string, s: number, hot?: boolean): Promise<Target>;
    /** @param {string} c @param {any} ev @param {Result} result */
    show(c: string, ev: any, result: Result): void;
    /** Decrypts the edit and the reactions that the server folded into a message. @param {string} c @param {any} ev @param {Result} [edit] */
    fold(c: string, ev: any, edit?: Result): Promise<void>;
}
