export type Pending = import('./inbox.js').Pending;
/** @typedef {import('./inbox.js').Pending} Pending */
export declare class Keywords {
    #private;
    client: import("../client.js").Client;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** What the search has kept for local_message.js. @param {string} c */
    eventsOf(c: string): any[];
    /** Whether a plain message is a hit that the search has yet to reach. @param {string} c @param {any} ev */
    willFind(c: string, ev: any): boolean;
}
