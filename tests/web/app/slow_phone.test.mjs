/* tests/web/app/slow_phone.test.mjs -- the shortcuts that make the page fast on a phone leave it correct. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { has, newContext, Pages, showsLine, writeMany } from '../lib/pages.mjs';

const PHONE = { viewport: { width: 390, height: 700 }, isMobile: true, hasTouch: true };
const CHANNELS = 25; // More than the list's first frame has.

let pages, page, alice, bob, c;

const lines = (name, count) => Array.from({ length: count }, (_, n) => `${name} ${n}.`);
const row = () => page.locator(`.list [data-chat="${c}"]`);

/* In the page: the last seq of a chat in the offline cache. */
async function cachedTo(c) {
    const result = (request) =>
        new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const db = await result(indexedDB.open('parley/bob'));
    const end = await result(db.transaction('chats').objectStore('chats').get(c));
    db.close();
    return end?.last;
}

const twoFrames = () =>
    new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));

before(async () => {
    pages = await Pages.open();
    [alice, bob] = ['alice', 'bob'].map((id) => pages.cluster.user(id));
    for (let n = 0; n < CHANNELS; n++)
        ({ c } = await alice.ask('chat.new', { key: `${n}`, title: `team-${n}`, users: ['bob'] }));
    await writeMany(alice, c, lines('old', 60));
    await writeMany(bob, c, lines('mine', 149));
    await bob.ask('mark', { c, read: (await bob.say(c, 'mine 149.')).s });
    page = await pages.tab(await newContext(pages.browser, PHONE), 'bob');
    await page.goto(await pages.cluster.link(1, 'bob'));
    await row().click();
    await showsLine(page, 'mine 149.');
});
after(async () => {
    await pages?.close();
    assert.deepEqual(pages.complaints, []);
});

test('of several own messages in a row, only the last shows its tick', async () => {
    const opacity = (text) =>
        page
            .locator('.thread .msg', { hasText: text })
            .locator('.tick')
            .evaluate((tick) => getComputedStyle(tick).opacity);
    assert.deepEqual([await opacity('mine 148.'), await opacity('mine 149.')], ['0', '1']);
});

/* One sibling selector in any style sheet can make this three to twenty times as slow. */
test('adding a row does not restyle the others', async () => {
    await has(page, 'mine 90.');
    await pages.browser.startTracing(page, {
        categories: ['devtools.timeline', 'blink.user_timing'],
    });
    await page.locator('.thread .rows').evaluate((rows) => {
        void rows.offsetHeight;
        performance.mark('from');
        const added = rows.insertBefore(document.createElement('div'), rows.firstChild);
        void rows.offsetHeight;
        performance.mark('to');
        added.remove();
    });
    const events = JSON.parse(await pages.browser.stopTracing()).traceEvents;
    const [from, to] = ['from', 'to'].map((mark) => events.find(({ name }) => name === mark).ts);
    const restyles = events.filter(
        ({ name, ts }) => name === 'UpdateLayoutTree' && ts >= from && ts <= to,
    );
    assert.equal(restyles.length, 1);
    assert.ok(restyles[0].args.elementCount < 10, `${restyles[0].args.elementCount} elements`);
});

test('a notification that starts the app leads to its message, and reads nothing before that', async () => {
    const { head } = await bob.ask('chat.get', { c });
    await until('the chat is cached', async () => (await page.evaluate(cachedTo, c)) === head);
    const context = page.context();
    await page.close();
    await writeMany(alice, c, lines('skipped', 40));
    const { s } = await alice.say(c, 'Please look', { ment: ['bob'] });
    await writeMany(alice, c, lines('later', 40));

    page = await pages.tab(context, 'bob');
    let connect;
    const connected = new Promise((resolve) => (connect = resolve));
    await page.routeWebSocket(/\/ws$/, async (socket) => {
        const early = [];
        socket.onMessage((frame) => early.push(frame));
        await connected;
        const server = socket.connectToServer();
        socket.onMessage((frame) => server.send(frame));
        for (const frame of early) server.send(frame);
        // The page gets time to draw the message before the later ones arrive.
        let queue = Promise.resolve();
        server.onMessage((frame) => {
            for (const line of `${frame}`.split('\n'))
                queue = queue.then(async () => {
                    socket.send(line);
                    if (line.includes('Please look')) await page.evaluate(twoFrames);
                });
        });
    });
    await page.goto(`${pages.cluster.url(1)}#chat=${c}&s=${s}`);
    await showsLine(page, 'mine 149.');
    connect();
    await showsLine(page, 'Please look');
    const mine = await until('the screen is reported', async () => {
        const one = (await bob.ask('inbox')).chats.find((chat) => chat.c === c);
        return one.ranges?.length > 0 && one;
    });
    assert.equal(mine.read, head);
    assert.ok(
        mine.ranges.every(({ from, to }) => from > s - 10 && to < s + 40),
        JSON.stringify(mine.ranges),
    );
});

test('the list behind the chat is out of reach, and is up to date after Back', async () => {
    const back = () => page.getByRole('button', { name: 'Back to chats' }).click();
    await back();
    assert.ok(await row().evaluate((button) => button === document.activeElement));
    await row().click();
    assert.equal(await page.getByRole('button', { name: 'team-0' }).count(), 0);
    assert.equal(await page.getByRole('complementary', { name: 'Chats' }).count(), 0);
    await alice.say('d/alice/bob', 'Lunch?');
    await page.locator('.thread .back .badge').waitFor();
    await back();
    await page.locator('.chat-preview', { hasText: 'Lunch?' }).waitFor();
});
