/* phone_setup.test.mjs -- from the QR code on the desktop to the test notification on the phone.
 *
 * qr_login_test has the server's rules. A headless browser cannot be installed and has no push
 * service, so the test supplies the display mode, the install prompt and the subscription. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import decodeQR from '../../../chatd/web/node_modules/qr/decode.js';
import { appCodes } from '../lib/authenticator_app.mjs';
import { comeIn, newContext, Pages } from '../lib/pages.mjs';
import { PushService } from '../lib/push_service.mjs';

const PHONE = { viewport: { width: 390, height: 700 }, hasTouch: true, isMobile: true };
const IPHONE = 'Mozilla/5.0 (iPhone; CPU iPhone OS 17_4 like Mac OS X) Version/17.4 Safari/604.1';

let pages, home, service, desktop, safari;

before(async () => {
    pages = await Pages.open([], { fronts: 1, partitions: 1 });
    service = await PushService.open();
    desktop = await pages.newcomer(pages.invitation, 1100);
    await comeIn(desktop, 'Zoe');
    home = new URL('/', desktop.url()).href;
    await press(desktop, 'Settings');
    await press(desktop, 'Connect a phone');
});

after(async () => {
    await pages?.close();
    await service?.close();
});

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const sees = (page, text) => page.getByText(text).waitFor();

const post = (page, path, fields = {}) =>
    page.evaluate(
        async ([url, body]) => (await fetch(url, { method: 'POST', body })).json(),
        [`/v1/${path}`, JSON.stringify(fields)],
    );

/* In the page: the pixels of the QR code. */
function pixelsOf(svg) {
    const width = 4 * svg.viewBox.baseVal.width;
    const pen = new OffscreenCanvas(width, width).getContext('2d');
    pen.fillStyle = 'white';
    pen.fillRect(0, 0, width, width);
    pen.scale(4, 4);
    pen.fillStyle = 'black';
    pen.fill(new Path2D(svg.querySelector('path').getAttribute('d')));
    return { width, height: width, data: [...pen.getImageData(0, 0, width, width).data] };
}

/* Opens the desktop's QR code on the phone, until both show their number. */
async function scan(phone) {
    await press(desktop, 'Show QR code');
    const image = await desktop.locator('.qr-code').evaluate(pixelsOf);
    const link = decodeQR({ ...image, data: Uint8Array.from(image.data) });
    assert.ok(link.startsWith(`${home}#qr=`), link);
    await phone.goto(link);
    await sees(phone, 'Log in as Zoe?');
    assert.equal(phone.url(), home);
    await press(phone, 'Continue');
    const check = await phone.locator('.qr-check').textContent();
    assert.match(check, /^\d{3} \d{3}$/);
    assert.equal(await desktop.locator('.qr-check').textContent(), check);
}

/* In the page: an installed app that may ask for notifications. */
function actInstalled() {
    const match = window.matchMedia.bind(window);
    window.matchMedia = (query) => match(query.includes('standalone') ? 'all' : query);
    let permission = 'default';
    let held = null;
    Object.defineProperty(Notification, 'permission', { get: () => permission });
    Notification.requestPermission = async () => (permission = 'granted');
    window.ServiceWorkerRegistration.prototype.getNotifications = async () => [];
    PushManager.prototype.getSubscription = async () => held;
    PushManager.prototype.subscribe = async ({ applicationServerKey: key }) => {
        const json = await window.subscribeAtService();
        const text = atob(key.replaceAll('-', '+').replaceAll('_', '/'));
        const options = { applicationServerKey: Uint8Array.from(text, (one) => one.charCodeAt(0)) };
        return (held = { options, toJSON: () => json, unsubscribe: async () => (held = null) });
    };
}

/* In the service worker: the title and the body of the notification for a push. */
async function show(notice) {
    let shown;
    self.registration.showNotification = async (title, { body }) => (shown = [title, body]);
    await new Promise((waitUntil) => {
        const event = new self.PushEvent('push', { data: JSON.stringify(notice) });
        self.dispatchEvent(Object.assign(event, { waitUntil }));
    });
    return shown;
}

test('the desktop says that the phone has canceled', async () => {
    const phone = await pages.tab(await newContext(pages.browser, PHONE), 'canceling phone');
    await scan(phone);
    await press(phone, 'Cancel');
    await sees(desktop, 'The login was canceled on the phone.');
    await phone.context().close();
});

test('a denied phone stays logged out, and an approved one enters its second factor', async () => {
    const { secret } = await post(desktop, 'factor');
    const { codes } = await post(desktop, 'factor/enable', { secret, otp: appCodes(secret)[0] });
    safari = await pages.tab(
        await newContext(pages.browser, { ...PHONE, userAgent: IPHONE }),
        'phone',
    );
    await scan(safari);
    await sees(desktop, 'Safari, iOS wants to log in');
    await press(desktop, 'Deny');
    await sees(safari, 'was denied');
    assert.deepEqual(await safari.context().cookies(), []);

    await scan(safari);
    await press(desktop, 'Approve');
    await press(safari, 'Use a recovery code');
    await safari.getByLabel('Recovery code').fill(codes[0]);
    await press(safari, 'Confirm');
    await sees(safari, 'Choose Add to Home Screen');
    assert.equal((await post(desktop, 'me.sessions')).sessions.length, 2);
});

test('the installed app has only the cookie, resumes the setup, and gets a test notification', async () => {
    const options = { ...PHONE, userAgent: IPHONE, serviceWorkers: 'allow' };
    const context = await newContext(pages.browser, options);
    let count = 0;
    await context.addCookies(await safari.context().cookies());
    await context.exposeFunction('subscribeAtService', () =>
        service.subscribe(`/${++count}`).toJSON(),
    );
    await context.addInitScript(actInstalled);
    const app = await pages.tab(context, 'app');
    await app.goto(home);
    await app.locator('.dot.online').waitFor();

    service.faults.set('/1', [410]);
    await press(app, 'Turn on notifications');
    await sees(app, 'subscription had expired');
    service.faults.set('/2', [500]);
    await press(app, 'Turn on notifications');
    await sees(app, 'could not deliver');
    await press(app, 'Turn on notifications');
    await sees(app, 'We sent you a test notification.');
    const { notice } = await service.next(({ status }) => status === 201);
    const shown = await context.serviceWorkers()[0].evaluate(show, notice);
    assert.deepEqual(shown, ['Parley', 'Notifications are working.']);

    await press(app, 'Done');
    await app.locator('dialog').waitFor({ state: 'detached' });
    const requested = [];
    app.on('request', (request) => requested.push(request.url()));
    await app.reload();
    await app.locator('.dot.online').waitFor();
    assert.doesNotMatch(requested.join(), /phone_setup/, 'the setup is not offered again');
});

test('the settings use the install prompt where the browser has one', async () => {
    await desktop.evaluate(() => {
        const prompt = async () => (window.prompted = true);
        const offer = { prompt, userChoice: Promise.resolve({ outcome: 'accepted' }) };
        window.dispatchEvent(Object.assign(new Event('beforeinstallprompt'), offer));
    });
    await press(desktop, 'Set up this device');
    await press(desktop, 'Install');
    await desktop.getByText('Install Parley').waitFor({ state: 'detached' });
    assert.ok(await desktop.evaluate(() => window.prompted));
    assert.deepEqual(pages.complaints, []);
});

test('push.test reaches only the caller\u2019s device, five times a minute', async () => {
    const bob = pages.cluster.user('bob');
    const { endpoint, keys } = service.subscribe('/bob').toJSON();
    await bob.ask('push.get', {}); // It creates the server's key, as for any browser.
    await bob.ask('push.add', { endpoint, keys }, 'phone');
    assert.equal((await bob.ask('push.test', {}, 'laptop')).result, 'unsubscribed');
    const connection = await bob.connect({ dev: 'phone' });
    const tests = Array.from({ length: 12 }, () => connection.ask('push.test', {}));
    const sent = (await Promise.allSettled(tests)).filter(({ value }) => value?.result === 'sent');
    connection.close();
    assert.ok([4, 5].includes(sent.length), `${sent.length}`); // Each worker counts separately.
    assert.equal(service.told.filter(({ path }) => path === '/bob').length, sent.length);
});
