/* content_policy.test.mjs -- a page may connect to any host until encryption is allowed.
 *
 * Method: a page with a service worker requests the second front-end, which the first does not list.
 * The last test checks what a strict page requests from its own front-end. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { World } from '../encryption/harness.mjs';
import { newContext, Pages, say } from '../lib/pages.mjs';

const GIF = 'R0lGODlhAQABAIAAAP8AAAAAACwAAAAAAQABAAACAkQBADs=';

let pages, cluster, page;

before(async () => {
    pages = await Pages.open();
    ({ cluster } = pages);
    page = await pages.visit(1, 'alice', { serviceWorkers: 'allow' });
    await page.evaluate(() => navigator.serviceWorker.ready);
    await reload();
});

after(() => pages?.close());

async function reload() {
    await page.reload();
    await page.locator('.dot.online').waitFor();
}

/* The other front-end is listed by its IP address, if at all. */
const reachesUnlisted = () =>
    page.evaluate(
        (url) =>
            fetch(url, { mode: 'no-cors' }).then(
                () => true,
                () => false,
            ),
        `${cluster.page(2)}healthz`,
    );

const isStrict = (reply) =>
    !/connect-src[^;]* http: /.test(reply.headers.get('content-security-policy'));
const servesStrict = (strict) =>
    until(
        'the front-end has the policy',
        async () => isStrict(await fetch(cluster.url(1))) === strict,
    );

/* Runs an action, and waits until the page has reloaded itself. */
async function reloadsAfter(action) {
    await Promise.all([page.waitForEvent('load'), action()]);
    await page.locator('.dot.online').waitFor();
}

test('where encryption has always been off, the page reaches any host', async () => {
    assert.equal(await reachesUnlisted(), true);
});

test('a front-end that does not know the policy is strict, but replaces no cached page', async () => {
    await cluster.pauseNodes();
    await cluster.killFront(1);
    const starting = cluster.startFront(1);
    try {
        await until(
            'it serves pages',
            async () => (await fetch(cluster.url(1)).catch(() => null))?.ok,
        );
        assert.ok(isStrict(await fetch(cluster.url(1))));
        await page.reload();
        assert.equal(await reachesUnlisted(), true);
    } finally {
        cluster.signalNodes('SIGCONT');
        await starting;
    }
    await servesStrict(false);
    await page.locator('.dot.online').waitFor();
});

test('allowing encryption reloads an open page, once it is idle', async () => {
    await page.getByRole('button', { name: 'New chat' }).click();
    await page.getByRole('dialog', { name: 'New chat' }).waitFor();
    await cluster.parley('org', 'encrypt', 'allowed');
    await page.getByText('settings have changed').waitFor();
    await reloadsAfter(() => page.keyboard.press('Escape'));
    assert.equal(await reachesUnlisted(), false);
});

test('turning it off again before any chat is encrypted restores the old policy', async () => {
    await cluster.parley('org', 'encrypt', 'off');
    await servesStrict(false);
    await reload();
    assert.equal(await reachesUnlisted(), true);
});

test('a page that was cached before encryption was allowed replaces itself', async () => {
    await page.goto(`${cluster.url(1)}healthz`);
    await cluster.parley('org', 'encrypt', 'allowed');
    await servesStrict(true);
    await page.evaluate(() => sessionStorage.clear());
    let loads = 0;
    page.on('load', () => loads++);
    await page.goto(await cluster.link(1, 'alice'));
    await until('the page has reloaded', () => loads === 2);
    assert.equal(await reachesUnlisted(), false);
});

test('a strict page reloads when a bucket is added', async () => {
    const login = cluster.path('s3.login');
    await writeFile(login, 'key:secret\n');
    // No file is transferred, so the bucket need not exist.
    const bucket = ['--files', 's3', '--s3', `${cluster.url(2)}chat`, '--s3-login', login];
    await page.locator('.dot.online').waitFor();
    await page.evaluate(() => sessionStorage.clear());
    await cluster.killFront(1);
    await reloadsAfter(() => cluster.startFront(1, bucket));
});

test('once a chat is encrypted, the policy stays strict', async (t) => {
    const world = Object.assign(new World(), { cluster });
    t.after(() => Promise.all(world.devices.map((device) => device.close())));
    const [bob, carol] = await world.people('bob', 'carol');
    await bob.direct(carol);
    await cluster.parley('org', 'encrypt', 'off');
    await cluster.killFront(1);
    await cluster.startFront(1);
    await until('the front-end has decided', async () => {
        const reply = await fetch(cluster.url(1));
        return reply.headers.get('cache-control') === 'no-cache' && isStrict(reply);
    });
});

test('emoji and code in an encrypted chat cause no request', async (t) => {
    await page.context().close();
    await cluster.parley('org', 'encrypt', 'allowed');
    await cluster.parley('user', 'role', 'boss', 'admin');
    await cluster.user('boss').ask('emoji.add', { name: 'team-logo', data: GIF });
    await cluster.killFront(1); // After a restart, it has the new policy for certain.
    await cluster.startFront(1);
    const world = Object.assign(new World(), { cluster });
    const [erin] = await world.people('erin');
    t.after(() => erin.close());

    const tab = await pages.tab(await newContext(pages.browser), 'dora');
    const requests = [];
    const record = (sent) =>
        /emoji_|emoji\.get|highlighter|team-logo/.test(sent) && requests.push(sent);
    tab.on('request', (request) => record(request.url()));
    tab.on('websocket', (socket) => socket.on('framesent', ({ payload }) => record(`${payload}`)));
    await tab.goto(await cluster.link(1, 'dora'));
    await until(
        'dora has keys',
        async () => 'master_key' in (await cluster.user('dora').ask('keys.mine', {})),
    );
    const c = await erin.direct({ user: 'dora' });
    await tab.locator(`.chat[data-chat="${c}"]`).press('Enter');
    await tab.locator('.thread .composer .lock-mark').waitFor();
    await say(tab, 'hello');
    await tab.locator('.thread .tick.sent').waitFor();
    for (const name of ['/emoji_en', '/highlighter', 'emoji.get'])
        await until(`${name} is requested`, () => requests.some((one) => one.includes(name)));

    requests.length = 0;
    await erin.send(c, ':team-logo::skin-tone-2: :tada:\n```js\nconst a = 1;\n```');
    const message = tab.locator('.thread .msg', {
        hasText: '\u{1f389}',
        has: tab.locator('.hljs-keyword'),
    });
    await message.locator('.text img[alt=":team-logo:"]').evaluate((image) => image.decode());
    await message.hover();
    await message.getByRole('button', { name: 'React with another emoji' }).press('Enter');
    await tab.getByLabel('Search emoji').fill('team-logo');
    await tab.getByLabel('Search emoji').press('Enter');
    await message.locator('.reaction img[alt=":team-logo:"]').waitFor();
    await until('the reaction is stored', async () =>
        (await erin.request('hist', { c })).ev.some(({ k }) => k === 'react'),
    );
    assert.deepEqual(requests, []);
});
