import { sdk } from '../platform/library.js';
import type { Device, Secrets } from './device.js';
export type Dehydrated = {
    device: string;
    device_data: unknown;
    retired: boolean;
    created: number;
    records: number;
};
/** Returns a new dehydrated device, signed by the machine's identity. @param {sdk.OlmMachine} machine @param {Secrets['bundle']} bundle */
export declare function createDehydrated(machine: sdk.OlmMachine, bundle: Secrets['bundle']): Promise<any>;
/**
 * Returns undefined if the secrets do not open this device.
 * @param {sdk.OlmMachine} machine
 * @param {Secrets['bundle']} bundle
 * @param {Dehydrated} dehydrated
 */
export declare function rehydrate(machine: sdk.OlmMachine, bundle: Secrets['bundle'], { device, device_data: data }: Dehydrated): Promise<sdk.RehydratedDevice>;
/** Imports the keys that have reached these dehydrated devices since the last call. @param {Device} device @param {Dehydrated[]} all */
export declare function readDehydrated(device: Device, all: Dehydrated[]): Promise<void>;
/**
 * Whether the user needs a new dehydrated device. That must happen well before the queue is full,
 * and a record has a message for each device.
 * @param {{dehydrated: Dehydrated[], devices: unknown[], now: number}} mine
 */
export declare function isReplacementDue({ dehydrated, devices, now }: {
    dehydrated: Dehydrated[];
    devices: unknown[];
    now: number;
}): boolean;
/** Publishes a new dehydrated device, which retires the current one. @param {Device} device */
export declare function publishDehydrated(device: Device): Promise<void>;
/**
 * Removes retired devices, once the backup has their keys or is full. The server calls a device retired
 * only when no chat accepts a message whose key went to it instead of its successor.
 * @param {Device} device
 * @param {Dehydrated[]} all
 */
export declare function removeRetired(device: Device, all: Dehydrated[]): Promise<void>;
