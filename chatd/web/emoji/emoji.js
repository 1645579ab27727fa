/* emoji.js -- the list of emoji, their skin tones and their short names.
 *
 * They come in the page's language when they are first wanted; a language without names of its own
 * has the English ones. The short names, `:smile:`, are the same in all. */

import { plain } from '../../js/base/words.js';
import { language } from '../i18n/i18n.js';
import { EMOJI_FILES } from './emoji_files.js';

const TONES = ['', '\u{1f3fb}', '\u{1f3fc}', '\u{1f3fd}', '\u{1f3fe}', '\u{1f3ff}'];
export const TONES_COUNT = TONES.length;

/**
 * @typedef {object} Emoji
 * @property {string} emoji
 * @property {string} name
 * @property {string[]} codes - short names, without colons
 * @property {string[]} words - by which it is found, plain
 * @property {boolean} toned - it comes in several skin tones
 *
 * @typedef {[string, string, string, string, 1?]} Line - emoji, name, codes, other words, toned
 */

/** @type {Promise<Emoji[][]> | null} */
let loading = null;

/** All emoji by group, in the order of the Unicode charts; rejects when they cannot be had now. */
export function loadEmoji() {
    loading ??= load(EMOJI_FILES[language()] ?? EMOJI_FILES.en).catch((why) => {
        loading = null; // The next one who wants them asks again.
        throw why;
    });
    return loading;
}

/** @param {string} address */
async function load(address) {
    const reply = await fetch(address);
    if (!reply.ok) throw new Error(`${address}: ${reply.status}`);
    return readEmoji(await reply.json());
}

/** @param {Line[][]} groups - as the build wrote them @returns {Emoji[][]} */
export function readEmoji(groups) {
    /** @param {Line} line */
    const read = ([emoji, name, codes, tags, toned]) => ({
        emoji,
        name,
        codes: codes.split(' '),
        words: partsOf(`${name} ${codes} ${tags}`),
        toned: toned === 1,
    });
    return groups.map((lines) => lines.map(read));
}

/** @param {string} text */
export const partsOf = (text) =>
    plain(text)
        .split(/[\s_,:()\u2019'-]+/)
        .filter(Boolean);

/**
 * An emoji as somebody likes it.
 * @param {{emoji: string, toned: boolean}} one
 * @param {number} tone - 0: without one
 */
export function withTone({ emoji, toned }, tone) {
    if (!toned || tone === 0) return emoji;
    const [first, ...rest] = emoji;
    return first + TONES[tone] + rest.join('').replace(/^\ufe0f/, '');
}

/** Returns the form in which the server stores a custom emoji's name. @param {string} name */
export const foldName = (name) => name.normalize('NFKC').toLowerCase().normalize('NFKC');

/** Matches `:tada:` and `:wave::skin-tone-3:`, but not the middle of 10:100:30. Japanese and Chinese
 * have no spaces, so a name in those scripts may touch the words around it. */
export const SHORTCODE =
    /(?:(?<![\p{L}\p{N}])|(?=:[\u3040-\u9fff])):([\p{L}\p{M}\p{N}_+-]{1,60}):(?::skin-tone-([2-6]):)?(?:(?![\p{L}\p{N}])|(?<=[\u3040-\u9fff]:))/gu;

/** @type {WeakMap<Emoji[][], Map<string, Emoji>>} */
const byCode = new WeakMap();

/** Replaces the shortcodes that are known with their emoji. @param {Emoji[][]} groups @param {string} text */
export function expandShortcodes(groups, text) {
    const known =
        byCode.get(groups) ??
        new Map(groups.flat().flatMap((one) => one.codes.map((code) => [code, one])));
    byCode.set(groups, known);
    return text.replace(SHORTCODE, (typed, code, tone = 1) => {
        const one = known.get(code);
        return one ? withTone(one, tone - 1) : typed;
    });
}
