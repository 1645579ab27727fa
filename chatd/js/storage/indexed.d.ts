import { Memory } from './store.js';
/**
 * Returns a store that is backed by the IndexedDB database `name`, creating it if necessary.
 * @param {string} name
 * @returns {Promise<Memory>}
 */
export declare function indexedDb(name: string): Promise<Memory>;
