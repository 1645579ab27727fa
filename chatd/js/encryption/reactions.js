/* reactions.js -- wraps an emoji with the id of its message as the key (AES-KW).
 *
 * Equal emojis of one message give equal ciphertexts, so the server can still count them. All are
 * padded to the same length. Everyone who could read the message can read its reactions. */

import { encryptionError } from './keys.js';

const PADDED_BYTES = 64;
const CARRIER = { name: 'HMAC', hash: 'SHA-256' }; // WebCrypto wraps only keys, and this kind may be any bytes.

/** @param {string} text */
const fromBase64 = (text) => Uint8Array.from(atob(text), (char) => char.charCodeAt(0));

/** A message from before encryption is no secret, and has no id. @param {string} [id] - in hex */
function keyOf(id = '00'.repeat(32)) {
    const bytes = Uint8Array.from(id.match(/../g) ?? [], (byte) => parseInt(byte, 16));
    return crypto.subtle.importKey('raw', bytes, 'AES-KW', false, ['wrapKey', 'unwrapKey']);
}

/** Returns 96 characters of base64. @param {unknown} emoji @param {string | undefined} id */
export async function wrapEmoji(emoji, id) {
    const bytes = new TextEncoder().encode(typeof emoji === 'string' ? emoji : '');
    if (bytes.length === 0 || bytes.length > PADDED_BYTES || bytes.includes(0))
        throw encryptionError(
            'malformed',
            `a reaction must have 1 to ${PADDED_BYTES} bytes of text`,
        );
    const padded = new Uint8Array(PADDED_BYTES);
    padded.set(bytes);
    const carrier = await crypto.subtle.importKey('raw', padded, CARRIER, true, ['sign']);
    const wrapped = await crypto.subtle.wrapKey('raw', carrier, await keyOf(id), 'AES-KW');
    return btoa(String.fromCharCode(...new Uint8Array(wrapped)));
}

/**
 * Returns the emoji, or undefined if it was not wrapped for this message.
 * @param {any} wrapped
 * @param {string | undefined} id
 */
export async function unwrapEmoji(wrapped, id) {
    if (typeof wrapped !== 'string' || !/^[A-Za-z0-9+/]{96}$/.test(wrapped)) return undefined;
    try {
        const [bytes, key] = [fromBase64(wrapped), await keyOf(id)];
        const carrier = await crypto.subtle.unwrapKey('raw', bytes, key, 'AES-KW', CARRIER, true, [
            'sign',
        ]);
        const padded = await crypto.subtle.exportKey('raw', carrier);
        // Only one byte string may stand for an emoji, or one user could be counted several times.
        const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
        return decoder.decode(padded).match(/^([^\0]+)\0*$/)?.[1];
    } catch {
        return undefined;
    }
}
