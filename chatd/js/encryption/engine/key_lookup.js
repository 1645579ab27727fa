/* key_lookup.js -- looks for missing room keys in the key queue, the key backup and the dehydrated
 * device. Keys are stored before their messages, so a key that is in none of them will never come. */

import { backUp, restoreSessions } from './backup.js';
import { readDehydrated } from './dehydrated.js';
import { storedIdentities } from './directory.js';
import { isOutdated, lockedError, throwUnlessRemote } from '../platform/errors.js';
import { readRoster } from './membership.js';
import { catchUp } from './sync.js';

/** @import { Item } from './decryption.js' */
/** @import { Device } from './device.js' */
/** @import { Mine } from './reconcile.js' */

/** After a change of a user's keys, chats accept the old roster until the fence has reached them. */
const FENCE_MS = 60_000;

/**
 * Sets the final `reason` of each item that stays without a key, or 'offline' if a place could not
 * be searched.
 * @param {Device} device
 * @param {string} c
 * @param {Item[]} missing
 * @param {(items: Item[]) => Promise<Item[]>} attempt - decrypts, and returns those still missing
 */
export async function findKeys(device, c, missing, attempt) {
    const fromBackup = async () => {
        const sessions = new Set(missing.map(({ event }) => event.b.encrypted.session_id));
        await restoreSessions(device, c, [...sessions]);
        missing = await attempt(missing);
    };
    try {
        const mine = await catchUp(device);
        if (device.record.state !== 'ready') throw lockedError();
        missing = await attempt(missing);
        if (missing.length) await fromBackup();
        if (missing.length) {
            // If another device has moved a retired device's keys to the backup since keys.mine, this
            // fails with NODEVICE, and the engine starts over.
            await readDehydrated(device, mine.dehydrated);
            missing = await attempt(missing);
        }
        await backUp(device).catch(throwUnlessRemote); // The next sync continues it.
        if (missing.length) await explain(device, c, missing, mine);
    } catch (error) {
        if (isOutdated(error)) throw error;
        throwUnlessRemote(error);
        for (const item of missing) item.reason = 'offline';
    }
}

/** @param {Device} device @param {string} c @param {Item[]} items @param {Mine} mine */
async function explain(device, c, items, { since = Infinity, activated = 0 }) {
    const { user } = device;
    const roster = await readRoster(device, c).catch((error) => {
        if (error.reason !== 'refused' && error.reason !== 'not-encrypted') throw error;
        return null;
    });
    const joined = roster?.members.find(({ u }) => u === user)?.joined ?? 0;
    const hadOtherIdentity = (await storedIdentities(device, [user]))(user).earlier.length > 0;
    for (const item of items) {
        // An edit in a folded page has only the seq of its message.
        const { re, s = re ?? Infinity, ts = 0 } = item.event;
        if (s < joined) item.reason = 'before-join';
        else if (hadOtherIdentity && ts < since + FENCE_MS) item.reason = 'earlier-identity';
        else if (activated && ts < activated + FENCE_MS) item.reason = 'deactivated';
    }
}
