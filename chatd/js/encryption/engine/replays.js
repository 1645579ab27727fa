/* replays.js -- notices a message that the server delivers a second time, at another seq.
 *
 * A message belongs to the seq at which this device first decrypted it. It can be decrypted there
 * any number of times, and nowhere else. */

/** @import { Item } from './decryption.js' */
/** @import { Device } from './device.js' */

const REMEMBERED_MAX = 100_000;
const TRIM_EVERY = 1000;
const ID_PREFIX_LENGTH = 24; // The rest of an id is not stored, because it is the key to reactions.

/** @param {Device} device @param {string} c @param {Item[]} items */
export async function dropReplays(device, c, items) {
    /** @param {Item} item */
    const keyOf = ({ inner }) => `${c} ${inner.u} ${inner.id.slice(0, ID_PREFIX_LENGTH)}`;
    const placed = items.filter(({ event }) => event.s !== undefined);
    if (!placed.length) return;
    placed.sort((a, b) => Number(a.event.s) - Number(b.event.s));
    const seen = await device.db.getMany('seen', placed.map(keyOf));
    /** @type {[string, unknown][]} */
    const added = [];
    for (const item of placed) {
        const key = keyOf(item);
        if (!seen.get(key)) {
            seen.set(key, { s: item.event.s, at: Date.now() });
            added.push([key, seen.get(key)]);
        }
        if (seen.get(key).s !== item.event.s) item.reason = 'replayed';
    }
    await device.db.putMany('seen', added);
    // Counting is slow, so it happens for one message in TRIM_EVERY on average.
    if (Math.random() * TRIM_EVERY < added.length) await device.db.trimSeen(REMEMBERED_MAX);
}
