/* sync.js -- what a device does whenever it connects, or its key queue or own keys change. */

import { backUp } from './backup.js';
import { isReplacementDue, publishDehydrated, removeRetired } from './dehydrated.js';
import { receive } from './queue.js';
import { reconcile } from './reconcile.js';

/** @import { Device } from './device.js' */

const RETRY_MS = [5000, 15_000, 60_000, 300_000];

/** Reads the key queue, and returns the answer to keys.mine. @param {Device} device */
export async function catchUp(device) {
    const mine = await reconcile(device);
    // A locked device reads its queue too, for the messages of a verification.
    if (mine.counter !== undefined && device.record.state !== 'none') await receive(device);
    return mine;
}

/** @param {Device} device */
export async function sync(device) {
    const mine = await catchUp(device);
    if (device.record.state !== 'ready') return;
    await backUp(device);
    await removeRetired(device, mine.dehydrated);
    if (isReplacementDue(mine)) await replaceDehydrated(device);
}

/** @param {Device} device */
export async function replaceDehydrated(device) {
    await publishDehydrated(device);
    await removeRetired(device, (await reconcile(device)).dehydrated);
}

/** Merges the syncs that wait for the lock, and repeats one that the server has postponed. */
export class SyncScheduler {
    #run;
    /** @type {Promise<void> | undefined} */
    #waiting;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #timer;
    #failures = 0;

    /** @param {(task: (device: Device) => Promise<void>) => Promise<void>} run - takes the lock */
    constructor(run) {
        this.#run = run;
    }

    request() {
        if (this.#waiting) return this.#waiting;
        const leaveQueue = () => {
            if (this.#waiting === result) this.#waiting = undefined;
        };
        const result = this.#run((device) => {
            leaveQueue();
            return sync(device);
        }).finally(leaveQueue);
        result.then(
            () => (this.#failures = 0),
            (error) => this.#retryLater(error),
        );
        return (this.#waiting = result);
    }

    stop() {
        clearTimeout(this.#timer);
    }

    /** A lost connection has no `code`, and the next connection syncs anyway. @param {any} error */
    #retryLater({ reason, code }) {
        if (reason !== 'offline' || !code || this.#failures === RETRY_MS.length) return;
        this.stop();
        this.#timer = setTimeout(() => this.request(), RETRY_MS[this.#failures++]);
    }
}
