/* chats.test.mjs -- encrypted chats in the web client, as users go through them in browsers.
 *
 * The tests build on each other, and check every scene with axe.
 * With SCREENSHOTS=FOLDER they also take pictures of the scenes, at two widths, light and dark. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import path from 'node:path';
import { after, before, test } from 'node:test';

import { PARLEY } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import {
    has,
    inboxCard,
    makeGroup,
    messageBox,
    newContext,
    openInbox,
    Pages,
    say,
    searchFor,
    submitNewChat,
    texts,
    writeTo,
} from '../lib/pages.mjs';
import { byRelay, CALL_FLAGS, startRelay } from '../lib/relay.mjs';
import { World } from './harness.mjs';

const MARKER = 'zanzibar'; // Every encrypted text has it, and nothing that the server gets may.
const GLOBS = 'rm a/*.o b/*.o'; // Without the body's `literal`, the stars would be formatting.
const DIRECT = 'd/alice/bob';
const PLAIN_HOST = 'parley.test'; // A name of this machine that browsers do not take for it.
const PNG = Buffer.from(
    'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==',
    'base64',
);

let pages, relay, shop, mirror, alice, bob, carol, group;
const recoveryKeys = new Map();
const leaks = [];

before(async () => {
    const flags = [...CALL_FLAGS, `--host-resolver-rules=MAP ${PLAIN_HOST} 127.0.0.1`];
    pages = await Pages.open(flags, { encryption: true });
    [shop, mirror] = await Promise.all([serveShop(), serveMirror()]);
    const origins = [shop, mirror].map(originOf);
    const plain = new URL(pages.cluster.url(1).replace('127.0.0.1', PLAIN_HOST)).origin;
    const allowed = ['--embed-origin', origins[0], '--origin', origins[1], '--origin', plain];
    relay = await startRelay(pages.cluster, ...allowed);
    await pages.cluster.killFront(2); // It does not know the relay.
});

after(async () => {
    relay?.kill();
    await pages?.close();
    for (const server of [shop, mirror]) server?.close().closeAllConnections();
});

const originOf = (server) => `http://localhost:${server.address().port}`;
const listen = async (server) =>
    once(server.listen(0, '127.0.0.1'), 'listening').then(() => server);

/* Another site, whose page embeds the direct chat. */
const serveShop = () =>
    listen(
        http.createServer((request, response) => {
            response.setHeader('content-type', 'text/html');
            response.end(`<!doctype html><script src="${pages.cluster.url(1)}parley-chat.js"></script>
                <parley-chat chat="${DIRECT}"></parley-chat>`);
        }),
    );

/* A web server with its own copy of the client, which passes on only the WebSocket. */
function serveMirror() {
    const types = {
        html: 'text/html',
        js: 'text/javascript',
        css: 'text/css',
        wasm: 'application/wasm',
    };
    const server = http.createServer(async ({ url }, response) => {
        const name = url === '/' ? 'index.html' : path.basename(url);
        const body = await readFile(path.join(path.dirname(PARLEY), 'web', name)).catch(() => '{}');
        response.writeHead(200, { 'content-type': types[name.split('.').at(-1)] ?? 'text/plain' });
        response.end(body);
    });
    server.on('upgrade', ({ headers }, socket) => {
        const front = net.connect(new URL(pages.cluster.url(1)).port, '127.0.0.1');
        const fields = Object.entries({ ...headers, host: new URL(pages.cluster.url(1)).host });
        front.write(
            `GET /ws HTTP/1.1\r\n${fields.map((field) => `${field.join(': ')}\r\n`).join('')}\r\n`,
        );
        socket
            .on('error', () => front.destroy())
            .pipe(front.on('error', () => socket.destroy()))
            .pipe(socket);
    });
    return listen(server);
}

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const dialog = (page) => page.locator('dialog[open]').last();
const shows = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const message = (page, text) => page.locator('.thread .msg', { hasText: text }).last();
const notice = (page) => page.locator('.thread .encryption-notice');
const locks = (page, where) => page.locator(`${where} .lock-mark:visible`);
const encryptionSwitch = (scope) => scope.getByRole('switch', { name: 'End-to-end encryption' });
const openChat = (page, c) => page.locator(`.chat[data-chat="${c}"]`).click();
const tokenOf = async (user) => (await pages.cluster.parley('token', user)).trim();

/* Calls an operation as another program of the user's would. */
const post = (user, op, fields) => pages.cluster.user(user).ask(op, fields);

/* Opens a tab, and records whatever plain text it sends. */
async function openTab(context, user, url) {
    const page = await pages.tab(context, user);
    const check = (sent) =>
        /zanzibar|a=fingerprint/.test(sent) && leaks.push(String(sent).slice(0, 300));
    page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => check(payload)));
    page.on('request', (request) => check(`${request.url()} ${request.postData()}`));
    await page.goto(url);
    await page.locator('.dot.online').waitFor();
    return page;
}

/* In the page. A headless browser has neither notifications nor a push service. */
function allowNotifications() {
    Object.defineProperty(Notification, 'permission', { value: 'granted' });
    window.ServiceWorkerRegistration.prototype.getNotifications = async () => [];
    PushManager.prototype.getSubscription = async () => null;
    PushManager.prototype.subscribe = () => Promise.reject(new Error('no push service'));
}

async function visit(user, options = {}, origin = pages.cluster.url(1)) {
    const context = await newContext(pages.browser, options);
    await context.addInitScript(byRelay);
    if (options.serviceWorkers) await context.addInitScript(allowNotifications);
    return openTab(context, user, `${origin}#token=${await tokenOf(user)}`);
}

const hasIdentity = (user) =>
    until(
        `${user} has an identity`,
        async () => 'master_key' in (await post(user, 'keys.mine', {})),
    );

/* Waits for a scene, and checks its accessibility. */
async function scene(page, name, text) {
    await shows(page, text);
    assert.deepEqual(await violationsIn(page), [], name);
    await page.emulateMedia({ colorScheme: 'dark' });
    assert.deepEqual(await violationsIn(page, ['color-contrast']), [], `${name}, dark`);
    const size = page.viewportSize();
    for (const width of process.env.SCREENSHOTS ? [1440, 390] : []) {
        await page.setViewportSize({ width, height: 800 });
        for (const colorScheme of ['dark', 'light']) {
            await page.emulateMedia({ colorScheme });
            await page.screenshot({
                path: `${process.env.SCREENSHOTS}/${name}-${width}-${colorScheme}.png`,
            });
        }
    }
    await page.emulateMedia({ colorScheme: 'light' });
    await page.setViewportSize(size);
}

async function saveRecoveryKey(page, user) {
    const key = await page.locator('.recovery-key').textContent();
    await press(dialog(page), 'Continue');
    await dialog(page).getByLabel('Recovery key').fill(key);
    await press(dialog(page), 'Confirm');
    await shows(page, 'Your recovery key is ready');
    recoveryKeys.set(user, key);
}

async function unlock(page, user) {
    await press(notice(page), 'Unlock');
    const field = dialog(page).getByRole('textbox', { name: 'Recovery key' });
    await dialog(page).getByRole('button', { name: 'Use your recovery key' }).click();
    await field.fill(recoveryKeys.get(user));
    await field.press('Enter');
    await press(dialog(page), 'Done');
}

async function useTool(page, text, name, item) {
    await message(page, text).hover();
    await press(message(page, text), name);
    if (item) await page.getByRole('menuitem', { name: item }).click();
}

async function useChatMenu(page, item) {
    await press(page.locator('.thread header'), 'More');
    await page.getByRole('menuitem', { name: item }).click();
}

test('where encryption is off, the library is neither loaded nor precached', async () => {
    await pages.cluster.parley('org', 'encrypt', 'off');
    const page = await visit('dora', { serviceWorkers: 'allow' });
    await writeTo(page, 'bob');
    await say(page, 'in the open');
    await page.locator('.tick.sent').waitFor();
    await press(page, 'User profile');
    await page.getByRole('button', { name: 'Block', exact: true }).waitFor();
    assert.equal(await encryptionSwitch(page).count(), 0);
    const loaded = await page.evaluate(async () => {
        await navigator.serviceWorker.ready;
        const kept = await (await caches.open((await caches.keys())[0])).keys();
        return [...kept.map(({ url }) => url), ...performance.getEntries().map(({ name }) => name)];
    });
    assert.deepEqual(
        loaded.filter((url) => url.includes('/encryption_')),
        [],
    );
    assert.deepEqual(page.workers(), []);
    await page.context().close();
    await pages.cluster.parley('org', 'encrypt', 'allowed');
});

test('the switch names who has no keys yet, and then turns encryption on', async () => {
    alice = await visit('alice');
    await writeTo(alice, 'bob');
    await say(alice, 'in the open');
    await press(alice, 'User profile');
    await encryptionSwitch(alice).press('Space');
    await scene(alice, 'switch-refused', 'Encryption is not set up for bob');

    bob = await visit('bob', { serviceWorkers: 'allow' });
    await hasIdentity('bob');
    await useChatMenu(alice, 'Turn on encryption');
    await press(dialog(alice), 'Cancel');
    await dialog(alice).waitFor({ state: 'hidden' });
    await encryptionSwitch(alice).press('Space');
    await scene(alice, 'switch-confirm', 'It cannot be turned off');
    await press(dialog(alice), 'Turn on');
    const shownKey = await alice.locator('.recovery-key').textContent();
    await alice.keyboard.press('Escape');
    await scene(alice, 'switch-abandoned', 'This chat is not encrypted');
    await press(dialog(alice), 'Try again');
    assert.equal(await alice.locator('.recovery-key').textContent(), shownKey);
    await alice.evaluate(() => {
        const { send } = WebSocket.prototype;
        WebSocket.prototype.send = function (text) {
            if (!text.includes('"chat.encrypt"')) return send.call(this, text);
            WebSocket.prototype.send = send;
            window.sendHeldRequest = () => send.call(this, text);
        };
    });
    await saveRecoveryKey(alice, 'alice');
    await alice.waitForFunction(() => window.sendHeldRequest);
    const pending = alice.getByRole('dialog', { name: 'Turning on encryption' });
    for (let i = 0; i < 3; i++) await alice.keyboard.press('Escape');
    await alice.mouse.click(1, 1);
    assert.ok(await pending.isVisible());
    assert.equal(await pending.getByRole('button').count(), 0);
    await pending.evaluate((element) => element.close());
    await pending.waitFor();
    await alice.evaluate(() => window.sendHeldRequest());
    await pending.waitFor({ state: 'detached' });
    await openChat(bob, DIRECT);
    for (const page of [alice, bob]) {
        await shows(page, 'Encrypted from here on');
        for (const where of ['.thread header', '.chats', '.thread .composer'])
            await locks(page, where).waitFor();
    }
    assert.ok(await encryptionSwitch(alice).isChecked());
    await scene(alice, 'switch-on', 'Not verified');
    await press(alice.locator('aside.details:visible'), 'Close');
    await press(bob, 'Encryption details');
    assert.ok(await encryptionSwitch(bob).isDisabled());
    await press(bob.locator('aside.details:visible'), 'Close');
});

test('when a tab is killed while it holds the lock, another sends both their messages', async () => {
    const doomed = await openTab(alice.context(), 'alice', pages.cluster.url(1));
    await doomed.evaluate(() => {
        const { send } = WebSocket.prototype;
        WebSocket.prototype.send = function (text) {
            if (text.includes('"keys.send"')) window.stuck = true;
            else send.call(this, text);
        };
    });
    await openChat(doomed, DIRECT);
    await say(doomed, `${MARKER} from the killed tab`);
    await until('it is sharing the room key', () => doomed.evaluate(() => window.stuck));
    await say(alice, `${MARKER} from the other tab`);
    await until('the other tab waits for the lock', async () => {
        const { pending } = await alice.evaluate(() => navigator.locks.query());
        return pending.some(({ name }) => name === 'parley keys alice');
    });
    await doomed.close();
    for (const page of [bob, alice]) {
        await has(page, 'from the killed tab');
        await has(page, 'from the other tab');
        assert.equal((await texts(page)).length, 3);
    }
});

test('edits, reactions and photos arrive', async () => {
    await useTool(alice, 'from the other tab', 'Edit');
    await shows(alice, 'To take it back, delete the message');
    await say(alice, `${MARKER} at https://example.org/${MARKER}`);
    await useTool(bob, 'example.org', 'React with \u{1f389}');
    await message(alice, 'example.org').locator('.reaction', { hasText: '\u{1f389} 1' }).waitFor();
    const photo = { name: `${MARKER}.png`, mimeType: 'image/png', buffer: PNG };
    await alice.locator('.thread input[type=file]').setInputFiles(photo);
    await say(alice, `A photo of ${MARKER}: ${GLOBS}`);
    await has(bob, GLOBS);
    const image = bob.locator('.media-cell img[src^="blob:"]');
    await until('the photo is shown', () => image.evaluate((img) => img.naturalWidth === 1));
    await scene(bob, 'chat', 'A photo of');
});

test('the service worker decrypts a push, or says who wrote if it cannot in time', async () => {
    const context = bob.context();
    const decrypting = () =>
        context.serviceWorkers().find((one) => one.url().includes('encryption_sw'));
    await until('the service worker has the engine', async () => {
        const url = await bob.evaluate(
            async () => (await navigator.serviceWorker.ready).active.scriptURL,
        );
        return url === decrypting()?.url();
    });
    await bob.goto(`${pages.cluster.url(1)}healthz`); // No tab has an engine now.
    // A headless browser has no notifications or badges.
    await decrypting().evaluate(() => {
        self.navigator.setAppBadge = async () => {};
        self.registration.getNotifications = async () => [];
        self.registration.showNotification = async (title, { body }) => self.show([title, body]);
    });
    const push = (s) =>
        decrypting().evaluate(
            (data) => {
                const event = new self.PushEvent('push', { data });
                event.waitUntil = () => {};
                self.dispatchEvent(event);
                return new Promise((resolve) => (self.show = resolve));
            },
            JSON.stringify({ c: DIRECT, s, name: 'Alice', encrypted: true }),
        );

    const { head } = await post('alice', 'chat.get', { c: DIRECT });
    const start = `${MARKER} while you were away`.padEnd(297, ' and so on');
    await say(alice, `${start}👍🏽`); // A notification has room for 300 UTF-16 units.
    await message(alice, 'while you were away').locator('.tick.sent').waitFor();
    // A busy machine may need more than 3 s at first.
    await until('the text is shown', async () => {
        const shown = await push(head + 1);
        return shown.join() === `Alice,${start}` || notYet(shown);
    });
    await bob.evaluate(
        () =>
            new Promise((held) =>
                navigator.locks.request('parley keys bob', () => new Promise(() => held())),
            ),
    );
    assert.deepEqual(await push(head + 1), ['Alice', '']);
    await bob.goto(pages.cluster.url(1));
    await openChat(bob, DIRECT);
    await has(bob, 'while you were away');
});

test('threads, pins and voice messages work', async () => {
    await useTool(bob, 'A photo of', 'Reply in thread');
    await messageBox(bob, '.replies').fill(`${MARKER} in a thread`);
    await bob.keyboard.press('Enter');
    await press(alice, '1 reply');
    await alice.locator('.replies .msg', { hasText: 'in a thread' }).waitFor();
    for (const page of [alice, bob]) await press(page.locator('.replies'), 'Close');
    await useTool(alice, 'while you were away', 'More', /^Pin$/);
    await bob.locator('.pin-bar', { hasText: 'while you were away' }).waitFor();
    await press(alice, 'Voice message');
    await alice
        .locator('.thread .recorder [role=timer]')
        .filter({ hasNotText: /^0:0[01]$/ })
        .waitFor();
    await press(alice.locator('.thread .recorder'), 'Send');
    await press(bob.locator('.player'), 'Play');
    await until('it is played', () =>
        bob.locator('.player audio').evaluate(({ played }) => played.length > 0),
    );
});

test('an encrypted chat opens offline', async () => {
    await bob.reload();
    await has(bob, 'while you were away');
    await bob.context().setOffline(true);
    await bob.reload();
    await has(bob, 'while you were away');
    await bob.context().setOffline(false);
    await bob.locator('.dot.online').waitFor();
});

test('the device searches and exports the chat', async () => {
    await useChatMenu(alice, 'Search in this chat');
    await alice.getByRole('searchbox').fill('killed');
    await scene(alice, 'search', '1 message found');
    assert.equal(await alice.locator('.found mark').textContent(), 'killed');
    await alice.locator('.found mark').click();

    await searchFor(alice, 'killed');
    await press(alice, 'Search encrypted chats too');
    await alice.locator('.found mark', { hasText: 'killed' }).click();

    await useChatMenu(alice, 'Export chat');
    await scene(alice, 'export', 'which is not encrypted');
    const [download] = await Promise.all([
        alice.waitForEvent('download'),
        press(dialog(alice), 'Export'),
    ]);
    assert.match(
        await readFile(await download.path(), 'utf8'),
        /in the open[^]*from the killed tab/,
    );
});

const call = (page) => page.getByRole('region', { name: 'Call', exact: true });

async function ring(page) {
    await press(page, 'Call');
    await page.getByRole('menuitem', { name: 'Call', exact: true }).click();
}

test('a call is encrypted, and an unencrypted offer does not ring', async () => {
    const { s: re } = await post('alice', 'send', {
        c: DIRECT,
        key: 'old client',
        k: 'call',
        b: {},
    });
    const offer = { c: DIRECT, k: 'offer', re, to: { u: 'bob' }, b: { type: 'offer', sdp: 'v=0' } };
    await post('alice', 'note', offer);
    await shows(bob, 'The call with alice was blocked');
    assert.equal(await call(bob).count(), 0);

    await ring(alice);
    await press(call(bob), 'Answer');
    for (const page of [alice, bob])
        await call(page).getByRole('timer').filter({ hasText: ':' }).waitFor();
    await call(alice).locator('.call-end').click();
    await call(bob).getByText('Call ended').waitFor();
});

test('a new group is encrypted, and hides what it cannot do', async () => {
    await press(alice, 'New chat');
    await alice.getByText('Channel', { exact: true }).click();
    await alice.getByRole('radio', { name: 'Private' }).check();
    await alice.locator('input[name=title]').fill('Secret plans');
    await encryptionSwitch(dialog(alice)).check();
    await alice.getByRole('radio', { name: 'Public' }).check();
    await shows(alice, 'A public channel cannot be encrypted');
    await alice.getByRole('radio', { name: 'Private' }).check();
    await alice.locator('input[name=people]').fill('bob dora');
    await submitNewChat(alice, 'Create channel');
    await scene(alice, 'new-group', 'Encryption is not set up for dora');
    await alice.locator('input[name=people]').fill('bob');
    await submitNewChat(alice, 'Create channel');
    await alice.locator('.thread .bar-title', { hasText: 'Secret plans' }).waitFor();
    group = await alice.locator('.chat[aria-current=true]').getAttribute('data-chat');
    await alice.getByTitle('2 members').waitFor(); // Only members can be mentioned.
    await say(alice, `/deploy ${MARKER}`);
    await press(alice, 'Send as a message');
    for (const text of [`@bob ${MARKER} first`, `${MARKER} second`]) await say(alice, text);
    await openChat(bob, group);
    await bob.locator('.msg.called', { hasText: 'first' }).waitFor();
    await has(bob, '/deploy');
    const draft = messageBox(alice);
    await draft.fill(MARKER);
    await press(alice, 'Schedule for later');
    await scene(alice, 'no-scheduling', 'cannot be scheduled');
    await press(dialog(alice), 'Remind me instead');
    await press(dialog(alice), 'Save');
    await shows(alice, 'Scheduled for');
    const [{ text: reminder }] = (await post('alice', 'timers', {})).timers;
    assert.ok(reminder.includes(`#chat=${group}`), reminder);
    await say(alice, `/remind ${MARKER}`);
    await dialog(alice).getByText('cannot have a reminder for everyone').waitFor();
    await press(dialog(alice), 'Close');
    await draft.fill('');

    await press(alice, 'Members');
    assert.ok(await alice.getByRole('switch', { name: 'New members can see' }).isChecked());
    await scene(alice, 'group-details', 'Share earlier messages with them');
    for (const text of ['Add a webhook', 'Invite with a link', 'Anyone can find and join'])
        assert.equal(await alice.getByText(text).isVisible(), false, text);
});

async function add(user) {
    await alice.getByLabel('Add people by name').fill(user);
    await press(alice, 'Add');
    await alice.locator('.members .member', { hasText: user }).waitFor();
}

test('a late joiner sees one line, until a member shares the earlier messages', async () => {
    carol = await visit('carol');
    await hasIdentity('carol');
    await add('carol');
    await openChat(carol, group);
    await shows(carol, 'Messages from before you joined'); // Before she has any key.
    await say(alice, `${MARKER} third`);
    await has(carol, 'third');
    await scene(carol, 'late-joiner', 'Messages from before you joined');
    assert.equal(await carol.getByText('Messages from before you joined').count(), 1);
    assert.deepEqual(await texts(carol), [`${MARKER} third`]);

    await press(alice, 'More actions for carol');
    await alice.getByRole('menuitem', { name: 'Share earlier messages' }).click();
    await press(dialog(alice), 'Share earlier messages');
    await has(carol, 'second');
    await scene(carol, 'shared-history', 'alice shared earlier messages with you');

    const erin = await visit('erin');
    await hasIdentity('erin');
    await alice.getByLabel('Share earlier messages with them').check();
    await add('erin');
    await openChat(erin, group);
    await has(erin, 'second');
    await erin.context().close();
});

test('three people talk in an encrypted group call', async () => {
    await ring(alice);
    for (const page of [bob, carol])
        await page.getByRole('button', { name: 'in a call' }).press('Enter');
    const heard = (videos) =>
        videos.slice(1).filter(({ srcObject }) => srcObject?.getAudioTracks()[0]?.muted === false)
            .length;
    for (const page of [alice, bob, carol])
        await until(
            'both others are heard',
            async () => (await page.locator('.tile video').evaluateAll(heard)) === 2,
        );
    for (const page of [alice, bob, carol]) await press(page, 'Leave call');
});

test('nothing is sent until a member whom the server added is accepted', async () => {
    const mallory = await visit('mallory');
    await hasIdentity('mallory');
    await post('alice', 'chat.add', { c: group, users: ['mallory'] }); // Without a signature.
    await scene(bob, 'added-by-server', 'cannot confirm that a member added mallory');
    await say(bob, `${MARKER} for everyone`);
    assert.equal(await message(bob, 'for everyone').count(), 0);
    await press(notice(bob), 'Accept');
    await notice(bob).waitFor({ state: 'detached' });
    await bob.keyboard.press('Enter'); // The draft has the focus again.
    await openChat(mallory, group);
    await has(mallory, 'for everyone');
    await mallory.context().close();
    for (const page of [alice, carol]) await press(notice(page), 'Accept');
});

test('a message is forwarded with its photo, and out of encryption only after a warning', async () => {
    await openChat(alice, DIRECT);
    await useTool(alice, 'A photo of', 'More', 'Forward');
    await dialog(alice).getByRole('button', { name: 'Secret plans' }).click();
    await press(dialog(alice), 'Send');
    await message(carol, GLOBS).getByText('Forwarded').waitFor();
    const image = carol.locator('.media-cell img[src^="blob:"]');
    await until('the photo is shown', () => image.evaluate((img) => img.naturalWidth === 1));

    await makeGroup(alice, 'Public', ['bob']);
    await openChat(bob, await alice.locator('.chat[aria-current=true]').getAttribute('data-chat'));
    await press(bob, 'Members');
    await scene(bob, 'switch-not-admin', 'Only the channel\u2019s admins can turn on encryption');
    await openChat(alice, DIRECT);
    await say(alice, `nothing secret: ${GLOBS}`);
    await message(alice, 'nothing secret').locator('.tick:not(.sending)').waitFor();
    await useTool(alice, 'nothing secret', 'More', 'Forward');
    await dialog(alice).getByRole('button', { name: 'Public' }).click();
    await press(dialog(alice), 'Send');
    await scene(alice, 'forward-warning', 'Public is not encrypted');
    await press(dialog(alice), 'Forward');
    await has(bob, `nothing secret: ${GLOBS}`);
});

test('a quote and a message link cause no request until the reader asks', async () => {
    const { c } = await post('alice', 'chat.new', { key: 'linked', title: 'Linked', users: [] });
    await openChat(bob, DIRECT);
    await bob.evaluate(() => {
        const { send } = WebSocket.prototype;
        window.sent = '';
        WebSocket.prototype.send = function (frame) {
            window.sent += frame;
            send.call(this, frame);
        };
    });
    await say(alice, `${MARKER} worth quoting`);
    await message(alice, 'worth quoting').locator('.tick:not(.sending)').waitFor();
    await useTool(alice, 'worth quoting', 'More', 'Quote message');
    await say(alice, `${MARKER} ${pages.cluster.url(1)}#chat=${c}&s=1`);
    await bob.locator('.quote-card', { hasText: 'worth quoting' }).waitFor();
    await shows(bob, 'Show message');
    const asked = async () => (await bob.evaluate(() => window.sent)).includes(c);
    assert.equal(await asked(), false);
    await bob.getByRole('button', { name: 'Show message' }).press('Enter');
    await shows(bob, 'you do not have access');
    assert.equal(await asked(), true);
});

test('a file opens in place, and the requests do not show what kind it is', async () => {
    for (const page of [alice, bob]) await openChat(page, DIRECT);
    const table = {
        name: `${MARKER}.csv`,
        mimeType: 'text/csv',
        buffer: Buffer.from(`${MARKER};5`),
    };
    await alice.locator('.thread input[type=file]').setInputFiles(table);
    await alice.locator('.thread .tray-file').waitFor();
    await say(alice, `A table of ${MARKER}`);
    await Promise.all([
        bob.waitForRequest(/viewer_pdf/),
        bob.getByRole('button', { name: `Open ${table.name}` }).click(),
    ]);
    await dialog(bob).getByRole('cell', { name: MARKER }).waitFor();
    await press(dialog(bob), 'Close');
    await bob.locator('.viewer').waitFor({ state: 'detached' });
});

test('a report has the text, and administrators learn that it is unverified', async () => {
    await openChat(bob, DIRECT);
    await useTool(bob, 'nothing secret', 'More', 'Report');
    await scene(bob, 'report', 'The report includes the text of this message');
    await press(dialog(bob), 'Report');
    await pages.cluster.parley('user', 'role', 'carol', 'admin');
    await carol.reload();
    await press(carol, '1 reported message');
    await scene(carol, 'reports', 'comes from the reporter');
    await carol.locator('.page').getByText('nothing secret').waitFor();
    await carol.goBack();
});

test('a new device, with the client from another server, is locked until it has the key', async () => {
    const laptop = await visit('alice', {}, `${originOf(mirror)}/`);
    await openChat(laptop, DIRECT);
    await scene(laptop, 'locked', 'Unlock encrypted chats to read these messages');
    assert.deepEqual(await texts(laptop), ['in the open']);

    // Joining would take the call away from the user's other device, and then fail.
    const phone = await pages.cluster.user('alice').connect();
    await phone.ask('call.join', { c: group });
    await openChat(laptop, group);
    await laptop.getByRole('button', { name: 'in a call', disabled: true }).waitFor();
    await phone.ask('call.leave', { c: group });
    phone.close();

    await openChat(laptop, DIRECT);
    await unlock(laptop, 'alice');
    await has(laptop, 'from the killed tab');
    await laptop.context().close();
});

test('<parley-chat> reads and writes an encrypted chat', async () => {
    const page = await pages.tab(await newContext(pages.browser), 'shop');
    await page.goto(originOf(shop));
    await page.evaluate(
        (tok) => (document.querySelector('parley-chat').token = tok),
        await tokenOf('alice'),
    );
    const frame = page.frameLocator('parley-chat iframe');
    await unlock(frame, 'alice');
    await has(frame, 'nothing secret');
    await messageBox(frame).fill(`${MARKER} from the shop`);
    await page.keyboard.press('Enter');
    await has(bob, 'from the shop');
    await page.context().close();
});

test('a card in the Inbox decrypts and encrypts, and does not request a keyword', async () => {
    const sent = async (text) => {
        await say(alice, `${MARKER} ${text}`);
        await message(alice, text).locator('.tick:not(.sending)').waitFor();
    };
    await post('bob', 'me.prefs', { keywords: ['outage'] });
    await bob.getByRole('link', { name: 'Later' }).press('Enter');
    await openChat(alice, DIRECT);
    await sent('has an outage');
    const { head: s } = await post('alice', 'chat.get', { c: DIRECT });
    // The keyword precedes the page of messages that the card requests.
    for (let i = 1; i < 20; i++) await say(alice, `${MARKER} update ${i}`);
    await sent('is back');

    const requests = [];
    const record = (socket) => socket.on('framesent', ({ payload }) => requests.push(payload));
    bob.on('websocket', record);
    await bob.reload();
    await openInbox(bob);
    const card = inboxCard(bob, DIRECT);
    for (const text of ['has an outage', 'is back']) await card.getByText(text).waitFor();
    bob.off('websocket', record);
    assert.ok(requests.some((frame) => frame.includes('"hist.batch"')));
    const naming = new RegExp(`"(s|to|th)":${s}\\b`);
    assert.deepEqual(
        requests.filter((frame) => naming.test(frame)),
        [],
    );

    await card.locator('header').getByRole('button', { name: 'Reply' }).click();
    await messageBox(bob, '.inbox').fill(`${MARKER} from the card`);
    await bob.keyboard.press('Enter');
    await has(alice, 'from the card');
    assert.deepEqual(leaks, []);
    await press(card, 'Done');
    await card.waitFor({ state: 'detached' });
    await post('bob', 'me.prefs', { keywords: [] });
    await openChat(bob, DIRECT);
});

test('an insecure page says why it cannot take part, and sends nothing', async () => {
    const page = await visit('alice', {}, pages.cluster.url(1).replace('127.0.0.1', PLAIN_HOST));
    await openChat(page, DIRECT);
    await scene(page, 'insecure', 'Encrypted chats work only on secure pages');
    await say(page, `${MARKER} over HTTP`);
    assert.equal(await message(page, 'over HTTP').count(), 0);
    await page.context().close();
});

test('a large group shows progress, and does not load its unreadable past', async (t) => {
    const { cluster } = pages;
    const world = new World();
    world.cluster = { url: () => cluster.url(1), parley: (...args) => cluster.parley(...args) };
    t.after(() => Promise.all(world.devices.map((device) => device.close())));
    const [owner, ...others] = await world.people(...Array(9).fill('member'));
    const c = await owner.group(...others);
    for (let i = 0; i < 600; i++) await owner.send(c, `old news ${i}`);
    await owner.add(c, { user: 'carol' });
    await carol.evaluate(() => {
        const { send } = WebSocket.prototype;
        window.pagesAsked = 0;
        WebSocket.prototype.send = function (text) {
            if (text.includes('"hist"')) window.pagesAsked++;
            if (!text.includes('"keys.claim"') || window.release) send.call(this, text);
            else window.release = () => send.call(this, text);
        };
    });
    await openChat(carol, c);
    await scene(carol, 'long-range', 'Messages from before you joined');
    await say(carol, `${MARKER} to many`);
    await carol.getByRole('progressbar', { name: 'Sharing your key' }).waitFor();
    await until('keys are being claimed', () => carol.evaluate(() => Boolean(window.release)));
    await carol.evaluate(() => window.release());
    await message(carol, 'to many').locator('.tick:not(.sending)').waitFor();
    await notice(carol).waitFor({ state: 'detached' });
    assert.ok((await carol.evaluate(() => window.pagesAsked)) <= 3);
    await press(carol.locator('.encryption-row'), 'Show older');
    await shows(carol, 'Encrypted from here on');
});

test('with the policy `default`, new chats are encrypted without being asked', async () => {
    await pages.cluster.parley('org', 'encrypt', 'default');
    await carol.reload();
    await carol.locator('.dot.online').waitFor();
    await writeTo(carol, 'bob');
    await messageBox(carol).fill(`#${MARKER}`);
    // Timers fire in order, so a search for that channel would have been sent before this one ends.
    await carol.evaluate(() => new Promise((resolve) => setTimeout(resolve, 300)));
    await say(carol, `${MARKER} by default`);
    await locks(carol, '.thread header').waitFor();
    await bob.locator('.chat', { hasText: 'by default' }).waitFor();

    await writeTo(carol, 'keyless');
    await say(carol, 'in the clear');
    await notice(carol)
        .getByText(/Your messages will be sent once.*keyless/)
        .waitFor();
    await press(notice(carol), 'Leave unencrypted');
    await notice(carol).waitFor({ state: 'detached' });

    await post('erin', 'me.set', { name: 'erin' });
    await until(
        'erin is listed',
        async () => (await post('carol', 'user.find', { q: 'erin' })).users[0],
    );
    await message(carol, 'in the clear').locator('.tick:not(.sending)').waitFor();
    await useTool(carol, 'in the clear', 'More', 'Forward');
    await dialog(carol).getByLabel('Search chats').fill('erin');
    await dialog(carol).getByRole('button', { name: 'erin' }).click();
    await press(dialog(carol), 'Send');
    const copy = await until('the copy is stored', () =>
        post('erin', 'hist', { c: 'd/carol/erin' }).then(
            ({ ev }) => ev.find(({ k }) => k === 'msg'),
            notYet,
        ),
    );
    assert.doesNotMatch(JSON.stringify(copy), /in the clear/);
    await pages.cluster.parley('org', 'encrypt', 'allowed');
});

test('a forward to someone without keys asks before it goes unencrypted', async (t) => {
    await post('fay', 'me.set', { name: 'fay' });
    await pages.cluster.user('fay').say('d/fay/gus', 'pass it on');
    await post('hal', 'me.set', { name: 'hal' });
    await until(
        'hal is listed',
        async () => (await post('gus', 'user.find', { q: 'hal' })).users[0],
    );
    await pages.cluster.parley('org', 'encrypt', 'default');
    t.after(() => pages.cluster.parley('org', 'encrypt', 'allowed'));
    const gus = await visit('gus');
    await openChat(gus, 'd/fay/gus');
    await useTool(gus, 'pass it on', 'More', 'Forward');
    await dialog(gus).getByLabel('Search chats').fill('hal');
    await dialog(gus).getByRole('button', { name: 'hal' }).click();
    await dialog(gus).getByLabel('Comment').fill('for you');
    await press(dialog(gus), 'Send');
    await shows(gus, 'is not encrypted, so the server can read the copy');
    await press(dialog(gus), 'Forward');
    await gus.locator('.chat', { hasText: 'for you' }).waitFor();
    await until('both are stored', () =>
        post('hal', 'hist', { c: 'd/gus/hal' }).then(({ ev }) => ev.length === 2, notYet),
    );
    await gus.context().close();
});

/* In the page. A front-end that has just started may push the policy right after its hello. */
function pushPolicyAfterHello() {
    window.WebSocket = class extends window.WebSocket {
        set onmessage(listener) {
            super.onmessage = (event) => {
                listener?.(event);
                if (!event.data.includes('"sid"')) return;
                setTimeout(() => listener?.({ data: '{"encryption":"allowed"}' }));
            };
        }
    };
}

test('a library that failed to download is fetched again with the next connection', async () => {
    const context = await newContext(pages.browser);
    await context.addInitScript(pushPolicyAfterHello);
    await context.route('**/*.wasm', (route) => route.fulfill({ contentType: 'text/plain' }));
    await context.route('**/features-*', (route) => route.abort('connectionrefused'));
    const page = await openTab(context, 'alice', await pages.cluster.link(1, 'alice'));
    await openChat(page, DIRECT);
    await notice(page).getByText('Encryption could not start').waitFor();
    const waiting = page.locator('.thread').getByText('Connect to the server to decrypt').first();
    await waiting.waitFor();
    await context.unrouteAll();
    await pages.cluster.killFront(1);
    await pages.cluster.startFront(1);
    await notice(page).getByText('Unlock encrypted chats').waitFor();
    await waiting.waitFor({ state: 'detached' });
    await context.close();
});

test('"New chat" makes way for the recovery key, and comes back as it was', async () => {
    const page = await visit('frank');
    await hasIdentity('frank');
    await press(page, 'New chat');
    await encryptionSwitch(page).check();
    await page.locator('input[name=people]').fill('bob');
    await submitNewChat(page, 'Start chat');
    await page.locator('.recovery-key').waitFor();
    assert.equal(await page.locator('dialog[open]').count(), 1);
    await page.keyboard.press('Escape');
    assert.equal(await page.locator('input[name=people]').inputValue(), 'bob');
    await submitNewChat(page, 'Start chat');
    await saveRecoveryKey(page, 'frank');
    await locks(page, '.thread header').waitFor();
    await say(page, `${MARKER} for later`);
    await page.locator('.tick:not(.sending)').waitFor();
    await page.context().close();
});

test('on a locked device, a chat keeps its badge after it was opened', async () => {
    const c = 'd/bob/frank';
    const badge = (page) => page.locator(`.chat[data-chat="${c}"] .badge:visible`);
    const page = await visit('bob');
    await badge(page).waitFor();
    await openChat(page, c);
    await shows(page, 'Unlock encrypted chats to read these messages');
    await page.getByRole('link', { name: 'Later' }).click();
    await page.getByRole('heading', { name: 'Later', exact: true }).waitFor();
    assert.equal(await badge(page).count(), 1);
    await page.context().close();
    assert.equal(await badge(bob).count(), 1);
});

async function resetEncryption(page, user) {
    await press(page, 'Settings');
    await press(dialog(page), 'Encryption');
    await press(dialog(page), 'Reset encryption');
    await dialog(page).locator('button.final').click();
    await saveRecoveryKey(page, user);
    while ((await page.locator('dialog[open]').count()) > 0) await page.keyboard.press('Escape');
}

test('a changed identity is a warning, and a barrier if it was verified', async () => {
    await resetEncryption(alice, 'alice');
    const draft = messageBox(bob);
    await draft.fill(`${MARKER} despite the warning`);
    await scene(bob, 'identity-changed', 'The identity of alice has changed. This happens');
    await draft.press('Enter');
    await has(alice, 'despite the warning');

    await press(notice(bob), 'Verify');
    await press(alice.locator('.key-alert'), 'Accept');
    await press(dialog(bob), 'Compare emoji');
    for (const page of [alice, bob]) await press(dialog(page), 'They match');
    for (const page of [alice, bob]) await press(dialog(page), 'Done');
    await notice(bob).waitFor({ state: 'detached' });

    await draft.fill(`${MARKER} after the barrier`); // So only sending can notice the reset.
    await resetEncryption(alice, 'alice');
    await draft.press('Enter');
    await shows(bob, 'Not sent: the identity of alice has changed');
    await scene(bob, 'identity-barrier', 'has changed since you verified it');
    await press(notice(bob), 'Accept');
    await notice(bob).waitFor({ state: 'detached' });
    await press(bob, 'Try again');
    await has(alice, 'after the barrier');
});

test('opening a chat shows a changed identity', async () => {
    await openChat(bob, group);
    await resetEncryption(alice, 'alice');
    await openChat(bob, DIRECT);
    await notice(bob).getByText('The identity of alice has changed').waitFor();
});

test('a reset on another device ends the call on this one', async () => {
    const laptop = await visit('grace');
    await hasIdentity('grace');
    await resetEncryption(laptop, 'grace'); // This creates a recovery key.
    const { c } = await post('grace', 'chat.new', { key: 'k', title: 'Standup' });
    await post('grace', 'chat.encrypt', { c });
    await openChat(laptop, c);
    await ring(laptop);
    const inCall = async () => (await post('grace', 'inbox')).chats[0].call?.in?.length > 0;

    const phone = await visit('grace');
    await openChat(phone, c);
    await unlock(phone, 'grace');
    await until('the laptop is in the call', inCall);
    await resetEncryption(phone, 'grace');
    await until('the laptop has left', async () => !(await inCall()));
    await laptop.getByRole('button', { name: 'Leave call' }).waitFor({ state: 'hidden' });
    for (const page of [laptop, phone]) await page.context().close();
});

test('the reset dialog names a recovery key only if there is one', async () => {
    for (const page of [alice, carol]) {
        await press(page, 'Settings');
        await press(dialog(page), 'Encryption');
        await press(dialog(page), 'Reset encryption');
        await shows(page, 'People you chat with will see');
        assert.equal(/recovery key/.test(await dialog(page).textContent()), page === alice);
    }
});

test('no plain text left a page, and no page broke its policy', () => {
    assert.deepEqual(leaks, []);
    assert.deepEqual(pages.complaints, []);
});
