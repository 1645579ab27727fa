import type { Device } from './device.js';
import type { Bytes } from '../platform/primitives.js';
/** @import { Device } from './device.js' */
/** @import { Bytes } from '../platform/primitives.js' */
/** Reconciles, and throws unless the server lists this device. @param {Device} device */
export declare function requireListed(device: Device): Promise<import("./reconcile.js").Mine>;
/** Unlocks with an entry of secret storage. @param {Device} device @param {string} name @param {Bytes[]} candidates */
export declare function unlockWithEntry(device: Device, name: string, candidates: Bytes[]): Promise<void>;
/** Unlocks with secrets that a verified device handed over. @param {Device} device @param {unknown} bundle */
export declare function unlockWithSecrets(device: Device, bundle: unknown): Promise<void>;
/** @param {Device} device */
export declare function listDevices(device: Device): Promise<{
    device: string;
    name?: string;
    verified: boolean;
    current: boolean;
}[]>;
/** @param {Device} device @param {string} id */
export declare function removeDevice(device: Device, id: string): Promise<void>;
/** Removes this device from the server, after saving any key that only it has. @param {Device} device */
export declare function unregister(device: Device): Promise<void>;
/**
 * Replaces the identity, and with it secret storage, the key backup and all other devices. The room
 * keys that this device holds go into the new backup.
 * @param {Device} device
 * @param {{keepHistory?: boolean, password?: string}} options
 */
export declare function resetIdentity(device: Device, { keepHistory, password }: {
    keepHistory?: boolean;
    password?: string;
}): Promise<void>;
