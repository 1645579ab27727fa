/* database.js -- the engine's own IndexedDB database, next to the library's. Every write has
 * committed when its promise resolves. */

import { openDB } from 'idb';

import { EncryptionError } from './errors.js';
import { decryptJson, encryptJson, importKey, randomBytes } from './primitives.js';
import { withTimeout } from './tasks.js';

const OPEN_TIMEOUT_MS = 10_000;

const TABLES = /** @type {const} */ ([
    'state', // This device and its secrets (device.js).
    'users', // What is known of each user's identity (directory.js).
    'chats', // Each chat's accepted members (membership.js).
    'outbound', // Each chat's current room key (sharing.js).
    'reached', // What the last share could not deliver (sharing.js).
    'seen', // The seq of each decrypted message (replays.js).
]);

/** @typedef {typeof TABLES[number]} Table */

export class Database {
    /** @type {Promise<import('idb').IDBPDatabase> | undefined} */
    #connection;
    #closed = false;

    /**
     * @param {string} name
     * @param {boolean} portable - the database is saved to a file, which cannot hold a CryptoKey
     */
    constructor(name, portable) {
        this.name = name;
        this.portable = portable;
    }

    #connect() {
        if (this.#closed) throw new EncryptionError('closed', 'the encryption engine is closed');
        this.#connection ??= this.#open().catch((error) => {
            this.#connection = undefined;
            throw error;
        });
        return this.#connection;
    }

    async #open() {
        const blocked = new EncryptionError('storage-blocked', 'IndexedDB is not available');
        if (!globalThis.indexedDB) throw blocked;
        const opening = openDB(this.name, 1, {
            upgrade(db, _from, _to, transaction) {
                for (const table of TABLES) db.createObjectStore(table);
                transaction.objectStore('seen').createIndex('at', 'at');
            },
            blocking: () => this.#disconnect(),
            terminated: () => this.#disconnect(),
        });
        return withTimeout(opening, OPEN_TIMEOUT_MS, () => blocked);
    }

    #disconnect() {
        this.#connection?.then((db) => db.close()).catch(() => {});
        this.#connection = undefined;
    }

    close() {
        this.#closed = true;
        this.#disconnect();
    }

    /** @param {Table} table @param {string} key @returns {Promise<any>} */
    async get(table, key) {
        return (await this.#connect()).get(table, key);
    }

    /** @param {Table} table @param {string[]} keys @returns {Promise<Map<string, any>>} */
    async getMany(table, keys) {
        const { store, done } = (await this.#connect()).transaction(table);
        const [values] = await Promise.all([Promise.all(keys.map((key) => store.get(key))), done]);
        return new Map(keys.map((key, at) => [key, values[at]]));
    }

    /** @param {Table} table @param {string} key @param {unknown} value */
    put(table, key, value) {
        return this.putMany(table, [[key, value]]);
    }

    /** Writes all entries or none. @param {Table} table @param {[string, unknown][]} entries */
    async putMany(table, entries) {
        if (!entries.length) return;
        const durability = table === 'state' ? 'strict' : 'default';
        const db = await this.#connect();
        const { store, done } = db.transaction(table, 'readwrite', { durability });
        await Promise.all([done, ...entries.map(async ([key, value]) => store.put(value, key))]);
    }

    /** @param {Table} table @param {string} key */
    async delete(table, key) {
        await (await this.#connect()).delete(table, key);
    }

    /** Deletes the oldest records of `seen` until at most `max` are left. @param {number} max */
    async trimSeen(max) {
        const db = await this.#connect();
        const excess = (await db.count('seen')) - max;
        if (excess <= 0) return;
        const keys = await db.getAllKeysFromIndex('seen', 'at', null, excess);
        const { store, done } = db.transaction('seen', 'readwrite');
        await Promise.all([done, ...keys.map((key) => store.delete(key))]);
    }

    /** Empties these tables, by default all, in one transaction. @param {readonly Table[]} tables */
    async clear(tables = TABLES) {
        const transaction = (await this.#connect()).transaction([...tables], 'readwrite');
        const cleared = tables.map((table) => transaction.objectStore(table).clear());
        await Promise.all([transaction.done, ...cleared]);
    }

    /** The key that protects secrets at rest. Scripts can use it but cannot read it. */
    async #wrappingKey() {
        let key = await this.get('state', 'wrappingKey');
        if (!key) {
            key = this.portable ? randomBytes(32) : await importKey(randomBytes(32));
            await this.put('state', 'wrappingKey', key);
        }
        return ArrayBuffer.isView(key) ? importKey(/** @type {any} */ (key)) : key;
    }

    /** Encrypts a secret so that it can be stored. @param {unknown} value */
    async wrap(value) {
        return encryptJson(await this.#wrappingKey(), value);
    }

    /** @param {string | undefined} wrapped */
    async unwrap(wrapped) {
        return wrapped && decryptJson(await this.#wrappingKey(), wrapped);
    }
}
