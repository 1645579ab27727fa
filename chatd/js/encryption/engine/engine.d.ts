import { Device } from './device.js';
export type Options = {
    user: string;
    /**
     * - rejects like Session.request
     */
    request: import('./server.js').Request;
    notify: (what: string, detail?: any) => void;
    /**
     * - the start of all database names, and the name of the Web Lock
     */
    storeName: string;
    deviceName?: string;
    /**
     * - by default navigator.locks, if there is one
     */
    locks?: Pick<LockManager, 'request'>;
    wasmUrl?: string;
    /**
     * - saves an IndexedDB that is only in memory
     */
    persist?: () => unknown;
};
export type Passkey = {
    id: string;
    prf: ArrayBuffer | Uint8Array;
};
export type Signal = import('./signals.js').Signal;
export type Task<Result> = (device: Device) => Promise<Result>;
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
export declare class Engine {
    #private;
    /** Never rejects: status() reports a failure. @param {Options} options */
    static open(options: Options): Promise<Engine>;
    /** @param {Options} options */
    constructor(options: Options);
    /** Call this after each hello. @param {{epoch: unknown, create: boolean}} connection - create: make an identity if there is none */
    connected({ epoch, create }: {
        epoch: unknown;
        create: boolean;
    }): any;
    /** Call this on each `keys` push. */
    sync(): any;
    /** Does not wait for the lock. */
    status(): Promise<{
        state: string;
        reason: string;
        device: string;
        recovery: boolean;
        passkeys: string[];
        backupFull: boolean;
    }>;
    /** Waits for earlier calls, and closes the store. */
    close(): Promise<void>;
    /** Returns a key to show to the user before createRecoveryKey() stores anything. */
    generateRecoveryKey(): Promise<string>;
    /** Replaces the recovery key, and returns the new one. @param {string} [key] */
    createRecoveryKey(key?: string): Promise<string>;
    /** @param {Passkey} passkey */
    addPasskey({ id, prf }: Passkey): Promise<void>;
    /** @param {string} id */
    removePasskey(id: string): Promise<void>;
    /** @param {{recoveryKey?: string, passkey?: Passkey}} secret */
    unlock({ recoveryKey, passkey }: {
        recoveryKey?: string;
        passkey?: Passkey;
    }): Promise<void>;
    devices(): Promise<{
        device: string;
        name?: string;
        verified: boolean;
        current: boolean;
    }[]>;
    /** @param {string} id */
    removeDevice(id: string): Promise<void>;
    /** Replaces the dehydrated device now. sync() does that when it is due. */
    replaceDehydratedDevice(): Promise<void>;
    /** Removes this device, erases its keys and closes the engine. It erases them even if all else fails. */
    logOut(): Promise<void>;
    /**
     * Returns a new recovery key, unless `recovery` is false. `keepHistory` needs an unlocked device.
     * @param {{keepHistory?: boolean, password?: string, recovery?: boolean}} [options]
     */
    resetIdentity({ recovery, ...options }?: {
        keepHistory?: boolean;
        password?: string;
        recovery?: boolean;
    }): Promise<string>;
    /** Shares the room key ahead of time, such as when the user starts typing. @param {string} c */
    prepare(c: string): Promise<void>;
    /** Call this after the error DEVS. @param {string} c */
    rosterChanged(c: string): Promise<void>;
    /** Returns the current roster, for a reaction. @param {string} c */
    roster(c: string): Promise<number>;
    /**
     * @param {string} c
     * @param {{id?: string, k: string, re?: number, th?: number, ment?: string[], target?: string, b: unknown, media?: unknown[]}} message
     *     id: from an earlier attempt that the server refused; target: the id of the edited message
     */
    encrypt(c: string, { id, k, re, th, ment, target, b, media }: {
        id?: string;
        k: string;
        re?: number;
        th?: number;
        ment?: string[];
        target?: string;
        b: unknown;
        media?: unknown[];
    }): Promise<{
        id: string;
        body: import("./encryption.js").Body;
        roster: number;
    }>;
    /**
     * Returns a result for each event, and never rejects. Stored keys work offline.
     * @param {string} c
     * @param {import('./decryption.js').Event[]} events
     * @returns {Promise<{id?: string, b?: any, media?: any, target?: any, warning?: string, reason?: string}[]>}
     *     either the decrypted fields or a `reason`
     */
    decrypt(c: string, events: import('./decryption.js').Event[]): Promise<{
        id?: string;
        b?: any;
        media?: any;
        target?: any;
        warning?: string;
        reason?: string;
    }[]>;
    /** @param {string} c @param {Signal} signal */
    encryptSignal(c: string, signal: Signal): Promise<import("./encryption.js").Body>;
    /** @param {string} c @param {Signal & {u: string}} signal */
    decryptSignal(c: string, signal: Signal & {
        u: string;
    }): Promise<any>;
    /** @param {ArrayBuffer | Uint8Array} bytes */
    encryptFile(bytes: ArrayBuffer | Uint8Array): Promise<{
        bytes: Uint8Array<ArrayBufferLike>;
        info: any;
    }>;
    /** @param {ArrayBuffer | Uint8Array} bytes @param {unknown} info */
    decryptFile(bytes: ArrayBuffer | Uint8Array, info: unknown): Promise<Uint8Array<ArrayBufferLike>>;
    /** @param {string} c @param {string[]} users */
    exportHistory(c: string, users: string[]): Promise<{
        bytes: Uint8Array<ArrayBufferLike>;
        envelope: {
            to: string[];
            encrypted: any;
            proof: string;
        };
    }>;
    /** @param {string} c @param {{u: string, envelope: unknown}} message @param {ArrayBuffer | Uint8Array} bytes */
    importHistory(c: string, message: {
        u: string;
        envelope: unknown;
    }, bytes: ArrayBuffer | Uint8Array): Promise<number>;
    /** @param {string} c @param {string[]} users */
    signAdd(c: string, users: string[]): Promise<{
        [k: string]: any;
    }>;
    /** @param {string} c */
    members(c: string): Promise<{
        u: string;
        verified: boolean;
        changed: boolean;
        wasVerified: boolean;
        unaccepted: boolean;
    }[]>;
    /** @param {string} c @param {string[]} users */
    accept(c: string, users: string[]): Promise<void>;
    /** While offline, this returns what is stored. @param {string} user */
    identity(user: string): Promise<{
        known: boolean;
        verified: boolean;
        changed: boolean;
        wasVerified: boolean;
        changedAt: number;
        masterKey: string;
    }>;
    /** @param {string} user */
    acceptIdentity(user: string): Promise<void>;
    /** Signs an identity whose key was compared in person. @param {string} user @param {string} masterKey */
    markVerified(user: string, masterKey: string): Promise<void>;
    /** Calls a method of verification.js, which takes the lock only when it needs it. @param {string} method @param {...any} args */
    verify(method: string, ...args: any[]): Promise<any>;
}
