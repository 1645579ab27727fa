/* store.js -- browser storage for tokens, device ids, outboxes, drafts and front-end URLs.
 *
 * localStorage is shared by all tabs of an origin, and sessionStorage belongs to one tab. Both
 * have saved a value by the time set() returns, even if the page then crashes, which is why the
 * outbox is here and not in IndexedDB. Values are JSON. get() returns the fallback for a corrupt
 * value. set() returns false, instead of throwing, if the storage is full or blocked. */

/* In-memory storage, for tests, programs, and browsers that block storage. */
export class Memory extends Map {
    get length() {
        return this.size;
    }

    key(at) {
        return [...this.keys()][at] ?? null;
    }

    getItem(key) {
        return this.get(key) ?? null;
    }

    setItem(key, value) {
        this.set(key, value);
    }

    removeItem(key) {
        this.delete(key);
    }
}

/** @param {Window} window @param {'localStorage' | 'sessionStorage'} name */
export function storageOf(window, name) {
    try {
        window[name].getItem('');
        return window[name];
    } catch {
        return new Memory();
    }
}

export class Store {
    constructor(storage, prefix = 'parley/', parent = null) {
        this.storage = storage;
        this.prefix = prefix;
        this.parent = parent;
        this.erased = false;
    }

    /* Returns the part of the store whose keys start with `name`. */
    under(name) {
        return new Store(this.storage, `${this.prefix}${name}/`, this);
    }

    /* Deletes everything in the store and rejects later writes. */
    erase() {
        this.erased = true;
        for (const key of this.keys()) this.delete(key);
    }

    get closed() {
        return this.erased || Boolean(this.parent?.closed);
    }

    /** @param {string} key @param {any} fallback @returns {any} */
    get(key, fallback = null) {
        try {
            const text = this.storage.getItem(this.prefix + key);
            return text === null ? fallback : JSON.parse(text);
        } catch {
            return fallback;
        }
    }

    set(key, value) {
        if (this.closed) return false;
        try {
            this.storage.setItem(this.prefix + key, JSON.stringify(value));
            return true;
        } catch {
            return false;
        }
    }

    delete(key) {
        try {
            this.storage.removeItem(this.prefix + key);
        } catch {
            // Forbidden storage holds nothing.
        }
    }

    /* Returns all keys under this prefix, with the prefix removed. */
    keys() {
        const found = [];
        for (let at = 0; at < this.storage.length; at++) {
            const key = this.storage.key(at);
            if (key.startsWith(this.prefix)) found.push(key.slice(this.prefix.length));
        }
        return found;
    }
}
