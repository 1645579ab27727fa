/* ids.js -- converts Parley's ids to and from the Matrix ids that the library requires. */

import { sdk } from './library.js';

/** Returns "@U:parley", with characters outside a-z0-9._- as "=" and two hex digits. @param {string} user */
export function matrixId(user) {
    return `@${user.replace(/[^a-z0-9._-]/g, (char) => `=${char.charCodeAt(0).toString(16)}`)}:parley`;
}

/** The inverse of matrixId. @param {string} id */
export function userOf(id) {
    const escaped = id.slice(1, -':parley'.length);
    return escaped.replace(/=([0-9a-f]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
}

/** @param {string} user */
export const userId = (user) => new sdk.UserId(matrixId(user));

/** The chat's id is not escaped, because that could exceed the library's 255 bytes. @param {string} c */
export const roomId = (c) => new sdk.RoomId(`!${c}`);

/** @param {string} room */
export const chatOf = (room) => room.slice(1);

/**
 * Returns the base64 public key in a cross-signing key object, if it has exactly one. With several,
 * the library could trust another key than the one that is pinned or verified.
 * @param {any} key
 * @returns {string | undefined}
 */
export function publicKeyOf(key) {
    const entries = Object.entries(key?.keys ?? {});
    const [id, value] = entries[0] ?? [];
    const isValid = entries.length === 1 && typeof value === 'string' && id === `ed25519:${value}`;
    return isValid ? value : undefined;
}
