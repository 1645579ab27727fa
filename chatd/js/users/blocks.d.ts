export declare class Blocks {
    client: import("../client.js").Client;
    /** @type {Set<string>} */
    users: Set<string>;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    get able(): boolean;
    /** After hello: what changed meanwhile was not pushed. */
    load(): Promise<void>;
    /** A push about me. @param {{block?: string, unblock?: string}} push */
    heard({ block, unblock }: {
        block?: string;
        unblock?: string;
    }): void;
    /** @param {string} user @param {boolean} on */
    set(user: string, on: boolean): Promise<void>;
}
