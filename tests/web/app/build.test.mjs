/* build.test.mjs -- the folder that chatd/web/build.mjs writes, as front-ends read it. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import http from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';

import { readEmoji, withTone } from '../../../chatd/web/emoji/emoji.js';
import { findEmoji } from '../../../chatd/web/emoji/search.js';

const BUILD = fileURLToPath(new URL('../../../chatd/web/build.mjs', import.meta.url));
const RELEASE = fileURLToPath(new URL('../../../build/web', import.meta.url));
let work, folder;

before(async () => {
    work = await mkdtemp(path.join(tmpdir(), 'parley-build-'));
    folder = path.join(work, 'web');
    await cp(RELEASE, folder, { recursive: true });
});
after(() => rm(work, { recursive: true, force: true }));

test('the page names one script and one style sheet, which are there', async () => {
    const page = await readFile(path.join(folder, 'index.html'), 'utf8');
    const names = [...page.matchAll(/(?:src|href)="\/([^"]+)"/g)].map(([, name]) => name);
    for (const name of names) assert.ok(await stat(path.join(folder, name)), name);
    assert.deepEqual(names.filter((name) => /^main-[A-Z2-7]{8}\.(js|css)$/.test(name)).length, 2);
});

/* Front-ends of the release read files with these endings, and refuse a folder with too many. */
test('front-ends of the release take the folder', async () => {
    const entries = await readdir(folder, { withFileTypes: true });
    assert.ok(entries.every((entry) => entry.isFile()));
    const known = /\.(html|js|css|svg|png|ico|webmanifest|json|woff2)$/;
    const names = entries.map(({ name }) => name).filter((name) => known.test(name));
    assert.ok(names.length <= 128);
    const sizes = await Promise.all(names.map((name) => stat(path.join(folder, name))));
    assert.ok(sizes.reduce((sum, { size }) => sum + size, 0) <= 8 * 1024 * 1024);
});

test('the sources are no page: a front-end that is given them says so, and does not start', async () => {
    await assert.rejects(stat(path.join(path.dirname(BUILD), 'index.html')), { code: 'ENOENT' });
});

test('only files are named as what it is made of, so that a build without a change has no work', async () => {
    const [, names] = (await readFile(`${RELEASE}.d`, 'utf8')).split(': ');
    for (const name of names.trim().split(/(?<!\\) /)) await stat(name.replaceAll('\\ ', ' '));
});

test('the licenses are those of the libraries that the client ships', async () => {
    const text = await readFile(`${RELEASE}.licenses`, 'utf8');
    const names = [...text.matchAll(/^---- Includes (\S+)/gm)].map(([, name]) => name);
    const shipped = ['@matrix-org/matrix-sdk-crypto-wasm', 'idb', 'tus-js-client', 'pdfjs-dist'];
    for (const name of shipped) assert.ok(names.includes(name), name);
    for (const name of ['esbuild', 'ws', 'linkify-it']) assert.ok(!names.includes(name), name);
    assert.match(text, /Includes idb .*\n\nISC License/);
});

test('the member guide refers only to files and headings that the server has', async () => {
    const pages = new Set(['member-guide.html']);
    for (const page of pages) {
        const text = await readFile(path.join(folder, page), 'utf8');
        for (const [, link] of text.matchAll(/(?:src|href)="([^"]+)"/g)) {
            const [name, anchor] = link.split('#');
            const target = await readFile(path.join(folder, name || page), 'utf8');
            assert.ok(!anchor || target.includes(`id="${anchor}"`), `${page}: ${link}`);
            if (name.endsWith('.html')) pages.add(name);
        }
    }
    assert.ok(pages.has('encrypted-chats.html') && pages.has('formatting.html'));
});

test('the script is there packed, too, and is the same', async () => {
    const name = (await readdir(folder)).find((one) => /^main-\w+\.js$/.test(one));
    const read = (ending) => readFile(path.join(folder, name + ending));
    const plain = await read('');
    assert.deepEqual(brotliDecompressSync(await read('.br')), plain);
    assert.deepEqual(gunzipSync(await read('.gz')), plain);
    assert.ok((await read('.br')).length < plain.length / 3);
});

test('the script of the first view needs no other file', async () => {
    const name = (await readdir(folder)).find((one) => /^main-\w+\.js$/.test(one));
    const script = await readFile(path.join(folder, name), 'utf8');
    assert.equal(script.match(/(?:\bfrom|\bimport)\s*"\.*\/[^"]*"/g), null);
    assert.match(script, /import\("\.\/lang_de-\w+\.js"\)/);
    const worker = await readFile(path.join(folder, 'sw.js'), 'utf8');
    const files = `/${(await readdir(folder)).join(' /')}`;
    for (const name of ['lang_de', 'features', 'second_factor', 'join_card', 'profile'])
        assert.ok(worker.includes(files.match(`/${name}-\\w+\\.js`)[0]), `${name} works offline`);
    assert.doesNotMatch(worker, /"\/(emoji|viewer)_/); // They come when they are wanted.
});

test('the first load is at most a quarter larger than in version 0.2', async () => {
    const BEFORE = 126307; // Bytes with Brotli, as tests/bench/web_client.mjs reports them.
    const names = (await readdir(folder)).filter((name) => /^(index|boot|main-).*\.br$/.test(name));
    assert.equal(names.length, 4);
    const sizes = await Promise.all(names.map((name) => stat(path.join(folder, name))));
    const bytes = sizes.reduce((sum, { size }) => sum + size, 0);
    assert.ok(bytes <= 1.25 * BEFORE, `${bytes} bytes`);
});

test('emoji are there by their short names, and by words of the language', async () => {
    const names = await readdir(folder);
    const find = async (language, text) => {
        const name = names.find((one) => new RegExp(`^emoji_${language}-\\w+\\.json$`).test(one));
        const groups = readEmoji(JSON.parse(await readFile(path.join(folder, name), 'utf8')));
        return findEmoji(groups, text, 3);
    };
    const first = async (language, text) => (await find(language, text))[0]?.emoji;
    assert.equal(await first('en', '+1'), '\u{1f44d}'); // As the page offers it, without another mark.
    assert.equal(await first('en', 'heart'), '\u2764\ufe0f');
    assert.equal(await first('en', 'Party pop'), '\u{1f389}');
    assert.equal(await first('de', 'tada'), '\u{1f389}');
    assert.equal(await first('de', 'k\u00fcrbis'), '\u{1f383}');
    assert.deepEqual(await find('en', 'no such thing'), []);
    const [wave] = await find('en', 'wave');
    assert.equal(withTone(wave, 5), '\u{1f44b}\u{1f3ff}');
    const [couple] = await find('en', 'couple_with_heart_woman_woman');
    assert.equal(withTone(couple, 5), couple.emoji); // They would need a tone each.
});

test('building again writes the same names, and leaves nothing of another version', async () => {
    const names = (await readdir(folder)).filter((name) => !/\.(br|gz)$/.test(name));
    await writeFile(path.join(folder, 'main-OLDOLDOL.js'), '');
    await promisify(execFile)(process.execPath, [BUILD, folder, '--no-compress']);
    assert.deepEqual(await readdir(folder), names);
});

const verify = (...args) =>
    promisify(execFile)(process.execPath, [path.join(path.dirname(BUILD), 'verify.mjs'), ...args]);

test('a build in another folder, language and time zone has the same hash', async () => {
    const sources = path.join(work, 'other sources/chatd');
    const manual = path.join(BUILD, '../../../admin/docs');
    await cp(manual, path.join(sources, '../admin/docs'), { recursive: true });
    for (const name of ['js', 'web']) {
        const [from, to] = [path.join(BUILD, '../..', name), path.join(sources, name)];
        await cp(from, to, { recursive: true, filter: (file) => !file.endsWith('/node_modules') });
        await symlink(path.join(from, 'node_modules'), path.join(to, 'node_modules'));
    }
    const other = path.join(work, 'a/deeper/folder');
    const build = [path.join(sources, 'web/build.mjs'), other, '--no-compress'];
    const env = { ...process.env, LC_ALL: 'tr_TR.UTF-8', TZ: 'Asia/Kathmandu' };
    await promisify(execFile)(process.execPath, build, { env });
    const { stdout } = await verify(folder);
    assert.match(stdout, /^[0-9a-f]{64}\n$/);
    assert.equal((await verify(other)).stdout, stdout);
});

test('verify.mjs notices another hash, and a file that a server has changed', async (t) => {
    await assert.rejects(verify(folder, '0'.repeat(64)), { code: 1, stderr: /the hash is/ });
    const server = http.createServer(({ url, headers }, response) => {
        const changed = url === '/boot.js' && headers['accept-encoding'] === 'gzip';
        response.end(
            changed ? 'steal()' : readFileSync(folder + url.replace(/\/$/, '/index.html')),
        );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const url = `http://127.0.0.1:${server.address().port}`;
    const stderr = `${url}: /boot.js differs from its checksum\n`;
    await assert.rejects(verify(url), { code: 1, stdout: '', stderr });
});
