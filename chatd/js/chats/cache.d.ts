import type { Client } from '../client.js';
export declare class Cache {
    name: string;
    /** @type {Promise<import('idb').IDBPDatabase | null>} */
    db: Promise<import('idb').IDBPDatabase | null>;
    /** @type {Promise<any> | null} */
    first: Promise<any> | null;
    written: string;
    /** @type {Set<string>} Chats that are to be kept as they are now. */
    changed: Set<string>;
    timer: number;
    /** @param {string} user */
    constructor(user: string);
    open(): Promise<import("idb").IDBPDatabase<unknown>>;
    close(): void;
    clear(): Promise<void>;
    erase(): Promise<void>;
    /** Returns the cached chat list (see listOf()), or null. */
    list(): Promise<any>;
    /** Returns a chat's cached latest events (see endOf()), or null. @param {string} c */
    chat(c: string): Promise<any>;
    /** @param {string} store @param {string} key */
    read(store: string, key: string): Promise<any>;
    /** Caches a client's state as it changes. @param {import('../client.js').Client} client */
    follow(client: import('../client.js').Client): void;
    /** @param {Client} client */
    soon(client: Client): void;
    /** @param {Client} client */
    save(client: Client): Promise<void>;
    /** Caches one chat's latest events. @param {{c: string, client: Client, chat: import('./chat.js').Chat}} one */
    keep(one: {
        c: string;
        client: Client;
        chat: import('./chat.js').Chat;
    }): Promise<void>;
    /** Moves the staged records to their chats, unless those have later events. */
    merge(): Promise<void>;
    /**
     * Drop the oldest chats, and those that the user left.
     * @param {import('idb').IDBPDatabase} db
     * @param {Client} client
     */
    makeRoom(db: import('idb').IDBPDatabase, { inbox, inboxLoaded, conversations }: Client): Promise<void>;
}
