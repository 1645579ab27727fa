/* quote_source.js -- finds the current state of quoted and linked messages, with the reader's own rights.
 *
 * A message comes from the loaded events if possible, and from the server otherwise. The events of a
 * followed chat keep a fetched copy current. For other chats, the inbox says when to fetch it again. */

import { isDirect } from '../../js/base/ids.js';
import { foldOf } from '../../js/chats/fold.js';
import { isTemporary } from '../../js/connection/wire.js';

const KEPT_MAX = 1000; // More than two panes can show.
const REQUESTS_MAX = 4;
const PAUSE_MS = 3000; // Between two requests for one message.
const FRESH_MS = 5 * 60000; // No event announces retention, or a change in a channel that the reader has not joined.

/**
 * @typedef {object} Copy
 * @property {any} [ev] - null if the reader cannot read it, and undefined until that is known
 * @property {number} at - when it was fetched; Infinity during the request
 * @property {number} [head] - of the chat's inbox row, up to which the copy is current
 * @property {unknown} [epoch]
 * @property {boolean} [failed] - the last request failed, but another may succeed
 * @property {number} [failures] - in a row
 */

export class QuoteSource {
    /** @type {Map<string, Copy>} The most recently used is last. */
    copies = new Map();
    requests = 0;

    /** @param {import('../../js/client.js').Client} client @param {() => void} changed */
    constructor(client, changed) {
        this.client = client;
        this.changed = changed;
    }

    /**
     * Returns a message from the loaded events, or undefined. It sends no request.
     * @param {string} c @param {number} s @param {any[]} more - other events of the chat
     */
    loaded(c, s, more = []) {
        const one = this.client.conversations.get(c);
        const events = [more, one?.past.events ?? [], one?.chat.events ?? []].flatMap((list) =>
            list.filter((/** @type {any} */ ev) => ev.s === s || ev.re === s),
        );
        const ev = events.find((other) => other.s === s);
        if (!ev) return undefined;
        if (ev.k !== 'msg') return null;
        const changes = events.filter(({ k }) => k === 'edit' || k === 'del');
        const {
            b = ev.b,
            deleted,
            warning,
        } = foldOf([ev, ...changes], this.client.me).get(s) ?? {};
        return {
            ...ev,
            e: undefined, // `b` is the latest edit.
            b: deleted || !ev.b ? undefined : b,
            warning: ev.encryption?.warning ?? warning,
        };
    }

    /**
     * Returns a message, null if the reader cannot read it, or 'loading' or 'failed'. Call it at every drawing.
     * @param {string} c @param {number} s
     */
    fetched(c, s) {
        const { inbox, conversations, session, epoch } = this.client;
        const key = `${c} ${s}`;
        const kept = this.copies.get(key);
        /** @type {Copy} */
        const copy = kept && kept.epoch === epoch ? kept : { at: -Infinity, epoch };
        this.copies.delete(key);
        this.copies.set(key, copy);
        if (this.copies.size > KEPT_MAX) this.copies.delete([...this.copies.keys()][0]);

        const { head, last } = inbox.rows.get(c) ?? {};
        const one = conversations.get(c);
        if (
            last?.s === head &&
            copy.head === head - 1 &&
            ['msg', 'react'].includes(last.k ?? 'msg')
        )
            copy.head = head;
        const followed = one?.phase === 'open' && one.chat.lo <= copy.ev?.asOf + 1;
        const stale = copy.failed || (!followed && copy.head !== head);
        const wait = stale ? Math.min(PAUSE_MS * 2 ** (copy.failures ?? 0), FRESH_MS) : FRESH_MS;
        if (performance.now() - copy.at > wait && session.online && this.requests < REQUESTS_MAX)
            this.fetch(c, s, Object.assign(copy, { head }));
        if (copy.ev === undefined) return copy.failed || !session.online ? 'failed' : 'loading';
        return copy.ev && this.loaded(c, s, [copy.ev]);
    }

    /** @param {string} c @param {number} s @param {Copy} copy */
    async fetch(c, s, copy) {
        const { session } = this.client;
        const preview = !isDirect(c) || undefined;
        copy.at = Infinity;
        this.requests++;
        try {
            const page = await session.request('hist', {
                c,
                from: s,
                limit: 1,
                fold: true,
                replies: true,
                preview,
            });
            const [ev] = page.ev;
            copy.ev = ev?.s === s ? Object.assign(ev, { asOf: page.head }) : null;
            copy.failed = false;
        } catch (/** @type {any} */ refusal) {
            copy.failed = isTemporary(refusal);
            if (!copy.failed) copy.ev = null;
        }
        copy.failures = copy.failed ? (copy.failures ?? 0) + 1 : 0;
        copy.at = performance.now();
        this.requests--;
        this.changed();
    }
}
