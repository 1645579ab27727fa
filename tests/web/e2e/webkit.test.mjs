/* webkit.test.mjs -- one short pass through the client in WebKit, the engine of Safari and of every
 * browser on an iPhone. The tests build on each other. */
import assert from 'node:assert/strict';
import { after, before, test as nodeTest } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import { has, Pages, say, writeMany } from '../lib/pages.mjs';
import { pdfOf, pdfText } from '../lib/pdf.mjs';
import { KEYS, WebKit } from '../lib/webkit.mjs';

const LINES = 300; // Several pages of history, and more rows than the list keeps in the page.
const STEP_PX = 450;

const webkit = new WebKit();
let pages, cluster, me, general;
let failed = false;
let count = 0;

before(async () => {
    pages = await Pages.open([], { encryption: true, fronts: 1 });
    ({ cluster } = pages);
    await webkit.start(cluster);
});

after(async () => {
    await webkit.close();
    await pages?.close();
});

/* Skips the rest after a failure. */
function test(name, run) {
    nodeTest(name, async (t) => {
        if (failed) return t.skip('an earlier step failed');
        failed = true;
        await run();
        assert.deepEqual(await webkit.errors(), []);
        failed = false;
    });
}

const ask = (user, op, fields) => cluster.user(user).ask(op, fields);
const send = (user, c, text) => ask(user, 'send', { c, key: `k${++count}`, k: 'msg', b: { text } });
const eventsOf = async (user, c) => (await ask(user, 'hist', { c, from: 1, limit: 100 })).ev;
const keysOf = (user) => ask(user, 'keys.mine', {});
const direct = (user) => `d/${[me, user].sort().join('/')}`;
const open = (c) => webkit.click(`.chat[data-chat="${c}"]`);

/* Waits until the server has a message, and returns all that have its text. */
const stored = (user, c, text) =>
    until(`the server has "${text}"`, async () => {
        const found = (await eventsOf(user, c)).filter(({ b }) => b?.text === text);
        return found.length > 0 && found;
    });

/* In the page: scrolls up, and returns the top message with its distance from the top of the list. */
function scrollUp(px) {
    const list = document.querySelector('.thread .messages');
    list.scrollTop -= px;
    const { top } = list.getBoundingClientRect();
    const placeOf = (one) => ({
        text: one.textContent,
        top: one.getBoundingClientRect().top - top,
    });
    return [...list.querySelectorAll('.msg .text')].map(placeOf).find((one) => one.top >= 0);
}

/* In the page: the distance of a message from the top of the list. */
function topOf(text) {
    const list = document.querySelector('.thread .messages');
    const one = [...list.querySelectorAll('.msg .text')].find((one) => one.textContent === text);
    return one.getBoundingClientRect().top - list.getBoundingClientRect().top;
}

/* In the page: the oldest message that it has drawn. */
const firstDrawn = () => document.querySelector('.thread .msg .text').textContent;

test('the founder signs up and sends a message', async () => {
    await webkit.goto(pages.invitation);
    const account = { org: 'Acme', name: 'Zoe', login: 'zoe', password: 'correct horse' };
    for (const [name, value] of Object.entries(account))
        await webkit.type(`input[name=${name}]`, value);
    await webkit.press('Create organization');
    await webkit.press('Go to #general');
    await webkit.find('.thread .bar-title', 'general');
    await webkit.watchErrors();
    general = await webkit.evaluate(() => new URLSearchParams(location.hash.slice(1)).get('chat'));
    me = await webkit.evaluate(() => history.state.user);
    await webkit.say('Hello from **WebKit**');
    await webkit.find('.thread .msg .text :is(b, strong)', 'WebKit');
    await stored(me, general, 'Hello from **WebKit**');
});

test('a PDF is uploaded and opens in the viewer', async () => {
    await webkit.upload(await cluster.file('times.pdf', pdfOf(pdfText('Night ferries'))));
    await webkit.find('.tray-file', 'times.pdf');
    await webkit.say('The timetable');
    await stored(me, general, 'The timetable');
    await webkit.click('.file-card', 'times.pdf');
    await webkit.find('.document-text', 'Night ferries');
    await webkit.press('Close');
    await webkit.find('.thread');
});

test('the reading position holds while older history is loaded', async () => {
    const { c } = await ask('alice', 'chat.new', { key: 'log', title: 'log', users: [me] });
    const lines = Array.from({ length: LINES }, (_, i) => `line ${i + 1}`);
    await writeMany(cluster.user('alice', { device: 'writer' }), c, lines);
    const last = await send('alice', c, 'the end');
    await ask(me, 'mark', { c, read: last.s });
    await webkit.goto(cluster.page(1)); // Without the messages that arrived live.
    await webkit.watchErrors();
    await open(c);
    await webkit.has('the end');
    let place = {};
    for (let step = 0; step < LINES && place.text !== 'line 1'; step++) {
        const first = await webkit.evaluate(firstDrawn);
        place = await webkit.evaluate(scrollUp, STEP_PX);
        if (first !== 'line 1')
            await until(
                'older rows are drawn',
                async () => (await webkit.evaluate(firstDrawn)) !== first,
            );
        const moved = (await webkit.evaluate(topOf, place.text)) - place.top;
        assert.ok(Math.abs(moved) <= 1, `${place.text} has moved by ${moved} px`);
    }
    assert.equal(place.text, 'line 1');
});

test('a direct message is answered and dismissed in the Inbox', async () => {
    const c = direct('carol');
    const card = `.inbox-card[data-chat="${c}"]`;
    await send('carol', c, 'Got a minute?');
    await webkit.click('[href="#page=inbox"]');
    await webkit.find(`${card} .msg`, 'Got a minute?');
    await webkit.type(card, 'r');
    await webkit.say('Of course', card);
    await stored('carol', c, 'Of course');
    await webkit.press('Done', card);
    await until('it is read', async () => {
        const row = (await ask(me, 'inbox', {})).chats.find((chat) => chat.c === c);
        return !row.unread || notYet(row);
    });
});

test('after a reconnect, a waiting message is sent once, and new ones arrive', async () => {
    const c = direct('carol');
    await open(c);
    await webkit.has('Of course');
    await cluster.stopFront(1);
    await webkit.find('.trouble', 'Cannot reach the server.');
    await webkit.say('Written while offline');
    await cluster.startFront(1);
    await send('carol', c, 'Are you back?');
    await webkit.has('Are you back?');
    assert.equal((await stored('carol', c, 'Written while offline')).length, 1);
});

test('a page that is left while it creates keys does not block the next one', async () => {
    me = 'dana';
    await webkit.goto(await cluster.link(1, me)); // This origin has its own storage.
    await until('the device is registered', async () => (await keysOf(me)).devices?.length > 0);
    await webkit.goto(`${cluster.url(1)}?again`); // The old page enters the back/forward cache.
    await webkit.watchErrors();
    await until('the identity exists', async () => (await keysOf(me)).master_key);
});

test('an encrypted chat works both ways with Chromium', async () => {
    const bob = await pages.visit(1, 'bob');
    await until('Bob has an identity', async () => (await keysOf('bob')).master_key);
    await webkit.press('New chat');
    await webkit.type('input[name=people]', `bob${KEYS.enter}`);
    await webkit.find('.thread .bar-title', 'bob');
    await webkit.press('User profile');
    await webkit.click('label:has([role=switch])', 'End-to-end encryption');
    await webkit.press('Turn on');
    const key = await webkit.evaluate((one) => one.textContent, await webkit.find('.recovery-key'));
    await webkit.press('Continue');
    await webkit.type('input', key + KEYS.enter);
    await webkit.find('.thread', 'Encrypted from here on');
    await webkit.say('A secret from WebKit');
    await bob.locator(`.chat[data-chat="${direct('bob')}"]`).click();
    await has(bob, 'A secret from WebKit');
    await say(bob, 'A secret from Chromium');
    await webkit.has('A secret from Chromium');
    const events = JSON.stringify(await eventsOf('bob', direct('bob')));
    assert.match(events, /"ciphertext"/);
    assert.doesNotMatch(events, /A secret/);
    assert.deepEqual(pages.complaints, []);
});
