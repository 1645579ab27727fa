import { sdk } from './library.js';
/** Returns "@U:parley", with characters outside a-z0-9._- as "=" and two hex digits. @param {string} user */
export declare function matrixId(user: string): string;
/** The inverse of matrixId. @param {string} id */
export declare function userOf(id: string): string;
/** @param {string} user */
export declare const userId: (user: string) => sdk.UserId;
/** The chat's id is not escaped, because that could exceed the library's 255 bytes. @param {string} c */
export declare const roomId: (c: string) => sdk.RoomId;
/** @param {string} room */
export declare const chatOf: (room: string) => string;
/**
 * Returns the base64 public key in a cross-signing key object, if it has exactly one. With several,
 * the library could trust another key than the one that is pinned or verified.
 * @param {any} key
 * @returns {string | undefined}
 */
export declare function publicKeyOf(key: any): string | undefined;
