/* tests/robustness/clients.test.mjs -- nothing that a user can send breaks another user's client.
 *
 * Every value of values.mjs is sent in every field of every form of corpus.mjs to a real cluster,
 * and then read by each client. The cases share the cluster and run in order. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import WebSocket from 'ws';

import { foldOf } from '../../chatd/js/chats/fold.js';
import { Client } from '../../chatd/js/client.js';
import { Parley } from '../../chatd/js/parley.js';
import { Memory, Store } from '../../chatd/js/storage/store.js';
import { Cluster } from '../lib/cluster.mjs';
import { PARLEY, program, run, SOAKING } from '../lib/environment.mjs';
import { notYet, until } from '../lib/until.mjs';
import { PATIENCE_MS, searchFor, startBrowser } from '../web/lib/pages.mjs';
import { PushService } from '../web/lib/push_service.mjs';
import { attempt, inBatches, LAST_TEXT, openLanes } from './corpus.mjs';
import { Reader, UNSHOWABLE } from './reader.mjs';
import { pathsOf, RAW_CONTROL, VALUES, withValue } from './values.mjs';

globalThis.WebSocket ??= WebSocket;

const LARGE = { maxBuffer: 1 << 28, timeout: 3 * PATIENCE_MS };
let cluster, service, browser, reader, lanes, groups;

const parley = async (...args) =>
    (await run(PARLEY, [...args, '--nodes', cluster.nodeAddresses], LARGE)).stdout;
const messagesIn = (some) => some.flatMap(({ messages }) => messages).length;
const bodies = (events) => events.map(({ s, k, b, media }) => ({ s, k, b, media }));
const linesOf = (text) => text.split('\n').slice(0, -1);

before(async () => {
    [cluster, service, browser] = await Promise.all([
        Cluster.start(),
        PushService.open(),
        startBrowser(),
    ]);
    await cluster.startFront(1, ['--web', program('web'), '--index', cluster.path('index')]);
    await parley('user', 'role', 'reader', 'admin');
    await cluster.user('away').ask('push.get');
    await cluster.user('away').ask('push.add', service.subscribe('/away').toJSON());
    lanes = await openLanes(cluster);
    groups = lanes.filter(({ form }) => !form.direct);
    reader = await Reader.open(browser, cluster, 'reader');
});

after(async () => {
    await browser?.close();
    await cluster?.stop();
    await service?.close();
});

/* Outside soak, two values are sent between reloads; neighboring lanes end with different ones.
 * After a failure all fields get their valid values back, so that each round is judged alone. */
test('the chat list shows each event: live, from the cache and from the server', async (t) => {
    const look = async (what) => {
        const heads = await inBatches(lanes, async (lane) => [lane.c, await lane.head()]);
        await reader.expectCached(what, heads);
        await reader.expectIntact(what);
        await reader.page.reload();
        await reader.expectCount(`${what}, reloaded`, '[data-chat]', lanes.length);
        await reader.expectCount(`${what}, reloaded`, '.dot.online', 1);
        await reader.expectIntact(`${what}, reloaded`);
    };
    const failures = [];
    for (const left = Object.keys(VALUES); left.length > 0;) {
        const names = left.splice(0, SOAKING ? 1 : 2);
        await inBatches(lanes, async (lane) => {
            const order = lanes.indexOf(lane) % 2 ? names.toReversed() : names;
            for (const name of order) await lane.try(VALUES[name]);
        });
        try {
            await look(`with the value "${names.join('" or "')}"`);
        } catch (error) {
            failures.push(error.message.slice(0, 400));
            await inBatches(lanes, (lane) => lane.try(JSON.stringify(lane.valid)));
            await reader.page.reload();
            reader.errors.length = 0;
        }
    }
    await inBatches(lanes, (lane) => lane.finish());
    assert.deepEqual(failures, []);
    const refused = lanes.filter(({ accepted }) => accepted === 0).map(({ name }) => name);
    const checked = ['poll: b.text', 'react: b'];
    assert.deepEqual(refused, checked, 'the server refuses all values of these fields');
    const accepted = lanes.reduce((sum, lane) => sum + lane.accepted, 0);
    t.diagnostic(
        `${lanes.length} fields, ${Object.keys(VALUES).length} values, ${accepted} accepted`,
    );
});

async function expectChat({ c, name, messages }) {
    await reader.openChat(c);
    const shown = (text) => document.querySelector('.thread .rows').textContent.includes(text);
    await reader.until(name, shown, LAST_TEXT);
    await reader.expectIntact(name);
    return messages.filter(({ th }) => th === undefined).length;
}

async function expectPanel(item, { name }) {
    await reader.click('.thread .bar [aria-label="More"]');
    await reader.click('[role=menuitem]', item);
    await reader.expectList(name, '.panel');
}

/* Opens what else shows the lane's events. */
const LOOKS = {
    async files({ name }) {
        await reader.click('.thread .bar-title');
        await reader.click('.panel .command-row', 'Photos and files');
        await reader.expectList(name, '.panel');
    },
    pins: (lane) => expectPanel('Pinned messages', lane),
    details: () => reader.click('.thread .bar [aria-label="Members"]'),
    person: () => reader.click('.thread .bar [aria-label="User profile"]'),
    async thread({ name, accepted }) {
        await reader.click('.thread .replies-count');
        await reader.expectCount(name, '.replies .row.msg', accepted + 1);
    },
};

test('each message has its row in the chat, and in pins, files and threads', async () => {
    reader.errors.length = 0;
    await reader.page.reload();
    for (const lane of lanes) {
        await reader.expectCount(lane.name, '.thread .row.msg', await expectChat(lane));
        if (!lane.form.look) continue;
        await LOOKS[lane.form.look](lane);
        await reader.expectIntact(lane.name);
    }
});

/* In the page: scrolls to the end of the Inbox, which adds cards until it has them all. */
function hasLoadedCards() {
    const cards = [...document.querySelectorAll('.inbox-card')];
    const counts = [...document.querySelectorAll('.inbox h2 span')];
    const total = counts.reduce((sum, count) => sum + Number(count.textContent), 0);
    const loaded = cards.filter((card) => !card.querySelector('.inbox-note')).length;
    cards.at(-1)?.scrollIntoView();
    return (total > 0 && loaded === total) || `${loaded} of ${total} are loaded`;
}

test('reports, followed threads and search results are listed', async () => {
    reader.errors.length = 0;
    const acceptedOf = (...forms) =>
        lanes
            .filter(({ name }) => forms.includes(name.split(':')[0]))
            .reduce((sum, { accepted }) => sum + accepted, 0);
    await reader.click('button.notice', 'reported message');
    assert.equal(await reader.expectList('reports', '.page'), acceptedOf('report', 'reported'));
    await reader.click('a.place', 'Inbox');
    await reader.until('the cards', hasLoadedCards);
    await reader.expectIntact('the cards');
    const reply = { has: reader.page.getByText('a reply', { exact: true }) };
    assert.equal(
        await reader.page.locator('.inbox-card', reply).count(),
        acceptedOf('thread root'),
    );
    await reader.click('.page .tabs button', 'Recent');
    await reader.page.locator('.page .message-entry').first().waitFor();
    await reader.expectList('recent', '.page');
    assert.equal(await reader.page.locator('.page li', reply).count(), acceptedOf('thread root'));
    for (const words of ['needle', 'a', 'http', 'script']) {
        const find = () => cluster.user('reader').ask('find', { q: words });
        await until(words, async () => (await find()).hits.length > 0);
        const box = await searchFor(reader.page, words);
        await reader.page.locator('.found .entry').first().waitFor();
        await reader.expectIntact(`search for ${words}`);
        await box.fill('');
        await reader.page.locator('.found').waitFor({ state: 'detached' });
    }
});

/* In the page: puts events into the cache as they were sent, as a page without validation did. */
async function cacheAsSent(json) {
    const result = (request) =>
        new Promise((done) => (request.onsuccess = () => done(request.result)));
    const db = await result(indexedDB.open('parley/reader'));
    const store = (name) => db.transaction(name, 'readwrite').objectStore(name);
    const list = JSON.parse(await result(store('list').get('list')));
    for (const events of JSON.parse(json)) {
        const [{ c }] = events;
        list.chats.find((chat) => chat.c === c).last = events.at(-2);
        const cached = await result(store('chats').get(c));
        await result(store('chats').put({ ...cached, events, lo: 1 }, c));
    }
    await result(store('list').put(JSON.stringify(list), 'list'));
    db.close();
}

test('the chats open from the cache when the server cannot be reached', async () => {
    reader.errors.length = 0;
    await reader.expectCached(
        'the end',
        lanes.map(({ c, events }) => [c, events.at(-1).s]),
    );
    await reader.page.goto(`${cluster.origin()}/healthz`);
    const unchecked = lanes.filter(({ name }) => name.startsWith('no text: media.0.'));
    await reader.page.evaluate(cacheAsSent, JSON.stringify(unchecked.map(({ events }) => events)));
    await reader.page.routeWebSocket('**/ws', (socket) => socket.close());
    await reader.page.goto(cluster.origin());
    await reader.expectCount('offline', '[data-chat]', lanes.length);
    const isFirstOfForm = (lane) => lane === lanes.find(({ form }) => form === lane.form);
    for (const lane of lanes)
        if (SOAKING || unchecked.includes(lane) || isFirstOfForm(lane)) await expectChat(lane);
    assert.equal(await reader.page.locator('.dot.online').count(), 0);
    await reader.context.close();
});

test('the service worker shows the notifications that the server sent', async () => {
    const notices = service.told.map(({ notice }) => notice);
    assert.ok(notices.length >= groups.length, `only ${notices.length} were pushed`);
    const { context, page } = await Reader.open(browser, cluster, 'notified', {
        serviceWorkers: 'allow',
    });
    await page.evaluate(() => navigator.serviceWorker.ready);
    const [worker] = context.serviceWorkers();
    // A headless browser has no notifications or badges, and its pages always have the focus.
    await worker.evaluate(() => {
        self.shown = [];
        self.navigator.setAppBadge = async () => {};
        self.clients.matchAll = async () => [];
        self.registration.getNotifications = async () => [];
        self.registration.showNotification = async (title, { body }) =>
            self.shown.push([title, body]);
    });
    const session = await context.newCDPSession(page);
    const registered = new Promise((resolve) =>
        session.on(
            'ServiceWorker.workerRegistrationUpdated',
            ({ registrations: [one] }) => one && resolve(one),
        ),
    );
    await session.send('ServiceWorker.enable');
    const to = { origin: cluster.origin(), registrationId: (await registered).registrationId };
    await inBatches(notices, (notice) =>
        session.send('ServiceWorker.deliverPushMessage', { ...to, data: JSON.stringify(notice) }),
    );
    await until('all notifications', async () => {
        const count = await worker.evaluate(() => self.shown.length);
        return count === notices.length || notYet(count);
    });
    for (const text of (await worker.evaluate(() => self.shown)).flat())
        assert.ok(typeof text === 'string' && !text.includes('[object'), JSON.stringify(text));
    await context.close();
});

test('notes with any body leave the client able to take a call', async () => {
    const callee = await Reader.open(browser, cluster, 'callee');
    const caller = cluster.user('caller');
    const c = 'd/callee/caller';
    const { s: re } = await caller.ask('send', { c, key: 'call', k: 'call', b: {} });
    const note = { c, re, to: { u: 'callee' }, b: { sdp: 'v=0', video: false, why: '' } };
    await callee.openChat(c);
    for (const field of pathsOf({ b: note.b }))
        for (const value of Object.values(VALUES))
            for (const k of ['typing', 'offer', 'offer', 'answer', 'ice', 'busy', 'end'])
                await attempt(caller, 'note', withValue({ ...note, k }, field, value));
    const { s } = await caller.ask('send', { c, key: 'video', k: 'call', b: { video: true } });
    await caller.ask('note', { ...note, k: 'end' });
    await caller.ask('note', { ...note, k: 'offer', re: s, b: { sdp: 'v=0', video: true } });
    await callee.page.getByRole('button', { name: 'Decline' }).waitFor();
    await callee.expectIntact('notes');
    await callee.context.close();
});

/* No known input makes rendering fail, so the page is given a fault: splitting one text into lines throws. */
function injectFault() {
    const { split } = String.prototype;
    String.prototype.split = function (...args) {
        if (String(this) === 'faulty' && '\n'.replace(args[0], '') === '')
            throw new Error('injected fault');
        return split.apply(this, args);
    };
}

test('a message that fails to render spoils only its row, and can be reported and deleted', async () => {
    const [moderator, member] = ['moderator', 'member'].map((user) => cluster.user(user));
    const { c } = await moderator.ask('chat.new', { key: 'g', title: 'G', users: ['member'] });
    await member.say(c, 'before');
    const { s } = await member.say(c, 'faulty');
    await member.say(c, 'after');
    await member.say(c, 'a reply', { th: s });
    await member.ask('send', { c, key: 'pin', k: 'pin', re: s });
    const { page, context, errors } = await Reader.open(browser, cluster, 'moderator', {
        prepare: injectFault,
    });
    await member.say('d/member/moderator', 'faulty');
    await page.locator('.chat-preview', { hasText: UNSHOWABLE }).waitFor({ state: 'attached' });
    await page.locator(`[data-chat="${c}"]`).click();
    const row = page.locator('.thread .row.msg', { hasText: UNSHOWABLE });
    await row.waitFor();
    await page.reload();
    await page.locator('.dot.online').waitFor();
    await row.hover();
    const texts = await page.locator('.thread .msg .text').allTextContents();
    assert.deepEqual(texts, ['before', UNSHOWABLE, 'after']);

    await row.getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: 'Report' }).click();
    await page.getByRole('button', { name: 'Report', exact: true }).click();
    await page.locator('.toast').waitFor();
    const { reports } = await cluster.user('reader').ask('reports', { limit: 1 });
    assert.deepEqual([reports[0].c, reports[0].s], [c, s]);

    await row.hover();
    await row.getByRole('button', { name: 'Delete' }).click();
    await page.locator('dialog').getByRole('button', { name: 'Delete' }).click();
    await page.locator('.thread .row.msg.erased').waitFor();
    assert.deepEqual(errors, []);
    await context.close();
});

test('the JavaScript library delivers each message, with a string as its text', async (t) => {
    const bot = new Parley(cluster.origin(), cluster.token('javascript'));
    t.after(() => bot.close());
    let count = 0;
    let finished = 0;
    for await (const { text, c, s } of bot.messages()) {
        assert.equal(typeof text, 'string', `${c} ${s}`);
        count++;
        if (text === LAST_TEXT && ++finished === groups.length) break;
    }
    assert.equal(count, messagesIn(groups));
});

test("the JavaScript library's Client keeps each event as it was sent", async (t) => {
    const identity = { user: 'away', tok: cluster.token('away'), dev: 'library' };
    const address = cluster.socketUrl(1);
    const client = new Client(identity, address, new Store(new Memory()));
    t.after(() => client.session.stop());
    await client.start();
    await until('the inbox', () => client.inboxLoaded);
    await inBatches(groups, async ({ c, name, events }) => {
        const one = client.open(c);
        await until(name, () => one.chat.events.length > 0);
        const { events: kept, lo } = one.chat;
        assert.deepEqual(bodies(kept), bodies(events.filter(({ s }) => s >= lo)), name);
        foldOf(kept, 'away');
    });
});

test('the Python library delivers each message, with a string as its text', async () => {
    const script = fileURLToPath(new URL('listen.py', import.meta.url));
    const args = [script, cluster.origin(), cluster.token('python'), `${groups.length}`, LAST_TEXT];
    assert.equal(Number((await run('python3', args, LARGE)).stdout), messagesIn(groups));
});

test('parley chat tail prints one safe line for each event', async () => {
    await inBatches(lanes, async ({ c, name, events }) => {
        const text = await parley('chat', 'tail', c, '--limit', '500');
        const json = await parley('chat', 'tail', c, '--limit', '500', '--json');
        assert.ok(!RAW_CONTROL.test(text + json), name);
        assert.equal(linesOf(text).length, events.length, name);
        assert.deepEqual(bodies(linesOf(json).map(JSON.parse)), bodies(events), name);
    });
});

test('exports hold each event, and their pages hold no HTML of a sender', async () => {
    const expectExport = async (folder, wanted) => {
        const read = (...names) => readFile(path.join(folder, ...names), 'utf8');
        const records = async (...names) => {
            const text = await read(...names);
            assert.ok(!RAW_CONTROL.test(text), names.join('/'));
            return linesOf(text).map(JSON.parse);
        };
        await records('people.jsonl');
        const chats = await records('chats.jsonl');
        for (const { c, name, events } of wanted) {
            const { folder: at } = chats.find((chat) => chat.c === c);
            assert.deepEqual(bodies(await records(at, 'events.jsonl')), bodies(events), name);
            const page = await read(at, 'page-1.html');
            assert.ok(page.includes(LAST_TEXT), name);
            assert.ok(!/<script|<img src=x/.test(page + (await read('index.html'))), name);
        }
    };
    const [all, own] = ['all', 'own'].map((name) => cluster.path(name));
    await parley('chat', 'export', 'all', all);
    await expectExport(all, lanes);
    const lane = lanes.find(({ name }) => name === 'text: b.text');
    await parley('user', 'export', lane.id, own);
    await expectExport(own, [lane]);
});
