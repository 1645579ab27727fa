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
import { batches } from '../platform/tasks.js';
import { exportRoomKeys, importRoomKeys } from './room_keys.js';
import { chooseRecipients, share } from './sharing.js';
import { catchUp } from './sync.js';

/** @import { Device } from './device.js' */

const KIND = 'history';
// Imported keys go into the key backup, which holds 1,000,000. Other users must not be able to fill it.
const CHAT_KEYS_MAX = 50_000;
const TOTAL_KEYS_MAX = 200_000;
const BATCH = 200; // The limits are checked between batches, since only new keys count.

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
 * who shares the keys cannot forge any. At a limit, this keeps what it has imported and throws.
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
    const { count, complete } = await importKeys(device, c, json);
    if (count) device.host.notify('keys', { c });
    await backUp(device).catch(throwUnlessRemote); // The next sync continues it.
    if (!complete) {
        throw new EncryptionError(
            'history-limit',
            `the history from ${u} was not imported in full: a device takes ${CHAT_KEYS_MAX} shared keys per chat, and ${TOTAL_KEYS_MAX} in all`,
        );
    }
    return count;
}

/** @param {Device} device @param {string} c @param {string} json */
async function importKeys(device, c, json) {
    try {
        const keys = [...JSON.parse(json)].filter((key) => key.room_id === `!${c}`);
        return await importWithinLimits(device, c, keys);
    } catch (error) {
        throwUnlessBadInput(error);
        throw new EncryptionError('malformed', 'the shared history is not a list of room keys');
    }
}

/** @param {Device} device @param {string} c @param {import('./room_keys.js').RoomKey[]} keys */
async function importWithinLimits(device, c, keys) {
    const { db } = device;
    const inChat = (await db.get('state', `imported ${c}`)) ?? 0;
    const total = (await db.get('state', 'imported')) ?? 0;
    const allowed = Math.min(CHAT_KEYS_MAX - inChat, TOTAL_KEYS_MAX - total);
    let count = 0;
    for (const batch of batches(keys, BATCH)) {
        if (count >= allowed) return { count, complete: false };
        const added = await importRoomKeys(device, batch);
        if (!added) continue;
        count += added;
        await db.putMany('state', [
            [`imported ${c}`, inChat + count],
            ['imported', total + count],
        ]);
    }
    return { count, complete: true };
}
