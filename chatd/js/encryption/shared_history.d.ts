/** @param {'full' | 'storage' | null} why - as Conversation.send() returns it */
export declare function assertQueued(why: 'full' | 'storage' | null): void;
export declare class SharedHistory {
    client: import("../client.js").Client;
    files: import("./files.js").Files;
    /** The ids of the files that were imported, or are about to be. @type {Set<string>} */
    imports: Set<string>;
    /** Chats in which an import has not finished. @type {Map<string, Promise<unknown>>} */
    running: Map<string, Promise<unknown>>;
    /** @param {import('../client.js').Client} client @param {import('./files.js').Files} files */
    constructor(client: import('../client.js').Client, files: import('./files.js').Files);
    /** @param {string} c @param {string[]} users */
    share(c: string, users: string[]): Promise<void>;
    /** Imports the keys if a decrypted message has some for this user. @param {string} c @param {any} ev */
    read(c: string, ev: any): void;
    /** @param {string} c @param {any} ev @param {{id: string}} file */
    take(c: string, { u, b: { envelope } }: any, file: {
        id: string;
    }): Promise<void>;
    /** Waits for the imports of chat c, and decrypts a page again after them. @param {string} c @param {any[]} events */
    settled(c: string, events: any[]): Promise<void>;
}
