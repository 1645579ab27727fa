/* key_cache.js -- a copy of the room keys in memory, for reading a whole chat, as search does.
 *
 * For each message the library reads its key and its sender's devices from IndexedDB, which in
 * Chromium costs ten times as much as decrypting it. A machine that has its store in memory does
 * not. It lacks the keys that came through the key queue since it was made, so only its successes
 * count. */

import { throwUnlessBadInput } from '../platform/errors.js';
import { roomId, userId } from '../platform/ids.js';
import { sdk, using } from '../platform/library.js';
import { exportRoomKeys, storeExported } from './room_keys.js';

/** @import { Device } from './device.js' */

const BULK_EVENTS = 150; // More than a page of a conversation, so scrolling never waits for a copy.
const KEYS_PER_EVENT = 10; // Copying this many keys costs what one event saves.
const KEYS_MAX = 20_000;

export class KeyCache {
    /** @type {sdk.OlmMachine | undefined} */
    machine;
    #bulkEvents = 0;

    /**
     * Call this before decrypting `count` events. It makes the copy once that would have paid off.
     * @param {Device} device
     * @param {number} count
     */
    async expect(device, count) {
        if (this.machine || count < BULK_EVENTS) return;
        this.#bulkEvents += count;
        const keys = await using(await device.machine.roomKeyCounts(), ({ total }) => total);
        if (keys > Math.min(KEYS_MAX, this.#bulkEvents * KEYS_PER_EVENT)) return;
        const id = new sdk.DeviceId('cache');
        this.machine = await sdk.OlmMachine.initialize(userId(device.user), id);
        await storeExported(this.machine, await exportRoomKeys(device.machine));
    }

    /** Returns undefined if the stored keys must decide. @param {string} json @param {string} c @param {sdk.DecryptionSettings} settings */
    async decrypt(json, c, settings) {
        return this.machine?.decryptRoomEvent(json, roomId(c), settings).catch(throwUnlessBadInput);
    }

    clear() {
        this.machine?.close();
        this.machine = undefined;
        this.#bulkEvents = 0;
    }
}
