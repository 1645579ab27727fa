/* indexed.js -- IndexedDB as a store, where there is no localStorage (workers), or not enough.
 *
 * It is read once, and written behind: what was set in the last moments before a crash may be as it
 * was before. What is sent again then is recognised by its key. */
import { openDB } from 'idb';

import { Memory } from './store.js';

class Indexed extends Memory {
    /** @param {import('idb').IDBPDatabase} db @param {[string, string][]} items */
    constructor(db, items) {
        super();
        for (const [key, value] of items) this.set(key, value);
        this.db = db;
    }

    /** @param {string} key @param {string} value */
    setItem(key, value) {
        super.setItem(key, value);
        this.db.put('items', value, key).catch(() => {}); // No room: it is in memory.
    }

    /** @param {string} key */
    removeItem(key) {
        super.removeItem(key);
        this.db.delete('items', key).catch(() => {});
    }
}

/**
 * Returns a store that is backed by the IndexedDB database `name`, creating it if necessary.
 * @param {string} name
 * @returns {Promise<Memory>}
 */
export async function indexedDb(name) {
    const db = await openDB(name, 1, {
        upgrade: (fresh) => {
            fresh.createObjectStore('items');
        },
    });
    const [keys, values] = await Promise.all([db.getAllKeys('items'), db.getAll('items')]);
    return new Indexed(
        db,
        keys.map((key, at) => [String(key), values[at]]),
    );
}
