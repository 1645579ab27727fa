/* store.js -- what this browser keeps: tokens, device ids, outboxes, drafts, addresses.
 *
 * localStorage is shared by all tabs of the page's origin; sessionStorage is the tab's own. Both
 * have a value when set() returns, whatever becomes of the page then: that is why the outbox is
 * here, and not in IndexedDB. Values are JSON. Reading what another program damaged gives the
 * fallback. set() says whether it was kept: a full or forbidden storage is an answer, not an
 * exception. */

/* Storage that ends with the program: of tests, of programs, and where a browser forbids it. */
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

    /* A part of the store with a longer prefix. */
    under(name) {
        return new Store(this.storage, `${this.prefix}${name}/`, this);
    }

    /* Remove all of it, and keep nothing any more. */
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

    /* All keys below this prefix, without it. */
    keys() {
        const found = [];
        for (let at = 0; at < this.storage.length; at++) {
            const key = this.storage.key(at);
            if (key.startsWith(this.prefix)) found.push(key.slice(this.prefix.length));
        }
        return found;
    }
}
