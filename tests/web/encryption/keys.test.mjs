/* keys.test.mjs -- recovery, new devices and verification, as users go through them in browsers.
 *
 * The tests build on each other, and check every step with axe.
 * With SCREENSHOTS=FOLDER they also take pictures of the steps, at two widths, light and dark. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test as nodeTest } from 'node:test';

import { until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import {
    comeIn,
    has,
    messageBox,
    Pages,
    say,
    searchFor,
    submitNewChat,
    writeTo,
} from '../lib/pages.mjs';

const PASSWORD = 'correct horse battery';
const REMINDER = 'Save a recovery key, or you could lose your encrypted messages';
const SECRET = 'The launch is on Friday';

let pages, laptop, phone, bob, alice, recoveryKey;

before(async () => {
    pages = await Pages.open([], { encryption: true });
});
after(() => pages?.close());

let failed = false;

/* Skips the rest after a failure, which reports what each page shows. */
function test(name, run) {
    nodeTest(name, async (t) => {
        if (failed) return t.skip('an earlier step failed');
        try {
            return await run();
        } catch (error) {
            failed = true;
            for (const page of pages.browser.contexts().flatMap((context) => context.pages()))
                t.diagnostic((await page.locator('body').innerText()).replace(/\s+/g, ' '));
            t.diagnostic(pages.complaints.join(' '));
            throw error;
        }
    });
}

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const dialog = (page) => page.locator('dialog[open]').last();
const alert = (page) => page.locator('.key-alert');
const shows = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const post = (page, op, fields = {}) =>
    page.evaluate(
        async ([path, body]) => (await fetch(path, { method: 'POST', body })).json(),
        [`/v1/${op}`, JSON.stringify(fields)],
    );

/* Waits for a step, and checks its accessibility. */
async function step(page, name, text) {
    await shows(page, text);
    assert.deepEqual(await violationsIn(page), [], name);
    if (!process.env.SCREENSHOTS) return;
    const size = page.viewportSize();
    for (const width of [1440, 390]) {
        await page.setViewportSize({ width, height: 800 });
        for (const colorScheme of ['dark', 'light']) {
            await page.emulateMedia({ colorScheme });
            const path = `${process.env.SCREENSHOTS}/${name}-${width}-${colorScheme}.png`;
            await page.screenshot({ path });
        }
    }
    await page.setViewportSize(size);
}

async function closeDialogs(page) {
    while ((await page.locator('dialog[open]').count()) > 0) await page.keyboard.press('Escape');
}

async function openSettings(page, section) {
    await press(page, 'Settings');
    await press(dialog(page), section);
}

async function logIn(page) {
    await page.getByLabel('Username or email').fill('alice');
    await page.getByLabel('Password').fill(PASSWORD);
    await press(page, 'Log in');
    await page.locator('.dot.online').waitFor();
    return page;
}

const newBrowser = async () => logIn(await pages.newcomer(pages.cluster.page(2), 1100));
const startUnlock = (page) => press(page.locator('.list'), 'Unlock encrypted chats');
const openChat = (page) => page.locator('.chat[data-chat^="d/"]').first().click();

async function readsHistory(page) {
    await shows(page, 'This device can now read your encrypted chats');
    await press(dialog(page), 'Done');
    await openChat(page);
    await has(page, SECRET);
}

async function saveKey(page, outcome = 'Your recovery key is ready') {
    const key = await page.locator('.recovery-key').textContent();
    await press(dialog(page), 'Continue');
    await dialog(page).getByLabel('Recovery key').fill(key);
    await press(dialog(page), 'Confirm');
    await shows(page, outcome);
    return key;
}

async function enterKey(page, key) {
    await dialog(page).getByRole('textbox', { name: 'Recovery key' }).fill(key);
    await page.keyboard.press('Enter');
}

async function compareEmoji(first, second) {
    await press(dialog(first), 'Compare emoji');
    const emojiOf = (page) => page.locator('.sas-symbol');
    for (const page of [first, second]) await emojiOf(page).nth(6).waitFor();
    assert.deepEqual(
        await emojiOf(first).allTextContents(),
        await emojiOf(second).allTextContents(),
    );
}

/* In the page: the number of records in the engine's databases. */
async function countStoredKeys() {
    const result = (request) =>
        new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    let count = 0;
    for (const { name } of await indexedDB.databases()) {
        if (!name.startsWith('parley keys')) continue;
        const db = await result(indexedDB.open(name));
        for (const table of db.objectStoreNames)
            count += await result(db.transaction(table).objectStore(table).count());
        db.close();
    }
    return count;
}

/* Points a simulated camera of one page at the QR code on the other's screen. */
async function scan(scanner, shower) {
    const picture = (await shower.locator('.qr-code').screenshot()).toString('base64');
    await scanner.evaluate(async (base64) => {
        const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
        const image = await createImageBitmap(new Blob([bytes]));
        const canvas = Object.assign(document.createElement('canvas'), { width: 640, height: 480 });
        const context = canvas.getContext('2d');
        navigator.mediaDevices.getUserMedia = async () => {
            window.camera = canvas.captureStream();
            context.fillRect(0, 0, 640, 480);
            context.rotate(0.1);
            context.drawImage(image, 180, 50, 330, 330);
            return window.camera;
        };
    }, picture);
    await press(dialog(scanner), 'Scan QR code');
    await shows(scanner, 'Code scanned.');
    assert.equal(await scanner.evaluate(() => window.camera.active), false);
}

test('a user with an encrypted chat is reminded to save a recovery key', async () => {
    laptop = await pages.newcomer(pages.invitation.replace('127.0.0.1', 'localhost'), 1100);
    await comeIn(laptop, 'Alice');
    alice = (await post(laptop, 'me.get')).u;
    await post(laptop, 'me.password', { login: 'alice', new: PASSWORD });
    bob = await pages.visit(2, 'bob');
    for (const page of [laptop, bob]) {
        await openSettings(page, 'Encryption');
        await shows(page, 'This device can read your encrypted chats');
        await closeDialogs(page);
    }
    const c = `d/${[alice, 'bob'].sort().join('/')}`;
    assert.ok((await post(laptop, 'chat.encrypt', { c })).seq > 0);
    await writeTo(bob, alice);
    await say(bob, SECRET);
    await has(bob, SECRET);
    await laptop.getByRole('img', { name: 'Sending' }).waitFor({ state: 'detached' });

    // Logging out offers the key too, and closing that dialog keeps the user logged in.
    await openSettings(laptop, 'Log out');
    await press(dialog(laptop), 'Save your recovery key');
    await shows(laptop, 'If you lose your devices');
    await closeDialogs(laptop);

    await press(laptop, REMINDER);
    await step(laptop, 'recovery-key', 'If you lose your devices');
    const downloading = laptop.waitForEvent('download');
    await press(dialog(laptop), 'Download');
    recoveryKey = await readFile(await (await downloading).path(), 'utf8');
    await press(dialog(laptop), 'Continue');
    await enterKey(laptop, 'something else');
    await step(laptop, 'recovery-confirm', 'This is not the key that was shown');
    await enterKey(laptop, recoveryKey.toLowerCase());
    await shows(laptop, 'Your recovery key is ready');
    await laptop.getByRole('button', { name: REMINDER }).waitFor({ state: 'hidden' });

    await openSettings(laptop, 'Encryption');
    await press(dialog(laptop), 'Replace');
    await shows(laptop, 'reset encryption instead');
    await closeDialogs(laptop);

    await openSettings(laptop, 'Log out');
    await step(laptop, 'log-out-last', 'you will need your recovery key');
    await press(dialog(laptop), 'Cancel');
});

test('a search says that it skipped encrypted chats, and includes them on request', async () => {
    const hit = (text) => laptop.locator('.found mark', { hasText: text });
    const box = await searchFor(laptop, 'launch');
    await step(laptop, 'search-skipped', 'Encrypted chats were not searched');
    await press(laptop, 'Search encrypted chats too');
    await hit('launch').waitFor();
    await laptop.evaluate(() => {
        const { send } = WebSocket.prototype;
        window.sent = '';
        WebSocket.prototype.send = function (frame) {
            window.sent += frame;
            send.call(this, frame);
        };
    });
    await box.fill('friday');
    await hit('Friday').waitFor();
    assert.doesNotMatch(await laptop.evaluate(() => window.sent), /friday/);
    await step(laptop, 'search-withheld', 'Unencrypted chats were not searched');
    await press(laptop, 'Search them too');
    await until('the query is sent', () => laptop.evaluate(() => window.sent.includes('friday')));
    assert.doesNotMatch(laptop.url(), /friday/, 'the query stays out of the history');
    await hit('Friday').click();
    await laptop.locator('.thread .msg', { hasText: 'Friday' }).waitFor();
});

test('a new device is approved by emoji, with the keyboard, and reads the history', async () => {
    phone = await newBrowser();
    await startUnlock(phone);
    await step(phone, 'unlock', 'Confirm that it is you');
    await phone.keyboard.press('Tab');
    await phone.keyboard.press('Enter');
    await step(phone, 'approval-waiting', 'accept the request there');
    await step(laptop, 'approval-request', 'wants to read your encrypted chats');
    await press(alert(laptop), 'Accept');
    await step(phone, 'approval-code', 'point it at the other');
    await compareEmoji(phone, laptop);
    await step(laptop, 'approval-emoji', 'the same emoji');
    for (const page of [phone, laptop])
        for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await step(phone, 'approval-done', 'This device can now read');
    await readsHistory(phone);
    await shows(laptop, 'Your new device can now read');
    await press(dialog(laptop), 'Done');
    await step(laptop, 'new-device', 'A new device (');
    await press(alert(laptop), 'Review devices');
    await step(laptop, 'devices', 'Report as lost or stolen');
    assert.equal(await dialog(laptop).getByRole('listitem').count(), 2);
    assert.equal(await dialog(laptop).getByText('Logged in: ').count(), 2);
    await closeDialogs(laptop);
});

/* Returns a function that unplugs it. */
async function addAuthenticator(page) {
    const cdp = await page.context().newCDPSession(page);
    await cdp.send('WebAuthn.enable');
    const options = { protocol: 'ctap2', transport: 'internal', automaticPresenceSimulation: true };
    for (const able of ['hasResidentKey', 'hasUserVerification', 'isUserVerified', 'hasPrf'])
        options[able] = true;
    const added = await cdp.send('WebAuthn.addVirtualAuthenticator', { options });
    return () => cdp.send('WebAuthn.removeVirtualAuthenticator', added);
}

test('passkeys can be told apart, and a page where they do not work does not advise a reset', async () => {
    const link = await pages.cluster.link(1, 'paula');
    const page = await pages.newcomer(link.replace('127.0.0.1', 'localhost'), 1100);
    await page.locator('.dot.online').waitFor();
    await openSettings(page, 'Encryption');
    let unplug;
    for (const n of [1, 2]) {
        await unplug?.();
        unplug = await addAuthenticator(page);
        await press(dialog(page), 'Add a passkey');
        await shows(page, `Passkey ${n}`);
    }
    await press(dialog(page), 'Identify a passkey');
    await shows(page, 'This is passkey 2');
    await page.context().close();
    const paula = pages.cluster.user('paula');
    for (const { device } of (await paula.ask('keys.mine')).devices)
        await paula.ask('keys.remove', { device });

    const byAddress = await pages.visit(1, 'paula');
    await openSettings(byAddress, 'Encryption');
    await press(dialog(byAddress), 'Unlock');
    await shows(byAddress, 'You have a passkey, but it cannot be used here');
    await byAddress.context().close();
});

test('logging out wipes the keys, and a passkey restores them without telling the server', async () => {
    await addAuthenticator(phone);
    await openSettings(phone, 'Encryption');
    await press(dialog(phone), 'Add a passkey');
    await step(phone, 'settings', 'Passkey 1');
    await step(laptop, 'recovery-changed', /were changed on another device.*reset encryption/);
    await press(alert(laptop), 'OK');
    assert.ok((await phone.evaluate(countStoredKeys)) > 0);
    await press(dialog(phone), 'Log out');
    await phone.getByLabel('Username or email').waitFor();
    assert.equal(await phone.evaluate(countStoredKeys), 0);

    const sent = [];
    phone.on('request', (request) => sent.push(request.postData() ?? ''));
    phone.on('websocket', (socket) => socket.on('framesent', ({ payload }) => sent.push(payload)));
    await logIn(phone);
    await phone.evaluate(() => {
        const get = navigator.credentials.get.bind(navigator.credentials);
        navigator.credentials.get = async (request) => (window.used = await get(request));
    });
    await startUnlock(phone);
    await press(dialog(phone), 'Use a passkey');
    await readsHistory(phone);
    const prf = Buffer.from(
        await phone.evaluate(() => [
            ...new Uint8Array(window.used.getClientExtensionResults().prf.results.first),
        ]),
    );
    const traffic = sent.join('\n');
    assert.match(traffic, /keys\.sign/);
    for (const encoding of ['base64', 'base64url', 'hex'])
        assert.ok(!traffic.includes(prf.toString(encoding).slice(0, 40)), encoding);
    await press(alert(laptop), 'OK');
});

test('declining and a mismatch unlock nothing; a QR code works with two tabs on each side', async () => {
    const tablet = await newBrowser();
    const otherTabs = [];
    for (const page of [laptop, tablet]) {
        const tab = await pages.tab(page.context(), 'second tab');
        await tab.goto(page.url());
        await tab.locator('.chat').first().waitFor();
        otherTabs.push(tab);
    }
    await shows(otherTabs[1], 'Unlock encrypted chats');
    await startUnlock(tablet);
    await press(dialog(tablet), 'Use another device');
    await press(alert(phone), 'Decline');
    await shows(tablet, 'The request was declined');
    await alert(laptop).getByText('wants to read').waitFor({ state: 'hidden' });

    const ask = async () => {
        await press(dialog(tablet), 'Try again');
        await press(dialog(tablet), 'Use another device');
        await shows(otherTabs[0], 'wants to read');
        await press(alert(laptop), 'Accept');
        await alert(otherTabs[0]).getByText('wants to read').waitFor({ state: 'hidden' });
    };
    await ask();
    await compareEmoji(laptop, tablet);
    await press(dialog(laptop), 'They do not match');
    await step(tablet, 'approval-mismatch', 'The codes did not match');
    await closeDialogs(laptop);

    await ask();
    await press(dialog(laptop), 'Scan QR code');
    await shows(laptop, 'The camera is not available');
    await openChat(otherTabs[0]);
    await say(otherTabs[0], 'Sent during a verification');
    await has(bob, 'Sent during a verification');
    await scan(tablet, laptop);
    await step(laptop, 'approval-scanned', 'Does the other device say');
    await press(dialog(laptop), 'Yes');
    await readsHistory(tablet);
    await openChat(otherTabs[1]);
    await has(otherTabs[1], SECRET);
    await press(dialog(laptop), 'Done');
    await otherTabs[0].close();
    await openSettings(tablet, 'Log out');
    await otherTabs[1].getByLabel('Username or email').waitFor();
    await tablet.context().close();
    for (const page of [laptop, phone]) await press(alert(page), 'OK');
});

test('two users verify each other', async () => {
    await press(bob, 'User profile');
    await step(bob, 'person-unverified', 'Not verified');
    await press(bob.locator('.identity'), 'Verify');
    await press(alert(laptop), 'Accept');
    await compareEmoji(bob, laptop);
    for (const page of [bob, laptop]) await press(dialog(page), 'They match');
    for (const page of [bob, laptop]) await press(dialog(page), 'Done');
    await press(phone, 'User profile');
    for (const page of [bob, phone]) await page.locator('.identity-state.good').waitFor();
    await step(bob, 'person-verified', 'Verified');
});

test('after a theft the history stays, the thief is out, and the old key is useless', async () => {
    await openSettings(laptop, 'Devices');
    await press(dialog(laptop), 'Report as lost or stolen');
    await step(laptop, 'stolen', 'will log out that device');
    await press(dialog(laptop), 'Replace keys');
    await shows(phone, 'You have been logged out');
    await phone.context().close();
    const newKey = await saveKey(laptop);
    await closeDialogs(laptop);
    await step(bob, 'person-changed', 'Identity changed');
    await press(bob.locator('.identity'), 'Accept new identity');
    await shows(bob, 'Not verified');

    phone = await newBrowser();
    await startUnlock(phone);
    await press(dialog(phone), 'Use your recovery key');
    await enterKey(phone, recoveryKey);
    await step(phone, 'unlock-wrong-key', 'This recovery key is incorrect');
    await enterKey(phone, newKey);
    await readsHistory(phone);
    await press(alert(laptop), 'OK');
});

test('the last device warns before it logs out, and a user without keys can start again', async () => {
    await openSettings(bob, 'Log out');
    await step(bob, 'log-out', 'you may never be able to read');
    await press(dialog(bob), 'Log out anyway');
    await bob.locator('.card').waitFor();
    await bob.context().close();
    bob = await pages.visit(1, 'bob');
    await startUnlock(bob);
    await step(bob, 'unlock-impossible', 'No other device is logged in');
    await press(dialog(bob), 'Reset encryption');
    await step(bob, 'reset', 'Do this only if');
    await press(dialog(bob), 'Reset encryption');
    await saveKey(bob);
    await openChat(bob);
    await say(bob, 'I am back');
    await has(phone, 'I am back');
});

test('a profile that was restored from a backup becomes a new device, and says so', async () => {
    await say(phone, 'Before the restore');
    await has(bob, 'Before the restore');
    await phone.evaluate(async (name) => {
        const opening = indexedDB.open(name);
        await new Promise((resolve) => (opening.onsuccess = resolve));
        const transaction = opening.result.transaction('state', 'readwrite');
        const state = transaction.objectStore('state');
        state.get('device').onsuccess = ({ target }) =>
            state.put({ ...target.result, counter: 1 }, 'device');
        await new Promise((resolve) => (transaction.oncomplete = resolve));
    }, `parley keys ${alice}`);
    await phone.reload();
    await step(phone, 'restored', 'was restored or copied');
    await has(phone, SECRET);
});

test('a reset without a recent login needs the password', async () => {
    const page = await pages.visit(1, alice);
    await startUnlock(page);
    await press(dialog(page), 'I cannot use any of these');
    await press(dialog(page), 'Reset encryption');
    await dialog(page).getByLabel('Your password').fill('not this one');
    await page.keyboard.press('Enter');
    await step(page, 'reset-password', 'Your current password is incorrect');
    await dialog(page).getByLabel('Your password').fill(PASSWORD);
    await page.keyboard.press('Enter');
    await saveKey(page);
    await page.context().close();
    await startUnlock(laptop);
    await shows(laptop, 'Your encryption was reset on another device');
});

test('a theft replaces the keys although both devices used the same login link', async () => {
    const link = await pages.cluster.link(1, 'carol');
    const unlockWith = async (page, key) => {
        await startUnlock(page);
        await press(dialog(page), 'Use your recovery key');
        await enterKey(page, key);
    };
    const stolen = await pages.newcomer(link, 1100);
    await press(stolen, 'New chat');
    await dialog(stolen).getByRole('switch').check();
    await dialog(stolen).locator('input[name=people]').fill('bob');
    await submitNewChat(stolen, 'Start chat');
    const oldKey = await saveKey(stolen);
    // No dialog is open for a moment before "New chat" returns and opens the chat.
    await stolen.locator('.thread header .lock-mark:visible').waitFor();
    await say(stolen, SECRET);
    await bob.locator('.chat', { hasText: SECRET }).filter({ hasText: 'carol' }).waitFor();
    await stolen.context().close();

    const page = await pages.newcomer(link, 1100);
    await unlockWith(page, oldKey);
    await step(page, 'unlock-recovered', 'If you have lost a device');
    await press(dialog(page), 'Review devices');
    await press(dialog(page), 'Report as lost or stolen');
    await step(page, 'stolen-same-link', 'you will need a new link');
    await press(dialog(page), 'Replace keys');
    const newKey = await saveKey(page, 'Your session has expired');
    await page.locator('dialog[open]').waitFor({ state: 'detached' });
    await page.context().close();

    const next = await pages.visit(1, 'carol');
    await unlockWith(next, oldKey);
    await shows(next, 'This recovery key is incorrect');
    await enterKey(next, newKey);
    await readsHistory(next);
    await next.context().close();
});

test('a deactivated user who logs out leaves no keys, draft or session behind', async () => {
    const stored = () => laptop.evaluate(() => JSON.stringify(localStorage));
    const link = (await pages.cluster.parley('invite')).match(/#join=\S+/)[0];
    await laptop.context().close();
    laptop = await pages.newcomer(pages.cluster.page(1) + link, 1100);
    await comeIn(laptop, 'Dana');
    const { u } = await post(laptop, 'me.get');
    const c = `d/${[u, 'bob'].sort().join('/')}`;
    await until('her keys exist', async () => (await post(laptop, 'keys.mine')).master_key);
    await post(laptop, 'chat.encrypt', { c });
    await shows(laptop, REMINDER);
    await openChat(laptop);
    await messageBox(laptop).fill(SECRET);
    await until('the draft is saved', async () => (await stored()).includes(SECRET));

    await pages.cluster.parley('user', 'deactivate', u);
    await shows(laptop, 'Your account has been deactivated');
    await press(laptop, 'Log out');
    await shows(laptop, 'will delete your drafts');
    await press(dialog(laptop), 'Log out');
    await step(laptop, 'log-out-deactivated', 'deletes your keys from this browser');
    await press(dialog(laptop), 'Log out');
    await laptop.getByLabel('Username or email').waitFor();
    assert.equal(await laptop.evaluate(countStoredKeys), 0);
    assert.ok(!(await stored()).includes(SECRET));
    await pages.cluster.parley('user', 'activate', u);
    assert.equal((await post(laptop, 'me.get')).t, 'AUTH');
});

test('a browser that cannot encrypt says why', async () => {
    const inWorker = (script) =>
        phone.context().route('**/encryption_worker*.js', async (route) => {
            const response = await route.fetch();
            await route.fulfill({ response, body: `${script};${await response.text()}` });
        });
    const blockStorage = `indexedDB.open = () => { throw new DOMException('', 'SecurityError') }`;
    const insecure = () => Object.defineProperty(window, 'isSecureContext', { value: false });
    const cases = [
        [() => inWorker(blockStorage), 'cannot store your encryption keys'],
        [() => phone.addInitScript(() => delete window.WebAssembly), 'This browser is too old'],
        [() => phone.addInitScript(insecure), 'only on secure pages'],
    ];
    for (const [breakBrowser, text] of cases) {
        await breakBrowser();
        await phone.reload();
        await press(phone.locator('.list'), 'Encrypted chats are unavailable');
        await step(phone, 'unavailable', text);
    }
});

test('no page has reported an error', () => assert.deepEqual(pages.complaints, []));
