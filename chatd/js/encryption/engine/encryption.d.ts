import type { Device } from './device.js';
export type Body = {
    text: string;
    encrypted: any;
    proof: string;
};
/**
 * Encrypts with the room key that was shared last.
 * @param {Device} device
 * @param {string} c
 * @param {string} proof
 * @param {{id?: string, k: string}} fields
 * @returns {Promise<{id: string, body: Body}>}
 */
export declare function encryptFields(device: Device, c: string, proof: string, { id, ...fields }: {
    id?: string;
    k: string;
}): Promise<{
    id: string;
    body: Body;
}>;
/**
 * Shares the room key if necessary, and encrypts. The server must be given `roster` with the body.
 * @template {{id?: string, k: string}} Fields
 * @param {Device} device
 * @param {string} c
 * @param {Fields} fields
 */
export declare function encryptMessage<Fields extends {
    id?: string;
    k: string;
}>(device: Device, c: string, fields: Fields): Promise<{
    id: string;
    body: Body;
    roster: number;
}>;
