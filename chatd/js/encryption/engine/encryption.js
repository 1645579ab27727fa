/* encryption.js -- encrypts a message with its chat's room key. */

import { bytesOf, cleanText, randomId } from '../../base/ids.js';
import { EncryptionError } from '../platform/errors.js';
import { encryptWithRoomKey, ensureShared } from './sharing.js';

/** @import { Device } from './device.js' */

/** @typedef {{text: string, encrypted: any, proof: string}} Body */

const BODY_BYTES_MAX = 48 * 1024;

/** What clients without encryption show. */
const PLACEHOLDER = 'Encrypted message';

/**
 * Encrypts with the room key that was shared last.
 * @param {Device} device
 * @param {string} c
 * @param {string} proof
 * @param {{id?: string, k: string}} fields
 * @returns {Promise<{id: string, body: Body}>}
 */
export async function encryptFields(device, c, proof, { id = randomId(32), ...fields }) {
    // The random id comes first, so that two plaintexts never start alike. That matters only if a
    // rolled-back store repeats a message key. The library cannot decrypt a lone surrogate.
    const json = JSON.stringify({ id, ...fields, u: device.user }, (_, value) =>
        typeof value === 'string' ? cleanText(value) : value,
    );
    const body = { text: PLACEHOLDER, encrypted: await encryptWithRoomKey(device, c, json), proof };
    if (bytesOf(body) <= BODY_BYTES_MAX) return { id, body };
    throw new EncryptionError('too-large', 'this message is too long to be sent encrypted');
}

/**
 * Shares the room key if necessary, and encrypts. The server must be given `roster` with the body.
 * @template {{id?: string, k: string}} Fields
 * @param {Device} device
 * @param {string} c
 * @param {Fields} fields
 */
export async function encryptMessage(device, c, fields) {
    const outbound = await ensureShared(device, c);
    await device.db.put('outbound', c, { ...outbound, uses: outbound.uses + 1 });
    const encrypted = await encryptFields(device, c, outbound.proof, fields);
    await device.persist();
    return { ...encrypted, roster: outbound.roster };
}
