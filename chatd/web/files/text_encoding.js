/* text_encoding.js -- finds the character encoding of a text file from its bytes. Pure. */

import { analyse } from 'chardet';

const SAMPLE_BYTES = 16_384;
const WESTERN = 'windows-1252';
const NOT_LATIN = /[^\P{L}\p{sc=Latin}\p{sc=Common}]/u;
const RARE = /[\x80-\x9f¤¦¨¬¯´¶¸¼¾‰†‡ƒˆ˜‹]/g; // Mostly the result of a wrong encoding.
const WORDS_MIN = 30; // Different words with bytes outside ASCII.
const GARBLED = [
    RARE,
    /[\p{Co}\uff61-\uff9f]/gu, // Private use, and half-width katakana.
    /[\x80-\u02ff]{3,}/g, // A run of accented letters.
    /\p{L}(?![\0-\x7f])[\p{S}\p{No}]\p{L}/gu, // odp³ywa
    /(?<!\p{L})(?=\p{L})[\x80-\u0fff]\d/gu, // Ł1.99
    /[a-z][\u0370-\u0fff\u3040-\ud7ff]|[\u0370-\u0fff\u3040-\ud7ff][a-z]/g, // Hйlиne
    /\p{Ll}\p{Lu}(?<![a-zA-Z]{2})/gu, // пАРОМ
];

/** The code pages in which Windows saves text, by language. The other languages use WESTERN. */
const CODE_PAGES = [
    ['ja', 'shift_jis'],
    ['zh-(TW|HK|MO|Hant)', 'big5'],
    ['zh', 'gb18030'],
    ['ko', 'euc-kr'],
    ['th', 'windows-874'],
    ['bs|cs|hr|hu|pl|ro|sk|sl|sq|sr-Latn', 'windows-1250'],
    ['be|bg|kk|mk|mn|ru|sr|uk', 'windows-1251'],
    ['el', 'windows-1253'],
    ['az|tr', 'windows-1254'],
    ['he', 'windows-1255'],
    ['ar|fa|ur', 'windows-1256'],
    ['et|lt|lv', 'windows-1257'],
    ['vi', 'windows-1258'],
];

/** The encodings that the viewer offers, by the names that TextDecoder reports. */
export const ENCODINGS = [
    ...['utf-8', 'utf-16le', 'utf-16be'],
    ...[874, 1250, 1251, 1252, 1253, 1254, 1255, 1256, 1257, 1258].map((page) => `windows-${page}`),
    ...[2, 5, 6, 7, 8, 15].map((part) => `iso-8859-${part}`),
    ...['koi8-r', 'ibm866', 'macintosh'],
    ...['shift_jis', 'euc-jp', 'iso-2022-jp', 'gb18030', 'big5', 'euc-kr'],
];

/** @param {string} text @param {RegExp} pattern */
const count = (text, pattern) => text.match(pattern)?.length ?? 0;

/** @param {Uint8Array} bytes */
function utf16Of(bytes) {
    if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
    if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
    // Without a byte order mark, the zero bytes of its ASCII characters are all on one side.
    const zeros = [0, 0];
    bytes.forEach((byte, at) => byte === 0 && zeros[at % 2]++);
    if (Math.max(...zeros) <= 4 * Math.min(...zeros) + bytes.length / 10) return null;
    return zeros[1] > zeros[0] ? 'utf-16le' : 'utf-16be';
}

/** Returns the text in each of these encodings that the bytes are valid in. @param {Uint8Array} sample @param {string[]} names */
const readingsOf = (sample, names) =>
    names.flatMap((name) => {
        try {
            const decoder = new TextDecoder(name, { fatal: true });
            const { encoding } = decoder;
            if (encoding.startsWith('utf') || !ENCODINGS.includes(encoding)) return [];
            return [{ encoding, text: decoder.decode(sample, { stream: true }) }];
        } catch {
            return []; // Browsers do not have this encoding, or the bytes are not valid in it.
        }
    });

/** Returns the most likely encoding by the library's statistics, if any is plausible. @param {Uint8Array} sample @param {string} western */
function detectedIn(sample, western) {
    // These two differ in a few letters only, and the Windows one is far more common.
    const latin2 = sample.includes(0xb1) || sample.includes(0xb6) ? 'ISO-8859-2' : 'windows-1250';
    const names = analyse(sample).map(({ name }) => (name === 'ISO-8859-2' ? latin2 : name));
    const onlyAccents = !/\P{ASCII}{3}/u.test(western);
    return readingsOf(sample, names).find(({ text }) =>
        onlyAccents ? !NOT_LATIN.test(text) : 4 * count(text, RARE) < count(text, /\P{ASCII}/gu),
    )?.encoding;
}

/** @param {string} language - such as `zh-TW` */
const codePageOf = (language) =>
    CODE_PAGES.find(([languages]) => new RegExp(`^(${languages})\\b`, 'i').test(language))?.[1];

/**
 * Statistics need many different words. With fewer, the reading that looks least garbled wins, and
 * a tie goes to the code pages of the user's languages.
 * @param {Uint8Array} sample @param {readonly string[]} languages
 */
function legacyOf(sample, languages) {
    const western = new TextDecoder(WESTERN).decode(sample);
    const detected = detectedIn(sample, western) ?? WESTERN;
    const words = western.split(/[\0-@]+/).filter((word) => /\P{ASCII}/u.test(word));
    if (new Set(words).size >= WORDS_MIN) return detected;
    // Browsers everywhere are set to English, so that says nothing.
    const local = languages
        .filter((language) => !/^en\b/i.test(language))
        .map((language) => codePageOf(language) ?? WESTERN);
    const readings = readingsOf(sample, [...local, detected, WESTERN]);
    /** @param {{text: string}} reading */
    const flaws = ({ text }) => GARBLED.reduce((sum, pattern) => sum + count(text, pattern), 0);
    return readings.sort((a, b) => flaws(a) - flaws(b))[0].encoding;
}

/** @param {Uint8Array} bytes @param {readonly string[]} languages - the user's, the preferred one first */
export function encodingOf(bytes, languages = []) {
    const start = bytes.subarray(0, SAMPLE_BYTES);
    const utf16 = utf16Of(start);
    if (utf16) return utf16;
    const first = bytes.findIndex((byte) => byte > 0x7f);
    if (first < 0)
        return new TextDecoder().decode(start).includes('\x1b$B') ? 'iso-2022-jp' : 'utf-8';
    const sample = bytes.subarray(Math.max(0, first - 200), first + SAMPLE_BYTES);
    const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(sample);
    // A log in UTF-8 may have a few broken characters.
    const isUtf8 = text[0] === '\ufeff' || 4 * count(text, /\ufffd/g) <= count(text, /\P{ASCII}/gu);
    return isUtf8 ? 'utf-8' : legacyOf(sample, languages);
}

/** Whether decoded text has too many control characters to be text. @param {string} text */
export function isBinary(text) {
    const start = text.slice(0, SAMPLE_BYTES);
    // eslint-disable-next-line no-control-regex
    return count(start, /[\0-\x06\x0e-\x19\x1c-\x1f]/g) > start.length / 50;
}
