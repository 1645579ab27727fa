/* parley.js -- what a bot or a service needs of a chat server: hear each message once, say what it
 * says once, whatever fails meanwhile.
 *
 * Happy path: messages() waits until a chat has events beyond the last one handled, reads them, and
 * gives them out one after the other; asking for the next one tells that the last one is done, and
 * that position is kept. send() names each message by a key and asks until there is an answer.
 * Failure modes: a lost connection, a front-end or a node that is gone, 504 and 429 are waited out
 * here. What the server refuses for good, and a session that only a person can mend, is thrown.
 * What is pushed only wakes us up and saves questions: the inbox tells of every chat that changed,
 * so nothing depends on a push that did not come. */

import { directId, randomId } from './base/ids.js';
import { Session } from './connection/session.js';
import { Refusal } from './connection/wire.js';
import { Memory, Store } from './storage/store.js';

const FOLLOWED_MAX = 500; // Chats that hello follows again; of others the inbox tells, 200 ms later.
const QUEUE_MAX = 100; // Events of a chat at hand; what is beyond is read when they are handled.
const WAITING_MAX = 1000; // Messages without an answer; a program that does not wait must know.
const PAUSE_FIRST_MS = 100;
const PAUSE_LAST_MS = 10000;
const TOKEN_PAUSE_MS = 5000;
const WHY = {
    token: 'the token is not valid, or this device was signed out',
    banned: 'the user may not come in',
    version: 'the server speaks another version of the protocol',
    replaced: 'this device connected elsewhere: does the program run twice with one store?',
};

/**
 * Something that happened in a chat: `event` in REFERENCE.md.
 * @typedef {object} ChatEvent
 * @property {string} c - the chat
 * @property {number} s - its number there
 * @property {number} ts - when, in ms
 * @property {string} u - who
 * @property {string} k - `msg`, `edit`, `join`, ...
 * @property {number} [re] - the message that it is about, or answers
 * @property {number} [th] - the message in whose thread it was said
 * @property {any} [b] - its body as it was sent: any field may hold any JSON value
 */

/**
 * @typedef {object} More
 * @property {string} [key] - names the message in its chat: the same key again is the same message.
 *     Without one each call is a new message
 * @property {number} [re] - the message that it answers
 * @property {number} [th] - say it in the thread of this message
 * @property {string[]} [ment] - users whom it mentions
 * @property {object[]} [media]
 */

/**
 * @typedef {object} Options
 * @property {Storage | Memory} [store] - where positions and unsent messages are kept: `file(PATH)` of
 *     Node, `await indexedDb(NAME)` or `localStorage` of a page. Without one a program that ends begins
 *     at what its user has not read
 * @property {string} [name] - what the program calls itself
 * @property {(state: string, why: string) => void} [onState] - told of `online`, `waiting`, ...
 */

/** A message, and the way to answer it. */
export class Message {
    /** @param {Parley} parley @param {ChatEvent} event */
    constructor(parley, event) {
        this.parley = parley;
        this.event = event;
        this.c = event.c;
        this.s = event.s;
        this.u = event.u;
        /** What it says; '' when it was deleted, or `b.text` is not a string. @type {string} */
        this.text = typeof event.b?.text === 'string' ? event.b.text : '';
        this.answers = 0;
    }

    /**
     * Say something to it, in its thread if it is in one. The first answer to a message is one message
     * for ever, and so is the second one: also when a program was killed and comes to it again.
     * @param {string | object} what - text, or a whole body
     * @param {More} [more]
     */
    async answer(what, more = {}) {
        const { c, s, th } = this.event;
        const key = `answer ${s} ${++this.answers}`;
        try {
            return await this.parley.send(c, what, { key, ...(th ? { th } : { re: s }), ...more });
        } catch (refusal) {
            if (refusal.t === 'REUSED') return {}; // Answered before, in other words.
            throw refusal;
        }
    }
}

/** What we know of a chat. */
class Line {
    /** Events at hand, in order. @type {ChatEvent[]} */
    queue = [];
    head = 0; // The last event there is.
    reading = false; // A question for events is on its way.
    followed = false;

    /** @param {number} at */
    constructor(at) {
        this.at = at; // The last event that was handled,
        this.last = at; // and the last one that came into the queue.
    }
}

export class Parley {
    /**
     * @param {string | string[]} url - of front-ends: http://HOST:PORT. One is enough that lives at the
     *     first start: it tells of the others
     * @param {string | (() => string | Promise<string>)} token - the function is asked again before one ends
     * @param {Options} [options]
     */
    constructor(url, token, { store = new Memory(), name = 'parley-client/1', onState } = {}) {
        const urls = [url].flat().map((one) => new URL('/ws', one).href.replace(/^http/, 'ws'));
        this.token = token;
        this.onState = onState;
        this.store = new Store(store);
        this.positions = this.store.under('at');
        this.unsent = this.store.under('unsent');
        const dev = this.store.get('dev') ?? randomId();
        this.store.set('dev', dev);
        const known = new Set([...urls, ...this.store.get('addresses', [])]);
        this.store.set('addresses', [...known]);
        /** Who we are; '' until online() says yes. */
        this.me = '';
        /** @type {Map<string, Line>} */
        this.lines = new Map();
        /** Chats with events that were not handled. @type {Set<string>} */
        this.behind = new Set();
        /** By chat: what was said there last, done or not. @type {Map<string, Promise<any>>} */
        this.sending = new Map();
        this.waiting = 0;
        this.sent = 0;
        this.closed = false;
        this.why = ''; // It is over.
        this.doubted = false; // The last token was refused.
        /** @type {Set<() => void>} Those who wait until something changes. */
        this.sleepers = new Set();
        this.session = new Session({ user: '', tok: '', dev, ua: name }, urls[0], this.store, {
            state: () => this.stateChanged(),
            resume: () => this.resume(),
            hello: (reply) => this.hello(reply),
            push: (object) => this.push(object),
            probe: () => null,
        });
        this.renew();
        for (const kept of this.unsent.keys().sort()) this.say(kept).catch(() => {}); // Nobody waits.
    }

    // ---- What a program calls --------------------------------------------------------------

    /**
     * Every message that others write to this user, each once, those of a chat in their order. One is
     * done when the next one is asked for; what ends in between comes again at the next start.
     * @returns {AsyncGenerator<Message, void, void>}
     */
    async *messages() {
        for await (const event of this.events())
            if (event.k === 'msg' && event.u !== this.me) yield new Message(this, event);
    }

    /**
     * The same of all events, one's own as well. Call one of the two, once.
     * @returns {AsyncGenerator<ChatEvent, void, void>}
     */
    async *events() {
        while (!this.closed) {
            try {
                await this.until(() => this.behind.size > 0);
                const [c] = this.behind;
                this.behind.delete(c); // And to the end of the row, if there is more.
                const event = await this.next(c);
                if (event) yield event;
                const line = this.lines.get(c);
                if (event && line) this.handled(line, event);
                if (line && line.at < line.head) this.behind.add(c);
            } catch (error) {
                if (!this.closed) throw error;
            }
        }
    }

    /**
     * Say something, once. Resolves when it is on disk at a majority; rejects when it is refused. What one
     * call says in a chat comes after what earlier calls said there.
     * @param {string} to - a chat (`c/...`, `d/.../...`), or a user
     * @param {string | object} what - text, or a whole body
     * @param {More} [more]
     * @returns {Promise<{s?: number, ts?: number, dup?: boolean}>}
     */
    send(to, what, { key = randomId(), ...more } = {}) {
        if (this.waiting >= WAITING_MAX)
            return Promise.reject(new Refusal({ msg: `${WAITING_MAX} messages wait: await some` }));
        const b = typeof what === 'string' ? { text: what } : what;
        const kept = `${String(Date.now()).padStart(15, '0')} ${String(++this.sent).padStart(9, '0')}`;
        if (!this.unsent.set(kept, { to, send: { key, k: 'msg', b, ...more } }))
            return Promise.reject(new Refusal({ msg: 'the store takes no more' }));
        return this.say(kept);
    }

    /**
     * Ask for any operation of REFERENCE.md, until there is an answer that counts. Repeating is harmless:
     * what was done is not done twice. Not for `send` with `n`.
     * @param {string} op
     * @param {object} [fields]
     * @returns {Promise<any>}
     */
    async request(op, fields = {}) {
        for (let tries = 0; ; tries++) {
            await this.online();
            try {
                return await this.session.request(op, fields);
            } catch (refusal) {
                if (!refusal.lost && !refusal.retry) throw refusal;
                const grown = Math.min(PAUSE_LAST_MS, PAUSE_FIRST_MS * 2 ** Math.min(tries, 10));
                await sleep(Math.max(refusal.after_ms ?? 0, grown * (0.5 + Math.random() / 2)));
            }
        }
    }

    /** Resolves when we are connected. */
    online() {
        return this.until(() => this.session.online);
    }

    /** End it: what waits is thrown an error, and messages() comes to its end. */
    close() {
        this.session.stop();
        this.closed = true;
        this.why = 'closed here';
        this.wake();
    }

    // ---- Hearing ---------------------------------------------------------------------------

    /** The next event of chat c; nothing when there is none after all. @param {string} c */
    async next(c) {
        const line = this.lines.get(c);
        if (line?.queue.length === 0) await this.read(c, line);
        return line?.queue.shift();
    }

    /** Fill the queue of c. @param {string} c @param {Line} line */
    async read(c, line) {
        line.reading = true;
        try {
            const from = line.last + 1;
            const page = await this.request('hist', { c, from, limit: QUEUE_MAX });
            line.queue = page.ev;
            line.last = Math.max(line.last, page.next - 1);
            line.head = Math.max(line.head, page.head);
            if (page.ev.length === 0) line.at = line.last; // Not kept any more.
            if (!line.followed) this.follow(c, line);
        } catch (refusal) {
            if (refusal.code !== 404) throw refusal;
            this.forget(c);
        } finally {
            line.reading = false;
        }
    }

    /** @param {Line} line @param {ChatEvent} event */
    handled(line, { c, s, u }) {
        line.at = s;
        this.positions.set(c, s);
        if (s >= line.head && u !== this.me)
            this.session.request('mark', { c, read: s }).catch(() => {}); // The next one tells it, too.
    }

    /** Hear of c at once; that it is not followed costs time only. @param {string} c @param {Line} line */
    follow(c, line) {
        const followed = [...this.lines].filter(([, one]) => one.followed);
        if (followed.length >= FOLLOWED_MAX) {
            const [old, its] = followed[0];
            its.followed = false;
            this.session.tell('close', { c: old });
        }
        line.followed = true;
        this.session
            .request('open', { c, from: line.last, what: ['ev'] })
            .catch(() => (line.followed = false));
    }

    /** @param {string} c */
    forget(c) {
        this.lines.delete(c);
        this.behind.delete(c);
        this.positions.delete(c);
    }

    /** A chat has events up to head. read: how far the user has read it. */
    heard(c, head, read = 0) {
        let line = this.lines.get(c);
        if (!line) {
            line = new Line(this.positions.get(c) ?? read);
            this.lines.set(c, line);
        }
        line.head = Math.max(line.head, head);
        if (line.at >= line.head) return;
        this.behind.add(c);
        this.wake();
    }

    push({ ev, inbox, closed, exp }) {
        if (ev) {
            const line = this.lines.get(ev.c);
            if (line?.last === ev.s - 1 && !line.reading && line.queue.length < QUEUE_MAX) {
                line.queue.push(ev);
                line.last = ev.s;
            }
            this.heard(ev.c, ev.s);
        }
        for (const { c, head, read } of inbox?.chats ?? []) this.heard(c, head, read);
        for (const c of inbox?.gone ?? []) this.forget(c);
        const line = this.lines.get(closed?.c);
        if (line) line.followed = false;
        if (exp) this.renew();
    }

    // ---- Being connected -------------------------------------------------------------------

    resume() {
        const followed = [...this.lines].filter(([, line]) => line.followed);
        const epoch = this.store.get('epoch');
        const pos = Object.fromEntries(followed.map(([c, line]) => [c, line.last]));
        return { pos, ...(epoch === null ? {} : { epoch }) };
    }

    hello({ user, epoch }) {
        this.me = user;
        this.doubted = false;
        const before = this.store.get('epoch');
        this.store.set('epoch', epoch);
        if (before === null || before === epoch) return;
        // The cluster was restored: numbers of events may be those of others now.
        for (const c of [...this.positions.keys(), ...this.lines.keys()]) this.forget(c);
    }

    stateChanged() {
        const { state, why } = this.session;
        this.onState?.(state, why);
        if (state === 'over') {
            const again = why === 'token' && typeof this.token === 'function' && !this.doubted;
            if (again) this.renew();
            else this.why = WHY[why] ?? why;
            this.doubted = true;
        }
        this.wake();
    }

    /** Get a token; the first one begins the session. */
    async renew() {
        for (;;) {
            try {
                const tok = typeof this.token === 'function' ? await this.token() : this.token;
                if (this.why) return;
                if (this.session.identity.tok) {
                    this.session.renew(tok);
                } else {
                    this.session.identity.tok = tok;
                    this.session.start();
                }
                return;
            } catch (error) {
                this.onState?.('waiting', `no token: ${error.message}`);
                await sleep(TOKEN_PAUSE_MS);
            }
        }
    }

    // ---- Sending ---------------------------------------------------------------------------

    /** Send what is kept as unsent, after what is before it in its chat. @param {string} kept */
    async say(kept) {
        const { to, send } = this.unsent.get(kept);
        this.waiting++;
        const before = this.sending.get(to);
        const sent = (async () => {
            await before;
            await this.online();
            const c = to.includes('/') ? to : directId(to, this.me);
            return this.request('send', { c, ...send });
        })();
        const done = sent.catch(() => {});
        this.sending.set(to, done);
        try {
            return await sent;
        } finally {
            this.waiting--;
            if (!this.why) this.unsent.delete(kept); // Else the next start sends it.
            if (this.sending.get(to) === done) this.sending.delete(to);
        }
    }

    // ---- Waiting ---------------------------------------------------------------------------

    /** @param {() => boolean} is */
    async until(is) {
        while (!this.why && !is())
            await new Promise((resolve) => this.sleepers.add(() => resolve(undefined)));
        if (this.why) throw new Error(`not connected to the chat server: ${this.why}`);
    }

    wake() {
        for (const wake of this.sleepers) wake();
        this.sleepers.clear();
    }
}

/** @param {number} ms @returns {Promise<void>} */
function sleep(ms) {
    return new Promise((resolve) => {
        setTimeout(resolve, ms);
    });
}
