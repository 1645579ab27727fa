import type { Item } from './decryption.js';
import type { Device } from './device.js';
/** @param {Device} device @param {string} c @param {Item[]} items */
export declare function dropReplays(device: Device, c: string, items: Item[]): Promise<void>;
