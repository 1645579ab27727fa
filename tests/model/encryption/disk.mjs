/* disk.mjs -- one browser's IndexedDB, which can stop at any moment and leave an image behind.
 *
 * All devices share fake-indexeddb's one factory, each under a prefix. After a crash no transaction
 * under that prefix makes progress, so the code that waits for one never runs again. This file
 * depends on the internals of fake-indexeddb, because IndexedDB cannot be read synchronously. */
import 'fake-indexeddb/auto';

const running = new Map(); // Disks by prefix.
let serial = 0;

const { _start: advance } = IDBTransaction.prototype;
IDBTransaction.prototype._start = function () {
    const [prefix] = /^disk\d+\//.exec(this.db.name) ?? [];
    if (!this._started && this.mode !== 'readonly') running.get(prefix)?.beforeWrite();
    if (!prefix || running.has(prefix)) advance.call(this);
};

function imageOf({ name, keyPath, autoIncrement, rawIndexes, records }) {
    const indexes = [...rawIndexes.values()].map(({ name: index, keyPath, unique, multiEntry }) => {
        return [index, keyPath, { unique, multiEntry }];
    });
    const rows = [...records.values()].map(({ key, value }) => (keyPath ? [value] : [value, key]));
    return { name, options: { keyPath, autoIncrement }, indexes, rows };
}

function fill(db, stores) {
    for (const { name, options, indexes, rows } of stores) {
        const store = db.createObjectStore(name, options);
        for (const index of indexes) store.createIndex(...index);
        for (const row of rows) store.put(...row);
    }
}

export class Disk {
    prefix = `disk${++serial}/`;
    /* Called before each transaction that writes. It may call crash(). */
    beforeWrite = () => {};

    /* image: what crash() returned. It can be mounted any number of times. */
    async mount(image) {
        running.set(this.prefix, this);
        for (const { name, version, stores } of image) {
            const request = indexedDB.open(this.prefix + name, version);
            request.onupgradeneeded = () => fill(request.result, stores);
            await new Promise((onsuccess, onerror) =>
                Object.assign(request, { onsuccess, onerror }),
            );
            request.result.close();
        }
    }

    /* Returns what had been committed. */
    crash() {
        running.delete(this.prefix);
        const image = [];
        for (const [name, db] of indexedDB._databases) {
            if (!name.startsWith(this.prefix)) continue;
            indexedDB._databases.delete(name);
            for (const { _state: state, _rollbackLog: undo } of db.transactions) {
                while (state !== 'finished' && undo.length > 0) undo.pop()();
            }
            if (db.version === 0) continue;
            const stores = [...db.rawObjectStores.values()].map(imageOf);
            image.push({ name: name.slice(this.prefix.length), version: db.version, stores });
        }
        return image;
    }
}
