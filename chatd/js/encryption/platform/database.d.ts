declare const TABLES: readonly ['state', 'users', 'chats', 'outbound', 'reached', 'seen'];
export type Table = typeof TABLES[number];
/** @typedef {typeof TABLES[number]} Table */
export declare class Database {
    #private;
    name: string;
    portable: boolean;
    /**
     * @param {string} name
     * @param {boolean} portable - the database is saved to a file, which cannot hold a CryptoKey
     */
    constructor(name: string, portable: boolean);
    close(): void;
    /** @param {Table} table @param {string} key @returns {Promise<any>} */
    get(table: Table, key: string): Promise<any>;
    /** @param {Table} table @param {string[]} keys @returns {Promise<Map<string, any>>} */
    getMany(table: Table, keys: string[]): Promise<Map<string, any>>;
    /** @param {Table} table @param {string} key @param {unknown} value */
    put(table: Table, key: string, value: unknown): Promise<void>;
    /** Writes all entries or none. @param {Table} table @param {[string, unknown][]} entries */
    putMany(table: Table, entries: [string, unknown][]): Promise<void>;
    /** @param {Table} table @param {string} key */
    delete(table: Table, key: string): Promise<void>;
    /** Deletes the oldest records of `seen` until at most `max` are left. @param {number} max */
    trimSeen(max: number): Promise<void>;
    /** Empties these tables, by default all, in one transaction. @param {readonly Table[]} tables */
    clear(tables?: readonly Table[]): Promise<void>;
    /** Encrypts a secret so that it can be stored. @param {unknown} value */
    wrap(value: unknown): Promise<string>;
    /** @param {string | undefined} wrapped */
    unwrap(wrapped: string | undefined): Promise<any>;
}
export {};
