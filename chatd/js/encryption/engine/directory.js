/* directory.js -- other users' devices and identities: fetches them, pins each identity on first
 * use, and notices when it changes.
 *
 * The pins are kept here and not in the library's store, so that they survive when this device is
 * replaced. */

import { throwUnlessBadInput } from '../platform/errors.js';
import { matrixId, publicKeyOf, userId } from '../platform/ids.js';
import { sdk, using } from '../platform/library.js';
import { requestByUser } from './server.js';

/** @import { Device } from './device.js' */

/**
 * @typedef {object} Identity - all keys are public master keys in base64
 * @property {unknown} [ver]
 * @property {string} [generation] - `ver` counts only while this equals the device's
 * @property {string} [masterKey] - the current key, as validated by the library
 * @property {string} [pinned] - the key that was first seen, or last accepted or verified; empty
 *     after a change that was undone before the user had accepted it
 * @property {string[]} seen - the current key, and every key that was pinned
 * @property {string[]} earlier - former keys, on the server's word
 * @property {boolean} [verified] - we have signed the current key
 * @property {boolean} [wasVerified] - we had signed the pinned key
 * @property {number} [changedAt]
 * @property {boolean} [inactive] - deactivated or erased
 * @property {string[]} dehydrated - the ids of the dehydrated devices; empty if any is invalid
 */

/** @type {Identity} */
const UNKNOWN = { seen: [], earlier: [], dehydrated: [] };
const KEYS_MAX = 100;

/** @param {Identity} identity */
export const hasChanged = ({ masterKey, pinned }) => masterKey !== pinned;

/** Whether a verified identity was replaced, so that nothing may be shared. @param {Identity} identity */
export const isBarred = (identity) => hasChanged(identity) && Boolean(identity.wasVerified);

/**
 * Returns a function that gives the stored identity of any of these users.
 * @param {Device} device
 * @param {string[]} users
 * @returns {Promise<(user: string) => Identity>}
 */
export async function storedIdentities(device, users) {
    const stored = await device.db.getMany('users', users);
    return (user) => stored.get(user) ?? UNKNOWN;
}

/**
 * Brings these users' keys up to date. Returns the users whose keys had changed.
 * @param {Device} device
 * @param {string[]} users
 * @param {{force?: boolean, requestId?: string}} [options] - requestId: of the library's own query
 */
export async function refresh(device, users, { force = false, requestId } = {}) {
    const { generation } = device.record;
    const before = await storedIdentities(device, users);
    const versionOf = (/** @type {Identity} */ { ver = -1, ...identity }) =>
        force || identity.generation !== generation ? -1 : ver;
    const wanted = new Map(users.map((user) => [user, versionOf(before(user))]));
    const answers = await requestByUser(device, 'keys.query', wanted);
    if (!answers.size) return [];

    // If this is interrupted, the library may have keys that were never compared with the pins. So
    // nothing can be shared with these users until they are stored again below.
    await device.db.putMany(
        'users',
        [...answers.keys()].map((user) => [user, { ...before(user), ver: -1, dehydrated: [] }]),
    );
    const rejected = await giveToLibrary(device.machine, [...answers], requestId);
    /** @type {[string, Identity][]} */
    const updated = [];
    for (const [user, answer] of answers) {
        const { off, ver } = answer;
        const current = await withCurrentKey(device, user, before(user));
        const identity = {
            ...current,
            ver,
            generation,
            inactive: off === true,
            earlier: formerKeys(before(user), current, answer.earlier),
            dehydrated: rejected.includes(user) ? [] : await dehydratedOf(device, user, answer),
        };
        updated.push([user, identity]);
    }
    await device.db.putMany('users', updated);
    for (const [user, { masterKey, verified }] of updated) {
        const old = before(user);
        const differs = old.masterKey !== masterKey || old.verified !== verified;
        if (old.masterKey && differs) device.host.notify('identity', { user });
    }
    return [...answers.keys()];
}

/**
 * The server's list counts only for a new contact or together with a change, which the user is shown.
 * Otherwise the server could add its own key at any time, and sign messages with it.
 * @param {Identity} old
 * @param {Identity} current
 * @param {unknown} listed
 */
function formerKeys(old, current, listed) {
    if (old.masterKey && old.masterKey === current.masterKey) return old.earlier;
    const keys = [...old.earlier, ...(Array.isArray(listed) ? listed : []), old.masterKey];
    return [...new Set(keys.filter((key) => typeof key === 'string'))].slice(-KEYS_MAX);
}

/**
 * Returns the users whose keys the library could not parse. They do not affect the others.
 * @param {sdk.OlmMachine} machine
 * @param {[string, any][]} answers
 * @param {string} [requestId]
 * @returns {Promise<string[]>}
 */
async function giveToLibrary(machine, answers, requestId) {
    const byUser = (/** @type {(answer: any) => unknown} */ valueOf) =>
        Object.fromEntries(answers.map(([user, answer]) => [matrixId(user), valueOf(answer)]));
    const response = JSON.stringify({
        device_keys: byUser(({ devices }) => devices ?? {}),
        master_keys: byUser(({ master_key: key }) => publicKeyOf(key) && key),
        self_signing_keys: byUser((answer) => answer.self_signing_key),
        user_signing_keys: byUser((answer) => answer.user_signing_key),
    });
    const id = requestId ?? machine.queryKeysForUsers(answers.map(([user]) => userId(user))).id;
    try {
        await machine.markRequestAsSent(id, sdk.RequestType.KeysQuery, response);
        return [];
    } catch (error) {
        throwUnlessBadInput(error);
        if (answers.length === 1) return [answers[0][0]];
        const rejected = [];
        for (const answer of answers) rejected.push(...(await giveToLibrary(machine, [answer])));
        return rejected;
    }
}

/**
 * @param {Device} device
 * @param {string} user
 * @param {Identity} old
 * @returns {Promise<Identity>}
 */
async function withCurrentKey(device, user, old) {
    return using(await device.machine.getIdentity(userId(user)), async (current) => {
        if (!current) return old;
        const masterKey = /** @type {string} */ (publicKeyOf(JSON.parse(current.masterKey)));
        const verified = current.isVerified();
        // isBarred() takes the place of the library's own barrier, which would also go up for
        // everyone we had verified when we reset our own identity.
        if (current.hasVerificationViolation()) await current.withdrawVerification();
        // The server must not hide a swap by swapping back, or keep a key that nobody accepted.
        const wasTransient = hasChanged(old) && old.masterKey !== masterKey;
        const seen = old.seen.filter((key) => !wasTransient || key !== old.masterKey);
        const pinned = wasTransient && !old.wasVerified ? '' : (old.pinned ?? masterKey);
        return {
            ...old,
            masterKey,
            verified,
            pinned: verified ? masterKey : pinned,
            wasVerified: verified || old.wasVerified,
            changedAt: old.masterKey && old.masterKey !== masterKey ? Date.now() : old.changedAt,
            seen: [...new Set([...seen, masterKey])].slice(-KEYS_MAX),
        };
    });
}

/** @param {Device} device @param {string} user @param {any} answer */
async function dehydratedOf(device, user, { devices }) {
    const ids = Object.keys(devices ?? {}).filter((id) => devices[id]?.dehydrated === true);
    for (const id of ids) if (!(await isSignedDevice(device, user, id))) return [];
    return ids;
}

/** Whether the user's current identity has signed this device. @param {Device} device @param {string} user @param {string} id */
async function isSignedDevice({ machine }, user, id) {
    const found = await machine.getDevice(userId(user), new sdk.DeviceId(id));
    return using(found, (one) => Boolean(one?.isCrossSignedByOwner()));
}

/** Accepts the user's current key in place of the pinned one. @param {Device} device @param {string} user */
export async function acceptIdentity(device, user) {
    const identity = (await storedIdentities(device, [user]))(user);
    if (!hasChanged(identity)) return;
    const accepted = { ...identity, pinned: identity.masterKey, wasVerified: false };
    await device.db.put('users', user, accepted);
    device.host.notify('identity', { user });
}

/**
 * Records that a member vouched for a former key of this user, whom this device met only later.
 * The current key then counts as a change, as if the device had seen it happen.
 * @param {Device} device
 * @param {string} user
 * @param {string} key
 */
export async function pinFormerKey(device, user, key) {
    const identity = (await storedIdentities(device, [user]))(user);
    if (identity.seen.includes(key)) return;
    const change = identity.wasVerified ? {} : { pinned: key, changedAt: Date.now() };
    await device.db.put('users', user, { ...identity, ...change, seen: [key, ...identity.seen] });
    device.host.notify('identity', { user });
}
