import type { Device, Secrets } from './device.js';
/**
 * Returns the secrets for a new identity. They are stored before they are published, and reused
 * until they are adopted, because a request that got no answer may still take effect.
 * @param {Device} device
 * @returns {Promise<Secrets>}
 */
export declare function pendingSecrets(device: Device): Promise<Secrets>;
/**
 * Publishes an identity with a new dehydrated device. This device's own machine is not touched, so
 * a refusal or a lost race changes nothing.
 * @param {Device} device
 * @param {Secrets} secrets
 * @param {{if_ver: unknown, old?: string}} fields
 */
export declare function publishIdentity(device: Device, { bundle }: Secrets, fields: {
    if_ver: unknown;
    old?: string;
}): Promise<void>;
/**
 * Returns the secrets in `bundle` if they belong to the published identity.
 * @param {Device} device
 * @param {any} mine - the answer to keys.mine
 * @param {any} bundle
 * @param {{checkBackupKey: boolean}} options - whether it must open a dehydrated device
 */
export declare function validateSecrets(device: Device, mine: any, bundle: any, { checkBackupKey }: {
    checkBackupKey: boolean;
}): Promise<Secrets>;
/** Makes these the device's secrets. The record is written last, so a crash repeats this. @param {Device} device @param {Secrets} secrets */
export declare function adoptSecrets(device: Device, secrets: Secrets): Promise<void>;
/** Whether the library holds the identity's private keys. @param {Device} device */
export declare function hasPrivateKeys({ machine }: Device): Promise<boolean>;
/** Signs this device. Once the server acknowledges that, all new room keys reach it. @param {Device} device @param {Secrets} secrets */
export declare function signThisDevice(device: Device, { bundle, masterKey }: Secrets): Promise<void>;
/**
 * Signs another user's identity after a verification.
 * @param {Device} device
 * @param {string} user
 * @param {string} masterKey - the key that was verified
 */
export declare function markVerified(device: Device, user: string, masterKey: string): Promise<void>;
