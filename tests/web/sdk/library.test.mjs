/* tests/web/sdk/library.test.mjs -- what other people's programs and pages use: the client libraries,
 * packed, installed, in a bot; and <parley-chat> on a page of another site. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import { cp, mkdir, readFile, readdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { PARLEY, run } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { has, messageBox, Pages } from '../lib/pages.mjs';

const LIMIT = { timeout: 120000 };
const LINES = 12;
const top = new URL('../../..', import.meta.url).pathname;

let pages;
let cluster;
let folder;
let library;
let site;
const running = new Set();

/* Returns the first code block in this language after the heading, with the test cluster's URL. */
async function example(page, language, heading = '# ') {
    const text = await readFile(path.join(top, page), 'utf8');
    const [, block] = text.slice(text.indexOf(heading)).split(`\`\`\`${language}\n`);
    return block.split('```')[0].replace('http://127.0.0.1:8001', cluster.url(1));
}

/* A bot that ends with the test, if not before. */
function start({ command, script, token }) {
    const bot = spawn(command, [script], {
        cwd: path.dirname(script),
        env: { ...process.env, TOKEN: token },
        stdio: ['ignore', 'inherit', 'inherit'],
    });
    running.add(bot);
    bot.once('exit', () => running.delete(bot));
    return bot;
}

const tokenOf = async (user) => (await cluster.parley('token', user)).trim();

/* Scripts in the target folder import the installed module. pip builds in its source, so it gets a copy. */
async function installPython(target) {
    for (const name of ['CMakeLists.txt', 'chatd/python'])
        await cp(path.join(top, name), path.join(folder, 'source', name), { recursive: true });
    const source = path.join(folder, 'source/chatd/python');
    const offline = ['--no-index', '--no-build-isolation', '--disable-pip-version-check'];
    await run('/usr/bin/python3', ['-m', 'pip', 'install', ...offline, '--target', target, source]);
}

before(async () => {
    pages = await Pages.open();
    cluster = pages.cluster;
    folder = cluster.path('bots');
    await mkdir(path.join(folder, 'python'), { recursive: true });
    const built = path.dirname(PARLEY);
    const packs = path.join(built, 'parley-client');
    const [packed] = (await readdir(packs)).filter((name) => name.endsWith('.tgz'));
    await writeFile(path.join(folder, 'package.json'), '{ "type": "module" }');
    await run('npm', ['install', '--offline', path.join(packs, packed)], { cwd: folder });
    await installPython(path.join(folder, 'python'));
    await writeFile(path.join(folder, 'bot.mjs'), await example('chatd/js/README.md', 'js'));
    await writeFile(
        path.join(folder, 'python/bot.py'),
        await example('admin/docs/first-bot.md', 'python'),
    );
    const installed = path.join(folder, 'node_modules/parley-client/node.js');
    library = await import(pathToFileURL(installed).href);
});

test('both libraries have the version of the programs', async () => {
    const [version] = /[\d.]+/.exec((await run(PARLEY, ['--version'])).stdout);
    const manifest = path.join(folder, 'node_modules/parley-client/package.json');
    assert.equal(JSON.parse(await readFile(manifest, 'utf8')).version, version);
    const installed = await readdir(path.join(folder, 'python'));
    assert.match(installed.join(), new RegExp(`parley_client-${RegExp.escape(version)}[.-]`));
});

after(async () => {
    for (const bot of running) bot.kill('SIGKILL');
    site?.close();
    await pages?.close();
});

test('parley dev starts again what was killed, and says so', async () => {
    const before = cluster.pid('chatd-1');
    cluster.signal('chatd-1', 'SIGKILL');
    await until('another process', () => cluster.pid('chatd-1') !== before);
    await cluster.ready(1);
    const said = /chatd 1 exited \(killed by signal 9\), restarting in 1 s/;
    await until('a line about it', () => said.test(cluster.output) || notYet(cluster.output));
});

/* Goal: nothing is lost and nothing doubled when a front-end and the bots themselves are killed.
 * Method: Alice writes to the READMEs' echo bots, and goes on when she hears both. */
test('bots of a few lines survive the end of their front-end, and their own', LIMIT, async () => {
    const echoes = [
        { user: 'node', command: 'node', script: path.join(folder, 'bot.mjs') },
        { user: 'python', command: 'python3', script: path.join(folder, 'python/bot.py') },
    ];
    for (const echo of echoes) {
        const made = await cluster.parley('bot', 'add', echo.user, '--json');
        ({ user: echo.user, token: echo.token } = JSON.parse(made));
        echo.bot = start(echo);
    }
    const alice = library.connect(cluster.url(2), await tokenOf('alice'));
    const heard = alice.messages();
    for (let at = 0; at < LINES; at++) {
        const sent = echoes.map(({ user }) => alice.send(user, `line ${at}`));
        if (at === LINES / 3) await cluster.killFront(1);
        for (const echo of at === (2 * LINES) / 3 ? echoes : []) {
            echo.bot.kill('SIGKILL');
            await once(echo.bot, 'exit');
            echo.bot = start(echo);
        }
        await Promise.all(sent);
        for (let left = echoes.length; left > 0; left--) await heard.next();
    }
    const lines = Array.from({ length: LINES }, (_, at) => `line ${at}`);
    const talk = lines.flatMap((line) => [line, `You said: ${line}`]);
    for (const { user } of echoes) {
        const { ev } = await alice.request('hist', { c: `d/alice/${user}`, from: 1, limit: 500 });
        assert.deepEqual(
            ev.map(({ b }) => b.text),
            talk,
        );
        // The answer to the first is too long, and the second must not be escaped.
        for (const text of ['x'.repeat(32750), 'я'.repeat(11000)]) await alice.send(user, text);
        assert.equal((await heard.next()).value.text, `You said: ${'я'.repeat(11000)}`);
    }
    alice.close();
});

test('packing the library first fetches the packages that it bundles', async () => {
    const built = path.dirname(PARLEY);
    const { stdout } = await run('ninja', ['-C', built, '-t', 'commands', 'parley-client']);
    assert.match(stdout, /chatd\/js && .*npm ci/);
    assert.doesNotMatch(stdout, /chatd\/web/);
});

test('the package has the licenses of what it bundles', async () => {
    const text = await readFile(path.join(folder, 'node_modules/parley-client/LICENSE'), 'utf8');
    for (const name of ['ws', 'idb', 'tus-js-client'])
        assert.ok(text.includes(`Includes ${name} `), name);
});

test('building the web client does not fetch the packing tools', async () => {
    const { stdout } = await run('ninja', ['-C', path.dirname(PARLEY), '-t', 'commands', 'chatd']);
    assert.match(stdout, /chatd\/js && .*npm ci/);
    assert.doesNotMatch(stdout, /chatd\/js\/pack/);
});

test('every documented call works in Python', LIMIT, async () => {
    const script = path.join(folder, 'python/calls.py');
    await cp(new URL('library_calls.py', import.meta.url), script);
    await run('python3', [script, cluster.url(2), await tokenOf('pia'), await tokenOf('paul')]);
});

test('every documented call works in Node', LIMIT, async () => {
    const states = [];
    const nina = library.connect([cluster.url(2)], () => tokenOf('nina'), {
        store: library.file(path.join(folder, 'nina.store')),
        name: 'nina/1',
        onState: (state) => states.push(state),
    });
    const noah = library.connect(cluster.url(2), await tokenOf('noah'));
    const first = await nina.send('noah', 'hi', { key: 'greeting' });
    assert.equal((await nina.send('d/nina/noah', 'hi', { key: 'greeting' })).s, first.s);
    await assert.rejects(nina.send('noah', 'other', { key: 'greeting' }), library.Refusal);
    assert.equal((await nina.request('me.get')).u, nina.me);
    assert.ok(states.includes('online'));

    const messages = noah.messages();
    const { value: message } = await messages.next();
    assert.deepEqual([message.u, message.s, message.text], ['nina', first.s, 'hi']);
    await message.answer({ text: 'hello' });
    const heard = [];
    for await (const { u, b, re } of nina.events()) {
        heard.push([u, b.text, re]);
        if (u === 'noah') break;
    }
    assert.deepEqual(heard.at(-1), ['noah', 'hello', first.s]);
    for (const parley of [nina, noah]) parley.close();
    assert.equal((await messages.next()).done, true);
    for (const part of ['Client', 'Session', 'Outbox', 'Chat', 'Inbox', 'Store'])
        assert.equal(typeof library[part], 'function', part);
});

test('the event-sourced examples run with the installed libraries', LIMIT, async () => {
    const token = (await cluster.parley('namespace', 'create', 'bank')).trim();
    const env = { ...process.env, PARLEY_URL: cluster.url(2), PARLEY_TOKEN: token };
    const output = async (command, name, ...source) => {
        await writeFile(path.join(folder, name), await example(...source));
        return (await run(command, [name], { cwd: folder, env })).stdout;
    };
    const results = await output('node', 'account.mjs', 'chatd/js/README.md', 'js', '## Streams');
    assert.deepEqual(results.match(/'.*?'/g).sort(), ["'30 left'", "'declined'"]);
    const printed = await output('python3', 'python/account.py', 'admin/docs/streams.md', 'python');
    assert.equal(printed, "['30 left', 'declined']\n");
});

test('the installed types describe a program', LIMIT, async () => {
    const program = `import { connect, file, indexedDb, Streams } from 'parley-client';
        const parley = connect('url', async () => 'token', { store: file('x') });
        for await (const message of parley.messages()) await message.answer(message.text, { key: 'k' });
        connect(['url'], 'token', { store: await indexedDb('x') }).close();
        const { ev } = await parley.request('hist', { c: 'c/x', limit: 5 });
        const text: string = ev[0].b?.text;
        await parley.request('send', { c: 'c/x', key: 'k', k: 'del', re: ev[0].s });
        (await parley.request(text, { any: 1 })).thing;
        // @ts-expect-error: the limit is a number.
        await parley.request('hist', { c: 'c/x', limit: '5' });
        // @ts-expect-error: there is no such field.
        (await parley.request('me.get')).nickname;
        const streams = new Streams('url', 'token', { timeout: 1000 });
        for await (const { name, last } of streams.list()) await streams.append(name, [1], { expect: last });
        // @ts-expect-error: a position is a number.
        (await streams.info('orders')).last.length;
        // @ts-expect-error: the recipient is missing.
        await parley.send();`;
    await writeFile(path.join(folder, 'typed.ts'), program);
    const tsc = path.join(top, 'chatd/js/pack/node_modules/typescript-7/bin/tsc');
    const flags = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2022'];
    await run(tsc, [...flags, 'typed.ts'], { cwd: folder }).catch(({ stdout }) =>
        assert.fail(stdout),
    );
});

test('both stores work in a browser', LIMIT, async () => {
    const context = await pages.browser.newContext();
    const bundle = path.join(folder, 'node_modules/parley-client/browser.js');
    await context.route('**/library.js', (route) => route.fulfill({ path: bundle }));
    const page = await context.newPage();
    await page.goto(`${cluster.url(2)}healthz`);
    const chat = async (token) => {
        const { connect, indexedDb } = await import(`${location.origin}/library.js`);
        const sent = [];
        for (const store of [localStorage, await indexedDb('bot')]) {
            const parley = connect(location.origin, token, { store });
            sent.push((await parley.send('bea', 'hi')).s);
            parley.close();
        }
        return sent;
    };
    assert.deepEqual(await page.evaluate(chat, await tokenOf('ben')), [1, 2]);
    await context.close();
});

/* Another site. Its page /2 has a chat of front-end 2. @returns {Promise<string>} its origin */
async function openSite() {
    const answer = ({ url }, response) => {
        const server = cluster.url(Number(url.slice(1)));
        response.setHeader('content-type', 'text/html');
        response.end(`<!doctype html><title>Shop</title><script src="${server}parley-chat.js"></script>
            <parley-chat chat="d/alice/carol" theme="dark"></parley-chat>`);
    };
    site = http.createServer(answer).listen(0, '127.0.0.1');
    await once(site, 'listening');
    return `http://127.0.0.1:${site.address().port}`;
}

test('pages that chatd allows show a chat, whoever is logged in there', async () => {
    const origin = await openSite();
    const bob = await pages.visit(2, 'bob');
    const page = await bob.context().newPage();
    const refused = page.waitForEvent('console', (said) => said.text().includes('frame = '));
    await page.goto(`${origin}/2`);
    assert.match((await refused).text(), new RegExp(`frame = ${origin}$`));

    await cluster.killFront(2);
    await cluster.startFront(2, ['--embed-origin', origin]);
    await page.goto(`${origin}/2`);
    const token = await tokenOf('alice');
    await page.evaluate((tok) => (document.querySelector('parley-chat').token = () => tok), token);
    const frame = page.frameLocator('parley-chat iframe');
    const line = messageBox(frame);
    await line.fill('Hello from the shop');
    await line.press('Enter');
    await line.press('Escape'); // The page around stays.
    await has(frame, 'Hello from the shop');
    await frame.locator('.msg .tick').last().waitFor();
    assert.equal(await frame.locator('html').getAttribute('data-theme'), 'dark');

    await bob.reload();
    await bob.locator('.dot.online').waitFor();
    assert.equal(await bob.locator('.list .state-text').textContent(), 'bob');
    assert.deepEqual(pages.complaints, []);
});
