/* sharing.js -- keys first: gives a chat's room key to every member before anything is encrypted
 * with it, and rotates that key.
 *
 * Every share starts a new room key, and a chat's `outbound` record is written only after it. So a
 * key whose recipients are uncertain, as after a crash, is never used.
 *
 * A key serves only one roster. The library would keep it unless one of its own recipients has gone.
 * But a user who joined and left in between may have received it with the chat's history. */

import { isBarred, refresh } from './directory.js';
import { EncryptionError, usersError } from '../platform/errors.js';
import { roomId, userId } from '../platform/ids.js';
import { sdk } from '../platform/library.js';
import { identityChangedError, loadMembers } from './membership.js';
import {
    OLM_MESSAGE,
    olmMessagesOf,
    sendMessages,
    sendToDevices,
    startOlmSessions,
} from './outgoing.js';
import { sessionStatement, sign } from './proofs.js';

/** @import { Device } from './device.js' */

/**
 * @typedef {object} Outbound - a room key that has reached all of its recipients
 * @property {string} session
 * @property {string} proof
 * @property {number} created
 * @property {number} uses
 * @property {number} roster - the roster for which it was shared
 *
 * @typedef {object} LastShare - devices are written as "user id"
 * @property {number} at
 * @property {string[]} [missed] - the dehydrated devices that could not be given the key
 * @property {[string, Record<string, unknown>][]} [unsent] - messages that the server refused
 *
 * @typedef {Map<string, string[]>} Recipients - the ids of each user's dehydrated devices
 */

const USES_MAX = 100;
const AGE_MAX_MS = 7 * 24 * 3600_000;
const ATTEMPTS_MAX = 3;
const RETRY_UNREACHED_MS = 15_000;
const EVENT_TYPE = 'parley.event';

/** The library panics if it encrypts with an expired key, so its own limits are out of reach. */
function librarySettings() {
    const settings = new sdk.EncryptionSettings();
    settings.sharingStrategy = sdk.CollectStrategy.identityBasedStrategy();
    settings.rotationPeriodMessages = 10_000n;
    settings.rotationPeriod = BigInt(AGE_MAX_MS) * 1000n * 100n; // In microseconds.
    return settings;
}

/** The library also counts a key from the future as expired. @param {Outbound} outbound */
function isUsable({ uses, created }) {
    const age = Date.now() - created;
    return uses < USES_MAX && age >= 0 && age < AGE_MAX_MS;
}

/** @param {string[]} users */
const noDeviceError = (users) => usersError('no-device', 'cannot deliver the key to', users);

/** Returns the Megolm content. @param {Device} device @param {string} c @param {string} json */
export async function encryptWithRoomKey({ machine }, c, json) {
    return JSON.parse(await machine.encryptRoomEvent(roomId(c), EVENT_TYPE, json));
}

/** Returns the chat's room key, after sharing it if necessary. @param {Device} device @param {string} c @returns {Promise<Outbound>} */
export async function ensureShared(device, c) {
    /** @type {Outbound | undefined} */
    const stored = await device.db.get('outbound', c);
    if (stored && isUsable(stored)) return stored;

    for (let attempt = 1; ; attempt++) {
        try {
            const { roster, recipients } = await chooseRecipients(device, c);
            const outbound = { ...(await share(device, c, recipients)), roster };
            await device.db.put('outbound', c, outbound);
            return outbound;
        } catch (/** @type {any} */ error) {
            if (error.reason !== 'no-device' || attempt === ATTEMPTS_MAX) throw error;
            // The member may have replaced that device just now.
            if (!(await refresh(device, error.users)).length) throw error;
        }
    }
}

/** Makes the next message in this chat start a new room key. @param {Device} device @param {string} c */
export async function forgetRoster({ db }, c) {
    await db.delete('outbound', c);
}

/**
 * Throws unless every member, or every member in `only`, may and can receive a room key.
 * @param {Device} device
 * @param {string} c
 * @param {string[]} [only]
 * @returns {Promise<{roster: number, recipients: Recipients}>}
 */
export async function chooseRecipients(device, c, only) {
    const { roster, members: all } = await loadMembers(device, c);
    const members = all.filter(({ u, identity }) => {
        return u === device.user || (!identity.inactive && (!only || only.includes(u)));
    });
    const where = (/** @type {(member: typeof members[0]) => boolean} */ test) =>
        members.filter(test).map(({ u }) => u);

    const self = members.find(({ u }) => u === device.user);
    if (!self || self.identity.masterKey !== device.secrets?.masterKey) {
        // The engine compares this device with the server's list, and tries once more.
        const message = `the server does not list this user and their keys as a member of ${c}`;
        throw new EncryptionError('inconsistent', message, { t: 'VER' });
    }
    const unaccepted = where(({ accepted }) => !accepted);
    if (unaccepted.length) throw usersError('unaccepted', 'no member has added', unaccepted);
    const barred = where(({ identity }) => isBarred(identity));
    if (barred.length) throw identityChangedError(barred);
    const unreachable = where(({ identity }) => !identity.dehydrated.length);
    if (unreachable.length) throw noDeviceError(unreachable);
    return {
        roster,
        recipients: new Map(members.map(({ u, identity }) => [u, identity.dehydrated])),
    };
}

/**
 * Gives a new room key to all signed devices of the recipients, and throws unless it has reached all
 * of their dehydrated devices.
 * @param {Device} device
 * @param {string} c
 * @param {Recipients} recipients
 * @returns {Promise<Omit<Outbound, 'roster'>>}
 */
export async function share(device, c, recipients) {
    const { db } = device;
    const required = [...recipients].flatMap(([u, ids]) => ids.map((id) => `${u} ${id}`));
    /** @type {LastShare | undefined} */
    const last = await db.get('reached', c);
    // Without this pause, an unreachable member would make every keystroke rotate the key.
    if (last && Math.abs(Date.now() - last.at) < RETRY_UNREACHED_MS) {
        throwIfMissed(last.missed?.filter((one) => required.includes(one)) ?? []);
    }
    // Each share advances the Olm ratchets, and a receiver can skip only 2,000 messages. So after a
    // refusal, nothing more is encrypted until the server has taken the refused messages.
    const unsent = last?.unsent?.filter(([u]) => recipients.has(u)) ?? [];
    if (unsent.length) await sendMessages(device, OLM_MESSAGE, unsent);

    await db.delete('outbound', c);
    await device.machine.invalidateGroupSession(roomId(c));
    const sent = new Set(await sendRoomKey(device, c, [...recipients.keys()]));

    // Encrypting is the only way to learn the new key's id.
    const { session_id: session } = await encryptWithRoomKey(device, c, '{}');
    const missed = required.filter((one) => !sent.has(one));
    await db.put('reached', c, { missed, at: Date.now() });
    throwIfMissed(missed);
    const proof = await sign(device, sessionStatement(device.user, c, session));
    return { session, proof, created: Date.now(), uses: 0 };
}

/** @param {string[]} devices - each as "user id" */
function throwIfMissed(devices) {
    if (devices.length) throw noDeviceError([...new Set(devices.map((one) => one.split(' ')[0]))]);
}

/** Returns the devices that the key was sent to, each as "user id". @param {Device} device @param {string} c @param {string[]} users */
async function sendRoomKey(device, c, users) {
    const done = new Set();
    const report = (/** @type {string[]} */ finished) => {
        for (const u of finished) done.add(u);
        device.host.notify('progress', { c, done: done.size, total: users.length });
    };
    /** @type {NonNullable<LastShare['unsent']>} */
    let messages = [];
    try {
        report([]);
        await startOlmSessions(device, users);
        const settings = librarySettings();
        const requests = await device.machine.shareRoomKey(roomId(c), users.map(userId), settings);
        messages = requests.flatMap(olmMessagesOf);
        for (const request of requests) await sendToDevices(device, request, report);
        return messages.flatMap(([u, byDevice]) => Object.keys(byDevice).map((id) => `${u} ${id}`));
    } catch (/** @type {any} */ error) {
        if (error.reason === 'refused' && messages.length) {
            const unsent = new Map(messages.filter(([u]) => !done.has(u)));
            await device.db.put('reached', c, { at: Date.now(), unsent: [...unsent] });
        }
        throw error;
    } finally {
        report(users);
    }
}
