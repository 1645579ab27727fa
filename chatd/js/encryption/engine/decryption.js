/* decryption.js -- decrypts a page of events, and checks that each is what it claims to be.
 *
 * The library can name a key's sender only in some cases, so this module never relies on that. The
 * sender's proof must hold for every room key, wherever the key came from. */

import { isDirect, isUser } from '../../base/ids.js';
import { hasChanged, refresh, storedIdentities } from './directory.js';
import { throwUnlessBadInput, throwUnlessRemote } from '../platform/errors.js';
import { matrixId, roomId } from '../platform/ids.js';
import { findKeys } from './key_lookup.js';
import { sdk, using } from '../platform/library.js';
import { directMembers } from './membership.js';
import { sessionSigner, sessionStatement } from './proofs.js';
import { dropReplays } from './replays.js';

/** @import { Device } from './device.js' */

/**
 * @typedef {object} Event - as the server delivers it. An edit in a folded page has no `s`.
 * @property {string} u
 * @property {string} k
 * @property {any} b
 * @property {number} [s]
 * @property {number} [ts]
 * @property {number} [re]
 * @property {number} [th]
 * @property {string[]} [ment]
 *
 * @typedef {object} Item - the progress of one event
 * @property {Event} event
 * @property {any} [inner] - the decrypted fields
 * @property {string} [reason] - why it must not be shown
 * @property {string} [warning]
 */

const { MissingRoomKey, UnknownMessageIndex } = sdk.DecryptionErrorCode;

/** @param {Item[]} items */
const stillValid = (items) => items.filter(({ reason }) => !reason);

/** @param {Device} device @param {string} c @param {Event[]} events @returns {Promise<Item[]>} */
export async function decryptEvents(device, c, events) {
    /** @type {Item[]} */
    const items = events.map((event) => ({
        event,
        reason: checkEnvelope(c, event),
    }));
    const attempt = async (/** @type {Item[]} */ some) => {
        for (const item of some) Object.assign(item, await decryptOne(device, c, item.event));
        return some.filter(({ reason }) => reason === 'missing-key');
    };
    await device.keyCache.expect(device, events.length);
    const missing = await attempt(stillValid(items));
    if (missing.length) await findKeys(device, c, missing, attempt);

    for (const item of stillValid(items)) item.reason = compareFields(item.event, item.inner);
    await checkProofs(device, c, stillValid(items));
    await dropReplays(device, c, stillValid(items));
    return items;
}

/** Returns a reason if the event is not worth decrypting. @param {string} c @param {Event} event */
function checkEnvelope(c, event) {
    if (!isWellFormed(event)) return 'malformed';
    // Anyone can make a room key for any chat, and a direct chat does not show senders' names.
    return isDirect(c) && !directMembers(c).includes(event.u) ? 'mismatch' : undefined;
}

/** @param {Event} event */
function isWellFormed(event) {
    const session = event?.b?.encrypted?.session_id;
    const strings = [session, event?.u, event?.b?.proof].every(
        (value) => typeof value === 'string',
    );
    return strings && isUser(event.u) && /^[A-Za-z0-9+/]{43}$/.test(session);
}

/** @param {Device} device @param {string} c @param {Event} event @returns {Promise<Partial<Item>>} */
async function decryptOne(device, c, { u, b }) {
    device.host.heartbeat();
    const { algorithm, ciphertext, session_id: session } = b.encrypted;
    const json = JSON.stringify({
        type: 'm.room.encrypted',
        event_id: '$event',
        origin_server_ts: 0,
        sender: matrixId(u),
        content: { algorithm, ciphertext, session_id: session },
    });
    const settings = new sdk.DecryptionSettings(sdk.TrustRequirement.Untrusted);
    try {
        const decrypted =
            (await device.keyCache.decrypt(json, c, settings)) ??
            (await device.machine.decryptRoomEvent(json, roomId(c), settings));
        const { content } = await using(decrypted, ({ event }) => JSON.parse(event));
        return { inner: content, reason: undefined };
    } catch (/** @type {any} */ error) {
        throwUnlessBadInput(error);
        const isMissing = error.code === MissingRoomKey || error.code === UnknownMessageIndex;
        return { reason: isMissing ? 'missing-key' : 'malformed' };
    }
}

/**
 * Returns a reason if the fields that the server sees differ from the encrypted ones. The server
 * itself sets `th` on an edit.
 * @param {Event} event
 * @param {any} inner
 */
function compareFields(event, inner) {
    if (typeof inner?.id !== 'string' || !/^[0-9a-f]{64}$/.test(inner.id)) return 'malformed';
    /** @param {any} fields */
    const summary = ({ u, k, re, th, ment }) =>
        JSON.stringify([u, k, re ?? 0, k === 'msg' && [th ?? 0, ment ?? []]]);
    return summary(event) === summary(inner) ? undefined : 'mismatch';
}

/** @param {Device} device @param {string} c @param {Item[]} items */
async function checkProofs(device, c, items) {
    const sendersOf = (/** @type {Item[]} */ some) => [
        ...new Set(some.map(({ event }) => event.u)),
    ];
    const check = async (/** @type {Item[]} */ some) => {
        const identityOf = await storedIdentities(device, sendersOf(some));
        for (const item of some) {
            const { u, b } = item.event;
            const sender = identityOf(u);
            const statement = sessionStatement(u, c, b.encrypted.session_id);
            const signer = await sessionSigner(device, sender, b.proof, statement);
            item.reason = signer ? undefined : 'unproven';
            if (signer !== sender.masterKey) item.warning = 'earlier-identity';
            else item.warning = hasChanged(sender) ? 'identity-changed' : undefined;
        }
        return some.filter(({ reason }) => reason);
    };
    const unproven = await check(items);
    if (!unproven.length) return;
    try {
        await refresh(device, sendersOf(unproven));
        await check(unproven);
    } catch (error) {
        throwUnlessRemote(error);
        for (const item of unproven) item.reason = 'offline';
    }
}
