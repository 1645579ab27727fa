/* keys.js -- this device's connection to the encryption engine, and the chats it knows to be encrypted.
 *
 * The engine is large, so it is loaded on first need. A chat that was once seen encrypted is
 * remembered in the store, and stays encrypted for this device whatever the server says later. */

import { isEncryptedKind } from '../base/wire_event.js';
import { Refusal } from '../connection/wire.js';

/** @import { Session } from '../connection/session.js' */
/** @import { Store } from '../storage/store.js' */

/**
 * @typedef {object} Status
 * @property {'loading' | 'none' | 'locked' | 'ready' | 'failed'} state
 * @property {string} [reason] - why it failed
 * @property {string} [device]
 * @property {boolean} [recovery] - whether the user has a recovery key
 * @property {string[]} [passkeys]
 * @property {boolean} [backupFull] - the key backup takes no more keys
 *
 * @typedef {object} EngineOptions
 * @property {string} user
 * @property {(op: string, fields: object) => Promise<any>} request
 * @property {(what: string, detail?: any) => void} notify
 *
 * @typedef {(options: EngineOptions) => Promise<any>} Load - resolves to an Engine, or a proxy of one
 */

const RELOAD_MS = 10000; // After the engine failed to load or crashed, calls fail for this long.
const POLICY_POLL_MS = 50;
const POLICY_WAIT_MS = 10000;
const FATAL = new Set(['load-failed', 'crashed']);

/** @param {string} reason @param {string} message */
export const encryptionError = (reason, message) => Object.assign(new Error(message), { reason });

export class Keys {
    /**
     * @param {{me: string, session: Session, store: Store}} owner
     * @param {(what: string, detail: object) => void} notify
     */
    constructor(owner, notify) {
        this.owner = owner;
        this.notify = notify;
        this.saved = owner.store.under('encrypted');
        /** The seq of each chat's `encrypt` event, in case the store is full. @type {Map<string, number>} */
        this.chats = new Map();
        /** Chats whose members or devices have changed, says the server. @type {Set<string>} */
        this.outdated = new Set();
        /** The organization's policy; undefined if the server has none. @type {string | undefined} */
        this.policy = undefined;
        /** The connection that told it. @type {unknown} */
        this.policyWire = undefined;
        /** @type {unknown} */
        this.epoch = undefined;
        /** @type {Status} */
        this.status = { state: 'loading' };
        /** @type {Load | null} */
        this.load = null;
        /** @type {Promise<any> | null} */
        this.engine = null;
        this.failedAt = Infinity;
        /** The engine has heard of the current connection. @type {Promise<unknown>} */
        this.connecting = Promise.resolve();
    }

    /** The seq from which chat c is encrypted, or 0. @param {string} c @returns {number} */
    from(c) {
        return this.chats.get(c) ?? this.saved.get(c, 0);
    }

    /**
     * Records that chat c is encrypted from seq s on. Returns whether that is news.
     * @param {string} c
     * @param {unknown} s
     */
    learn(c, s) {
        if (typeof s !== 'number' || !(s > 0)) return false;
        const known = this.chats.get(c);
        const from = Math.min(s, this.from(c) || s);
        if (from === known) return false;
        this.chats.set(c, from);
        if (this.saved.get(c) !== from) this.saved.set(c, from);
        return true;
    }

    /** Returns the seq in the answer to `chat.encrypt`. A server that omits it must not get plain text. @param {{seq?: any}} reply */
    static seqOf({ seq }) {
        return Number.isInteger(seq) && seq > 0 ? seq : 1;
    }

    /** Throws instead of letting plain text leave for an encrypted chat. @param {string} op @param {any} fields */
    check(op, fields) {
        const plain = op === 'send' && isEncryptedKind(fields.k) && fields.roster === undefined;
        if (
            (plain || op === 'command' || (op === 'draft.set' && fields.text)) &&
            this.from(fields.c) > 0
        )
            throw new Refusal({ code: 403, t: 'ENCRYPTED', msg: 'this chat is encrypted' });
    }

    /** @param {{encryption?: string, epoch?: unknown}} hello - the server's reply */
    connected({ encryption, epoch }) {
        this.epoch = epoch;
        if (this.status.reason === 'load-failed' && this.failedAt < Infinity) {
            this.failedAt = -Infinity; // The download may work now, so do not wait for RELOAD_MS.
            this.call('status').catch(() => {}); // The status says what failed.
        }
        // A push in the frame of this reply is newer, but it was handled first.
        this.setPolicy(this.policyWire === this.owner.session.wire ? this.policy : encryption);
    }

    /** Whether the policy lets users create keys and encrypt chats. */
    get offered() {
        return this.policy === 'allowed' || this.policy === 'default';
    }

    /** A front-end that has just started says `unknown`, and pushes the policy later. */
    async knownPolicy() {
        for (let waited = 0; this.policy === 'unknown'; waited += POLICY_POLL_MS) {
            if (waited >= POLICY_WAIT_MS)
                throw new Refusal({
                    code: 503,
                    retry: true,
                    msg: 'the server has not read its encryption policy yet',
                });
            await new Promise((resolve) => setTimeout(resolve, POLICY_POLL_MS));
        }
        return this.policy;
    }

    /** @param {string | undefined} policy */
    setPolicy(policy) {
        this.policy = policy;
        this.policyWire = this.owner.session.wire;
        this.engine?.then((engine) => this.connect(engine)).catch(() => {}); // See open().
    }

    /** @param {any} engine */
    connect(engine) {
        if (!this.owner.session.online) return;
        this.connecting = engine
            .connected({ epoch: this.epoch, create: this.offered })
            .catch(() => {}) // The status says what failed.
            .then(() => this.refresh(engine))
            .then(() => this.notify('connected', {}));
    }

    /** The user's key queue or keys have changed. */
    sync() {
        if (this.engine) this.call('sync').catch(() => {}); // The next connection reads it too.
    }

    /** Calls a method of the engine. @param {string} method @param {...any} args @returns {Promise<any>} */
    async call(method, ...args) {
        if (performance.now() - this.failedAt > RELOAD_MS) {
            this.close();
            this.engine = null;
        }
        const engine = await (this.engine ??= this.open());
        await this.connecting;
        return engine[method](...args);
    }

    close() {
        this.engine?.then((engine) => engine.close()).catch(() => {}); // It failed before.
    }

    async open() {
        this.failedAt = Infinity;
        try {
            if (!this.load) throw new Error('this program has no encryption engine');
            const { me: user, session } = this.owner;
            const engine = await this.load({
                user,
                request: (op, fields) => session.request(op, fields),
                notify: (what, detail) => {
                    if (what === 'status') this.setStatus(detail);
                    else this.notify(what, detail);
                },
            });
            if (session.online) this.connect(engine);
            else await this.refresh(engine);
            return engine;
        } catch (/** @type {any} */ error) {
            this.failedAt = performance.now();
            this.setStatus({ state: 'failed', reason: error.reason ?? 'unavailable' });
            throw encryptionError('unavailable', `cannot start encryption: ${error.message}`);
        }
    }

    /** @param {any} engine */
    async refresh(engine) {
        try {
            this.setStatus(await engine.status());
        } catch (/** @type {any} */ error) {
            this.setStatus({ state: 'failed', reason: error.reason ?? 'unavailable' });
        }
    }

    /** @param {Status} status */
    setStatus(status) {
        if (FATAL.has(String(status.reason)))
            this.failedAt = Math.min(this.failedAt, performance.now());
        else if (status.state !== 'failed') this.failedAt = Infinity;
        if (JSON.stringify(status) === JSON.stringify(this.status)) return;
        this.status = status;
        this.notify('status', status);
    }
}
