import { Memory } from './store.js';
/**
 * Returns a store that is backed by a file. The file is created if it does not exist.
 * @param {string} path
 * @returns {Memory}
 */
export declare function file(path: string): Memory;
