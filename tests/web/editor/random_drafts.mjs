/* random_drafts.mjs -- seeded Markdown, both well formed and broken. */

const STARTS = [
    '',
    '',
    '',
    '',
    '- ',
    '* ',
    '+ ',
    '• ',
    '1. ',
    '7) ',
    '> ',
    '# ',
    '### ',
    '  ',
    '\t',
    '- [ ] ',
    '- [x] ',
    '\u2060- ',
    '```',
    '```js',
];
const WORDS = [
    'tea',
    'Two cups',
    'שלום',
    'お茶',
    '🍵',
    '5 %',
    'COUNT(*)',
    'a_b',
    'https://a.test/x_y',
    'www.b.test',
    'https://a.test/z_',
    'ann@c.test',
    'a/*.o',
    '\u2060*',
    '\u2060`',
    '\\|',
    '```',
    ...'*_~`[]()|#>\\',
];
const PAIRS = [
    ...['**', '*', '_', '~', '~~', '`', '``'].map((mark) => [mark, mark]),
    ['`` ', ' ``'],
    ['\u2063_', '_\u2063'],
    ['[', '](https://c.test/(1))'],
    ['[', ']( <mailto:a@c.test> "a)" )'],
];

/** @param {number} seed @param {number} count @returns {string[]} */
export function randomDrafts(seed, count) {
    const below = (limit) =>
        Math.floor(((seed = (seed * 48271) % 0x7fffffff) / 0x7fffffff) * limit);
    const pick = (choices) => choices[below(choices.length)];
    const some = (most, make) => Array.from({ length: 1 + below(most) }, make);
    const word = () => (below(4) > 0 ? pick(WORDS) : pick(PAIRS).join(words()));
    const words = () => some(3, word).join(pick([' ', ' ', ' ', ' ', '', '\n']));
    const line = () => some(2, () => pick(STARTS)).join('') + (below(6) > 0 ? words() : '');
    const row = () =>
        pick([
            ['| ', ' |'],
            ['', ''],
        ]).join(`${word()} | ${below(4) > 0 ? word() : ''}`);
    const table = () => [row(), '|---|--:|', ...some(2, row)].join('\n');
    const nested = () => blocks().replace(/^/gm, pick(['> ', '  ']));
    const blocks = () =>
        some(4, () => pick([line, line, line, line, line, table, nested])()).join('\n');
    return Array.from({ length: count }, blocks);
}
