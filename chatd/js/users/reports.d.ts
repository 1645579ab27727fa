export declare class Reports {
    client: import("../client.js").Client;
    open: number;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    get able(): boolean;
    /** A page of those that nobody closed. @param {number} [before] */
    page(before?: number): Promise<any>;
    load(): Promise<void>;
}
