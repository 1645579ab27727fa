export type Change = [database: string, store: string, method: 'put' | 'delete' | 'clear', ...args: any[]];
export type Index = {
    name: string;
    keyPath: any;
    unique: boolean;
    multiEntry: boolean;
};
export type Table = {
    name: string;
    keyPath: any;
    autoIncrement: boolean;
    indexes: Index[];
    keys: any[];
    values: any[];
};
export type Snapshot = {
    name: string;
    version: number;
    tables: Table[];
};
export declare class SavedDatabases {
    store: import("../index.js").Store;
    /** Several clients in one process share the global IndexedDB. */
    prefix: string;
    /** @type {Change[]} */
    changes: Change[];
    /** The numbers of the entries, from the last snapshot on. @type {number[]} */
    entries: number[];
    schemas: string;
    bytesLeft: number;
    saving: Promise<void>;
    /** @param {import('../storage/store.js').Store} store */
    constructor(store: import('../storage/store.js').Store);
    /** Fills the databases from the store. */
    load(): Promise<void>;
    needsSnapshot(): void;
    /** @param {IDBObjectStore} store @param {Change[2] | 'add'} method @param {any[]} args @param {IDBRequest} request */
    note({ name, transaction }: IDBObjectStore, method: Change[2] | 'add', args: any[], request: IDBRequest): void;
    /** Resolves when everything that has been committed is in the store. */
    save(): Promise<void>;
    list(): Promise<{
        name: string;
        version: number;
    }[]>;
    write(): Promise<void>;
    /** Frees the memory. What was not saved is lost, as if the program had been killed. */
    close(): Promise<void>;
}
