import type { Device } from './device.js';
/** Returns null if there are no keys. @param {Device} device @param {string} c @param {string[]} users */
export declare function exportHistory(device: Device, c: string, users: string[]): Promise<{
    bytes: Uint8Array<ArrayBufferLike>;
    envelope: {
        to: string[];
        encrypted: any;
        proof: string;
    };
}>;
/**
 * Returns the number of new keys. Each message still needs its own sender's proof, so the member
 * who shares the keys cannot forge any. At a limit, this keeps what it has imported and throws.
 * @param {Device} device
 * @param {string} c
 * @param {{u: string, envelope: unknown}} message
 * @param {ArrayBuffer | Uint8Array} bytes
 */
export declare function importHistory(device: Device, c: string, { u, envelope }: {
    u: string;
    envelope: unknown;
}, bytes: ArrayBuffer | Uint8Array): Promise<number>;
