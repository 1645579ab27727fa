import { EncryptionError } from '../platform/errors.js';
import type { Device } from './device.js';
import type { Identity } from './directory.js';
export type Link = {
    u: string;
    by: string;
    proof: string;
};
export type Member = {
    u: string;
    joined?: number;
    by?: string;
    proof?: string;
    chain?: unknown;
};
/**
 * Returns the members, and the roster at which the server listed them.
 * @param {Device} device
 * @param {string} c
 * @returns {Promise<{roster: number, members: Member[]}>}
 */
export declare function readRoster(device: Device, c: string): Promise<{
    roster: number;
    members: Member[];
}>;
/** @param {string} c - a direct chat */
export declare const directMembers: (c: string) => string[];
/** @param {Device} device @param {string} c */
export declare const hasSeenChat: ({ db }: Device, c: string) => Promise<boolean>;
/** Records the user's consent to members without a valid signature. @param {Device} device @param {string} c @param {string[]} users */
export declare function acceptMembers(device: Device, c: string, users: string[]): Promise<void>;
/**
 * Reads the roster and then the members' keys. In that order, any later change of their devices
 * changes the roster too.
 * @param {Device} device
 * @param {string} c
 * @returns {Promise<{roster: number, members: {u: string, identity: Identity, accepted: boolean}[]}>}
 */
export declare function loadMembers(device: Device, c: string): Promise<{
    roster: number;
    members: {
        u: string;
        identity: Identity;
        accepted: boolean;
    }[];
}>;
/** @param {Device} device @param {string} c */
export declare function describeMembers(device: Device, c: string): Promise<{
    u: string;
    verified: boolean;
    changed: boolean;
    wasVerified: boolean;
    unaccepted: boolean;
}[]>;
/** Returns the proofs for chat.add. @param {Device} device @param {string} c @param {string[]} users */
export declare function signAdd(device: Device, c: string, users: string[]): Promise<{
    [k: string]: any;
}>;
/** @param {string[]} users */
export declare function identityChangedError(users: string[]): EncryptionError;
