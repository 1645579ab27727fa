export type Bytes = Uint8Array<ArrayBuffer>;
/** @typedef {Uint8Array<ArrayBuffer>} Bytes */
/** @param {string} text */
export declare const utf8: (text: string) => Uint8Array<ArrayBuffer>;
/** @param {number} length */
export declare const randomBytes: (length: number) => Uint8Array<ArrayBuffer>;
/** Returns base64 without padding, as the library writes it. @param {Uint8Array} bytes */
export declare const toBase64: (bytes: Uint8Array) => string;
/** @param {string} text */
export declare const fromBase64: (text: string) => Uint8Array<ArrayBuffer>;
/**
 * Derives 32 bytes with HKDF-SHA-256.
 * @param {Bytes} secret - at least 128 random bits; never a password
 * @param {string} info
 */
export declare function derive(secret: Bytes, info: string): Promise<Uint8Array<ArrayBuffer>>;
/** Returns a non-extractable AES-256-GCM key. @param {Bytes} bytes */
export declare function importKey(bytes: Bytes): Promise<CryptoKey>;
/** Returns the base64 of a random IV, the ciphertext and the tag. @param {CryptoKey} key @param {unknown} value */
export declare function encryptJson(key: CryptoKey, value: unknown): Promise<string>;
/**
 * The inverse of encryptJson. Returns undefined if the key is wrong or the text was changed.
 * @param {CryptoKey} key
 * @param {string} text
 * @returns {Promise<any>}
 */
export declare function decryptJson(key: CryptoKey, text: string): Promise<any>;
/**
 * Verifies an Ed25519 signature. A malformed key or signature is simply invalid.
 * @param {string} publicKey
 * @param {string} signature
 * @param {string} text
 */
export declare function isSigned(publicKey: string, signature: string, text: string): Promise<boolean>;
export declare function hasEd25519(): Promise<boolean>;
