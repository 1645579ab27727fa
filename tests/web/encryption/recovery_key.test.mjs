/* tests/web/encryption/recovery_key.test.mjs -- a recovery key survives typing and pasting, and a typo is noticed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
    formatRecoveryKey,
    parseRecoveryKey,
} from '../../../chatd/js/encryption/engine/recovery_key.js';

const BYTES = Uint8Array.from(Buffer.from('00112233445566778899aabbccddeeff', 'hex'));
const KEY = formatRecoveryKey(BYTES);

test('the format is stable', () => {
    assert.equal(KEY, '0024 H36H 2NCS VRH6 DAQF 6DVV QZWM');
    const highest = new Uint8Array(16).fill(255);
    assert.deepEqual(parseRecoveryKey(formatRecoveryKey(highest)), [highest]);
});

test('a key is accepted as people type or paste it', () => {
    const fullWidth = (char) => String.fromCharCode(char.charCodeAt(0) + 0xfee0);
    for (const text of [
        KEY,
        KEY.toLowerCase(),
        KEY.replaceAll(' ', ''),
        KEY.replaceAll(' ', '\u2013'),
        KEY.replaceAll(' ', '\u00a0\u200b'),
        `\ufeff${KEY.replaceAll(' ', '\r\n')}\r\n`,
        `Parley recovery key for alice:\n\n\u201c${KEY}\u201d.\nKeep it safe.`,
        Buffer.from(`\ufeff${KEY}\r\n`, 'utf16le').toString('utf8'),
        Buffer.from(`\ufeff${KEY}`).toString('latin1'),
        KEY.replaceAll('0', 'o').replaceAll('1', 'l').replaceAll('V', 'u'),
        KEY.replaceAll('H', '\u043d').replaceAll('K', '\u039a').replaceAll('0', '\u041e'),
        KEY.replace(/\S/g, fullWidth),
    ]) {
        assert.deepEqual(parseRecoveryKey(text), [BYTES], JSON.stringify(text));
    }
});

test('every wrong, swapped, missing or extra character is noticed', () => {
    const key = KEY.replaceAll(' ', '');
    const typos = ['', 'x'.repeat(1e6), null, undefined];
    for (let at = 0; at < key.length; at++) {
        const [start, char, end] = [key.slice(0, at), key[at], key.slice(at + 1)];
        typos.push(
            start + end,
            start + char + char + end,
            start + end.slice(0, 1) + char + end.slice(1),
        );
        for (const other of '0123456789ABCDEFGHJKMNPQRSTVWXYZ') typos.push(start + other + end);
    }
    for (const typo of typos.filter((one) => one !== key)) {
        assert.throws(() => parseRecoveryKey(typo), { reason: 'malformed-key' });
    }
});
