import type { Device } from './device.js';
/** Reads the key queue, and returns the answer to keys.mine. @param {Device} device */
export declare function catchUp(device: Device): Promise<import("./reconcile.js").Mine>;
/** @param {Device} device */
export declare function sync(device: Device): Promise<void>;
/** @param {Device} device */
export declare function replaceDehydrated(device: Device): Promise<void>;
/** Merges the syncs that wait for the lock, and repeats one that the server has postponed. */
export declare class SyncScheduler {
    #private;
    /** @param {(task: (device: Device) => Promise<void>) => Promise<void>} run - takes the lock */
    constructor(run: (task: (device: Device) => Promise<void>) => Promise<void>);
    request(): any;
    stop(): void;
}
