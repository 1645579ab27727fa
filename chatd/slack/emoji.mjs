/* emoji.mjs TABLE OUT -- write the table of emoji.h, from that of the web client's package. */
import { readFileSync, writeFileSync } from 'node:fs';

const [table, out] = process.argv.slice(2);
const signs = new Map();
/** Store it in the form in which the web client sends it. @param {string} name @param {string} emoji */
const add = (name, emoji) =>
    signs.set(name, emoji.replace(/(\p{Emoji_Presentation})\ufe0f/gu, '$1'));
for (const { emoji, shortcodes = [], skins = [] } of JSON.parse(readFileSync(table, 'utf8')))
    for (const name of shortcodes) {
        add(name, emoji);
        for (const skin of skins) {
            const tones = [skin.tone].flat().map((tone) => tone + 1); // Slack counts from 2.
            add(`${name}:${tones.join('-')}`, skin.emoji);
        }
    }
const names = [...signs.keys()].sort();
const firstRows = new Map();
for (const [row, name] of [...names.entries()].reverse()) firstRows.set(signs.get(name), row);
const sorted = [...firstRows.keys()].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
const rows = names.map((name) => `    {"${name}", "${signs.get(name)}"},\n`);
writeFileSync(
    out,
    '#include "chatd/slack/emoji.h"\n\n' +
        `const struct emoji_name EMOJI_NAMES[] = {\n${rows.join('')}};\n` +
        `const size_t EMOJI_NAMES_COUNT = ${rows.length};\n` +
        `const uint16_t EMOJI_ROWS[] = {${sorted.map((emoji) => firstRows.get(emoji))}};\n` +
        `const size_t EMOJI_ROWS_COUNT = ${sorted.length};\n`,
);
