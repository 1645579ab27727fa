/* identity.js -- the user's own identity: creates it, adopts its secrets, and signs with it. */

import { randomId } from '../../base/ids.js';
import { createDehydrated, rehydrate } from './dehydrated.js';
import { refresh, storedIdentities } from './directory.js';
import { EncryptionError, throwUnlessBadInput } from '../platform/errors.js';
import { publicKeyOf, userId } from '../platform/ids.js';
import { sdk, using, withScratchMachine } from '../platform/library.js';
import { sendSignatures } from './outgoing.js';
import { BACKUP_VERSION } from './room_keys.js';

/** @import { Device, Secrets } from './device.js' */

/** @param {sdk.OlmMachine} machine @param {unknown} bundle */
const importSecrets = (machine, bundle) =>
    machine.importSecretsBundle(sdk.SecretsBundle.from_json(bundle));

/**
 * Returns the signed public keys of the machine's identity. The library's own upload request lacks
 * the signatures if the secrets were imported.
 * @param {sdk.OlmMachine} machine
 */
async function publicIdentity(machine) {
    const own = /** @type {sdk.OwnUserIdentity} */ (await machine.getIdentity(machine.userId));
    return using(own, () => ({
        master_key: JSON.parse(own.masterKey),
        self_signing_key: JSON.parse(own.selfSigningKey),
        user_signing_key: JSON.parse(own.userSigningKey),
    }));
}

/** @param {sdk.OlmMachine} machine @returns {Promise<Secrets>} */
async function secretsOf(machine) {
    const masterKey = publicKeyOf((await publicIdentity(machine)).master_key);
    const bundle = await using(await machine.exportSecretsBundle(), (one) => one.to_json());
    return /** @type {Secrets} */ ({ masterKey, bundle });
}

/**
 * Returns the secrets for a new identity. They are stored before they are published, and reused
 * until they are adopted, because a request that got no answer may still take effect.
 * @param {Device} device
 * @returns {Promise<Secrets>}
 */
export async function pendingSecrets(device) {
    const stored = await device.db.unwrap(device.record.pending);
    if (stored) return stored;
    const secrets = await withScratchMachine(userId(device.user), async (machine) => {
        await machine.bootstrapCrossSigning(true);
        const backupKey = sdk.BackupDecryptionKey.createRandomKey();
        await machine.saveBackupDecryptionKey(backupKey, BACKUP_VERSION);
        return secretsOf(machine);
    });
    await device.save({ pending: await device.db.wrap(secrets) });
    return secrets;
}

/**
 * Publishes an identity with a new dehydrated device. This device's own machine is not touched, so
 * a refusal or a lost race changes nothing.
 * @param {Device} device
 * @param {Secrets} secrets
 * @param {{if_ver: unknown, old?: string, proof?: string}} fields
 */
export async function publishIdentity(device, { bundle }, fields) {
    const keys = await withScratchMachine(userId(device.user), async (machine) => {
        await importSecrets(machine, bundle);
        const identity = await publicIdentity(machine);
        return { identity, dehydrated: await createDehydrated(machine, bundle) };
    });
    await device.persist();
    await device.request('keys.identity', { device: device.record.id, ...keys, ...fields });
}

/**
 * Returns the secrets in `bundle` if they belong to the published identity.
 * @param {Device} device
 * @param {any} mine - the answer to keys.mine
 * @param {any} bundle
 * @param {{checkBackupKey: boolean}} options - whether it must open a dehydrated device
 */
export async function validateSecrets(device, mine, bundle, { checkBackupKey }) {
    const secrets = await withScratchMachine(userId(device.user), async (machine) => {
        await importSecrets(machine, bundle);
        const found = await secretsOf(machine);
        if (found.masterKey !== publicKeyOf(mine.master_key) || !found.bundle.backup)
            return undefined;
        if (!checkBackupKey) return found;
        for (const dehydrated of mine.dehydrated) {
            if (await using(await rehydrate(machine, found.bundle, dehydrated), Boolean))
                return found;
        }
        return undefined;
    }).catch(throwUnlessBadInput);
    if (secrets) return secrets;
    throw new EncryptionError('bad-secrets', "these keys do not belong to the account's identity");
}

/** Makes these the device's secrets. The record is written last, so a crash repeats this. @param {Device} device @param {Secrets} secrets */
export async function adoptSecrets(device, secrets) {
    await device.machine.disableBackup(); // This marks all room keys as not backed up.
    await device.db.clear(['outbound', 'reached']);
    const wrapped = await device.db.wrap(secrets);
    await device.save({
        secrets: wrapped,
        pending: undefined,
        storage: undefined,
        signedBy: undefined,
        dehydrated: {},
    });
    device.secrets = secrets;
}

/** Whether the library holds the identity's private keys. @param {Device} device */
export async function hasPrivateKeys({ machine }) {
    const status = await machine.crossSigningStatus();
    return status.hasMaster && status.hasSelfSigning && status.hasUserSigning;
}

/** Signs this device. Once the server acknowledges that, all new room keys reach it. @param {Device} device @param {Secrets} secrets */
export async function signThisDevice(device, { bundle, masterKey }) {
    const { machine, user } = device;
    await importSecrets(machine, bundle);
    await device.save({ generation: randomId() }); // Who counts as verified depends on our identity.
    await refresh(device, [user]);
    if (!(await hasPrivateKeys(device))) return; // The server has just reported another identity.
    await using(await machine.getDevice(userId(user), machine.deviceId), async (self) => {
        if (self) await sendSignatures(device, await self.verify());
    });
    await device.save({ signedBy: masterKey });
}

/**
 * Signs another user's identity after a verification.
 * @param {Device} device
 * @param {string} user
 * @param {string} masterKey - the key that was verified
 */
export async function markVerified(device, user, masterKey) {
    await refresh(device, [user]);
    await using(await device.machine.getIdentity(userId(user)), async (identity) => {
        if (!identity || publicKeyOf(JSON.parse(identity.masterKey)) !== masterKey) {
            const message = `the identity of ${user} changed during the verification`;
            throw new EncryptionError('identity-changed', message, { users: [user] });
        }
        await sendSignatures(device, await identity.verify());
    });
    // The verification counts on this device even if the server drops the signature.
    const identity = (await storedIdentities(device, [user]))(user);
    await device.db.put('users', user, { ...identity, pinned: masterKey, wasVerified: true });
}
