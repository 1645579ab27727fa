/* titles.js -- the names of groups, also of those that are not open: asked for when they are shown. */

import { t } from '../base/translate.js';

const AT_ONCE = 16; // Questions without an answer.

export class Titles {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        /** @type {Map<string, string>} */
        this.known = new Map();
        /** @type {Set<string>} */
        this.asked = new Set();
        /** @type {Set<string>} */
        this.queue = new Set();
        this.open = 0;
    }

    /** As far as it is known. @param {string} c */
    seen(c) {
        return this.client.conversations.get(c)?.info?.title ?? this.known.get(c);
    }

    /** The name of a group; null while it is being asked for. @param {string} c */
    of(c) {
        if (!this.client.conversations.get(c)?.info && !this.asked.has(c)) {
            this.asked.add(c);
            this.queue.add(c);
            this.ask();
        }
        const title = this.seen(c);
        return title === undefined ? null : title || t('Group');
    }

    /** It may have another name by now: ask again when it is shown. @param {string} c */
    forget(c) {
        this.asked.delete(c);
    }

    /** Ask for those that wait; called again when the client is online again. */
    ask() {
        for (const c of this.queue) {
            if (this.open >= AT_ONCE || !this.client.session.online) return;
            this.queue.delete(c);
            this.askOne(c);
        }
    }

    /** @param {string} c */
    async askOne(c) {
        this.open++;
        try {
            const { title = '' } = await this.client.session.request('chat.get', { c });
            this.known.set(c, title);
            this.client.emit('inbox');
        } catch {
            this.asked.delete(c);
        }
        this.open--;
        this.ask();
    }
}
