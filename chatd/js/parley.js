/* parley.js -- the API for bots and services: receive each message and send each reply once,
 * despite failures.
 *
 * messages() waits until a chat has unhandled events, reads them, and yields them in order.
 * Requesting the next event marks the previous one as handled and saves that position. send() gives
 * each message an idempotency key and retries until the server responds.
 * Lost connections, failed front-ends or nodes, and 504 and 429 errors are retried here. Permanent
 * errors are thrown, as are session errors that need a person to fix them.
 * Pushes only wake the client up and save requests. The inbox reports every chat that changed, so
 * a lost push does no harm. */

import { handleClick } from './actions.js';
import { isDirect, randomId } from './base/ids.js';
import { Epochs, isRestore } from './connection/epochs.js';
import { checkSize, Link, PAUSE_LAST_MS } from './connection/link.js';
import { Window } from './connection/window.js';
import { Refusal } from './connection/wire.js';
import { BotEncryption } from './encryption/bot.js';
import { Memory, Store } from './storage/store.js';

/** @import { CallOptions } from './connection/link.js' */
/** @import { Job } from './connection/window.js' */
/** @import { Call } from './connection/writes.js' */
/** @import { Fields, Result } from './base/operations.js' */

const FOLLOWED_MAX = 500; // Chats that hello follows again; of others the inbox tells, 200 ms later.
const QUEUE_MAX = 100; // Events of a chat at hand; what is beyond is read when they are handled.
const WAITING_MAX = 1000; // Messages without an answer; a program that does not wait must know.
const WINDOW = 32; // Messages to one chat that are in flight.
const RECIPIENTS_MAX = 10000; // Users that were looked up.
const MARK_EVERY_MS = 1000; // How often a chat is marked as read while more of its events wait.
const SEQ_FIELDS = [
    're',
    'th',
    's',
    'from',
    'to',
    'around',
    'read',
    'recv',
    'if_head',
    'if_version',
];

/**
 * An event in a chat. See `event` in PROTOCOL.md.
 * @typedef {object} ChatEvent
 * @property {string} c - the chat id
 * @property {number} s - the event's sequence number in the chat
 * @property {number} ts - the timestamp, in milliseconds since the Unix epoch
 * @property {number} [at] - the original time of an imported event
 * @property {string} u - the sender's user id
 * @property {string} k - the kind of event, such as `msg`, `edit` or `join`
 * @property {number} [re] - the message that this event refers or replies to
 * @property {number} [th] - the root message of the thread that this event is in
 * @property {any} [b] - the body as it was sent; any field may hold any JSON value
 * @property {any[]} [media] - the attachments; see download()
 * @property {{reason?: string, warning?: string}} [encryption] - set in an encrypted chat. With a
 *     `reason`, the event could not be decrypted, and `b` is not its body.
 */

/**
 * Options for sending a message.
 * @typedef {object} More
 * @property {string} [key] - an idempotency key: sending the same key to the same chat again does
 *     not create a second message. Without a key, each call sends a new message.
 * @property {number} [re] - the message to reply to
 * @property {number} [th] - the root message of the thread to post in
 * @property {string[]} [ment] - the ids of the users to mention, or `@group:HANDLE` for a user group
 * @property {boolean} [broadcast] - with `th`: also send it to the channel
 * @property {object[]} [media] - the attachments
 * @property {AbortSignal} [signal] - cancels the call; the message may have been stored already
 */

/**
 * @typedef {object} Options
 * @property {Storage | Memory} [store] - where to save read positions and unsent messages:
 *     `file(PATH)` in Node, or `await indexedDb(NAME)` or `localStorage` in a browser. Without a
 *     store, a restarted program begins at its user's first unread message.
 * @property {string} [name] - the client name to report to the server
 * @property {number} [timeout] - a call rejects with a `TimeoutError` after this many milliseconds;
 *     by default, it retries indefinitely. messages() and events() never time out.
 * @property {(state: string, why: string) => void} [onState] - called when the connection state
 *     changes, for example to `online` or `waiting`
 * @property {boolean | import('./encryption/keys.js').Load} [encryption] - whether to take part in
 *     end-to-end encrypted chats. In a browser, pass a function that opens an Engine.
 * @property {string} [recoveryKey] - gives a new store the user's encryption keys; implies `encryption`
 * @property {(action: import('./actions.js').Action) => unknown} [onAction] - called once for each
 *     click on a button or menu of this bot's messages
 * @property {(event: ChatEvent) => void} [onUnreadable] - called for each message that messages()
 *     skips because it cannot be decrypted. By default, a warning is logged.
 */

/** A received message, with a method to reply to it. */
export class Message {
    /** @param {Parley} parley @param {ChatEvent} event */
    constructor(parley, event) {
        this.parley = parley;
        // The client holds the token, so it must not appear when a program logs the message.
        Object.defineProperty(this, 'parley', { enumerable: false });
        this.event = event;
        this.c = event.c;
        this.s = event.s;
        this.u = event.u;
        /** The text; '' if the message was deleted or `b.text` is not a string. @type {string} */
        this.text = typeof event.b?.text === 'string' ? event.b.text : '';
        this.answers = 0;
        /** @private */
        this.epoch = parley.epoch;
    }

    /**
     * Replies to this message, in its thread if it is in one. Replies are deduplicated by their order:
     * if the program restarts and handles the message again, its first reply is not posted twice,
     * nor is its second, and so on. Nothing is sent if the cluster has been restored since the message.
     * @param {string | object} what - the text, or a complete message body
     * @param {More} [more]
     */
    async answer(what, more = {}) {
        const { c, s, th } = this.event;
        if (this.epoch !== this.parley.epoch) return {};
        const key = `answer ${s} ${++this.answers}`;
        try {
            const where = th ? { th } : { re: s };
            const fields = { key, if_epoch: this.epoch, ...where, ...more };
            return await this.parley.enqueue(c, what, fields, true);
        } catch (/** @type {any} */ refusal) {
            if (refusal.t === 'REUSED') return {}; // Answered before, in other words.
            if (refusal.reason === 'restored') return {};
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
    unmarked = false; // Another user's event was handled, but is not marked as read yet.
    markedAt = performance.now();
    /** The decryption of the first event in the queue, if it needed cold history. @type {Promise<unknown> | null} */
    decrypted = null;

    /** @param {number} at */
    constructor(at) {
        this.at = at; // The last event that was handled,
        this.last = at; // and the last one that came into the queue.
    }
}

export class Parley extends Link {
    /**
     * @param {string | string[]} url - one or more front-end URLs, such as http://HOST:PORT. One
     *     reachable front-end is enough on the first start, because it reports the others.
     * @param {string | (() => string | Promise<string>)} token - a token, or a function that returns
     *     one. The function is called again before the token expires.
     * @param {Options} [options]
     */
    constructor(url, token, options = {}) {
        const { recoveryKey, encryption = recoveryKey !== undefined } = options;
        if (encryption === true)
            throw new TypeError(
                'here, the option `encryption` must be a function that opens an Engine',
            );
        super(url, token, new Store(options.store ?? new Memory()), options, {
            resume: () => this.resume(),
            hello: (/** @type {any} */ reply) => this.hello(reply),
            push: (/** @type {any} */ object) => this.push(object),
            check: (/** @type {string} */ op, /** @type {any} */ fields) => {
                checkSize(fields ?? {});
                this.encryption.keys.check(op, fields);
            },
            reply: (
                /** @type {string} */ op,
                /** @type {any} */ fields,
                /** @type {any} */ reply,
            ) => this.encryption.reply(op, fields, reply),
        });
        this.onUnreadable = options.onUnreadable ?? warn;
        this.onAction = options.onAction;
        this.positions = this.store.under('at');
        this.unsent = this.store.under('unsent');
        /** This client's user id; '' until online() resolves. */
        this.me = '';
        /** @type {Map<string, Line>} */
        this.lines = new Map();
        /** Chats with events that were not handled. @type {Set<string>} */
        this.behind = new Set();
        /** The unfinished sends to each chat. @type {Map<string, {jobs: Job[], window: Window}>} */
        this.sending = new Map();
        /** Resolves when all sends to users and direct chats so far know their chats. @private */
        this.addressed = Promise.resolve();
        /** The last unfinished lookup of each recipient. @private @type {Map<string, Promise<string>>} */
        this.lookups = new Map();
        this.waiting = 0;
        this.sent = 0;
        this.restores = 0;
        /** Direct chats, by the other user's id. @type {Map<string, string>} */
        this.recipients = new Map();
        /** @private */
        this.epochs = new Epochs(() => this.session.epoch);
        this.encryption = new BotEncryption(this, encryption || undefined, recoveryKey);
        this.renew();
        for (const kept of this.unsent.keys().sort()) this.say(kept, true).catch(() => {}); // Nobody waits.
    }

    // ---- What a program calls --------------------------------------------------------------

    /**
     * Yields each message that other users send to this user's chats, once, and in order within each
     * chat. A message counts as handled when the next one is requested. If the program exits before
     * that, the message is delivered again on the next start. Imported messages are left out.
     * @returns {AsyncGenerator<Message, void, void>}
     */
    async *messages() {
        for await (const event of this.receive(true)) {
            if (event.k !== 'msg' || event.u === this.me || event.at) continue;
            if (event.encryption?.reason) this.onUnreadable(event);
            else if (!event.encryption || event.b.type !== 'history')
                yield new Message(this, event);
        }
    }

    /**
     * Like messages(), but yields events of every kind, including this user's own. Call only one of
     * the two methods, and only once.
     * @returns {AsyncGenerator<ChatEvent, void, void>}
     */
    events() {
        return this.receive(false);
    }

    /**
     * @private
     * @param {boolean} messagesOnly - other events are not decrypted, so they need no cold history
     * @returns {AsyncGenerator<ChatEvent, void, void>}
     */
    async *receive(messagesOnly) {
        for (let first = true; !this.closed; first = false) {
            try {
                if (first && this.encryption.enabled) await this.encryption.ready();
                await this.until(() => this.behind.size > 0);
                const [c] = this.behind;
                this.behind.delete(c); // And to the end of the row, if there is more.
                const { restores } = this;
                const event = await this.next(c, messagesOnly);
                if (event && restores === this.restores) {
                    this.epochs.note(c, event.s, this.session.epoch, [
                        event.s,
                        event.th ?? event.s,
                    ]);
                    yield event;
                }
                if (restores !== this.restores) continue; // Its seq is not valid in the restored chat.
                const line = this.lines.get(c);
                if (event && line) this.handled(line, event);
                if (line && line.at < line.head && !line.reading) this.behind.add(c);
            } catch (error) {
                if (!this.closed) throw error;
            }
        }
    }

    /**
     * Sends a message exactly once. Resolves when a majority of nodes have it on disk, and rejects if
     * the server refuses it. Messages to the same chat are sent in the order of the calls.
     * @param {string} to - a chat id (`c/...` or `d/.../...`), or a user's id, username or email address
     * @param {string | object} what - the text, or a complete message body
     * @param {More} [more]
     * @returns {Promise<{s?: number, ts?: number, dup?: boolean}>}
     */
    send(to, what, more = {}) {
        return this.enqueue(to, what, more, false);
    }

    /**
     * @ignore
     * @param {string} to
     * @param {string | object} what
     * @param {More} more
     * @param {boolean} isAnswer - it is from Message.answer()
     * @returns {Promise<{s?: number, ts?: number, dup?: boolean}>}
     */
    enqueue(to, what, { key = randomId(), signal, ...more }, isAnswer) {
        if (this.waiting >= WAITING_MAX)
            return Promise.reject(
                new Refusal({
                    msg: `${WAITING_MAX} messages are waiting to be sent; await some of them first`,
                }),
            );
        const b = typeof what === 'string' ? { text: what } : what;
        const kept = `${String(Date.now()).padStart(15, '0')} ${String(++this.sent).padStart(9, '0')}`;
        const id = this.encryption.enabled ? randomId(32) : undefined;
        const send = { key, k: 'msg', b, ...more };
        if (!this.unsent.set(kept, { to, id, epoch: this.epoch, isAnswer, send }))
            return Promise.reject(
                new Refusal({ msg: 'cannot save the message: the store is full or unavailable' }),
            );
        return this.say(kept, false, signal);
    }

    /**
     * Calls any operation in PROTOCOL.md, and retries until it succeeds or fails permanently. It
     * takes effect once. Do not use this method for `send` with `n`.
     *
     * An edit, reaction, pin or deletion is not retried while its message is in cold history that is
     * unavailable, because later sends would wait too. It rejects with `COLD`, also from send().
     * @template {string} Op
     * @param {Op} op
     * @param {Fields<Op>} [fields]
     * @param {CallOptions} [options]
     * @returns {Promise<Result<Op>>}
     */
    request(op, fields, { signal } = {}) {
        const { c = '' } = /** @type {{c?: string}} */ (fields ?? {});
        const stamped = this.withEpoch(c, fields ?? {});
        return this.limit(signal, (ended) => this.call(op, stamped, ended, true));
    }

    /**
     * request() without a timeout of its own.
     * @ignore
     * @param {string} op
     * @param {object} fields
     * @param {AbortSignal} [signal]
     * @param {boolean} [foreign] - its seqs come from the program
     * @returns {Promise<any>}
     */
    call(op, fields, signal, foreign = op === 'send') {
        const { k = 'msg', hot } = /** @type {{k?: string, hot?: boolean}} */ (fields);
        const { epoch } = this;
        const prepare = op === 'send' ? async () => this.checkEpoch(fields, epoch) : undefined;
        return this.insist(op, fields, op === 'send' ? k === 'msg' : !hot, signal, {
            prepare,
            foreign,
        });
    }

    /**
     * Adds the epoch in which the program got the request's seqs, if it got them from this instance.
     * @private
     * @param {string} c
     * @param {any} fields
     */
    withEpoch(c, fields) {
        const seqs = SEQ_FIELDS.map((name) => fields[name]).filter((s) => s > 0);
        const epoch = fields.fwd
            ? this.epochs.of(fields.fwd.c, [fields.fwd.s])
            : this.epochs.of(c, seqs);
        return epoch ? { if_epoch: epoch, ...fields } : fields;
    }

    /** Changes with each restore, and is null before the first connection. @ignore @returns {unknown} */
    get epoch() {
        return this.store.get('epoch');
    }

    /**
     * Throws if a send names a message by a seq from before a restore.
     * @ignore
     * @param {any} send - the fields of `send`
     * @param {unknown} epoch - when the program asked for it
     */
    checkEpoch({ re, th, fwd }, epoch) {
        if ((epoch ?? this.epoch) === this.epoch || !(re || th || fwd)) return;
        const msg = 'the cluster was restored, so another message may have this number now';
        throw new Refusal({ code: 409, t: 'GONE', reason: 'restored', msg });
    }

    /**
     * @ignore
     * @param {string} op
     * @param {object} fields
     * @param {boolean} retryCold - whether to wait until cold history is available
     * @param {AbortSignal} [signal]
     * @param {{prepare?: () => Promise<void>, foreign?: boolean, call?: Call}} [how] - `prepare` runs
     *     before each attempt
     * @returns {Promise<any>}
     */
    insist(op, fields, retryCold, signal, { prepare, foreign, call } = {}) {
        const attempt = async (/** @type {Call} */ one) => {
            await prepare?.();
            signal?.throwIfAborted();
            return this.session.request(op, fields, { call: one, foreign });
        };
        const mayRetry = (/** @type {any} */ error) => {
            if (isRestore(error)) this.epochs.reported(/** @type {any} */ (fields).c);
            return (error.lost || error.retry) && (retryCold || error.t !== 'COLD');
        };
        return this.retry(attempt, signal, mayRetry, call);
    }

    /**
     * Uploads a file, and encrypts it if the chat is encrypted. Pass the result to send() in `media`.
     * @param {string} to - a chat id or a user id
     * @param {Blob} blob - its `type` is the file's media type
     * @param {string} name
     * @param {CallOptions} [options]
     * @returns {Promise<object>}
     */
    async upload(to, blob, name, { signal } = {}) {
        const mime = blob.type || 'application/octet-stream';
        return this.limit(signal, async (ended) =>
            this.encryption.upload(await this.chatOf(to, ended), blob, { name, mime }, ended),
        );
    }

    /**
     * Downloads an attachment, and decrypts it if necessary.
     * @param {string} c - the message's chat, or the other user's id
     * @param {object} media - an entry of the event's `media`
     * @param {CallOptions} [options]
     * @returns {Promise<Blob>}
     */
    download(c, media, { signal } = {}) {
        return this.limit(signal, async (ended) => {
            const chat = c.includes('/') ? c : await this.chatOf(c, ended);
            return this.encryption.download(chat, media, ended);
        });
    }

    /** Closes the connection. Pending calls reject, and messages() and events() finish. */
    close() {
        super.close();
        this.encryption.keys.close();
    }

    // ---- Hearing ---------------------------------------------------------------------------

    /** The next event of chat c; nothing when there is none after all. @param {string} c @param {boolean} messagesOnly */
    async next(c, messagesOnly) {
        const line = this.lines.get(c);
        if (line?.queue.length === 0 && !line.reading) await this.readHot(c, line);
        if (!line?.queue.length || line.reading) return undefined;
        const [event] = line.queue;
        if (line.decrypted) {
            await line.decrypted; // It is settled, and may throw.
            line.decrypted = null;
        } else if (messagesOnly && (event.k ?? 'msg') !== 'msg') {
            this.encryption.mask(c, event);
        } else if (!(await this.encryption.decrypt(c, event, true))) {
            this.decryptCold(c, line);
            return undefined;
        }
        return line.queue.shift();
    }

    /**
     * Decrypts a change to a cold message in the background, so that other chats go on.
     * @param {string} c
     * @param {Line} line
     */
    decryptCold(c, line) {
        const resume = () => {
            line.reading = false;
            if (this.lines.get(c) === line) this.heard(c, line.head);
        };
        line.reading = true;
        line.decrypted = this.encryption.decrypt(c, line.queue[0], false);
        line.decrypted.then(resume, resume);
    }

    /**
     * Fills the queue of c. Cold history is read in the background, so that other chats go on.
     * @param {string} c
     * @param {Line} line
     */
    async readHot(c, line) {
        try {
            await this.read(c, line, true);
        } catch (/** @type {any} */ refusal) {
            if (refusal.t !== 'COLD') throw refusal;
            // After a permanent error, the next hot read throws it.
            const resume = () => this.lines.get(c) === line && this.heard(c, line.head);
            this.read(c, line, false).then(resume, resume);
        }
    }

    /** Fill the queue of c. @param {string} c @param {Line} line @param {boolean} hot */
    async read(c, line, hot) {
        line.reading = true;
        try {
            const from = line.last + 1;
            const page = await this.call('hist', { c, from, limit: QUEUE_MAX, hot });
            line.queue = page.ev;
            line.last = Math.max(line.last, page.next - 1);
            line.head = Math.max(line.head, page.head);
            if (page.ev.length === 0) line.at = line.last; // Not kept any more.
            if (!line.followed) this.follow(c, line);
        } catch (/** @type {any} */ refusal) {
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
        line.unmarked ||= u !== this.me;
        if (!line.unmarked || (s < line.head && performance.now() - line.markedAt < MARK_EVERY_MS))
            return;
        [line.unmarked, line.markedAt] = [false, performance.now()];
        this.session.request('mark', { c, read: s }).catch(() => (line.unmarked = true));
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

    /**
     * A chat has events up to head. read: how far the user has read it.
     * @param {string} c
     * @param {number} head
     */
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

    /** @param {Record<string, any>} push */
    push(push) {
        const { ev, inbox, closed, exp, note } = push;
        this.encryption.push(push);
        if (note?.k === 'action' && this.onAction) handleClick(this, note.b, this.onAction);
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
        const { epoch } = this;
        const pos = Object.fromEntries(followed.map(([c, line]) => [c, line.last]));
        return { pos, ...(epoch === null ? {} : { epoch }) };
    }

    /** @param {{user: string, epoch: string, encryption?: string}} reply */
    hello(reply) {
        const { user, epoch } = reply;
        this.me = user;
        const before = this.epoch;
        this.store.set('epoch', epoch);
        const restored = before !== null && before !== epoch;
        this.encryption.hello(reply, restored);
        if (!restored) return;
        this.restores++;
        // The cluster was restored: numbers of events may be those of others now.
        for (const c of [...this.positions.keys(), ...this.lines.keys()]) this.forget(c);
    }

    // ---- Sending ---------------------------------------------------------------------------

    /** @private @param {string} to - as for send() */
    knownChat(to) {
        return to.includes('/') ? to : this.recipients.get(to);
    }

    /** @param {string} to - as for send() @param {AbortSignal} [signal] @returns {Promise<string>} */
    async chatOf(to, signal) {
        await this.connected(signal);
        const known = this.knownChat(to);
        if (known) return known;
        const { c, user } = await this.call('chat.direct', { to }, signal);
        if (this.recipients.size >= RECIPIENTS_MAX) this.recipients.clear();
        if (user === to) this.recipients.set(to, c); // A username can pass to another user.
        return c;
    }

    /**
     * Like chatOf(), but first waits for an earlier lookup of `to`, whose result may be cached.
     * @private
     * @param {string} to
     * @param {AbortSignal} [signal]
     */
    lookUp(to, signal) {
        const chat = Promise.allSettled([this.lookups.get(to)]).then(() => this.chatOf(to, signal));
        this.lookups.set(to, chat);
        return chat.finally(() => this.lookups.get(to) === chat && this.lookups.delete(to));
    }

    /**
     * Like chatOf(), but direct chats are returned in the order of the calls. An id, a username and
     * an address can all name the same chat, and only the lookup shows that.
     * @private
     * @param {string} to
     * @param {AbortSignal} [signal]
     */
    async chatInTurn(to, signal) {
        const known = this.knownChat(to);
        if (known && !isDirect(known)) return known;
        const chat = known ?? this.lookUp(to, signal);
        await (this.addressed = Promise.allSettled([this.addressed, chat]).then(() => {}));
        return await chat; // Without `await`, a promise would take longer than a string.
    }

    /**
     * Send what is kept as unsent, after what is before it in its chat.
     * @param {string} kept
     * @param {boolean} resumed - it is from an earlier run, so no caller would hear of an error
     * @param {AbortSignal} [signal]
     */
    async say(kept, resumed, signal) {
        const { to, ...entry } = { id: randomId(32), epoch: this.epoch, ...this.unsent.get(kept) };
        this.waiting++;
        /** @param {string} c @param {Call} call @param {AbortSignal} [ended] */
        const persist = async (c, call, ended) => {
            for (; ; await this.pause(PAUSE_LAST_MS)) {
                try {
                    await this.connected(ended);
                    return await this.deliver(c, entry, call, ended);
                } catch (/** @type {any} */ error) {
                    if (!resumed || error.t !== 'COLD') throw error;
                }
            }
        };
        const send = async (/** @type {AbortSignal | undefined} */ ended) => {
            const c = await this.chatInTurn(to, ended); // Meanwhile, the caller may still cancel.
            return new Promise((resolve, reject) => {
                this.sendInOrder(c, {
                    isChained: true,
                    start: (call) => (ended?.aborted ? undefined : this.sendEarly(c, entry, call)),
                    finish: (call) => persist(c, call, ended).then(resolve, reject),
                });
            });
        };
        const sent = resumed ? send(undefined) : this.limit(signal, send);
        let keep = false;
        try {
            return await sent;
        } catch (/** @type {any} */ error) {
            keep = resumed && ['locked', 'unavailable'].includes(error.reason); // Until it is set up.
            throw error;
        } finally {
            this.waiting--;
            // Otherwise the next start sends it.
            if (signal?.aborted || (!this.why && !keep)) this.unsent.delete(kept);
        }
    }

    /** @private @param {string} c @param {Job} job */
    sendInOrder(c, job) {
        let chat = this.sending.get(c);
        if (!chat) {
            /** @type {Job[]} */
            const jobs = [];
            const window = new Window(this.session, WINDOW, (inFlight) => {
                if (inFlight + jobs.length === 0) this.sending.delete(c);
                return jobs.shift();
            });
            this.sending.set(c, (chat = { jobs, window }));
        }
        chat.jobs.push(job);
        chat.window.run();
    }

    /**
     * Sends a message's first attempt, unless it needs encryption or a check of its epoch.
     * @private
     * @param {string} c
     * @param {any} entry - of `unsent`
     * @param {Call} call
     */
    sendEarly(c, { send, epoch }, call) {
        if (!this.encryption.isKnownPlain(c) || (epoch ?? this.epoch) !== this.epoch)
            return undefined;
        return this.session.request(
            'send',
            { c, ...this.withEpoch(c, send) },
            { call, foreign: true },
        );
    }

    /**
     * After a restore, a reply goes to the main chat. One from answer() does not, because its key
     * would suppress the answer to the next message that gets this seq.
     * @private
     * @param {string} c
     * @param {any} entry - of `unsent`
     * @param {Call} call
     * @param {AbortSignal} [signal]
     */
    async deliver(c, { send, id, epoch, isAnswer }, call, signal) {
        try {
            return await this.encryption.send(c, this.withEpoch(c, send), id, epoch, signal, call);
        } catch (/** @type {any} */ error) {
            if (error.reason !== 'restored' || send.k !== 'msg' || isAnswer) throw error;
        }
        const { re, th, if_epoch: _, ...rest } = send;
        return this.encryption.send(c, rest, id, epoch, signal).catch((error) => {
            if (error.t !== 'REUSED') throw error;
            return { dup: true }; // The backup has the reply.
        });
    }
}

/** @param {ChatEvent} event */
function warn({ c, s, encryption }) {
    const hint = encryption?.reason === 'unavailable' ? '; see the option `encryption`' : '';
    console.warn(`parley: skipped encrypted message ${s} of ${c} (${encryption?.reason}${hint})`);
}
