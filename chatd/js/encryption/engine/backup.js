/* backup.js -- the key backup: all of a user's room keys, encrypted to the backup key.
 *
 * The public half of that key comes from the user's secrets and never from the server, so the
 * server can neither redirect the backup nor add to it. */

import { bytesOf } from '../../base/ids.js';
import { lockedError, throwUnlessBadInput } from '../platform/errors.js';
import { chatOf } from '../platform/ids.js';
import { sdk, using } from '../platform/library.js';
import { BACKUP_VERSION, importRoomKeys } from './room_keys.js';
import { offlineError, REQUEST_BYTES_MAX } from './server.js';
import { batches, inParallel } from '../platform/tasks.js';

/** @import { Device } from './device.js' */

const PARALLEL_LOOKUPS = 8;
const PAGES_MAX = 100_000;
const RETRY_FULL_MS = 3600_000; // Refused uploads count against the user's daily quota too.

/** @param {Device} device */
function backupKeyOf({ secrets }) {
    if (!secrets) throw lockedError();
    return sdk.BackupDecryptionKey.fromBase64(secrets.bundle.backup.key);
}

/** Whether the current identity's backup has refused keys. @param {Device['record']} record */
export const isBackupFull = ({ backupFull, signedBy }) =>
    backupFull !== undefined && backupFull.masterKey === signedBy;

/**
 * Uploads every room key that the backup does not have yet. A full backup is not an error, because
 * the dehydrated device must still be replaced, or the user would stop getting new keys.
 * @param {Device} device
 */
export async function backUp(device) {
    const { backupFull, signedBy: masterKey } = device.record;
    if (
        isBackupFull(device.record) &&
        Math.abs(Date.now() - Number(backupFull?.at)) < RETRY_FULL_MS
    )
        return;
    try {
        await uploadKeys(device);
        if (backupFull) await device.save({ backupFull: undefined });
    } catch (/** @type {any} */ error) {
        if (error.t !== 'QUOTA') throw error;
        await device.save({ backupFull: { masterKey, at: Date.now() } });
    }
}

/** @param {Device} device */
async function uploadKeys(device) {
    const { machine, secrets } = device;
    const publicKey = await using(
        backupKeyOf(device),
        (key) => key.megolmV1PublicKey.publicKeyBase64,
    );
    await machine.enableBackupV1(publicKey, BACKUP_VERSION);
    for (let request; (request = await machine.backupRoomKeys());) {
        const keys = Object.entries(JSON.parse(request.body).rooms).flatMap(
            ([room, { sessions }]) =>
                Object.entries(sessions).map(([session, key]) => ({
                    c: chatOf(room),
                    session,
                    first_message_index: key.first_message_index,
                    session_data: key.session_data,
                })),
        );
        for (const batch of batches(keys, REQUEST_BYTES_MAX, bytesOf)) {
            await device.request('keys.backup', { master_key: secrets?.masterKey, keys: batch });
        }
        await machine.markRequestAsSent(request.id, request.type, '{"count":0,"etag":""}');
    }
}

/** Imports entries of the backup, and skips those that do not decrypt. @param {Device} device @param {any[]} entries */
async function importEntries(device, entries) {
    const keys = await using(backupKeyOf(device), (backupKey) =>
        entries.flatMap((entry) => {
            try {
                const { ephemeral, mac, ciphertext } = entry.session_data;
                const fields = [ephemeral, mac, ciphertext].map(String);
                const key = JSON.parse(backupKey.decryptV1(fields[0], fields[1], fields[2]));
                return { ...key, room_id: `!${entry.c}`, session_id: entry.session };
            } catch (error) {
                throwUnlessBadInput(error);
                return [];
            }
        }),
    );
    await importRoomKeys(device, keys, { backedUp: true });
}

/** Fetches the keys of these sessions. @param {Device} device @param {string} c @param {string[]} sessions */
export async function restoreSessions(device, c, sessions) {
    /** @type {unknown[]} */
    const entries = [];
    await inParallel(sessions, PARALLEL_LOOKUPS, async (session) => {
        const { keys } = await device.request('keys.restore', { c, session });
        entries.push(...keys.slice(0, 1));
    });
    await importEntries(device, entries);
}

/** Fetches all keys of one chat, or of all chats. @param {Device} device @param {string} [c] */
export async function restoreAll(device, c) {
    let from;
    for (let pages = 0; pages < PAGES_MAX; pages++) {
        const { keys, next } = await device.request('keys.restore', { c, from });
        await importEntries(device, keys);
        if (next === undefined) return;
        if (next === from) break;
        from = next;
    }
    throw offlineError('keys.restore', 'the key backup does not end');
}
