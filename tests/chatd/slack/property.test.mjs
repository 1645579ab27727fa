/* tests/chatd/slack/property.test.mjs -- the converter loses nothing, and text stays text.
 *
 * Method: random Slack messages go through the converter, and then through the web client's own
 * Markdown parser. The checks see only what a reader would see. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

import { read } from '../../../chatd/web/markdown/markdown.js';

const ROUNDS = Number(process.env.ROUNDS ?? 400);
let state = Number(process.env.PARLEY_SEED ?? 1) >>> 0;

function below(n) {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
}
const pick = (list) => list[below(list.length)];
const some = (max, make) => Array.from({ length: 1 + below(max) }, make);
const entities = (text) => text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;');

/* What a reader sees: the text, the links, and the tags around each character. */
function render(markdown) {
    const seen = { text: '', links: [], tags: [] };
    const put = (text, tags) => {
        seen.text += text;
        seen.tags.push(...Array(text.length).fill(tags));
    };
    const walk = (piece, tags) => {
        if (typeof piece === 'string') return put(piece, tags);
        const block = ['pre', 'li', 'blockquote'].includes(piece.tag);
        if (piece.href) seen.links.push(decodeURI(piece.href));
        if (block) put('\n', []);
        for (const inner of piece.pieces) walk(inner, [...tags, piece.tag]);
        if (block) put('\n', []);
    };
    for (const piece of read(markdown)) walk(piece, []);
    return seen;
}

/* Each case is {message, ...}; check gets it with what a reader sees. */
function forAll(count, generate, check) {
    const cases = Array.from({ length: count }, generate);
    const input = cases.map(({ message }) => `${JSON.stringify(message)}\n`).join('');
    const output = execFileSync(process.env.CONVERT, { input, maxBuffer: 2 ** 30 });
    const lines = String(output).trimEnd().split('\n');
    assert.equal(lines.length, count);
    cases.forEach((one, i) => {
        const markdown = JSON.parse(lines[i]);
        try {
            check(one, render(markdown), markdown);
        } catch (error) {
            console.log(JSON.stringify(one.message).slice(0, 3000), lines[i].slice(0, 3000));
            throw error;
        }
    });
}

const richText = (...parts) => ({ type: 'rich_text', elements: parts });
const section = (elements, type = 'rich_text_section') => ({ type, elements });

// ---- Text stays text -------------------------------------------------------------------------

const TRICKY = [
    ...[
        '*',
        '**',
        '_',
        '__',
        '~',
        '~~',
        '`',
        '``',
        '```',
        '\\',
        '[',
        ']',
        '(',
        ')',
        '](',
        '!',
        '"',
    ],
    ...[
        ' ',
        ' ',
        ' ',
        ' ',
        '\n',
        '\n> ',
        '\n+ ',
        '\n# ',
        '\na|b\n-|-\n',
        '\n0. ',
        '\n```\n',
        '<',
        '>',
        '|',
        '&',
        '&lt;',
        '.',
    ],
    ...[
        'a',
        'bc',
        '\u65e5\u672c',
        '\u3002',
        '\u00a0',
        '\u{1f44d}',
        '\u26a0\ufe0f',
        '<b>',
        '<!here>',
    ],
    ...['https://a.example/_b_', 'www.c.example', '[d](https://e.example)', 'mailto:f@g.example'],
];
const tricky = (max = 8) => some(max, () => pick(TRICKY)).join('');
const URLS = ['https://h.example', 'http://i.example/(j)_*k*?l=1&copy;m=[2]', 'mailto:n@o.example'];
const TAGS = { bold: 'b', italic: 'i', strike: 's', code: 'code' };

test('rich text is shown character for character, with no style or link that it did not have', () => {
    const generate = () => {
        const elements = some(5, () => {
            const style = Object.fromEntries(Object.keys(TAGS).map((key) => [key, below(4) === 0]));
            if (below(4) > 0) return { type: 'text', text: tricky(), style };
            const text = tricky(4).replace(/\s/g, '') || 'p';
            return { type: 'link', url: pick(URLS), text, style };
        });
        const all = [{ type: 'text', text: 'x ' }, ...elements, { type: 'text', text: ' x' }];
        return { all, message: { blocks: [richText(section(all))] } };
    };
    forAll(2 * ROUNDS, generate, ({ all }, seen) => {
        const typed = all.map(({ text }) => text).join('');
        assert.equal(seen.text, typed);
        let at = 0;
        for (const { text, url, style = {} } of all) {
            const allowed = Object.keys(TAGS).flatMap((key) => (style[key] ? [TAGS[key]] : []));
            for (const tags of seen.tags.slice(at, (at += text.length))) {
                assert.ok(tags.every((tag) => tag === 'a' || allowed.includes(tag)));
                assert.ok(!url || tags.includes('a'));
            }
            assert.ok(!url || seen.links.includes(url), url);
        }
        // A URL in the text becomes a link. Its end may be normalized, or have more text glued to it.
        for (const link of seen.links.filter((url) => !URLS.includes(url)))
            assert.ok(typed.includes(link.replace(/^https:\/\//, '').slice(0, 2)), link);
    });
});

test('plain text and mrkdwn:false are shown character for character', () => {
    const generate = () => {
        const typed = `x ${tricky(20)} x`;
        const text = entities(typed);
        const block = { type: 'section', text: { type: 'plain_text', text } };
        return { typed, message: pick([{ text, mrkdwn: false }, { blocks: [block] }]) };
    };
    forAll(ROUNDS, generate, ({ typed }, seen) => {
        assert.equal(seen.text, typed);
        assert.ok(seen.tags.flat().every((tag) => tag === 'a'));
    });
});

test('a list marker with nothing after it is shown, as is the diff around it', () => {
    const texts = ['*', '* ', '-', '+', '0.', '1)', '\u2022'].flatMap((marker) =>
        ['\n  b', '\n\n  b', '\n  b\n+ c'].map((rest) => `a\n${marker}${rest}`),
    );
    texts.push('- a\n+\n  b', '- a\n  b\n+\n  c', '- a\n-\n-\n+ b', '+\n- a\n- b');
    texts.push('- a\n  x\n-\n  y\n+ c', '- a\n  x\n- b\n  y\n-\n+ c', '+\n  x\n- a\n- b');
    const generate = (_, i) => ({ message: { text: texts[i], mrkdwn: false } });
    forAll(texts.length, generate, ({ message }, seen) => assert.equal(seen.text, message.text));
});

test('the + of an added blank line survives a later one, and a quoted list before it', () => {
    const texts = ['+\n  a\n+\n  b', '&gt; - a\n+\n  b'];
    const generate = (_, i) => ({ message: { text: texts[i] } });
    forAll(texts.length, generate, ({ message }, seen) =>
        assert.deepEqual(seen.text.match(/\+/g), message.text.match(/\+/g)),
    );
});

test('an empty item does not split a list', () => {
    const texts = ['1. a\n2.\n3.\n4. d', '1. a\n\n2.\n   b', '1.\n2. b', '1.\n   a\n2. b'];
    const generate = (_, i) => ({ message: { text: texts[i] } });
    forAll(texts.length, generate, (_, seen) => assert.doesNotMatch(seen.text, /\d/));
});

// ---- Nothing is lost -------------------------------------------------------------------------

const EMOJI = {
    warning: '\u26a0\ufe0f',
    'flag-de': '\u{1f1e9}\u{1f1ea}',
    'wave::skin-tone-3': '\u{1f44b}\u{1f3fc}',
    'female-technologist::skin-tone-5': '\u{1f469}\u{1f3fe}\u200d\u{1f4bb}',
    'people_holding_hands::skin-tone-2':
        '\u{1f9d1}\u{1f3fb}\u200d\u{1f91d}\u200d\u{1f9d1}\u{1f3fb}',
    party_parrot: ':party_parrot:',
};

/* A random message, with the words, styled words and links that a reader must see in it. */
function randomMessage() {
    const words = [];
    const links = [];
    const styled = [];
    const word = () => words[words.push(`w${words.length}x`) - 1];
    const url = () => links[links.push(`https://l${links.length}.example/a_b?c=1&d=2`) - 1];
    const emoji = (name = pick(Object.keys(EMOJI))) => {
        words.push(`${word()} ${EMOJI[name]}`);
        return `${words.at(-2)} :${name}:`;
    };
    const style = (delimiter, tag) => {
        styled.push([word(), tag]);
        return `${delimiter}${words.at(-1)}${delimiter}`;
    };
    const mrkdwnParts = [
        word,
        emoji,
        () => style('*', 'b'),
        () => style('_', 'i'),
        () => style('~', 's'),
        () => style('`', 'code'),
        () => style('```', 'pre'),
        () => `<${entities(url())}>`,
        () => `<${entities(url())}${pick(['|', ' | '])}${word()}>`,
        () => `*<${entities(url())}|${word()}>*`,
        () => `<smb://${word()}/share|${word()}>`,
        () => `<${pick(['@U1', '#C1', '!subteam^S1', '!date^1^{date}'])}|${word()}>`,
        () => `${word()} < ${word()} | ${word()} > ${word()}`,
        () => `\x1b[1;31m${word()}\x1b[0m`,
        () => pick(['\n', '\n&gt;', '\n\u2022', '\n1.', '*', '_', '[', ']', '(', '\\']),
    ];
    const mrkdwn = () => `${word()} ${some(5, () => pick(mrkdwnParts)()).join(' ')}`;
    const plain = () => ({ type: 'plain_text', text: pick([word, emoji])() });
    const text = () => (below(3) === 0 ? plain() : { type: 'mrkdwn', text: mrkdwn() });
    const element = () =>
        pick([
            () => ({ type: 'button', text: plain() }),
            () => ({ type: 'button', text: plain(), url: url() }),
            () => ({ type: 'image', image_url: url(), alt_text: word() }),
            () => ({ type: 'static_select', placeholder: plain(), options: [{ text: plain() }] }),
            () => ({ type: 'overflow', options: [{ text: plain(), url: url() }] }),
        ])();
    const inline = () =>
        some(3, () =>
            pick([
                () => ({ type: 'text', text: ` ${word()} `, style: { bold: below(2) === 0 } }),
                () => ({ type: 'link', url: url(), text: word() }),
                () => ({ type: 'link', url: url() }),
                () => ({ type: 'user', user_id: word() }),
                () => ({ type: 'date', timestamp: 1, format: '{date}', fallback: word() }),
            ])(),
        );
    const richPart = () =>
        pick([
            () => section(inline()),
            () => section(inline(), 'rich_text_quote'),
            () => section([{ type: 'text', text: word() }], 'rich_text_preformatted'),
            () => ({
                type: 'rich_text_list',
                style: pick(['bullet', 'ordered']),
                indent: below(6),
                elements: some(3, () => section(inline())),
            }),
        ])();
    const cell = () =>
        below(2) === 0 ? { type: 'raw_text', text: word() } : richText(section(inline()));
    const block = () =>
        pick([
            () => ({ type: 'section', text: text(), fields: some(2, text), accessory: element() }),
            () => ({ type: 'header', text: plain() }),
            () => ({ type: 'context', elements: [text(), element()] }),
            () => ({ type: 'actions', elements: some(3, element) }),
            () => ({ type: 'image', title: plain(), image_url: url(), alt_text: word() }),
            () => ({ type: 'video', title: plain(), title_url: url(), video_url: url() }),
            () => ({ type: 'markdown', text: `${style('**', 'b')} [${word()}](${url()})` }),
            () => ({ type: 'table', rows: some(3, () => some(3, cell)) }),
            () => ({
                type: 'carousel',
                elements: [{ type: 'card', title: plain(), body: text() }],
            }),
            () => richText(...some(4, richPart)),
        ])();
    const attachment = () =>
        Object.assign(
            { text: mrkdwn() },
            ...[
                () => ({ pretext: mrkdwn(), color: 'danger' }),
                () => ({ author_name: word(), author_link: url() }),
                () => ({ title: emoji(), title_link: url() }),
                () => ({ fields: some(2, () => ({ title: word(), value: mrkdwn() })) }),
                () => ({ footer: mrkdwn(), image_url: url() }),
                () => ({ blocks: some(2, block) }),
                () => ({ is_share: true, from_url: url(), channel_name: word() }),
            ].map((make) => (below(3) === 0 ? make() : {})),
        );
    const message = pick([
        () => ({ text: mrkdwn() }),
        () => ({ text: 'for notifications', blocks: some(3, block) }),
        () => ({ text: mrkdwn(), blocks: [block(), { type: 'not_invented_yet' }] }),
    ])();
    if (below(2) === 0) message.attachments = some(2, attachment);
    return { message, words, links, styled };
}

test('every word, author, emoji, style and link is shown', () => {
    forAll(ROUNDS, randomMessage, ({ words, links, styled }, seen) => {
        for (const word of words) assert.ok(seen.text.includes(word), word);
        for (const link of links) assert.ok(seen.links.includes(link), link);
        for (const [word, tag] of styled)
            assert.ok(seen.tags[seen.text.indexOf(word)].includes(tag), `${word} in ${tag}`);
        assert.ok(!seen.text.includes('\u2060'));
    });
});

test('a long message is cut between words, links and emoji, and no markup stays open', () => {
    const family = '\u{1f468}\u200d\u{1f469}\u200d\u{1f467}';
    const generate = () => {
        const unit = pick(['ab ', 'ab\n', '<https://a.example|a b> ', '*ab* ', family]);
        const [start, end] = pick([
            ['', ''],
            ['```', '```'],
            ['>>> ```', '```'],
            ['`', '`'],
        ]).map((ticks) => (ticks === '`' && unit.endsWith('\n') ? '' : ticks));
        const text = `${start}${'x'.repeat(below(40))} ${unit.repeat(20000 / unit.length)}${end}`;
        return { code: start !== '', message: { text } };
    };
    forAll(ROUNDS / 20, generate, ({ code }, seen, markdown) => {
        const [kept, rest] = seen.text.split('\u2026 (message truncated)');
        const units = kept.replace(/^\s*x*/, '').replaceAll(family, '');
        assert.equal(rest, '');
        assert.deepEqual(seen.tags.at(-1), []);
        assert.ok(Buffer.byteLength(markdown) <= 16000 && Buffer.byteLength(markdown) > 11000);
        assert.match(
            units,
            code ? /^(\s|\*ab\*|ab|a|b|\(https:\/\/a\.example\))*$/ : /^(\s|a ?b)*$/,
        );
    });
});
