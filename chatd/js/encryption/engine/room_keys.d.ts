import type { Device } from './device.js';
import type { sdk } from '../platform/library.js';
export type RoomKey = {
    room_id: string;
    session_id: string;
    session_key: string;
};
/** @import { Device } from './device.js' */
/** @import { sdk } from '../platform/library.js' */
/** The library's export format. @typedef {{room_id: string, session_id: string, session_key: string}} RoomKey */
export declare const BACKUP_VERSION = "1";
/**
 * @param {sdk.OlmMachine} machine
 * @param {string} [c] - by default all chats
 * @returns {Promise<RoomKey[]>}
 */
export declare function exportRoomKeys(machine: sdk.OlmMachine, c?: string): Promise<RoomKey[]>;
/**
 * Imports the keys that are new, or that open earlier messages than the stored ones, and
 * returns their number.
 * @param {Device} device
 * @param {RoomKey[]} keys
 * @param {{backedUp?: boolean}} [options]
 */
export declare function importRoomKeys(device: Device, keys: RoomKey[], { backedUp }?: {
    backedUp?: boolean;
}): Promise<number>;
/** @param {sdk.OlmMachine} machine @param {RoomKey[]} keys */
export declare function storeExported(machine: sdk.OlmMachine, keys: RoomKey[]): Promise<sdk.RoomKeyImportResult>;
