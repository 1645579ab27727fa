import type { Device } from './device.js';
import type { Bytes } from '../platform/primitives.js';
/** @import { Device, Secrets } from './device.js' */
/** @import { Bytes } from '../platform/primitives.js' */
export declare const RECOVERY = "recovery";
export declare const PASSKEY_PREFIX = "passkey/";
/** Validates a passkey's PRF output. @param {ArrayBuffer | Uint8Array} prf */
export declare function prfBytes(prf: ArrayBuffer | Uint8Array): Uint8Array<any>;
/**
 * Returns the secrets bundle in an entry.
 * @param {string} user
 * @param {string} name
 * @param {Bytes[]} candidates - the secrets to try
 * @param {unknown} entry
 */
export declare function decryptEntry(user: string, name: string, candidates: Bytes[], entry: unknown): Promise<any>;
/** Sets an entry, or deletes it if there is no `secret`. @param {Device} device @param {string} name @param {Bytes} [secret] */
export declare function writeEntry(device: Device, name: string, secret?: Bytes): Promise<void>;
/**
 * Tells the user if an entry has changed, and this device did not change it.
 * @param {Device} device
 * @param {Record<string, string>} storage - as the server has it now
 */
export declare function announceEntries(device: Device, storage: Record<string, string>): Promise<void>;
