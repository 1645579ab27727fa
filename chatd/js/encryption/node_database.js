/* node_database.js -- IndexedDB for the encryption engine in Node: fake-indexeddb, saved in a Store.
 *
 * save() writes what has been committed since the last call as one entry, so a killed program finds
 * either all of it or none. Entries are numbered. When they outgrow the last snapshot, or a schema
 * changes, the next entry is a new snapshot and the earlier ones are deleted. */

import { Buffer } from 'node:buffer';
import { Deserializer, Serializer } from 'node:v8';

import { openDB } from 'idb';

import { randomId } from '../base/ids.js';

const ENTRIES_MAX = 500;
const LOG_BYTES_MIN = 200_000; // A shorter log is not worth a snapshot.

/**
 * @typedef {[database: string, store: string, method: 'put' | 'delete' | 'clear', ...args: any[]]} Change
 * @typedef {{name: string, keyPath: any, unique: boolean, multiEntry: boolean}} Index
 * @typedef {{name: string, keyPath: any, autoIncrement: boolean, indexes: Index[], keys: any[], values: any[]}} Table
 * @typedef {{name: string, version: number, tables: Table[]}} Snapshot
 */

/** By the prefix of their databases' names. @type {Map<string, SavedDatabases>} */
const open = new Map();
let watching = false;

/** @param {string} name */
const ownerOf = (name) => open.get(name.slice(0, name.indexOf('/') + 1));

/** @param {unknown} value */
function encode(value) {
    const serializer = new Serializer();
    serializer.writeHeader();
    serializer.writeValue(value);
    return serializer.releaseBuffer().toString('base64');
}

/** @param {string} text */
function decode(text) {
    const deserializer = new Deserializer(Buffer.from(text, 'base64'));
    deserializer.readHeader();
    return deserializer.readValue();
}

/** @param {any} prototype @param {string} method @param {(target: any, args: any[], result: any) => void} then */
function after(prototype, method, then) {
    const original = prototype[method];
    prototype[method] = function (/** @type {any[]} */ ...args) {
        const result = original.apply(this, args);
        then(this, args, result);
        return result;
    };
}

/** IndexedDB has no change events, so the methods that write are wrapped. */
function watch() {
    if (watching) return;
    watching = true;
    for (const method of /** @type {const} */ (['put', 'add', 'delete', 'clear']))
        after(IDBObjectStore.prototype, method, (store, args, request) => {
            ownerOf(store.transaction.db.name)?.note(store, method, args, request);
        });
    for (const method of ['update', 'delete'])
        after(IDBCursor.prototype, method, ({ source, primaryKey }, [value], request) => {
            const store = source.objectStore ?? source;
            const args =
                method === 'delete' ? [primaryKey] : store.keyPath ? [value] : [value, primaryKey];
            const owner = ownerOf(store.transaction.db.name);
            owner?.note(store, method === 'delete' ? method : 'put', args, request);
        });
    after(IDBFactory.prototype, 'deleteDatabase', (_, [name]) => ownerOf(name)?.needsSnapshot());
}

/** @param {string} prefix @param {string} name @returns {Promise<Snapshot>} */
async function snapshotOf(prefix, name) {
    const db = await openDB(prefix + name);
    try {
        const names = [...db.objectStoreNames];
        const tx = names.length > 0 ? db.transaction(names) : null;
        const tables = names.map(async (table) => {
            const store = /** @type {NonNullable<typeof tx>} */ (tx).objectStore(table);
            const { keyPath, autoIncrement } = store;
            const indexes = [...store.indexNames].map((index) => {
                const { keyPath: path, unique, multiEntry } = store.index(index);
                return { name: index, keyPath: path, unique, multiEntry };
            });
            const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()]);
            return { name: table, keyPath, autoIncrement, indexes, keys, values };
        });
        return { name, version: db.version, tables: await Promise.all(tables) };
    } finally {
        db.close();
    }
}

/** @param {string} prefix @param {Snapshot} snapshot @param {Change[]} changes - later ones, in any database */
async function restore(prefix, { name, version, tables }, changes) {
    const db = await openDB(prefix + name, version, {
        upgrade(fresh, _from, _to, tx) {
            for (const { name: table, keyPath, autoIncrement, indexes, keys, values } of tables) {
                const store = fresh.createObjectStore(table, { keyPath, autoIncrement });
                for (const index of indexes) store.createIndex(index.name, index.keyPath, index);
                keys.forEach((key, at) => store.put(values[at], keyPath ? undefined : key));
            }
            for (const [database, table, method, ...args] of changes)
                if (database === name) /** @type {any} */ (tx.objectStore(table))[method](...args);
        },
    });
    db.close();
}

export class SavedDatabases {
    /** @param {import('../storage/store.js').Store} store */
    constructor(store) {
        this.store = store;
        /** Several clients in one process share the global IndexedDB. */
        this.prefix = `parley-${randomId(8)}/`;
        /** @type {Change[]} */
        this.changes = [];
        /** The numbers of the entries, from the last snapshot on. @type {number[]} */
        this.entries = [];
        this.schemas = ''; // The names and versions in the last snapshot.
        this.bytesLeft = 0; // Until the next snapshot.
        this.saving = Promise.resolve();
    }

    /** Fills the databases from the store. */
    async load() {
        this.entries = this.store
            .keys()
            .map(Number)
            .sort((a, b) => a - b);
        const entries = this.entries.map((number) => decode(this.store.get(String(number))));
        const log = entries.slice(entries.findLastIndex(({ snapshots }) => snapshots));
        const changes = log.flatMap((entry) => entry.changes);
        for (const snapshot of log[0]?.snapshots ?? [])
            await restore(this.prefix, snapshot, changes);
        watch();
        open.set(this.prefix, this);
    }

    needsSnapshot() {
        this.bytesLeft = 0;
    }

    /** @param {IDBObjectStore} store @param {Change[2] | 'add'} method @param {any[]} args @param {IDBRequest} request */
    note({ name, transaction }, method, args, request) {
        const database = transaction.db.name.slice(this.prefix.length);
        const copy = args[0] instanceof IDBKeyRange ? null : structuredClone(args);
        transaction.addEventListener('complete', () => {
            if (!copy || transaction.mode === 'versionchange') this.needsSnapshot();
            else if (!request.error)
                this.changes.push([database, name, method === 'add' ? 'put' : method, ...copy]);
        });
    }

    /** Resolves when everything that has been committed is in the store. */
    save() {
        this.saving = this.saving.catch(() => {}).then(() => this.write());
        return this.saving;
    }

    async list() {
        const all = await indexedDB.databases();
        const own = all.filter(({ name }) => name?.startsWith(this.prefix));
        return own.map(({ name, version }) => ({
            name: String(name).slice(this.prefix.length),
            version,
        }));
    }

    async write() {
        if (!open.has(this.prefix)) throw new Error('the client was closed');
        const databases = await this.list();
        const schemas = JSON.stringify(databases);
        const full =
            this.bytesLeft <= 0 || this.entries.length >= ENTRIES_MAX || schemas !== this.schemas;
        if (!full && this.changes.length === 0) return;
        if (full) this.changes = []; // What is committed while the snapshot is read goes after it.
        const snapshots =
            full && (await Promise.all(databases.map(({ name }) => snapshotOf(this.prefix, name))));
        const text = encode({ snapshots, changes: this.changes.splice(0) });
        const number = (this.entries.at(-1) ?? 0) + 1;
        if (!this.store.set(String(number), text)) {
            this.needsSnapshot();
            throw new Error('cannot save the encryption keys: the store is full or unavailable');
        }
        if (full) for (const old of this.entries.splice(0)) this.store.delete(String(old));
        this.entries.push(number);
        this.schemas = schemas;
        this.bytesLeft = full ? Math.max(LOG_BYTES_MIN, text.length) : this.bytesLeft - text.length;
    }

    /** Frees the memory. What was not saved is lost, as if the program had been killed. */
    async close() {
        open.delete(this.prefix);
        for (const { name } of await this.list()) indexedDB.deleteDatabase(this.prefix + name);
    }
}
