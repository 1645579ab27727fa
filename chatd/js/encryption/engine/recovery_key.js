/* recovery_key.js -- the recovery key as people see it: 128 random bits and two check digits, in
 * Crockford's base32, as seven groups of four characters. */

import { toHex } from '../../base/ids.js';
import { EncryptionError } from '../platform/errors.js';
import { randomBytes } from '../platform/primitives.js';

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const KEY_BYTES = 16;
const LENGTH = 28;
const CHECK_BITS = 10n;
const MODULUS = 1021n; // A prime, so any one wrong character or swap of neighbors is detected.
const INPUT_MAX = 4096;

/** Latin, Cyrillic and Greek capitals that look like a character of the alphabet. */
const LOOK_ALIKES = {
    '0': 'O\u041e\u039f\u00d8',
    '1': 'IL|\u0406\u0399\u0130',
    '3': '\u0417',
    'A': '\u0410\u0391',
    'B': '\u0412\u0392',
    'C': '\u0421',
    'E': '\u0415\u0395',
    'H': '\u041d\u0397',
    'J': '\u0408',
    'K': '\u041a\u039a',
    'M': '\u041c\u039c',
    'N': '\u039d',
    'P': '\u0420\u03a1',
    'S': '\u0405',
    'T': '\u0422\u03a4',
    'V': 'U',
    'X': '\u0425\u03a7\u00d7',
    'Y': '\u0423\u03a5',
    'Z': '\u0396',
};

const INTENDED = new Map(
    Object.entries(LOOK_ALIKES).flatMap(([char, others]) => [...others].map((one) => [one, char])),
);

/** @param {Uint8Array} [bytes] */
export function formatRecoveryKey(bytes = randomBytes(KEY_BYTES)) {
    const key = BigInt(`0x${toHex(bytes)}`);
    const digits = ((key << CHECK_BITS) | (key % MODULUS)).toString(32).padStart(LENGTH, '0');
    const text = Array.from(digits, (digit) => ALPHABET[parseInt(digit, 32)]).join('');
    return text.replace(/.{4}(?=.)/g, '$& ');
}

/** Returns the key's bytes, or undefined if the check digits are wrong. @param {string} text */
function decode(text) {
    let value = 0n;
    for (const char of text) value = value * 32n + BigInt(ALPHABET.indexOf(char));
    const key = value >> CHECK_BITS;
    if (key >> 128n || key % MODULUS !== BigInt.asUintN(Number(CHECK_BITS), value))
        return undefined;
    const byte = (/** @type {number} */ at) => Number((key >> BigInt(120 - 8 * at)) & 255n);
    return Uint8Array.from({ length: KEY_BYTES }, (_, at) => byte(at));
}

/**
 * Finds a recovery key in text that was typed or pasted, perhaps with other words around it. Such
 * words can pass the check by accident, so the result is a list to try.
 * @param {string} input
 */
export function parseRecoveryKey(input) {
    const upper = String(input).slice(0, INPUT_MAX).normalize('NFKC').toUpperCase();
    const text = Array.from(upper, (char) => INTENDED.get(char) ?? char).join('');
    const words = text.match(/[0-9A-Z]+/g) ?? [];
    const keys = words.flatMap((_, first) => {
        let run = '';
        for (let at = first; at < words.length && run.length < LENGTH; at++) run += words[at];
        return (run.length === LENGTH && decode(run)) || [];
    });
    if (keys.length) return keys;
    throw new EncryptionError(
        'malformed-key',
        'this is not a recovery key: check it for typos (it has 7 groups of 4 characters)',
    );
}
