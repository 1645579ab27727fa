import type { Device, DeviceRecord } from './device.js';
export type Mine = {
    ver: unknown;
    master_key?: object;
    /**
     * - when the identity was created
     */
    since?: number;
    /**
     * - when the account was last reactivated
     */
    activated?: number;
    now: number;
    /**
     * - whether the user is in an encrypted chat
     */
    chats?: boolean;
    /**
     * - nothing can unlock the identity
     */
    abandoned?: boolean;
    /**
     * - absent if this device is not listed
     */
    counter?: number;
    /**
     * - it is not listed, and a restore is not the reason
     */
    removed?: boolean;
    /**
     * - it is not listed, but nobody removed it on purpose
     */
    expired?: boolean;
    secrets: Record<string, string>;
    devices: {
        device: string;
        name?: string;
    }[];
    dehydrated: import('./dehydrated.js').Dehydrated[];
};
export type Outcome = Pick<DeviceRecord, 'state' | 'reason'>;
/** Returns the last answer to keys.mine. @param {Device} device @returns {Promise<Mine>} */
export declare function reconcile(device: Device): Promise<Mine>;
/** Reconciles once per connection, and throws unless the device is ready. @param {Device} device */
export declare function requireReady(device: Device): Promise<void>;
/** Returns the ids of the user's signed devices, except dehydrated ones. @param {Device} device */
export declare function signedDevices({ machine, user }: Device): Promise<string[]>;
