/* tests/web/markdown/markdown.test.mjs -- what people mark is found; everything else stays as it was typed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
    insideFence,
    proseOf,
    read,
    unescaped,
    unmarked,
    withClosedFence,
    withDoubleTildes,
} from '../../../chatd/web/markdown/markdown.js';
import { snippetOf } from '../../../chatd/web/search/snippet.js';
import { show } from './show.mjs';

const link = (href, text = href) => `<a ${href}>${text}</a>`;

const MARKED = {
    'bold, italics, strike': [
        '**a** *b* _c_ ~~d~~ ***e***',
        '<b>a</b> <i>b</i> <i>c</i> <s>d</s> <i><b>e</b></i>',
    ],
    'marks in marks': ['**a *b* c**', '<b>a <i>b</i> c</b>'],
    'code, in which nothing is marked': ['`*a* https://b.c`', '<code>*a* https://b.c</code>'],
    'fenced code keeps its indentation': [
        'a\n```js\n  b\n\n c\n```\nd',
        'a<pre js>  b\n\n c</pre>d',
    ],
    'a quote ends with its lines': ['> a\n> b\nc', '<blockquote>a\nb</blockquote>c'],
    'lists, in lists': [
        '- a\n- b\n  - c\n- d',
        '<ul><li>a</li><li>b<ul><li>c</li></ul></li><li>d</li></ul>',
    ],
    'numbers stay as typed': ['3. a\n7. b', '<ol><li 3>a</li><li 7>b</li></ol>'],
    'numbers after bullets start a new list': [
        '- a\n0. b\n1. c',
        '<ul><li>a</li></ul><ol><li 0>b</li><li 1>c</li></ol>',
    ],
    'a task, even alone': [
        '- [x] a\nb\n- [ ] c',
        '<ul><li true>a</li></ul>b<ul><li false>c</li></ul>',
    ],
    headings: ['# a *b*\n### c\nd', '<heading 1>a <i>b</i></heading><heading 3>c</heading>d'],
    'a table ends before a row whose cells would be lost': [
        '| a | b |\n|:-:|--:|\n*c* | d \\| e\n| f |\ng | h | i',
        '<table><tr><th center>a</th><th end>b</th></tr>' +
            '<tr><td center><i>c</i></td><td end>d | e</td></tr>' +
            '<tr><td center>f</td><td end></td></tr></table>g | h | i',
    ],
    'text around a table keeps its white space': [
        ' a\n\nb|c\n-|-\nd\n\n  e',
        ' a\n<table><tr><th>b</th><th>c</th></tr></table>d\n\n  e',
    ],
    'fences on the lines of the code': ['```a = 1\n  b```\nc', '<pre>a = 1\n  b</pre>c'],
    'an escaped heading and table': ['\u2060# a\nb|c\n\u2060-|-', '# a\nb|c\n-|-'],
    'a link whose text is an address': [
        '[www.a.b](http://www.a.b)',
        '<a http://www.a.b>www.a.b</a>',
    ],
    'a word joiner escapes a mark': ['\u2060> \u2060*a* \u2060`b`', '> *a* `b`'],
    'or a fence in code': ['```\n\u2060 ```\n\u2060a\n```', '<pre> ```\n\u2060a</pre>'],
    'an escaped backtick right before code': [
        '\u2060````` ```a ````\n```` ``` ````',
        '`<code>```a</code>\n<code>```</code>',
    ],
    'ones count up': ['1. a\n1. b', '<ol><li 1>a</li><li 2>b</li></ol>'],
    'an item of two lines': [
        '1. a\n   more\n2. b\n3. c\n\nd',
        '<ol><li 1>a\nmore</li><li 2>b</li><li 3>c</li></ol>\nd',
    ],
    'an imported list': [
        '1. a \u2022\n  \u2022 b\n    3. c\n2. d',
        '<ol><li 1>a \u2022<ul><li>b<ol><li 3>c</li></ol></li></ul></li><li 2>d</li></ol>',
    ],
    'an indented list': [
        'a\n    - b\n          - c\n    - d\n    1. f\n    e',
        'a<ul><li>b<ul><li>c</li></ul></li><li>d</li></ul><ol><li 1>f</li></ol>    e',
    ],
    'items with numbers': ['- RFC 822\n- - EUR 5', '<ul><li>RFC 822</li><li>- EUR 5</li></ul>'],
    'a formula in bold': ['**use base**exp here**', '<b>use base**exp here</b>'],
    'an imported diff': ['- a\n- b\n\u2060+ c', '- a\n- b\n+ c'],
    'signs at the start of items': [
        '- > 5\n- # of\n- - 3',
        '<ul><li>> 5</li><li># of</li><li>- 3</li></ul>',
    ],
    'a fence after text': ['Try this: ```\nif a:\n  b()\n```', 'Try this:<pre>if a:\n  b()</pre>'],
    'text after a fence': ['```\nmake\n``` tell me @B', '<pre>make</pre>tell me @B'],
    'text between fences': ['a ```b\nc``` d ```\ne\n```', 'a<pre>b\nc</pre>d<pre>e</pre>'],
    'an unknown language is code': ['```ls\npwd\n```', '<pre>ls\npwd</pre>'],
    'fences within code': ['```\na ```\n```js\n```', '<pre>a ```\n```js</pre>'],
    'a fence that is never closed': ['```\n*a*', '<pre>*a*</pre>'],
    'code in a quote': ['> a ```\n>  b```\nc', '<blockquote>a<pre> b</pre></blockquote>c'],
    'code under an item': [
        '1. a ```\nb\n  c\n```\n2. d',
        '<ol><li 1>a<pre>b\n  c</pre></li><li 2>d</li></ol>',
    ],
    'pasted text that was made code': [
        '`\u2060*`\n```\n\u2060- a\n```',
        '<code>*</code><pre>- a</pre>',
    ],
    'bold without spaces': [
        'これは**重要**です 是**“好”**的 **중요**합니다 **un**likely',
        'これは<b>重要</b>です 是<b>“好”</b>的 <b>중요</b>합니다 <b>un</b>likely',
    ],
    'a link without spaces': ['詳細はhttp://a.b/cを見て', `詳細は${link('http://a.b/c')}を見て`],
    'a link with a text': ['[a *b*](https://c.d)', '<a https://c.d>a <i>b</i></a>'],
};

for (const [name, [text, expected]] of Object.entries(MARKED))
    test(name, () => assert.equal(show(read(text)), expected));

test('the composer and the reader agree on where code ends', () => {
    for (const text of ['```', 'Try: ```', 'Try: ```js\na', '```a b', '````\n```', '> ```\n> a'])
        assert.ok(insideFence(text), text);
    for (const text of [
        'a ```\nb\n```',
        '```\na\n``` b',
        '```a\nb```',
        '```a```',
        'a ``` b',
        '```\n```',
        '```\n\n```\n',
    ])
        assert.ok(!insideFence(text), text);
    assert.deepEqual(['````\na', 'type ```'].map(withClosedFence), ['````\na\n````', 'type ```']);
});

test('the excerpt for a quote keeps list items apart', () =>
    assert.equal(unmarked('Buy\n- green tea\n- [x] milk', 50, true), 'Buy • green tea ☑ milk'));

test('a preview keeps the number that starts a message', () =>
    assert.equal(unmarked('3. Oktober', 20), '3. Oktober'));

test('deep nesting is bounded, and loses no text', () => {
    for (const text of [
        `${'> '.repeat(5000)}end`,
        Array.from({ length: 99 }, (_, at) => `${'  '.repeat(at)}- a`).join('\n') + 'end',
    ])
        assert.match(show(read(text)), /end(<\/\w+>){1,17}$/);
});

test('copied text has no escapes, which would break a pasted command', () =>
    assert.equal(unescaped('\u2060+ ls /\u2060*/log/* a\u2060b'), '+ ls /*/log/* a\u2060b'));

test('what uses no marks looks as it was typed', () => {
    for (const text of [
        '  two  blanks \n\n\n  and lines  ',
        '2*3*4 a_b_c __init__ f(*args, **more) * a * ~5 ~6~',
        '\u00af\\_(\u30c4)_/\u00af C:\\_a\\_b',
        '#a\n#\n####### b\n---\n===\n| a | b |\n|---|\n    four',
        '<b>a</b> &amp; &#65; <!-- -->',
        'a\n  # indented\n#\ttab\n# #\n| a |\n---',
        ...['- 5 %', '+ 1', '* typo', '42.', 'it was in\n2019. Then', '>5 ms', '>>> a', '~~~\na'],
        ...['+ 5 % EMEA\n- 12 % US', '- a = 30\n+ a = 300', '- a\n- b\n  c\n\n+ d', '- a\nb\n+ c'],
        ...['COUNT(*) FROM t HAVING COUNT(*)', 'SELECT t.*, u.* FROM', "'*' or '*'", '/*/log/*'],
        ...['x**2 + y**2', '単価*数量*税率', '資料_最終_版', '好的~~谢谢~~', '草www.すごい'],
        ...['base**exp + rate**years', 'base**exp+rate**years', 'f(**kwargs) or base**exp'],
        ...['- EUR 50', '- US$5', '- Fr. 20', '- EUR 50\n  refund', '- 50 EUR\n  refund'],
        ...['- 50\n\n- 20', 'a\n    - b', '\t- a\n\t- b', '    - a\n    + b'],
        '>:( no',
        ...['type ``` to start\na block', 'type ```', 'use ```\nthanks @ann'],
        ...['- 5 %\n  note', '- 5 %\n- 12 %', '+ $5\n+ $12', '-\n-'],
        '[a](javascript:alert(1)) [b](data:x) [c] [d][e]',
    ])
        assert.deepEqual(read(text), [text]);
});

test('single tildes are doubled around words, but not in code, links, paths or estimates', () => {
    assert.equal(withDoubleTildes('~a~ (~10 am~) `b` ~c~.'), '~~a~~ (~~10 am~~) `b` ~~c~~.');
    for (const text of [
        '~~a~~ ~ b ~ c~d~e \\~f~',
        '`~a~` ``~b~``\n```\n~c~\n```',
        'https://a.b/?c=~d~',
        'cp ~/a b~',
        '~5 or ~6',
        '~a\nb~',
    ])
        assert.equal(withDoubleTildes(text), text);
});

test('links end where people mean them to', () => {
    for (const [text, expected] of [
        ['(see https://a.b/c).', `(see ${link('https://a.b/c')}).`],
        ['https://a.b/c_(d)_e, or', `${link('https://a.b/c_(d)_e')}, or`],
        ['https://a.b/\u65e5\u672c\u3002\u6b21', `${link('https://a.b/\u65e5\u672c')}\u3002\u6b21`],
        ['\u300chttps://a.b/c\u300d', `\u300c${link('https://a.b/c')}\u300d`],
        ['"https://a.b/?c=d&e=f#g"!', `"${link('https://a.b/?c=d&e=f#g')}"!`],
        ['**https://a.b/**', `<b>${link('https://a.b/')}</b>`],
        ['https://a.b/_c_/*d*', link('https://a.b/_c_/*d') + '*'],
        ['www.a.b.', `${link('https://www.a.b', 'www.a.b')}.`],
        ['awww.cute https:// https:///', 'awww.cute https:// https:///'],
    ])
        assert.equal(show(read(text)), expected);
});

test('a message is named by its words alone', () => {
    const text = '**Ferry** at ~~six~~ [seven](https://a.b)\n- coat\n- `2*3*4`\nbye';
    assert.equal(unmarked(text, 100), 'Ferry at ~~six~~ seven coat 2*3*4 bye');
    assert.equal(unmarked(text, 7), 'Ferry\u2026');
    assert.equal(unmarked('\u{1f389}\u{1f389}', 3), '\u{1f389}\u2026');
});

test('code and links cannot contain mentions', () =>
    assert.deepEqual(proseOf(read('**@a**`@b`https://c.d/@e\n```\n@f\n```')), ['@a']));

test('a search hit keeps its signs and pasted marks', () => {
    for (const [hit, expected] of [
        ['- |55| %\n- 12 %', '- |55| % - 12 %'],
        ['\u2026a\n- |old|\n- **b**', '\u2026a - |old| - **b**'],
        ['|rm| build/*.o dist/*.map', '|rm| build/*.o dist/*.map'],
        ['|a\u2060|`|b\u2060|`', '|a|`|b|`'],
        ['\u2060|71|. a', '|71|. a'],
    ])
        assert.equal(snippetOf(hit.split('|')).join('|'), expected);
});

test('a short text cannot make a huge table', () => {
    const text = `${'|a'.repeat(200)}\n${'|-'.repeat(200)}\n${'|\n'.repeat(200)}`;
    assert.equal(read(text)[0].pieces.length, 1);
});

/* The CPU time for reading a message of 32 KiB that repeats `part`. */
function costOf(part) {
    const start = process.cpuUsage();
    assert.ok(read(part.repeat(32768 / part.length)).length > 0);
    const { user, system } = process.cpuUsage(start);
    return user + system;
}

/* A message may hold anything, and must not freeze a browser. The limit is relative, so the machine's
 * speed does not matter. The worst of these texts costs up to ten times as much as an ordinary one. */
test('no text takes long to read', () => {
    const limit = 100 * costOf('Some *bold* text, `code` and https://a.b/c\n\n');
    const parts = [
        '*',
        '_a ',
        '*a**b',
        ' ~~a',
        '`a',
        '[a](',
        '![',
        'https://(',
        '> > >\n',
        '- a\n',
    ];
    for (const part of [
        ...parts,
        '```a\n',
        '```a b\n',
        ...['```a\nb```\n', 'a ```b\n', '- a\n+ b\n', '- a\n* b\n', '> a\nb\n', '- '],
        '|',
        ...['ab**', '    - a\n    + b\n'],
        '-|-\n',
        '# a\n',
        'https://a.b/)))',
        '\n',
        '(*',
        '*_',
    ])
        assert.ok(costOf(part) < limit, JSON.stringify(part));
});
