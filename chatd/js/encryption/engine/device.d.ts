import { KeyCache } from './key_cache.js';
import { sdk } from '../platform/library.js';
import { Server } from './server.js';
import type { Database } from '../platform/database.js';
export type Secrets = {
    /**
     * - the public master key
     */
    masterKey: string;
    /**
     * - the library's SecretsBundle
     */
    bundle: {
        cross_signing: object;
        backup: {
            key: string;
        };
    };
};
export type DeviceRecord = {
    state: 'none' | 'locked' | 'ready';
    /**
     * - why it is locked
     */
    reason?: string;
    /**
     * - the user has had an identity, even if a restore has lost it
     */
    sawIdentity?: boolean;
    /**
     * - the names in secret storage
     */
    entries: string[];
    /**
     * - secret storage, as last seen while ready
     */
    storage?: Record<string, string | undefined>;
    /**
     * - a change of it that may have had no answer
     */
    writing?: {
        name: string;
        entry?: string;
    };
    /**
     * - wrapped
     */
    secrets?: string;
    /**
     * - wrapped secrets of an identity that the server may have accepted
     */
    pending?: string;
    epoch?: unknown;
    id?: string;
    /**
     * - wrapped
     */
    storeKey?: string;
    /**
     * - the device's public key, to notice that the library's store is lost
     */
    ed25519?: string;
    counter: number;
    /**
     * - the server has refused a counter
     */
    copied?: boolean;
    /**
     * - the server has known this id
     */
    listed?: boolean;
    /**
     * - the master key under which the server acknowledged its signature
     */
    signedBy?: string;
    /**
     * - in the key queue
     */
    position: number;
    /**
     * - how far each dehydrated device's queue was read
     */
    dehydrated: Record<string, number>;
    /**
     * - the key backup has refused keys
     */
    backupFull?: {
        masterKey?: string;
        at: number;
    };
    /**
     * - changes whenever all users' keys must be fetched again
     */
    generation?: string;
    /**
     * - of the user's own keys, when `siblings` was computed
     */
    ver?: unknown;
    /**
     * - the user's signed devices
     */
    siblings?: string[];
};
export type Host = {
    user: string;
    storeName: string;
    deviceName?: string;
    request: import('./server.js').Request;
    notify: (what: string, detail?: any) => void;
    persist?: () => unknown;
    heartbeat: () => void;
    onVerification: (events: any[]) => void;
};
/** @import { Database } from '../platform/database.js' */
/**
 * @typedef {object} Secrets
 * @property {string} masterKey - the public master key
 * @property {{cross_signing: object, backup: {key: string}}} bundle - the library's SecretsBundle
 *
 * @typedef {object} DeviceRecord
 * @property {'none' | 'locked' | 'ready'} state
 * @property {string} [reason] - why it is locked
 * @property {boolean} [sawIdentity] - the user has had an identity, even if a restore has lost it
 * @property {string[]} entries - the names in secret storage
 * @property {Record<string, string | undefined>} [storage] - secret storage, as last seen while ready
 * @property {{name: string, entry?: string}} [writing] - a change of it that may have had no answer
 * @property {string} [secrets] - wrapped
 * @property {string} [pending] - wrapped secrets of an identity that the server may have accepted
 * @property {unknown} [epoch]
 * @property {string} [id]
 * @property {string} [storeKey] - wrapped
 * @property {string} [ed25519] - the device's public key, to notice that the library's store is lost
 * @property {number} counter
 * @property {boolean} [copied] - the server has refused a counter
 * @property {boolean} [listed] - the server has known this id
 * @property {string} [signedBy] - the master key under which the server acknowledged its signature
 * @property {number} position - in the key queue
 * @property {Record<string, number>} dehydrated - how far each dehydrated device's queue was read
 * @property {{masterKey?: string, at: number}} [backupFull] - the key backup has refused keys
 * @property {string} [generation] - changes whenever all users' keys must be fetched again
 * @property {unknown} [ver] - of the user's own keys, when `siblings` was computed
 * @property {string[]} [siblings] - the user's signed devices
 *
 * @typedef {object} Host
 * @property {string} user
 * @property {string} storeName
 * @property {string} [deviceName]
 * @property {import('./server.js').Request} request
 * @property {(what: string, detail?: any) => void} notify
 * @property {() => unknown} [persist]
 * @property {() => void} heartbeat
 * @property {(events: any[]) => void} onVerification
 */
/** @type {DeviceRecord} */
export declare const EMPTY_RECORD: DeviceRecord;
export declare class Device {
    #private;
    host: Host;
    user: string;
    db: Database;
    server: Server;
    record: DeviceRecord;
    /** @type {Secrets | undefined} */
    secrets: Secrets | undefined;
    /** From the latest hello. @type {{epoch: unknown, create: boolean} | undefined} */
    connection: {
        epoch: unknown;
        create: boolean;
    } | undefined;
    /** Whether the record was compared with the server's on this connection. */
    reconciled: boolean;
    /** The master key that signed for each room key (proofs.js). @type {Map<string, string>} */
    signers: Map<string, string>;
    keyCache: KeyCache;
    /** @param {Host} host @param {Database} db */
    constructor(host: Host, db: Database);
    get hasMachine(): boolean;
    get machine(): sdk.OlmMachine;
    /** Reads everything again if another engine held the lock last: the machine caches ratchets. */
    load(): Promise<void>;
    /** Forgets what is in memory, which after a failure may be ahead of what is stored. */
    unload(): void;
    /** @param {Partial<DeviceRecord>} changes */
    save(changes: Partial<DeviceRecord>): Promise<void>;
    /**
     * Becomes a new device that keeps the secrets and room keys, but no ratchet. The record is
     * written last, so a crash leaves the old device whole.
     */
    replace(): Promise<void>;
    /** Erases all secrets, keys and records. */
    wipe(): Promise<void>;
    /** Stores and returns the counter for a request that uses up ratchets or one-time keys. */
    nextCounter(): Promise<number>;
    /** Saves a bot's store. It must be on disk before the server learns of its contents. */
    persist(): Promise<void>;
    /** @param {string} op @param {object} fields */
    request(op: string, fields: object): Promise<any>;
}
