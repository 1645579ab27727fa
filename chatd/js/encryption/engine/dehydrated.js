/* dehydrated.js -- the dehydrated device, whose private keys are stored encrypted on the server.
 *
 * It receives every room key and is never written back, so any device that has the secrets can read
 * its queue again from the start. That covers being logged out, and whatever a real device loses. */

import { backUp } from './backup.js';
import { lockedError, throwUnlessBadInput } from '../platform/errors.js';
import { userId } from '../platform/ids.js';
import { sdk, using, withScratchMachine } from '../platform/library.js';
import { derive, fromBase64 } from '../platform/primitives.js';
import { olmEvents, queuePages, toLibraryJson } from './queue.js';
import { exportRoomKeys, importRoomKeys } from './room_keys.js';
import { batches } from '../platform/tasks.js';

/** @import { Device, Secrets } from './device.js' */
/** @typedef {{device: string, device_data: unknown, retired: boolean, created: number, records: number}} Dehydrated */

const AGE_MAX_MS = 90 * 24 * 3600_000;
const RECORDS_MAX = 5000;
const MESSAGES_MAX = 15_000; // At 2.2 KB each, they fill half of one sender's share of a queue.

/** @param {Secrets['bundle']} bundle */
async function keyOf(bundle) {
    const bytes = await derive(fromBase64(bundle.backup.key), 'parley dehydrated device');
    return sdk.DehydratedDeviceKey.createKeyFromArray(bytes);
}

/** Returns a new dehydrated device, signed by the machine's identity. @param {sdk.OlmMachine} machine @param {Secrets['bundle']} bundle */
export async function createDehydrated(machine, bundle) {
    const key = await keyOf(bundle);
    const created = await using(machine.dehydratedDevices(), (devices) => devices.create());
    const request = await using(created, () => created.keysForUpload('', key));
    const fields = JSON.parse(request.body);
    delete fields.initial_device_display_name;
    return fields;
}

/**
 * Returns undefined if the secrets do not open this device.
 * @param {sdk.OlmMachine} machine
 * @param {Secrets['bundle']} bundle
 * @param {Dehydrated} dehydrated
 */
export async function rehydrate(machine, bundle, { device, device_data: data }) {
    try {
        const [key, id] = [await keyOf(bundle), new sdk.DeviceId(String(device))];
        return await using(machine.dehydratedDevices(), (devices) =>
            devices.rehydrate(key, id, JSON.stringify(data ?? null)),
        );
    } catch (error) {
        throwUnlessBadInput(error);
        return undefined;
    }
}

/**
 * Gives messages to a rehydrated device. Returns how many room keys they held, or undefined if the
 * library rejected them, or if a key came twice: then it keeps the last copy, even a worse one.
 * @param {sdk.RehydratedDevice} reader
 * @param {import('./queue.js').QueuedEvent[]} events
 */
async function receiveBatch(reader, events) {
    const keys = await reader.receiveEvents(toLibraryJson(events)).catch(throwUnlessBadInput);
    if (!keys) return undefined;
    const sessions = new Set(keys.map(({ sessionId }) => sessionId));
    return sessions.size === keys.length ? keys.length : undefined;
}

/**
 * Imports the room keys in the queue from a position on. They go through a scratch machine, because
 * the library would overwrite a stored key even with a worse one.
 *
 * A call of the library costs several times as much as a message, so it gets a page at a time. If it
 * cannot take a page as a whole, the replay starts over with one message at a time.
 * @param {Device} device
 * @param {Dehydrated} dehydrated
 * @param {number} from
 * @param {boolean} [oneByOne]
 * @returns {Promise<{next: number, complete: boolean}>} complete: every message held a room key
 */
async function replay(device, dehydrated, from, oneByOne = false) {
    const bundle = device.secrets?.bundle;
    if (!bundle) throw lockedError();
    const pages = queuePages(device, dehydrated.device, from);
    let { value: page } = await pages.next();
    let next = from;
    for (; page && !olmEvents(page.events).length; { value: page } = await pages.next())
        next = page.next;
    if (!page) return { next, complete: true };

    const result = await withScratchMachine(userId(device.user), async (scratch) =>
        using(await rehydrate(scratch, bundle, dehydrated), async (reader) => {
            let complete = true;
            for (; reader && page; { value: page } = await pages.next()) {
                const events = olmEvents(page.events);
                for (const batch of batches(events, oneByOne ? 1 : events.length)) {
                    const count = await receiveBatch(reader, batch);
                    if (count === undefined && !oneByOne) return undefined;
                    if (count !== batch.length) complete = false;
                }
                next = page.next;
            }
            await importRoomKeys(device, await exportRoomKeys(scratch));
            return { next, complete };
        }),
    );
    return result ?? replay(device, dehydrated, from, true);
}

/** Imports the keys that have reached these dehydrated devices since the last call. @param {Device} device @param {Dehydrated[]} all */
export async function readDehydrated(device, all) {
    const positions = new Map(Object.entries(device.record.dehydrated));
    const read = [];
    for (const dehydrated of all) {
        const from = positions.get(dehydrated.device) ?? 0;
        let result = await replay(device, dehydrated, from);
        // Olm cannot skip more than 2,000 messages of one sender.
        if (from && !result.complete) result = await replay(device, dehydrated, 0);
        read.push([dehydrated.device, result.next]);
    }
    await device.save({ dehydrated: Object.fromEntries(read) });
}

/**
 * Whether the user needs a new dehydrated device. That must happen well before the queue is full,
 * and a record has a message for each device.
 * @param {{dehydrated: Dehydrated[], devices: unknown[], now: number}} mine
 */
export function isReplacementDue({ dehydrated, devices, now }) {
    const current = dehydrated.find(({ retired }) => !retired);
    const recordsMax = Math.min(RECORDS_MAX, MESSAGES_MAX / (devices.length + 1));
    return !current || current.records >= recordsMax || now - current.created > AGE_MAX_MS;
}

/** Publishes a new dehydrated device, which retires the current one. @param {Device} device */
export async function publishDehydrated(device) {
    if (!device.secrets) throw lockedError();
    const { device_id: id, ...keys } = await createDehydrated(
        device.machine,
        device.secrets.bundle,
    );
    await device.request('keys.upload', { device: id, ...keys });
}

/**
 * Removes retired devices, once the backup has their keys or is full. The server calls a device retired
 * only when no chat accepts a message whose key went to it instead of its successor.
 * @param {Device} device
 * @param {Dehydrated[]} all
 */
export async function removeRetired(device, all) {
    const retired = all.filter((dehydrated) => dehydrated.retired);
    if (!retired.length) return;
    await readDehydrated(device, all);
    await backUp(device);
    for (const { device: id } of retired) await device.request('keys.remove', { device: id });
}
