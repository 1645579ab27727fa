/* signals.js -- encrypts a call's offers and answers. They contain the DTLS fingerprints, so
 * authenticating them authenticates the call's media. */

import { decryptEvents } from './decryption.js';
import { isBarred } from './directory.js';
import { encryptMessage } from './encryption.js';
import { EncryptionError } from '../platform/errors.js';
import { identityChangedError, loadMembers, readRoster } from './membership.js';
import { forgetRoster } from './sharing.js';

/** @import { Device } from './device.js' */
/** @typedef {{call: number, to: string, b: any}} Signal - call: the seq of the call; to: the addressee */

const KIND = 'signal';

/** @param {Device} device @param {string} c @param {Signal} signal */
export async function encryptSignal(device, c, { call, to, b }) {
    // The server checks the roster of messages but not of signals, so it is checked here.
    const { roster } = await readRoster(device, c);
    if ((await device.db.get('outbound', c))?.roster !== roster) await forgetRoster(device, c);
    return (await encryptMessage(device, c, { k: KIND, call, to, b })).body;
}

/** A call has no place for a warning, so any doubt is an error. @param {Device} device @param {string} c @param {Signal & {u: string}} signal */
export async function decryptSignal(device, c, { u, call, to, b }) {
    const [{ inner, reason, warning }] = await decryptEvents(device, c, [{ u, k: KIND, b }]);
    const fail = (/** @type {string} */ why) =>
        new EncryptionError(why, `cannot authenticate the call from ${u} (${why})`, { users: [u] });
    if (reason) throw fail(reason);
    if (warning === 'earlier-identity') throw fail('unproven');
    if (inner.call !== call || inner.to !== to) throw fail('mismatch');
    // Anyone can make a room key for any chat, and a connection would give them the user's audio.
    const sender = (await loadMembers(device, c)).members.find((member) => member.u === u);
    if (!sender?.accepted) throw fail('unproven');
    if (isBarred(sender.identity)) throw identityChangedError([u]);
    return inner.b;
}
