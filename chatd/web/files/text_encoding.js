/* text_encoding.js -- finds the character encoding of a text file from its bytes. Pure. */

import { detect } from 'chardet';

const SAMPLE_BYTES = 16_384;

/** The encodings that the viewer offers, by the names that TextDecoder reports. */
export const ENCODINGS = [
    ...['utf-8', 'utf-16le', 'utf-16be'],
    ...[874, 1250, 1251, 1252, 1253, 1254, 1255, 1256, 1257, 1258].map((page) => `windows-${page}`),
    ...[2, 5, 6, 7, 8, 15].map((part) => `iso-8859-${part}`),
    ...['koi8-r', 'ibm866', 'macintosh'],
    ...['shift_jis', 'euc-jp', 'iso-2022-jp', 'gb18030', 'big5', 'euc-kr'],
];

/** Returns one of ENCODINGS. @param {Uint8Array} bytes */
export function encodingOf(bytes) {
    const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes, { stream: true });
    if (text.startsWith('\ufeff')) return 'utf-8';
    // chardet takes UTF-8 for Latin-1 if it has only a few letters outside ASCII.
    if (/\P{ASCII}/u.test(text) && !text.includes('\ufffd')) return 'utf-8';
    const name = detect(bytes.subarray(0, SAMPLE_BYTES)) ?? 'ASCII';
    try {
        return name === 'ASCII' ? 'utf-8' : new TextDecoder(name).encoding;
    } catch {
        return 'utf-8'; // Browsers lack some of chardet's encodings, such as UTF-32.
    }
}

/** Whether decoded text has too many control characters to be text. @param {string} text */
export function isBinary(text) {
    const start = text.slice(0, SAMPLE_BYTES);
    // eslint-disable-next-line no-control-regex
    const controls = start.match(/[\0-\x06\x0e-\x19\x1c-\x1f]/g) ?? [];
    return controls.length > start.length / 50;
}
