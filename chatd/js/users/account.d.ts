export declare class Account {
    client: import("../client.js").Client;
    /** @type {string | null} What I log in with; '': there is no password yet; null: not known. */
    login: string | null;
    keys: number;
    provided: boolean;
    managed: boolean;
    unconfirmed: boolean;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    get able(): boolean;
    get chooses(): boolean;
    get stranded(): boolean;
    ask(): Promise<string>;
    /** Whether other browsers are signed in; true, too, when the server does not say. */
    isElsewhere(): Promise<any>;
    /** @param {{old?: string, login: string, new: string}} fields */
    setPassword(fields: {
        old?: string;
        login: string;
        new: string;
    }): Promise<void>;
    /** @returns {Promise<{id: string, name: string, made: number, last: number}[]>} */
    passkeys(): Promise<{
        id: string;
        name: string;
        made: number;
        last: number;
    }[]>;
    /** @param {Record<string, string>} fields */
    addPasskey(fields: Record<string, string>): Promise<void>;
    /** @param {string} id @param {string} [old] the password, unless the login is recent */
    dropPasskey(id: string, old?: string): Promise<void>;
}
