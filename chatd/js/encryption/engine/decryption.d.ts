import type { Device } from './device.js';
export type Event = {
    u: string;
    k: string;
    b: any;
    s?: number;
    ts?: number;
    re?: number;
    th?: number;
    ment?: string[];
};
export type Item = {
    event: Event;
    /**
     * - the decrypted fields
     */
    inner?: any;
    /**
     * - why it must not be shown
     */
    reason?: string;
    warning?: string;
};
/** @param {Device} device @param {string} c @param {Event[]} events @returns {Promise<Item[]>} */
export declare function decryptEvents(device: Device, c: string, events: Event[]): Promise<Item[]>;
