/* wire_event.js -- an event of an encrypted chat keeps the form in which the server sent it.
 *
 * Views see the decrypted fields. The original is under a symbol, which a spread copies but JSON and
 * IndexedDB do not. */

const ENCRYPTED_KINDS = new Set(['msg', 'edit', 'react']);

/** Whether events of this kind are encrypted in an encrypted chat. @param {string} k */
export const isEncryptedKind = (k) => ENCRYPTED_KINDS.has(k);

export const WIRE = Symbol('as sent');

/** Returns an event as the server sent it. @template T @param {T} ev @returns {T} */
export const wireOf = (ev) => /** @type {any} */ (ev)?.[WIRE] ?? ev;
