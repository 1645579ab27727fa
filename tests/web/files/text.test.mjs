/* text.test.mjs -- the file viewer reads text and tables as editors and spreadsheets save them. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';

import { readText } from '../../../chatd/web/files/text_pages.js';

const encoded = (input, encoding) =>
    execFileSync('iconv', ['-f', 'UTF-8', '-t', encoding], { input });
const pagesOf = (content, format) =>
    readText(Buffer.from(content), { separator: '', ...format }).pages;
const tableOf = (content) => readText(Buffer.from(content), {});
const rowsOf = (content) => tableOf(content).pages.flatMap(({ rows }) => rows);

test('the encoding is found from the content', () => {
    for (const [encoding, text] of [
        ['UTF-8', 'Größe 日本'],
        ['UTF-8', '\ufeffGröße'],
        ['UTF-8', 'The meeting is in the café, and we are going to be there in the morning.'],
        ['UTF-8', `${'ok\n'.repeat(1000)}${'.'.repeat(20000)} café`],
        ['UTF-16LE', '\ufeff日本'],
        ['UTF-16BE', '\ufeffGröße'],
        ['UTF-16LE', 'Größe'],
        ['UTF-16BE', 'Größe'],
        ['CP1252', 'Artikel;Größe;Preis\nMütze;M;12,50 £'],
        ['CP1252', 'id,name\n1,Peña\n2,Hélène\n3,Søren'],
        ['CP1250', 'Přívoz odjíždí ze severního mola v devět hodin a lístky jsou už v prodeji.'],
        ['CP1251', 'Паром отправляется от северного причала в девять часов.'],
        ['CP1256', 'تغادر العبارة من الرصيف الشمالي في الساعة التاسعة'],
        ['CP932', '名前,住所\n①髙橋さん,東京都の北です'],
        ['ISO-2022-JP', '明日の朝'],
        ['GBK', '我们的渡轮在九点从北码头出发，请大家不要迟到。'],
        ['CP949', '여객선은 아홉 시에 북쪽 부두에서 출발합니다.'],
    ])
        assert.equal(pagesOf(encoded(text, encoding))[0].text, text.replace('\ufeff', ''));
});

test('a byte order mark outweighs an invalid byte', () => {
    const bytes = Buffer.concat([Buffer.from('\ufeffthe café is open '), Buffer.from([0xff])]);
    assert.equal(pagesOf(bytes)[0].text, 'the café is open \ufffd');
});

test('the user can choose another encoding', () => {
    assert.equal(pagesOf(encoded('да', 'CP866'), { encoding: 'ibm866' })[0].text, 'да');
});

test('a log keeps its text despite colors, line endings and a truncated character', () => {
    const log = Buffer.from('\x1b[1;31mGröße\x1b[0m\r\nüber\ré').subarray(0, -1);
    assert.deepEqual(pagesOf(log), [{ first: 1, text: 'Größe\nüber\n\ufffd' }]);
    assert.deepEqual(pagesOf(''), [{ first: 1, text: '' }]);
});

test('binary files are not text', () => {
    assert.equal(tableOf(gzipSync('text')), null);
    assert.equal(tableOf(Buffer.alloc(1000)), null);
});

test('cells stay under their headings, and stay as they were written', () => {
    const rows = [
        ['item', 'net', 'gross'],
        ['007', '1,50', '1,79'],
        ['', '2,00', '=B3'],
    ];
    for (const separator of ';\t|') {
        const lines = rows.map((row) => `${row.join(separator)}\r\n`);
        const text = lines.join('');
        assert.deepEqual(rowsOf(text), rows);
        assert.deepEqual(rowsOf(`\ufeffsep=${separator}\r\n${text}`), rows);
        assert.deepEqual(rowsOf(`Prices, May\n\n${text}`), [['Prices, May'], [''], ...rows]);
        assert.deepEqual(rowsOf(lines[1]), [rows[1]]);
    }
    assert.deepEqual(rowsOf('a,b\n"x;\n""y""",5" nail'), [
        ['a', 'b'],
        ['x;\n"y"', '5" nail'],
    ]);
    assert.deepEqual(rowsOf('Ann,a;b,3'), [['Ann', 'a;b', '3']]);
    assert.deepEqual(rowsOf('price\n1,5\n2,25\n'), [['price'], ['1,5'], ['2,25']]);
});

test('a table with broken quotes or too many columns is shown as text', () => {
    for (const text of ['a,b\n1,"open\n2,x', ','.repeat(5000)])
        assert.deepEqual(tableOf(text).pages, [{ first: 1, text }]);
});

test('pages are small, and together have the whole file', () => {
    const lines = Array.from({ length: 6001 }, (_, n) => `${n + 1},x`);
    const pages = pagesOf(lines.join('\n'));
    assert.deepEqual(
        pages.map(({ first }) => first),
        [1, 2001, 4001, 6001],
    );
    assert.equal(pages.map(({ text }) => text).join('\n'), lines.join('\n'));
    assert.deepEqual(rowsOf(lines.join('\n')).map(String), lines);
    for (const { first, rows } of tableOf(lines.join('\n')).pages)
        assert.ok(rows.length <= 2500 && rows[0][0] === String(first));

    const line = `x${'\u{1f600}'.repeat(120_000)}`;
    const parts = pagesOf(line).map(({ text }) => Buffer.from(text));
    assert.equal(parts.length, 3);
    assert.ok(Buffer.concat(parts).toString() === line);
});
