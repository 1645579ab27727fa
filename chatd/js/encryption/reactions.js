/* reactions.js -- wraps an emoji with the id of its message as the key (AES-KW).
 *
 * Equal emojis of one message give equal ciphertexts, so the server can still count them. All are
 * padded to the same length. Everyone who could read the message can read its reactions.
 *
 * A message from before encryption is no secret, and has no id. Its reactions stay plain, so that the
 * server matches them with those from before: otherwise nobody could remove one of those. */

import { encryptionError } from './keys.js';

const PADDED_BYTES = 64;
const CARRIER = { name: 'HMAC', hash: 'SHA-256' }; // WebCrypto wraps only keys, and this kind may be any bytes.

/** @param {string} text */
const fromBase64 = (text) => Uint8Array.from(atob(text), (char) => char.charCodeAt(0));

/** @param {unknown} emoji @returns {emoji is string} */
function isEmoji(emoji) {
    if (typeof emoji !== 'string' || emoji === '' || emoji.includes('\0')) return false;
    return new TextEncoder().encode(emoji).length <= PADDED_BYTES;
}

/** @param {string} id - in hex */
function keyOf(id) {
    const bytes = Uint8Array.from(id.match(/../g) ?? [], (byte) => parseInt(byte, 16));
    return crypto.subtle.importKey('raw', bytes, 'AES-KW', false, ['wrapKey', 'unwrapKey']);
}

/** Returns 96 characters of base64, or the emoji if there is no id. @param {unknown} emoji @param {string | undefined} id */
export async function wrapEmoji(emoji, id) {
    if (!isEmoji(emoji))
        throw encryptionError(
            'malformed',
            `a reaction must have 1 to ${PADDED_BYTES} bytes of text`,
        );
    if (id === undefined) return emoji;
    const padded = new Uint8Array(PADDED_BYTES);
    padded.set(new TextEncoder().encode(emoji));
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
    if (id === undefined) return isEmoji(wrapped) ? wrapped : undefined;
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
