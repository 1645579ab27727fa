export declare class Titles {
    client: import("../client.js").Client;
    /** @type {Map<string, string>} */
    known: Map<string, string>;
    /** @type {Set<string>} */
    asked: Set<string>;
    /** @type {Set<string>} */
    queue: Set<string>;
    open: number;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** As far as it is known. @param {string} c */
    seen(c: string): any;
    /** The name of a group; null while it is being asked for. @param {string} c */
    of(c: string): any;
    /** It may have another name by now: ask again when it is shown. @param {string} c */
    forget(c: string): void;
    /** Ask for those that wait; called again when the client is online again. */
    ask(): void;
    /** @param {string} c */
    askOne(c: string): Promise<void>;
}
