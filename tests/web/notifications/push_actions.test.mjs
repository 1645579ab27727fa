/* tests/web/notifications/push_actions.test.mjs -- calls and replies while the app is closed, and meeting links.
 *
 * A headless browser has no push service and shows no notifications. The test supplies Bob's subscription,
 * hands the server's pushes to his service worker, and plays his clicks. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import { has, newContext, Pages, say, writeTo } from '../lib/pages.mjs';
import { PushService } from '../lib/push_service.mjs';
import { CALL_FLAGS } from '../lib/relay.mjs';

const c = 'd/alice/bob';
let pages, service, context, alice, bob;

/* In Bob's page. */
function supplyPush(json) {
    if (!window.isSecureContext || location.protocol === 'about:') return;
    PushManager.prototype.getSubscription = async () => null;
    PushManager.prototype.subscribe = async () => ({ toJSON: () => json });
    window.ServiceWorkerRegistration.prototype.getNotifications = async () => [];
    Object.defineProperty(Notification, 'permission', { get: () => 'granted' });
}

/* In the service worker: handles a push or a click, and returns what is shown and opened. */
async function handle({ push, tag, action = '', reply, loseResponse }) {
    const shown = (self.shown ??= new Map());
    const { fetch } = self;
    let opened;
    self.navigator.setAppBadge = async () => {};
    self.clients.matchAll = async () => [];
    self.clients.openWindow = async (url) => (opened = url);
    self.registration.getNotifications = async () => [];
    self.registration.showNotification = async (title, options) =>
        shown.set(options.tag, { title, ...options });
    Object.defineProperty(self.registration, 'sync', { value: undefined, configurable: true });
    self.fetch = (url, options) =>
        fetch(url, options).then((got) => (url === loseResponse ? Promise.reject(got) : got));
    const notification = { ...shown.get(tag), close: () => shown.delete(tag) };
    const event = push
        ? new self.PushEvent('push', { data: JSON.stringify(push) })
        : Object.assign(new Event('notificationclick'), { notification, action, reply });
    await new Promise((waitUntil) => self.dispatchEvent(Object.assign(event, { waitUntil })));
    self.fetch = fetch;
    return { opened, texts: [...shown.values()].map(({ title, body }) => `${title}: ${body}`) };
}

const inWorker = (event) => context.serviceWorkers().at(-1).evaluate(handle, event);
const ask = (user, ...request) => pages.cluster.user(user).ask(...request);
const call = (page) => page.getByRole('region', { name: 'Call', exact: true });

async function deliver(wanted) {
    const { notice } = await service.next((push) => wanted(push.notice));
    return inWorker({ push: notice });
}

async function openBob(path = '/') {
    await bob.goto(new URL(path, pages.cluster.url(1)).href);
    await bob.locator('.dot.online').waitFor();
}

/* Bob counts as active until the server notices that he has left, so this writes until he gets a push. */
async function closeBob() {
    await bob.goto('about:blank');
    service.told.length = 0;
    const pushed = async () => {
        await pages.cluster.user('dan').say('d/bob/dan', 'There?');
        return service.told.some(({ notice }) => notice.c === 'd/bob/dan');
    };
    await until('Bob gets pushes', pushed, { pauseMs: 300 });
}

async function callMenu(name) {
    await alice.getByRole('button', { name: 'Call', exact: true }).click();
    await alice.getByRole('menuitem', { name, exact: true }).click();
}

before(async () => {
    const options = { encryption: true, fronts: 1, partitions: 1, settings: ['previews = off'] };
    pages = await Pages.open(CALL_FLAGS, options);
    service = await PushService.open();
    await pages.cluster.parley('user', 'role', 'u/alice', 'admin');
    alice = await pages.visit(1, 'alice');
    context = await newContext(pages.browser, { serviceWorkers: 'allow' });
    await context.addInitScript(supplyPush, service.subscribe('/bob').toJSON());
    bob = await pages.tab(context, 'bob');
    await bob.goto(await pages.cluster.link(1, 'bob'));
    const isReady = async () =>
        (await navigator.serviceWorker.ready).active.scriptURL.includes('encryption_sw') &&
        Boolean(await caches.match('/push-context?bob'));
    await until('the service worker is ready', () => bob.evaluate(isReady));
    await writeTo(alice, 'bob');
    await closeBob();
});

after(async () => {
    await pages?.close();
    await service?.close();
});

const repliesOfBob = async () =>
    (await ask('bob', 'hist', { c })).ev.filter(({ u, k }) => u === 'bob' && k === 'msg');

test('Mark as read and Reply leave earlier messages unread, and a reply goes to its thread', async () => {
    for (const text of ['One', 'Two']) await say(alice, text);
    await deliver(({ text }) => text === 'Two');
    await inWorker({ tag: c, action: 'read' });
    const row = async () => (await ask('bob', 'inbox')).chats.find((one) => one.c === c);
    await until('one is unread', async () => (await row()).unread === 1);
    const th = (await row()).last.s;
    await pages.cluster.user('alice').say(c, 'In a thread', { th });
    await deliver((push) => push.th === th);
    assert.deepEqual((await inWorker({ tag: c, action: 'reply', reply: 'Yes' })).texts, []);
    const replies = (await repliesOfBob()).map((ev) => [ev.b.text, ev.th]);
    assert.deepEqual([replies, (await row()).read], [[['Yes', th]], 0]);
});

test('a reply in a channel mentions those whom it names, and reports the other names', async () => {
    await ask('cleo', 'me.set', { name: 'Cleo Marsh' });
    await ask('dirk', 'me.set', { name: 'Dirk Outside' });
    const users = ['bob', 'cleo'];
    const { c: team } = await ask('alice', 'chat.new', { key: 'team', title: 'team', users });
    await pages.cluster.user('alice').say(team, 'Who can help?', { ment: ['bob'] });
    await deliver((push) => push.c === team);
    const reply = '@Cleo Marsh or @Dirk can, not `@alice`. @here';
    const { texts } = await inWorker({ tag: team, action: 'reply', reply });
    const { b, ment } = (await ask('bob', 'hist', { c: team })).ev.findLast(({ k }) => k === 'msg');
    assert.deepEqual([b.text, b.mentions, ment], [reply, ['cleo'], ['@online']]);
    assert.match(texts.join(), /^\W?@Dirk\W? did not notify anyone/);
    await inWorker({ tag: `unnotified ${team}` });
});

test('the page encrypts a late reply, and does not repeat one whose response was lost', async () => {
    await say(alice, 'Three');
    await deliver(({ text }) => text === 'Three');
    await inWorker({ tag: c, action: 'reply', reply: 'Stored', loseResponse: '/v1/send' });
    await say(alice, 'Four');
    await deliver(({ text }) => text === 'Four');
    for (const user of ['alice', 'bob'])
        await until('there are keys', async () => 'master_key' in (await ask(user, 'keys.mine')));
    await ask('alice', 'chat.encrypt', { c });
    const { texts } = await inWorker({ tag: c, action: 'reply', reply: 'Secret' });
    const waiting = 'Reply not sent yet. Open Parley to send it.';
    assert.deepEqual(texts, [`${waiting}: Stored`, `${waiting}: Secret`]);
    await openBob();
    await has(alice, 'Secret');
    const replies = (await repliesOfBob()).map(({ b }) => (b.encrypted ? 'encrypted' : b.text));
    assert.deepEqual(replies, ['Yes', 'Stored', 'encrypted']);
});

test('an encrypted call can be declined from its notification, or answered after a tap', async () => {
    await closeBob();
    await callMenu('Call');
    assert.ok((await deliver((push) => push.call)).texts.includes('alice: Incoming call'));
    await call(alice).getByText('Ringing').waitFor();
    await inWorker({ tag: `call ${c}`, action: 'decline' });
    await call(alice).getByText('They cannot talk right now.').waitFor();
    assert.ok((await deliver((push) => push.call)).texts.includes('alice: Call declined'));

    await callMenu('Call');
    await deliver((push) => push.call === 'ringing');
    await openBob((await inWorker({ tag: `call ${c}` })).opened);
    await call(bob).getByRole('button', { name: 'Answer', exact: true }).click();
    await call(alice).getByRole('timer').filter({ hasText: ':' }).waitFor();
    await alice.getByRole('button', { name: 'Hang up' }).click();
});

test('a meeting link is offered in the call menu and for a full call, with a new room each time', async () => {
    const invalid = ['http://a.test/{room}', 'https://a.test/', 'https://{room}.a.test/'];
    invalid.push('https://a@b.test/{room}', 'https://a.test/{room} *', 'https://a.test/{room}\0');
    for (const link of invalid)
        await pages.cluster.user('alice').refusal('org.set', { meeting_link: link });
    await alice.locator('button.org').click();
    await alice.getByRole('menuitem', { name: 'Organization' }).click();
    await alice.getByLabel('Meeting link').fill('https://127.0.0.1/m/{room}');
    await alice.getByRole('button', { name: 'Save', exact: true }).click();
    await callMenu('Send a meeting link');
    await alice.getByText('without the end-to-end encryption').waitFor();
    await alice.getByRole('button', { name: 'Send a meeting link' }).click();
    const link = /https:\/\/127\.0\.0\.1\/m\/[0-9a-f]{32}$/;
    const first = await bob.getByRole('link', { name: link }).getAttribute('href');

    const users = ['u1', 'u2', 'u3', 'u4', 'u5', 'u6'];
    const { c: group } = await ask('alice', 'chat.new', { key: 'k', title: 'All hands', users });
    for (const user of users)
        await (await pages.cluster.user(user).connect()).ask('call.join', { c: group });
    await alice.locator('.list').getByText('All hands', { exact: true }).click();
    await alice.locator('.call-on').click();
    await alice.getByRole('button', { name: 'Send a meeting link' }).click();
    const text = await until('the link is sent', async () => {
        const [last] = (await ask('u1', 'hist', { c: group, back: true, limit: 1 })).ev;
        return last.b.text ?? notYet(last);
    });
    assert.match(text, link);
    assert.ok(!text.includes(first));
    assert.deepEqual(pages.complaints, []);
});
