/* emoji.js -- which emoji there are, how one finds them, and which ones somebody uses.
 *
 * They come in the page's language when they are first wanted; a language without names of its own
 * has the English ones. The short names, `:smile:`, are the same in all. */

import { plain } from '../../js/base/words.js';
import { language } from '../i18n/i18n.js';
import { EMOJI_FILES } from './emoji_files.js';

const RECENT_MAX = 24; // Three lines of the picker.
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
const partsOf = (text) =>
    plain(text)
        .split(/[\s_,:()\u2019'-]+/)
        .filter(Boolean);

/**
 * Those with words that begin like each of the text's; who typed a short name finds it first.
 * @param {Emoji[][]} groups
 * @param {string} text
 * @param {number} most
 */
export function findEmoji(groups, text, most) {
    const code = text.trim().toLowerCase();
    const parts = partsOf(text);
    const ranks = /** @type {Emoji[][]} */ ([[], [], []]);
    if (parts.length === 0 && code === '') return [];
    for (const one of groups.flat()) {
        const begins = one.codes.some((known) => known.startsWith(code));
        /** @param {string} part */
        const named = (part) => one.words.some((word) => word.startsWith(part));
        if (one.codes.includes(code)) ranks[0].push(one);
        else if (begins) ranks[1].push(one);
        else if (parts.length > 0 && parts.every(named)) ranks[2].push(one);
    }
    return ranks.flat().slice(0, most);
}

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

/** Matches `:tada:` and `:wave::skin-tone-3:`, but not the middle of 10:100:30. */
export const SHORTCODE =
    /(?<![\p{L}\p{N}]):([a-z\d_+-]{1,60}):(?::skin-tone-([2-6]):)?(?![\p{L}\p{N}])/gu;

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

/** Which emoji a person uses in this browser. */
export class EmojiUse {
    /** @param {import('../../js/storage/store.js').Store} store - the user's */
    constructor(store) {
        this.store = store;
    }

    /** The latest first. @returns {string[]} */
    get recent() {
        const recent = this.store.get('emoji');
        /** @param {unknown} one */
        const isText = (one) => typeof one === 'string';
        return Array.isArray(recent) ? recent.filter(isText).slice(0, RECENT_MAX) : [];
    }

    /** @param {string} emoji */
    add(emoji) {
        const others = this.recent.filter((one) => one !== emoji);
        this.store.set('emoji', [emoji, ...others].slice(0, RECENT_MAX));
    }

    /** 0: none; 1 to 5, from light to dark. */
    get tone() {
        const tone = this.store.get('tone');
        return TONES[tone] === undefined ? 0 : Number(tone);
    }

    set tone(tone) {
        this.store.set('tone', tone);
    }
}
