/* tests/web/app/shell.test.mjs -- the page opens: without a network, while front-ends are upgraded, and
 * it says why where it cannot. Front-ends alone serve it here: no node runs. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, cp, mkdtemp, rm, symlink } from 'node:fs/promises';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { freePort, PARLEY } from '../lib/cluster.mjs';
import { PATIENCE_MS, startBrowser } from '../lib/pages.mjs';

const SOURCES = fileURLToPath(new URL('../../../chatd/web', import.meta.url));
const CHATD = path.join(path.dirname(PARLEY), 'chatd');

let work;
let browser;
let server;
let address;
const fronts = [];
const versions = []; // Which front-ends answer now, in turn.

/* Another version of the page: what people see is the same. */
async function buildNext(folder) {
    const sources = path.join(work, 'sources');
    await symlink(path.join(SOURCES, '../js'), path.join(work, 'js'));
    const ours = (file) => !file.startsWith(path.join(SOURCES, 'node_modules'));
    await cp(SOURCES, sources, { recursive: true, filter: ours });
    await symlink(path.join(SOURCES, 'node_modules'), path.join(sources, 'node_modules'));
    await appendFile(path.join(sources, 'main.js'), "document.documentElement.id = 'next';\n");
    await appendFile(path.join(sources, 'app/boot.css'), '#next { color: red; }\n');
    const build = [path.join(sources, 'build.mjs'), folder, '--no-compress'];
    await promisify(execFile)(process.execPath, build);
}

async function startFront(port, folder) {
    const where = ['--listen', `127.0.0.1:${port}`, '--nodes', `127.0.0.1:${base + 3}`];
    fronts.push(spawn(CHATD, [...where, '--web', folder], { stdio: 'ignore' }));
    const answers = () => fetch(`http://127.0.0.1:${port}/`).catch(() => null);
    for (const end = Date.now() + PATIENCE_MS; !(await answers())?.ok; await sleep(100))
        assert.ok(Date.now() < end, 'the front-end serves no page');
}

/* Sends each connection to the next front-end, as a proxy does. */
async function startProxy() {
    let turn = 0;
    server = net.createServer((client) => {
        const front = net.connect(versions[turn++ % versions.length], '127.0.0.1');
        client.pipe(front).pipe(client);
        client.on('error', () => front.destroy());
        front.on('error', () => client.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    address = `http://127.0.0.1:${server.address().port}/`;
}

let base; // Of their ports; where nodes would be, nobody listens.
let old;
let next;

before(async () => {
    work = await mkdtemp(path.join(tmpdir(), 'parley-shell-'));
    await buildNext(path.join(work, 'next'));
    base = await freePort();
    old = base + 1;
    next = base + 2;
    await startFront(old, path.join(path.dirname(PARLEY), 'web'));
    await startFront(next, path.join(work, 'next'));
    await startProxy();
    browser = await startBrowser();
});

after(async () => {
    await browser?.close();
    server?.close();
    for (const front of fronts) front.kill('SIGKILL');
    await rm(work, { recursive: true, force: true, maxRetries: 10 });
});

async function open(script) {
    const context = await browser.newContext();
    context.setDefaultTimeout(PATIENCE_MS);
    if (script) await context.addInitScript(script);
    const page = await context.newPage();
    await page.goto(address);
    return page;
}

const welcome = (page) => page.getByText('Welcome to Parley').waitFor();

/* Its script and its styles are of one version. */
async function isNext(page) {
    const [script, styles] = await page.evaluate(() => {
        const { id } = document.documentElement;
        const { color } = getComputedStyle(document.documentElement);
        return [id === 'next', color === 'rgb(255, 0, 0)'];
    });
    assert.equal(script, styles);
    return script;
}

/* In the page: until another version is kept, and answers from then on. */
async function awaitNext() {
    const registration = await navigator.serviceWorker.ready;
    while ((await caches.keys()).length < 2 || registration.installing || registration.waiting)
        await new Promise((done) => setTimeout(done, 100));
}

test('the page opens without a network, and the next version at the opening after', async () => {
    versions.splice(0, 2, old);
    const page = await open();
    await welcome(page);
    await page.evaluate(() => navigator.serviceWorker.ready);
    await page.context().setOffline(true);
    await page.reload();
    await welcome(page);
    await page.context().setOffline(false);

    versions.splice(0, 2, next);
    await page.reload();
    await page.evaluate(awaitNext);
    assert.equal(await isNext(page), false);
    await page.reload();
    await welcome(page);
    assert.equal(await isNext(page), true);
    await page.context().close();
});

test('front-ends of two versions behind one name give a page of one of them', async () => {
    versions.splice(0, 2, old, next);
    const page = await open();
    await welcome(page);
    await isNext(page);
    await page.context().close();
});

test('where storage is blocked, or the browser is too old, the page says so', async () => {
    versions.splice(0, 2, old);
    const blocked = await open(() => {
        const get = () => {
            throw new DOMException('denied', 'SecurityError');
        };
        Object.defineProperty(window, 'localStorage', { get });
    });
    await blocked.getByText('This browser is blocking storage').waitFor();
    const aged = await open(() => delete Array.prototype.toSorted);
    await aged.getByText('This browser is too old.').waitFor();
});

test('a phone can install the page', async () => {
    const page = await open();
    const session = await page.context().newCDPSession(page);
    const { errors, data } = await session.send('Page.getAppManifest');
    assert.deepEqual(errors, []);
    for (const { src, type } of JSON.parse(data).icons) {
        const icon = await fetch(new URL(src, address));
        assert.deepEqual([icon.status, icon.headers.get('content-type')], [200, type]);
    }
    const { installabilityErrors } = await session.send('Page.getInstallabilityErrors');
    const faults = installabilityErrors.map(({ errorId }) => errorId);
    assert.deepEqual(faults, ['in-incognito'], 'but for the window of a test');
});
