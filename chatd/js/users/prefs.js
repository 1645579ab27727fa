/* prefs.js -- the preferences that all of the user's devices share: sidebar sections, keywords, read
 * receipts and the notification rule. A copy in the store lets the sidebar appear in its final order. */

import { isDirect } from '../base/ids.js';
import { plain } from '../base/words.js';

const SECTION_ID_MAX = 2 ** 31 - 1;
// Scripts from Thai on put no spaces around words. The server does the same (chatd/notify/keywords.h).
const WORD_PART = /(?=[^\u0e00-\u{10ffff}])[\p{L}\p{Nd}]/u;

/** @typedef {{id: number, name: string, collapsed: boolean}} Section */

/** @param {string} text @param {number} at */
const isInsideWord = (text, at) =>
    WORD_PART.test(text.charAt(at - 1)) && WORD_PART.test(text.charAt(at));

/** @param {string} text @param {string} word */
function contains(text, word) {
    for (let at = word ? text.indexOf(word) : -1; at >= 0; at = text.indexOf(word, at + 1))
        if (!isInsideWord(text, at) && !isInsideWord(text, at + word.length)) return true;
    return false;
}

export class Prefs {
    /** @type {Section[]} */
    sections = [];
    /** @type {string[]} */
    keywords = [];
    receipts = true;
    rule = 'all';
    /** @type {Promise<unknown>} Requests run in turn, so that each change builds on the last. */
    #queue = Promise.resolve();
    #loadQueued = false;

    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.#take(client.store.get('prefs') ?? {});
    }

    get available() {
        return this.client.feat.has('me.prefs');
    }

    /** @param {any} prefs */
    #take({ sections, keywords, receipts = true, rule = 'all' }) {
        this.sections = Array.isArray(sections) ? sections : [];
        this.keywords = Array.isArray(keywords) ? keywords : [];
        this.receipts = receipts;
        this.rule = rule;
    }

    /** @param {() => object} fields - called when it is this request's turn */
    #request(fields) {
        const done = this.#queue.then(async () => {
            const prefs = await this.client.session.request('me.prefs', fields());
            this.#take(prefs);
            this.client.store.set('prefs', prefs);
            this.client.emit('inbox');
        });
        this.#queue = done.catch(() => {});
        return done;
    }

    /** Reads them again. If that fails, the next connection does. */
    load() {
        if (!this.available || this.#loadQueued) return;
        this.#loadQueued = true;
        this.#request(() => {
            this.#loadQueued = false;
            return {};
        }).catch(() => {});
    }

    /** @param {{keywords?: string[], receipts?: boolean}} fields */
    set(fields) {
        return this.#request(() => fields);
    }

    /** Returns the id of the new section. It is random, because chats may still name an old one.
     * @param {string} name */
    async addSection(name) {
        const id = 1 + Math.floor(Math.random() * SECTION_ID_MAX);
        await this.#request(() => ({ sections: [...this.sections, { id, name }] }));
        return id;
    }

    /** @param {number} id @param {{name?: string, collapsed?: boolean}} fields */
    changeSection(id, fields) {
        return this.#request(() => ({
            sections: this.sections.map((one) => (one.id === id ? { ...one, ...fields } : one)),
        }));
    }

    /** @param {number} id */
    removeSection(id) {
        return this.#request(() => ({ sections: this.sections.filter((one) => one.id !== id) }));
    }

    /** @param {number} id @param {number} index - its new position */
    moveSection(id, index) {
        return this.#request(() => {
            const sections = this.sections.filter((one) => one.id !== id);
            sections.splice(index, 0, ...this.sections.filter((one) => one.id === id));
            return { sections };
        });
    }

    /** Whether a text has one of the keywords, as whole words. @param {unknown} text */
    matchesKeyword(text) {
        if (this.keywords.length === 0 || typeof text !== 'string') return false;
        const normalized = plain(text).replaceAll('\n', ' ');
        return this.keywords.some((word) => contains(normalized, plain(word)));
    }

    /** A direct chat or a group without a title. A group whose title is still being loaded may be a
     * new one of those. @param {string} c */
    #isPersonal(c) {
        if (isDirect(c)) return true;
        this.client.titles.want(c);
        return !this.client.titles.seen(c);
    }

    /**
     * Whether to notify the user of an event that the client reported as `news`. A reply is news only
     * in a thread that the user follows.
     * @param {{c: string, th?: number, b?: any, ment?: string[]}} ev
     */
    notifies(ev) {
        const { client } = this;
        const row = client.inbox.rows.get(ev.c) ?? {};
        const own = row.rule === 'default' ? undefined : row.rule;
        const rule = own ?? this.rule;
        if (rule === 'nothing') return false;
        if (client.mentioned(ev)) return true;
        if (client.inbox.muted(row, client.now())) return false;
        if (rule === 'all' || (!own && this.#isPersonal(ev.c))) return true;
        return Boolean(ev.th) || this.matchesKeyword(ev.b?.text);
    }
}
