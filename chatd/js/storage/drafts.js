/* drafts.js -- what is written but not sent, per chat and thread.
 *
 * Kept in the user's store at each letter: it outlives the page, however that ends, and all tabs
 * have it. What finds no room there lives as long as the page. */

const KEPT_MAX = 100;
const TEXT_MAX = 65536; // Characters of one; a longer one cannot be sent anyway.
const ALL_MAX = 500_000; // Of all: what waits to be sent needs the room more.

/** @param {string} c @param {number} th */
const keyOf = (c, th) => (th > 0 ? `${c} ${th}` : c);

export class Drafts {
    /** @param {import('./store.js').Store} store - the user's */
    constructor(store) {
        this.store = store.under('draft');
        /** @type {Map<string, string>} What found no room. */
        this.unkept = new Map();
    }

    /** @param {string} c @param {number} [th] - the message in whose thread it is; 0: none */
    get(c, th = 0) {
        const key = keyOf(c, th);
        return this.unkept.get(key) ?? this.kept(key).text;
    }

    /** A set that has each chat with a draft. It costs less than get() for every chat of a long list. */
    keys() {
        return new Set([...this.store.keys(), ...this.unkept.keys()]);
    }

    /** @param {string} c @param {number} th @param {string} text - '': there is none any more */
    set(c, th, text) {
        const key = keyOf(c, th);
        this.unkept.delete(key);
        if (text !== '' && this.kept(key).text === '') this.makeRoom();
        const kept = text.length <= TEXT_MAX && this.store.set(key, { text, at: Date.now() });
        if (text === '' || !kept) this.store.delete(key);
        if (!kept) this.unkept.set(key, text);
    }

    /** @param {string} key */
    kept(key) {
        const { text, at } = this.store.get(key) ?? {};
        return { text: typeof text === 'string' ? text : '', at: Number(at) || 0 };
    }

    /* For one more; the oldest go first. */
    makeRoom() {
        const all = this.store.keys().map((key) => ({ key, ...this.kept(key) }));
        all.sort((a, b) => b.at - a.at);
        let chars = 0;
        for (const [place, { key, text }] of all.entries()) {
            chars += text.length;
            if (place + 1 >= KEPT_MAX || chars > ALL_MAX) this.store.delete(key);
        }
    }
}
