/* emoji.mjs TABLE OUT -- write the table of emoji.h, from that of the web client's package. */
import { readFileSync, writeFileSync } from 'node:fs';

const [table, out] = process.argv.slice(2);
const signs = new Map();
for (const { emoji, shortcodes = [] } of JSON.parse(readFileSync(table, 'utf8')))
    for (const name of shortcodes)
        // In the form in which the web client sends them.
        signs.set(name, emoji.replace(/(\p{Emoji_Presentation})\ufe0f/gu, '$1'));
const rows = [...signs.keys()].sort().map((name) => `    {"${name}", "${signs.get(name)}"},\n`);
writeFileSync(
    out,
    '#include "chatd/slack/emoji.h"\n\n' +
        `const struct emoji_name EMOJI_NAMES[] = {\n${rows.join('')}};\n` +
        `const size_t EMOJI_NAMES_COUNT = ${rows.length};\n`,
);
