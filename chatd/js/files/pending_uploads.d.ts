export declare class PendingUploads {
    name: string;
    /** @type {Promise<import('idb').IDBPDatabase> | null} */
    db: Promise<import('idb').IDBPDatabase> | null;
    /** @type {Map<string, Blob>} Those of this page. */
    held: Map<string, Blob>;
    erased: boolean;
    /** @param {string} user */
    constructor(user: string);
    open(): Promise<import("idb").IDBPDatabase<any>>;
    close(): void;
    /** False: it is gone when the page is. @param {string} key @param {Blob} blob */
    put(key: string, blob: Blob): Promise<boolean>;
    /** @param {string} key @returns {Promise<Blob | null>} null: it is gone */
    get(key: string): Promise<Blob | null>;
    /** @param {string[]} keys */
    drop(keys: string[]): Promise<void>;
    /** Drop what no message wants any more. @param {Set<string>} wanted */
    sweep(wanted: Set<string>): Promise<void>;
    erase(): Promise<void>;
}
