import { sdk } from '../platform/library.js';
import type { Device } from './device.js';
export declare class KeyCache {
    #private;
    /** @type {sdk.OlmMachine | undefined} */
    machine: sdk.OlmMachine | undefined;
    /**
     * Call this before decrypting `count` events. It makes the copy once that would have paid off.
     * @param {Device} device
     * @param {number} count
     */
    expect(device: Device, count: number): Promise<void>;
    /** Returns undefined if the stored keys must decide. @param {string} json @param {string} c @param {sdk.DecryptionSettings} settings */
    decrypt(json: string, c: string, settings: sdk.DecryptionSettings): Promise<sdk.DecryptedRoomEvent>;
    clear(): void;
}
