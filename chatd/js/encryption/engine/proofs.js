/* proofs.js -- statements that a user's master key signs: "this room key is mine", "I added this
 * member", "store this secret", and "this key replaces me".
 *
 * They are not JSON, so they cannot be confused with anything that the library signs. */

import { lockedError } from '../platform/errors.js';
import { matrixId } from '../platform/ids.js';
import { isSigned } from '../platform/primitives.js';

/** @import { Device } from './device.js' */
/** @import { Identity } from './directory.js' */

const SIGNERS_MAX = 10_000;

/** @param {string} user @param {string} c @param {string} session */
export const sessionStatement = (user, c, session) => `parley session ${user} ${c} ${session}`;

/** @param {string} c @param {string} user @param {string} masterKey */
export const addStatement = (c, user, masterKey) => `parley add ${c} ${user} ${masterKey}`;

/** @param {string} user @param {unknown} ver @param {string} name @param {string} [entry] - none for a deletion */
export const secretStatement = (user, ver, name, entry = '') =>
    `parley secret ${user} ${ver} ${entry.length} ${entry} ${name}`;

/** @param {string} user @param {string} masterKey - the new one */
export const identityStatement = (user, masterKey) => `parley identity ${user} ${masterKey}`;

/** @param {Device} device @param {string} statement @returns {Promise<string>} */
export async function sign({ machine, user, secrets }, statement) {
    const signatures = JSON.parse((await machine.sign(statement)).asJSON());
    const signature = signatures[matrixId(user)]?.[`ed25519:${secrets?.masterKey}`];
    if (!signature) throw lockedError();
    return signature;
}

/** Returns the key that signed the statement, if any. @param {string[]} keys @param {string} proof @param {string} statement */
export async function findSigner(keys, proof, statement) {
    for (const key of keys) if (await isSigned(key, proof, statement)) return key;
    return undefined;
}

/** All of a user's master keys, newest first. @param {Identity} identity */
export const keysOf = ({ seen, earlier }) => [...new Set([...earlier, ...seen].reverse())];

/**
 * Returns the master key with which the sender claimed a room key, if any. A valid proof is
 * verified once per room key.
 * @param {Device} device
 * @param {Identity} sender
 * @param {string} proof
 * @param {string} statement
 */
export async function sessionSigner({ signers }, sender, proof, statement) {
    const keys = keysOf(sender);
    // The cache outlives the stored identities, which a removed device erases.
    const cached = keys.find((key) => key === signers.get(statement));
    const signer = cached ?? (await findSigner(keys, proof, statement));
    if (signers.size >= SIGNERS_MAX) signers.clear();
    if (signer) signers.set(statement, signer);
    return signer;
}
