/* sync.js -- what a device does whenever it connects, or its key queue or own keys change. */

import { backUp } from './backup.js';
import { isReplacementDue, publishDehydrated, removeRetired } from './dehydrated.js';
import { receive } from './queue.js';
import { reconcile } from './reconcile.js';

/** @import { Device } from './device.js' */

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
