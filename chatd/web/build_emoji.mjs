/* build_emoji.mjs -- the emoji as emoji/emoji.js reads them, from the tables of a package. */
import { existsSync } from 'node:fs';

import { withTone } from './emoji/emoji.js';

const DATA = 'node_modules/emoji-picker-element-data';
const GROUPS = [0, 1, 3, 4, 5, 6, 7, 8, 9]; // 2 are parts of others. emoji/choices.js names the rest.
const VERSION_MAX = 15.1; // Of 2023: many devices have no pictures of later ones.

/**
 * @typedef {object} Entry - a row of the package's tables
 * @property {string} emoji
 * @property {string} annotation
 * @property {number} group
 * @property {number} version
 * @property {string[]} [tags]
 * @property {string[]} [shortcodes]
 * @property {{emoji: string, tone: number}[]} [skins]
 */

/**
 * As phones write it: only what is a plain sign otherwise is marked as a picture.
 * @param {string} emoji
 */
const asTyped = (emoji) => emoji.replace(/(\p{Emoji_Presentation})\ufe0f/gu, '$1');

/**
 * @param {string[]} languages - those without names for emoji are left out
 * @param {(file: string) => Promise<string>} read
 * @returns {Promise<[string, import('./emoji/emoji.js').Line[][]][]>} a language and its emoji by group
 */
export async function emojiOf(languages, read) {
    /** @param {string} code @param {string} names @returns {Promise<Entry[]>} */
    const table = async (code, names) =>
        JSON.parse(await read(`${DATA}/${code}/${names}/data.json`));
    /** @type {Map<string, Set<string>>} As people know them from elsewhere. */
    const codes = new Map();
    for (const names of ['github', 'iamcal'])
        for (const { emoji, shortcodes = [] } of await table('en', names)) {
            const known = codes.get(asTyped(emoji)) ?? [];
            codes.set(asTyped(emoji), new Set([...known, ...shortcodes]));
        }
    const named = languages.filter((code) => existsSync(`${DATA}/${code}/cldr`));
    const tables = named.map(async (code) => {
        const all = (await table(code, 'cldr')).filter(({ version }) => version <= VERSION_MAX);
        /** @param {number} id */
        const lines = (id) =>
            all.filter(({ group }) => group === id).map((one) => line(one, codes));
        return [code, GROUPS.map(lines)];
    });
    return /** @type {any} */ (Promise.all(tables));
}

/** @param {Entry} entry @param {Map<string, Set<string>>} codes */
function line({ emoji: sign, annotation, tags = [], skins = [] }, codes) {
    const emoji = asTyped(sign);
    const short = [...(codes.get(emoji) ?? [])].join(' ');
    const said = new Set(`${annotation} ${short}`.toLowerCase().split(/[\s_]+/));
    const more = tags.filter((tag) => !said.has(tag)).join(' ');
    // Of two people each has a tone: those stay as they are.
    const tones = skins.filter(({ tone }) => !Array.isArray(tone));
    /** @param {{emoji: string, tone: number}} one */
    const same = (one) => one.emoji === withTone({ emoji, toned: true }, one.tone);
    const toned = tones.length > 0 && tones.every(same);
    return toned ? [emoji, annotation, short, more, 1] : [emoji, annotation, short, more];
}
