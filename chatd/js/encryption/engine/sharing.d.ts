import type { Device } from './device.js';
export type Outbound = {
    session: string;
    proof: string;
    created: number;
    uses: number;
    /**
     * - the roster for which it was shared
     */
    roster: number;
};
export type LastShare = {
    at: number;
    /**
     * - the dehydrated devices that could not be given the key
     */
    missed?: string[];
    /**
     * - messages that the server refused
     */
    unsent?: [string, Record<string, unknown>][];
};
export type Recipients = Map<string, string[]>;
/** Returns the Megolm content. @param {Device} device @param {string} c @param {string} json */
export declare function encryptWithRoomKey({ machine }: Device, c: string, json: string): Promise<any>;
/** Returns the chat's room key, after sharing it if necessary. @param {Device} device @param {string} c @returns {Promise<Outbound>} */
export declare function ensureShared(device: Device, c: string): Promise<Outbound>;
/** Makes the next message in this chat start a new room key. @param {Device} device @param {string} c */
export declare function forgetRoster({ db }: Device, c: string): Promise<void>;
/**
 * Throws unless every member, or every member in `only`, may and can receive a room key.
 * @param {Device} device
 * @param {string} c
 * @param {string[]} [only]
 * @returns {Promise<{roster: number, recipients: Recipients}>}
 */
export declare function chooseRecipients(device: Device, c: string, only?: string[]): Promise<{
    roster: number;
    recipients: Recipients;
}>;
/**
 * Gives a new room key to all signed devices of the recipients, and throws unless it has reached all
 * of their dehydrated devices.
 * @param {Device} device
 * @param {string} c
 * @param {Recipients} recipients
 * @returns {Promise<Omit<Outbound, 'roster'>>}
 */
export declare function share(device: Device, c: string, recipients: Recipients): Promise<Omit<Outbound, 'roster'>>;
