import type { Item } from './decryption.js';
import type { Device } from './device.js';
/**
 * Sets the final `reason` of each item that stays without a key, or 'offline' if a place could not
 * be searched.
 * @param {Device} device
 * @param {string} c
 * @param {Item[]} missing
 * @param {(items: Item[]) => Promise<Item[]>} attempt - decrypts, and returns those still missing
 */
export declare function findKeys(device: Device, c: string, missing: Item[], attempt: (items: Item[]) => Promise<Item[]>): Promise<void>;
