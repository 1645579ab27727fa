import type { Device } from './device.js';
export type Identity = {
    ver?: unknown;
    /**
     * - `ver` counts only while this equals the device's
     */
    generation?: string;
    /**
     * - the current key, as validated by the library
     */
    masterKey?: string;
    /**
     * - the key that was first seen, or last accepted or verified; empty
     * after a change that was undone before the user had accepted it
     */
    pinned?: string;
    /**
     * - the current key, and every key that was pinned
     */
    seen: string[];
    /**
     * - former keys, on the server's word
     */
    earlier: string[];
    /**
     * - we have signed the current key
     */
    verified?: boolean;
    /**
     * - we had signed the pinned key
     */
    wasVerified?: boolean;
    changedAt?: number;
    /**
     * - deactivated or erased
     */
    inactive?: boolean;
    /**
     * - the ids of the dehydrated devices; empty if any is invalid
     */
    dehydrated: string[];
};
/** @param {Identity} identity */
export declare const hasChanged: ({ masterKey, pinned }: Identity) => boolean;
/** Whether a verified identity was replaced, so that nothing may be shared. @param {Identity} identity */
export declare const isBarred: (identity: Identity) => boolean;
/**
 * Returns a function that gives the stored identity of any of these users.
 * @param {Device} device
 * @param {string[]} users
 * @returns {Promise<(user: string) => Identity>}
 */
export declare function storedIdentities(device: Device, users: string[]): Promise<(user: string) => Identity>;
/**
 * Brings these users' keys up to date. Returns the users whose keys had changed.
 * @param {Device} device
 * @param {string[]} users
 * @param {{force?: boolean, requestId?: string}} [options] - requestId: of the library's own query
 */
export declare function refresh(device: Device, users: string[], { force, requestId }?: {
    force?: boolean;
    requestId?: string;
}): Promise<string[]>;
/** Accepts the user's current key in place of the pinned one. @param {Device} device @param {string} user */
export declare function acceptIdentity(device: Device, user: string): Promise<void>;
/**
 * Records that a member vouched for a former key of this user, whom this device met only later.
 * The current key then counts as a change, as if the device had seen it happen.
 * @param {Device} device
 * @param {string} user
 * @param {string} key
 */
export declare function pinFormerKey(device: Device, user: string, key: string): Promise<void>;
