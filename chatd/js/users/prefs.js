/* prefs.js -- the preferences that all of the user's devices share: sidebar sections, keywords, read
 * receipts and the notification rule. A copy in the store lets the sidebar appear in its final order. */

import { isDirect } from '../base/ids.js';
import { hasKeyword } from '../base/words.js';

const SECTION_ID_MAX = 2 ** 31 - 1;
const KEYWORDS_TEXT_MAX = 8192; // The server searches this many bytes of a message.
const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];

/** @typedef {{id: number, name: string, collapsed: boolean}} Section */

/** The weekday and time, such as "Sat 22:00". An unknown zone means UTC.
 * @param {number} now @param {string} timeZone @returns {string} */
function clockIn(now, timeZone) {
    try {
        const fields = /** @type {const} */ ({
            weekday: 'short',
            hour: '2-digit',
            minute: '2-digit',
        });
        return new Date(now).toLocaleString('en-GB', { timeZone, ...fields });
    } catch {
        return clockIn(now, 'UTC');
    }
}

export class Prefs {
    /** @type {Section[]} */
    sections = [];
    /** @type {string[]} */
    keywords = [];
    receipts = true;
    reactions_read = 0; // The time of the latest reaction that the user has dismissed.
    rule = 'all';
    quiet = ''; // The quiet hours, such as 22:00-07:00.
    /** @type {number[]} The weekdays that are quiet all day, where 1 is Monday. */
    quiet_days = [];
    tz = ''; // The time zone of both.
    /** @type {(() => string) | undefined} Set this on a device that travels with the user. */
    deviceZone;
    /** @type {Promise<unknown>} Requests run in turn, so that each change builds on the last. */
    #queue = Promise.resolve();
    #loadQueued = false;

    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.#take(client.store.get('prefs') ?? {});
    }

    /** @param {any} prefs */
    #take({
        sections,
        keywords,
        receipts = true,
        reactions_read = 0,
        rule = 'all',
        quiet = '',
        quiet_days = [],
        tz = '',
    }) {
        this.sections = Array.isArray(sections) ? sections : [];
        this.keywords = Array.isArray(keywords) ? keywords : [];
        this.receipts = receipts;
        this.reactions_read = reactions_read;
        this.rule = rule;
        this.quiet = String(quiet);
        this.quiet_days = quiet_days;
        this.tz = tz;
    }

    /** @param {() => object} fields - called when it is this request's turn */
    #request(fields) {
        const done = this.#queue.then(async () => {
            const prefs = await this.client.session.request('me.prefs', fields());
            this.#take(prefs);
            this.client.store.set('prefs', prefs);
            this.client.emit('inbox');
            if (this.keywords.length > 0) this.client.mentions.searchKeywords();
        });
        this.#queue = done.catch(() => {});
        return done;
    }

    /** Reads them again. If that fails, the next connection does. */
    load() {
        if (this.#loadQueued) return;
        this.#loadQueued = true;
        this.#request(() => {
            this.#loadQueued = false;
            return {};
        })
            .then(() => this.#followDevice())
            .catch(() => {});
    }

    /** Moves the quiet hours when this device's zone changes. A device that stays home leaves them alone. */
    async #followDevice() {
        const { store, session } = this.client;
        const [before, tz] = [store.get('zone'), this.deviceZone?.()];
        if (!tz || tz === before) return;
        const { quiet, quiet_days } = this;
        if (before && tz !== this.tz && (quiet || quiet_days.length > 0))
            await session.request('push.set', quiet ? { quiet, tz } : { quiet_days, tz });
        store.set('zone', tz);
    }

    /** @param {{keywords?: string[], receipts?: boolean, reactions_read?: number}} fields */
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
        return hasKeyword(text.slice(0, KEYWORDS_TEXT_MAX), this.keywords);
    }

    /** A direct chat or a group without a title. A group whose title is still being loaded may be a
     * new one of those. @param {string} c */
    #isPersonal(c) {
        if (isDirect(c)) return true;
        this.client.titles.want(c);
        return !this.client.titles.seen(c);
    }

    /** The notification rule that applies to a chat. @param {string} c @returns {string} */
    ruleOf(c) {
        const own = this.client.inbox.rows.get(c)?.rule;
        if (own && own !== 'default') return own;
        return this.rule === 'mentions' && this.#isPersonal(c) ? 'all' : this.rule;
    }

    /** Whether Do Not Disturb, quiet hours or a quiet day hold back notifications now. */
    get paused() {
        const { people, me } = this.client;
        const now = this.client.now();
        if (people.of(me).quiet > now) return true;
        if (!this.quiet && this.quiet_days.length === 0) return false;
        const [from, to = from] = this.quiet.split('-');
        const clock = clockIn(now, this.tz);
        if (this.quiet_days.some((day) => clock.startsWith(WEEKDAYS[day - 1]))) return true;
        const time = clock.slice(-5);
        return from <= to ? time >= from && time < to : time >= from || time < to;
    }

    /**
     * Whether to notify the user of a message. The server decides the same for push and email
     * (chatd/notify/rules.c), and both must pass tests/lib/notifications.json.
     * @param {{c: string, u?: string, th?: number, broadcast?: boolean, b?: any, ment?: string[], media?: {name?: string}[]}} ev
     * @param {boolean} follows - whether the user follows a reply's thread. Leave it out for `news`.
     */
    notifies(ev, follows = true) {
        const { client } = this;
        const row = client.inbox.rows.get(ev.c) ?? {};
        const direct = this.#isPersonal(ev.c);
        const rule = this.ruleOf(ev.c);
        const inChannelThread = ev.th && (!direct || client.titles.kind(ev.c)?.direct === false);
        if (rule === 'nothing' || this.paused || client.blocks.users.has(ev.u ?? '')) return false;
        if (client.mentioned(ev) || (inChannelThread && follows)) return true;
        if (client.inbox.muted(row, client.now())) return false;
        if (rule === 'all' && (!inChannelThread || ev.broadcast)) return true;
        return this.matchesKeyword(ev.b?.text || ev.media?.[0]?.name);
    }
}
