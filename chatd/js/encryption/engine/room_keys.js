/* room_keys.js -- moves room keys into and out of the library's store. */

import { chatOf, roomId } from '../platform/ids.js';
import { fromBase64, toBase64 } from '../platform/primitives.js';
import { batches } from '../platform/tasks.js';

/** @import { Device } from './device.js' */
/** @import { sdk } from '../platform/library.js' */

/** The library's export format. @typedef {{room_id: string, session_id: string, session_key: string}} RoomKey */

export const BACKUP_VERSION = '1';
const IMPORT_BATCH = 200;
const PUBLIC_KEY_OFFSET = 133; // After the version, the index and the ratchet.

/**
 * @param {sdk.OlmMachine} machine
 * @param {string} [c] - by default all chats
 * @returns {Promise<RoomKey[]>}
 */
export async function exportRoomKeys(machine, c) {
    const json = await machine.exportRoomKeys((session) => {
        const wanted = !c || chatOf(session.roomId.toString()) === c;
        session.free();
        return wanted;
    });
    return JSON.parse(json);
}

/**
 * A session's id is its public key, with which an exported key ends. The library files an imported
 * key under any id that it is given. Without this check, a server that swaps two entries of the key
 * backup could have one member's messages accepted under another member's proof.
 * @param {RoomKey} key
 */
function matchesItsId(key) {
    try {
        return toBase64(fromBase64(key.session_key).subarray(PUBLIC_KEY_OFFSET)) === key.session_id;
    } catch {
        return false;
    }
}

/**
 * Imports the keys that are new, or that open earlier messages than the stored ones, and
 * returns their number.
 * @param {Device} device
 * @param {RoomKey[]} keys
 * @param {{backedUp?: boolean}} [options]
 */
export async function importRoomKeys(device, keys, { backedUp = false } = {}) {
    const store = backedUp ? storeBackedUp : storeExported;
    let count = 0;
    for (const batch of batches(keys.filter(matchesItsId), IMPORT_BATCH)) {
        device.host.heartbeat();
        count += (await store(device.machine, batch)).importedCount;
        if (device.keyCache.machine) await storeExported(device.keyCache.machine, batch);
    }
    return count;
}

/** @param {sdk.OlmMachine} machine @param {RoomKey[]} keys */
export function storeExported(machine, keys) {
    return machine.importExportedRoomKeys(JSON.stringify(keys), () => {});
}

/** @param {sdk.OlmMachine} machine @param {RoomKey[]} keys */
function storeBackedUp(machine, keys) {
    const byRoom = new Map(
        keys.map((key) => [roomId(chatOf(key.room_id)), new Map([[key.session_id, key]])]),
    );
    return machine.importBackedUpRoomKeys(byRoom, () => {}, BACKUP_VERSION);
}
