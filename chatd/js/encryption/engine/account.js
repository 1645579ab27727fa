/* account.js -- what users do with their keys: unlock a device, list and remove devices, log out,
 * and start over with a new identity. */

import { backUp, restoreAll } from './backup.js';
import { readDehydrated } from './dehydrated.js';
import { refresh } from './directory.js';
import { EncryptionError, lockedError, throwUnlessRemote } from '../platform/errors.js';
import { adoptSecrets, pendingSecrets, publishIdentity, validateSecrets } from './identity.js';
import { identityStatement, sign } from './proofs.js';
import { reconcile, signedDevices } from './reconcile.js';
import { decryptEntry } from './secret_storage.js';
import { catchUp, sync } from './sync.js';

/** @import { Device } from './device.js' */
/** @import { Bytes } from '../platform/primitives.js' */

/** Reconciles, and throws unless the server lists this device. @param {Device} device */
export async function requireListed(device) {
    const mine = await reconcile(device);
    if (device.record.state !== 'none' && mine.counter !== undefined) return mine;
    if (device.record.reason !== 'too-many-devices') throw lockedError();
    throw new EncryptionError('too-many-devices', 'this account has too many devices; remove one');
}

/** Unlocks with an entry of secret storage. @param {Device} device @param {string} name @param {Bytes[]} candidates */
export async function unlockWithEntry(device, name, candidates) {
    const mine = await requireListed(device);
    const bundle = await decryptEntry(device.user, name, candidates, mine.secrets[name]);
    await unlock(device, await validateSecrets(device, mine, bundle, { checkBackupKey: false }));
}

/** Unlocks with secrets that a verified device handed over. @param {Device} device @param {unknown} bundle */
export async function unlockWithSecrets(device, bundle) {
    const mine = await requireListed(device);
    await unlock(device, await validateSecrets(device, mine, bundle, { checkBackupKey: true }));
}

/** @param {Device} device @param {import('./device.js').Secrets} secrets */
async function unlock(device, secrets) {
    if (device.secrets?.masterKey !== secrets.masterKey) await adoptSecrets(device, secrets);
    await reconcile(device);
    if (device.record.state !== 'ready') throw lockedError();
    await backUp(device).catch(throwUnlessRemote); // The next sync continues it.
}

/** @param {Device} device */
export async function listDevices(device) {
    const mine = await reconcile(device);
    if (device.hasMachine) await refresh(device, [device.user]);
    const signed = device.hasMachine ? await signedDevices(device) : [];
    return mine.devices.map((one) => ({
        ...one,
        verified: signed.includes(one.device),
        current: one.device === device.record.id,
    }));
}

/** @param {Device} device @param {string} id */
export async function removeDevice(device, id) {
    await device.request('keys.remove', { device: id });
    await reconcile(device);
}

/** Removes this device from the server, after saving any key that only it has. @param {Device} device */
export async function unregister(device) {
    const { id, state } = device.record;
    if (state === 'ready' && device.hasMachine) await backUp(device).catch(throwUnlessRemote);
    if (id) await device.request('keys.remove', { device: id });
}

/**
 * Replaces the identity, and with it secret storage, the key backup and all other devices. The room
 * keys that this device holds go into the new backup.
 * @param {Device} device
 * @param {{keepHistory?: boolean, password?: string}} options
 */
export async function resetIdentity(device, { keepHistory, password }) {
    if (keepHistory) {
        const { dehydrated } = await catchUp(device);
        if (device.record.state !== 'ready') throw lockedError();
        // In this order, no key is missed if another device retires a dehydrated one meanwhile.
        await readDehydrated(device, dehydrated);
        await restoreAll(device);
    }
    const mine = await requireListed(device);
    const secrets = await pendingSecrets(device);
    const statement = identityStatement(device.user, secrets.masterKey);
    const proof = keepHistory ? await sign(device, statement) : undefined;
    await publishIdentity(device, secrets, { if_ver: mine.ver, old: password, proof });
    await adoptSecrets(device, secrets);
    await sync(device).catch(throwUnlessRemote); // The next sync continues it.
}
