/* history.js -- shares a chat's earlier room keys with members who joined later.
 *
 * The keys travel as an encrypted file. The file's key is in an envelope: a message under a room key
 * of its own, which only the addressees receive. That key reaches dehydrated devices, so this works
 * for a user who is logged out. The library's own to-device message for key bundles would not. */

import { backUp, restoreAll } from './backup.js';
import { decryptEvents } from './decryption.js';
import { readDehydrated } from './dehydrated.js';
import { encryptFields } from './encryption.js';
import { EncryptionError, throwUnlessBadInput, throwUnlessRemote } from '../platform/errors.js';
import { decryptFile, encryptFile } from './files.js';
import { utf8 } from '../platform/primitives.js';
import { exportRoomKeys, importRoomKeys } from './room_keys.js';
import { chooseRecipients, share } from './sharing.js';
import { catchUp } from './sync.js';

/** @import { Device } from './device.js' */

const KIND = 'history';

/** Returns null if there are no keys. @param {Device} device @param {string} c @param {string[]} users */
export async function exportHistory(device, c, users) {
    await readDehydrated(device, (await catchUp(device)).dehydrated);
    await restoreAll(device, c);
    const keys = await exportRoomKeys(device.machine, c);
    if (!keys.length) return null;
    const { bytes, info } = await encryptFile(utf8(JSON.stringify(keys)));

    const { recipients } = await chooseRecipients(device, c, users);
    const { proof } = await share(device, c, recipients);
    const fields = { k: KIND, b: info };
    const { encrypted } = (await encryptFields(device, c, proof, fields)).body;
    await device.persist();
    return { bytes, envelope: { to: users, encrypted, proof } };
}

/**
 * Returns the number of new keys. Each message still needs its own sender's proof, so the member
 * who shares the keys cannot forge any.
 * @param {Device} device
 * @param {string} c
 * @param {{u: string, envelope: unknown}} message
 * @param {ArrayBuffer | Uint8Array} bytes
 */
export async function importHistory(device, c, { u, envelope }, bytes) {
    const [{ inner, reason }] = await decryptEvents(device, c, [{ u, k: KIND, b: envelope }]);
    if (reason)
        throw new EncryptionError(reason, `cannot decrypt the history from ${u} (${reason})`);
    const json = new TextDecoder().decode(await decryptFile(bytes, inner.b));
    const count = await importKeys(device, c, json);
    if (count) device.host.notify('keys', { c });
    await backUp(device).catch(throwUnlessRemote); // The next sync continues it.
    return count;
}

/** @param {Device} device @param {string} c @param {string} json */
async function importKeys(device, c, json) {
    try {
        const keys = [...JSON.parse(json)].filter((key) => key.room_id === `!${c}`);
        return await importRoomKeys(device, keys);
    } catch (error) {
        throwUnlessBadInput(error);
        throw new EncryptionError('malformed', 'the shared history is not a list of room keys');
    }
}
