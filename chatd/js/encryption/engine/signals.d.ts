import type { Device } from './device.js';
export type Signal = {
    call: number;
    to: string;
    b: any;
};
/** @param {Device} device @param {string} c @param {Signal} signal */
export declare function encryptSignal(device: Device, c: string, { call, to, b }: Signal): Promise<import("./encryption.js").Body>;
/** A call has no place for a warning, so any doubt is an error. @param {Device} device @param {string} c @param {Signal & {u: string}} signal */
export declare function decryptSignal(device: Device, c: string, { u, call, to, b }: Signal & {
    u: string;
}): Promise<any>;
