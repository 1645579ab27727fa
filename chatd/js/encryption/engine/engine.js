/* engine.js -- the interface of end-to-end encryption. ENCRYPTION.md describes the protocol.
 *
 * An Engine runs in a worker or in Node. Its arguments and results survive structured cloning, its
 * methods may be called concurrently, and it rejects only with an EncryptionError. */

import * as account from './account.js';
import { isBackupFull } from './backup.js';
import { Database } from '../platform/database.js';
import { decryptEvents } from './decryption.js';
import { Device, EMPTY_RECORD } from './device.js';
import { acceptIdentity, hasChanged, refresh, storedIdentities } from './directory.js';
import { encryptMessage } from './encryption.js';
import {
    classify,
    EncryptionError,
    isOutdated,
    lockedError,
    throwUnlessRemote,
} from '../platform/errors.js';
import { decryptFile, encryptFile } from './files.js';
import { exportHistory, importHistory } from './history.js';
import { markVerified } from './identity.js';
import { loadLibrary, panicListeners } from '../platform/library.js';
import { Lock } from '../platform/lock.js';
import { acceptMembers, describeMembers, hasSeenChat, readRoster, signAdd } from './membership.js';
import { sendMessages } from './outgoing.js';
import { VERIFICATION_MESSAGE } from './queue.js';
import { reconcile, requireReady } from './reconcile.js';
import { formatRecoveryKey, parseRecoveryKey } from './recovery_key.js';
import { PASSKEY_PREFIX, prfBytes, RECOVERY, writeEntry } from './secret_storage.js';
import { ensureShared, forgetRoster } from './sharing.js';
import { decryptSignal, encryptSignal } from './signals.js';
import { replaceDehydrated, SyncScheduler } from './sync.js';
import { Verification } from './verification.js';

/**
 * @typedef {object} Options
 * @property {string} user
 * @property {import('./server.js').Request} request - rejects like Session.request
 * @property {(what: string, detail?: any) => void} notify
 * @property {string} storeName - the start of all database names, and the name of the Web Lock
 * @property {string} [deviceName]
 * @property {Pick<LockManager, 'request'>} [locks] - by default navigator.locks, if there is one
 * @property {string} [wasmUrl]
 * @property {() => unknown} [persist] - saves an IndexedDB that is only in memory
 *
 * @typedef {{id: string, prf: ArrayBuffer | Uint8Array}} Passkey
 * @typedef {import('./signals.js').Signal} Signal
 */

/** @template Result @typedef {(device: Device) => Promise<Result>} Task */

export class Engine {
    #options;
    #device;
    #lock;
    #verification;
    /** Ends this engine for good. @type {EncryptionError | undefined} */
    #fatal;
    /** Lasts until a task succeeds. @type {EncryptionError | undefined} */
    #storageError;
    #syncs = new SyncScheduler((task) => this.#run(task));
    #lastStatus = '';

    /** Never rejects: status() reports a failure. @param {Options} options */
    static async open(options) {
        const engine = new Engine(options);
        await loadLibrary(options.wasmUrl).catch(engine.#fail);
        return engine;
    }

    /** @param {Options} options */
    constructor(options) {
        const { storeName, locks = globalThis.navigator?.locks, persist } = options;
        this.#options = options;
        this.#lock = new Lock(storeName, locks, this.#fail);
        /** @type {import('./device.js').Host} */
        const host = {
            ...options,
            request: async (op, fields) => this.#unlessFailed(() => options.request(op, fields)),
            heartbeat: () => this.#lock.heartbeat(),
            onVerification: (events) => events.length && this.#verification.receive(events),
        };
        this.#device = new Device(host, new Database(storeName, Boolean(persist)));
        this.#verification = new Verification({
            ...options,
            send: (user, content) => this.#run((device) => sendVerification(device, user, content)),
            exportSecrets: () =>
                this.#run(
                    async ({ record, secrets }) =>
                        (record.state === 'ready' && secrets?.bundle) || null,
                ),
            unlock: (secrets) => this.#run((device) => account.unlockWithSecrets(device, secrets)),
            markVerified: (user, key) => this.markVerified(user, key),
        });
        panicListeners.add(this.#fail);
    }

    /* ---- The connection ---- */

    /** Call this after each hello. @param {{epoch: unknown, create: boolean}} connection - create: make an identity if there is none */
    connected({ epoch, create }) {
        this.#device.connection = { epoch, create };
        this.#device.reconciled = false;
        this.#device.server.reconnected();
        return this.sync();
    }

    /** Call this on each `keys` push. */
    sync() {
        return this.#syncs.request();
    }

    /** Does not wait for the lock. */
    async status() {
        let failure = this.#fatal ?? this.#storageError;
        /** @type {import('./device.js').DeviceRecord} */
        let record = EMPTY_RECORD;
        try {
            if (!failure) record = (await this.#device.db.get('state', 'device')) ?? record;
        } catch (error) {
            failure = classify(error);
        }
        const passkeys = record.entries.filter((name) => name.startsWith(PASSKEY_PREFIX));
        return {
            state: failure ? 'failed' : record.state,
            reason: failure ? failure.reason : record.reason,
            device: record.id,
            recovery: record.entries.includes(RECOVERY),
            passkeys: passkeys.map((name) => name.slice(PASSKEY_PREFIX.length)),
            ...(isBackupFull(record) && { backupFull: true }),
        };
    }

    /** Waits for earlier calls, and closes the store. */
    async close() {
        await this.#lock.run(async () => this.#close()).catch(() => this.#close());
    }

    /* ---- Secrets and devices ---- */

    /** Returns a key to show to the user before createRecoveryKey() stores anything. */
    async generateRecoveryKey() {
        return this.#unlessFailed(formatRecoveryKey);
    }

    /** Replaces the recovery key, and returns the new one. @param {string} [key] */
    async createRecoveryKey(key = formatRecoveryKey()) {
        const [bytes] = parseRecoveryKey(key);
        await this.#ready((device) => writeEntry(device, RECOVERY, bytes));
        return formatRecoveryKey(bytes);
    }

    /** @param {Passkey} passkey */
    addPasskey({ id, prf }) {
        return this.#ready((device) => writeEntry(device, PASSKEY_PREFIX + id, prfBytes(prf)));
    }

    /** @param {string} id */
    removePasskey(id) {
        return this.#ready((device) => writeEntry(device, PASSKEY_PREFIX + id));
    }

    /** @param {{recoveryKey?: string, passkey?: Passkey}} secret */
    async unlock({ recoveryKey = '', passkey }) {
        const name = passkey ? PASSKEY_PREFIX + passkey.id : RECOVERY;
        const candidates = passkey ? [prfBytes(passkey.prf)] : parseRecoveryKey(recoveryKey);
        await this.#run((device) => account.unlockWithEntry(device, name, candidates));
    }

    devices() {
        return this.#run(account.listDevices);
    }

    /** @param {string} id */
    removeDevice(id) {
        return this.#run((device) => account.removeDevice(device, id));
    }

    /** Replaces the dehydrated device now. sync() does that when it is due. */
    replaceDehydratedDevice() {
        return this.#ready(replaceDehydrated);
    }

    /** Removes this device, erases its keys and closes the engine. It erases them even if all else fails. */
    async logOut() {
        this.#device.connection = undefined; // From here on, no sync registers a new device.
        await this.#run(account.unregister).catch(() => {}); // The end of the login removes it too.
        const erase = async () => {
            this.#close();
            const device = new Device(
                this.#device.host,
                new Database(this.#options.storeName, false),
            );
            await device.wipe().finally(() => device.db.close());
            await device.persist();
        };
        await this.#lock.run(erase).catch(erase).catch(rethrowNamed);
    }

    /**
     * Returns a new recovery key, unless `recovery` is false. `keepHistory` needs an unlocked device.
     * @param {{keepHistory?: boolean, password?: string, recovery?: boolean}} [options]
     */
    async resetIdentity({ recovery = true, ...options } = {}) {
        await this.#run((device) => account.resetIdentity(device, options));
        return recovery ? this.createRecoveryKey() : undefined;
    }

    /* ---- Messages ---- */

    /** Shares the room key ahead of time, such as when the user starts typing. @param {string} c */
    async prepare(c) {
        await this.#ready((device) => ensureShared(device, c));
    }

    /** Call this after the error DEVS. @param {string} c */
    rosterChanged(c) {
        return this.#run((device) => forgetRoster(device, c));
    }

    /** Returns the current roster, for a reaction. @param {string} c */
    roster(c) {
        return this.#ready(async (device) => (await readRoster(device, c)).roster);
    }

    /**
     * @param {string} c
     * @param {{id?: string, k: string, re?: number, th?: number, ment?: string[], target?: string, b: unknown, media?: unknown[]}} message
     *     id: from an earlier attempt that the server refused; target: the id of the edited message
     */
    encrypt(c, { id, k, re, th, ment, target, b, media }) {
        return this.#ready((device) =>
            encryptMessage(device, c, { id, k, re, th, ment, target, b, media }),
        );
    }

    /**
     * Returns a result for each event, and never rejects. Stored keys work offline.
     * @param {string} c
     * @param {import('./decryption.js').Event[]} events
     * @returns {Promise<{id?: string, b?: any, media?: any, target?: any, warning?: string, reason?: string}[]>}
     *     either the decrypted fields or a `reason`
     */
    async decrypt(c, events) {
        try {
            const items = await this.#local(async (device) => {
                // The earlier a device sees the members, the sooner it notices one whom nobody added.
                if (device.reconciled && !(await hasSeenChat(device, c))) {
                    await readRoster(device, c).catch(() => {});
                }
                return decryptEvents(device, c, events);
            });
            return items.map(({ inner, reason, warning }) => {
                if (reason) return { reason };
                const { id, b, media, target } = inner;
                return {
                    id,
                    b,
                    ...(media && { media }),
                    ...(target && { target }),
                    ...(warning && { warning }),
                };
            });
        } catch (/** @type {any} */ { reason }) {
            return events.map(() => ({ reason: reason === 'refused' ? 'offline' : reason }));
        }
    }

    /** @param {string} c @param {Signal} signal */
    encryptSignal(c, signal) {
        return this.#ready((device) => encryptSignal(device, c, signal));
    }

    /** @param {string} c @param {Signal & {u: string}} signal */
    decryptSignal(c, signal) {
        return this.#ready((device) => decryptSignal(device, c, signal));
    }

    /** @param {ArrayBuffer | Uint8Array} bytes */
    async encryptFile(bytes) {
        return this.#unlessFailed(async () => encryptFile(bytes)).catch(rethrowNamed);
    }

    /** @param {ArrayBuffer | Uint8Array} bytes @param {unknown} info */
    async decryptFile(bytes, info) {
        return this.#unlessFailed(() => decryptFile(bytes, info));
    }

    /** @param {string} c @param {string[]} users */
    exportHistory(c, users) {
        return this.#ready((device) => exportHistory(device, c, users));
    }

    /** @param {string} c @param {{u: string, envelope: unknown}} message @param {ArrayBuffer | Uint8Array} bytes */
    importHistory(c, message, bytes) {
        return this.#ready((device) => importHistory(device, c, message, bytes));
    }

    /* ---- Members and identities ---- */

    /** @param {string} c @param {string[]} users */
    signAdd(c, users) {
        return this.#ready((device) => signAdd(device, c, users));
    }

    /** @param {string} c */
    members(c) {
        return this.#ready((device) => describeMembers(device, c));
    }

    /** @param {string} c @param {string[]} users */
    accept(c, users) {
        return this.#ready((device) => acceptMembers(device, c, users));
    }

    /** While offline, this returns what is stored. @param {string} user */
    identity(user) {
        return this.#local(async (device) => {
            await refresh(device, [user]).catch(throwUnlessRemote);
            const identity = (await storedIdentities(device, [user]))(user);
            const { masterKey, verified = false, wasVerified = false, changedAt } = identity;
            const changed = hasChanged(identity);
            return {
                known: Boolean(masterKey),
                verified,
                changed,
                wasVerified,
                changedAt,
                masterKey,
            };
        });
    }

    /** @param {string} user */
    acceptIdentity(user) {
        return this.#run((device) => acceptIdentity(device, user));
    }

    /** Signs an identity whose key was compared in person. @param {string} user @param {string} masterKey */
    markVerified(user, masterKey) {
        return this.#ready((device) => markVerified(device, user, masterKey));
    }

    /** Calls a method of verification.js, which takes the lock only when it needs it. @param {string} method @param {...any} args */
    async verify(method, ...args) {
        return this.#unlessFailed(() => this.#verification.call(method, args));
    }

    /* ---- Running tasks ---- */

    /** @template Result @param {() => Result} action */
    #unlessFailed(action) {
        if (this.#fatal) throw this.#fatal;
        return action();
    }

    /** Runs a task that may use ratchets, so the server must have confirmed this device. @template Result @param {Task<Result>} task */
    #ready(task) {
        return this.#run(async (device) => {
            await requireReady(device);
            return task(device);
        });
    }

    /** Runs a task that also works offline, if the device was ready before. @template Result @param {Task<Result>} task */
    #local(task) {
        return this.#run(async (device) => {
            const { connection, record, reconciled } = device;
            const isCurrent =
                record.state === 'ready' && record.epoch === connection?.epoch && device.hasMachine;
            if (connection && !reconciled && !isCurrent)
                await reconcile(device).catch(throwUnlessRemote);
            if (device.record.state !== 'ready' || !device.hasMachine) throw lockedError();
            return task(device);
        });
    }

    /** @template Result @param {Task<Result>} task @returns {Promise<Result>} */
    async #run(task) {
        const result = this.#unlessFailed(() => this.#lock.run(() => this.#attempt(task)));
        return result.catch(rethrowNamed).finally(() => this.#announceStatus());
    }

    /** @template Result @param {Task<Result>} task @returns {Promise<Result>} */
    async #attempt(task) {
        const device = this.#device;
        try {
            await this.#unlessFailed(() => device.load());
            const result = await task(device).catch(async (error) => {
                if (!isOutdated(error)) throw error;
                await reconcile(device);
                return task(device);
            });
            this.#storageError = undefined;
            return result;
        } catch (error) {
            const named = classify(error);
            if (named.reason === 'crashed') this.#fail(named);
            if (named.reason.startsWith('storage-')) this.#storageError = named;
            if (named !== error || named === this.#storageError) device.unload();
            throw named;
        }
    }

    async #announceStatus() {
        const status = await this.status();
        const text = JSON.stringify(status);
        if (text === this.#lastStatus || status.reason === 'closed') return;
        this.#lastStatus = text;
        this.#options.notify('status', status);
    }

    /** After a panic the library's memory cannot be trusted, so only a new worker helps. @param {unknown} error */
    #fail = (error) => {
        if (this.#fatal) return;
        this.#fatal = classify(error);
        // An unusable room key is the known cause of a panic, so the next engine makes new ones.
        if (this.#fatal.reason === 'crashed') this.#device.db.clear(['outbound']).catch(() => {});
        this.#device.db.close();
        this.#lock.abandon(this.#fatal);
        this.#announceStatus();
    };

    #close() {
        if (!this.#fatal) this.#device.unload();
        this.#fatal = new EncryptionError('closed', 'the encryption engine is closed');
        this.#device.db.close();
        this.#device.secrets = undefined;
        this.#syncs.stop();
        this.#verification.close();
        panicListeners.delete(this.#fail);
    }
}

/** @param {unknown} error @returns {never} */
function rethrowNamed(error) {
    throw classify(error);
}

/** @param {Device} device @param {string} user @param {unknown} content */
async function sendVerification(device, user, content) {
    if (!device.reconciled) await account.requireListed(device);
    const full = await sendMessages(device, VERIFICATION_MESSAGE, [[user, { '*': content }]]);
    if (full.length) throw new EncryptionError('refused', `the key queue of ${user} is full`);
}
