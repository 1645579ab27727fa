/* tests/web/e2e/two_people.test.mjs -- two people chat in two browsers while processes are killed.
 *
 * Each is on a front-end of their own. Both write at once; in the middle alice's front-end dies by
 * SIGKILL, later the node that leads their chat. Both must see every line exactly once and in the
 * same order, and go on as before. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual, promisify } from 'node:util';

import { PARLEY } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { has, jumpTo, makeGroup, messageBox, newContext, onScreen, Pages, say, showsLine, texts, writeMany, writeTo } from '../lib/pages.mjs';

const TOP = new URL('../../..', import.meta.url).pathname;
const LINES = 26; // Each; together more than one page of history.

let pages;
let cluster;
let alice;
let bob;

before(async () => {
    pages = await Pages.open(['--disable-features=LocalNetworkAccessChecks'], { nodes: 3 });
    ({ cluster } = pages);
    alice = await pages.visit(1, 'alice', { serviceWorkers: 'allow' });
    bob = await pages.visit(2, 'bob');
});

after(() => pages?.close());

const tab = (context, user) => pages.tab(context, user);

/* Goes on until the other sees it: what tells of typing may get lost. */
const types = (writer, reader) =>
    until('typing shows', async () => {
        await messageBox(writer).pressSequentially('hm');
        return reader.locator('.thread .typing-line', { hasText: 'typing' }).isVisible();
    });

test('the token leaves the address at once', () => {
    assert.equal(alice.url().replace(/#chat=[\w/]+$/, ''), cluster.url(1));
    assert.equal(bob.url().replace(/#chat=[\w/]+$/, ''), cluster.url(2));
});

test('a first message arrives, counts as unread, and is read', async () => {
    await writeTo(alice, 'bob');
    await say(alice, 'hello bob');
    await bob.locator('.chat .badge', { hasText: '1' }).waitFor();
    await alice.locator('.msg .tick.recv').waitFor();
    await bob.locator('.chat').first().click();
    await has(bob, 'hello bob');
    await alice.locator('.msg .tick.read').waitFor();
    await bob.locator('.chat .badge').waitFor({ state: 'hidden' });
});

test('typing and being online show', async () => {
    await alice.locator('.thread .bar-sub', { hasText: 'online' }).waitFor();
    await types(bob, alice);
    await say(bob, 'hello alice');
    await has(alice, 'hello alice');
    await until(
        'typing ends',
        async () => (await alice.locator('.thread .typing-line').textContent()) === '',
    );
});

test('a message is reacted to, edited and deleted, and both see it', async () => {
    const mine = alice.locator('.msg.mine').last();
    const theirs = bob.locator('.msg.theirs').last();
    await theirs.hover();
    await theirs.locator('.offered').first().click();
    await alice.locator('.mine .reaction', { hasText: '1' }).click(); // Me too.
    await bob.locator('.theirs .reaction', { hasText: '2' }).waitFor();

    await mine.hover();
    await mine.getByRole('button', { name: 'Edit' }).click();
    assert.equal(await messageBox(alice).inputValue(), 'hello bob');
    await alice.keyboard.press('Escape'); // It gives up the edit, not the chat.
    assert.equal(await messageBox(alice).inputValue(), '');
    await mine.hover();
    await mine.getByRole('button', { name: 'Edit' }).click();
    await say(alice, 'hello, Bob');
    await has(bob, 'hello, Bob');
    await theirs.locator('.meta', { hasText: 'edited' }).waitFor();

    await mine.hover();
    await mine.getByRole('button', { name: 'Delete' }).click();
    await alice.locator('dialog').getByRole('button', { name: 'Delete' }).click();
    await has(bob, 'This message was deleted');
    assert.equal(await bob.locator('.reaction').count(), 0);
});

/* Sends lines one after another. Unlike say(), it looks for the composer only once. */
async function sayAll(page, lines) {
    await messageBox(page).fill('');
    for (const line of lines) {
        await page.keyboard.insertText(line);
        await page.keyboard.press('Enter');
    }
}

/* The chat between alice and bob so far. A page has only the lines near its screen. */
const transcript = [];

/* Waits until the page shows the end of the transcript and then each of these lines once. Returns
 * them in the page's order. */
async function linesAdded(page, lines) {
    let added;
    await until('every line is shown once', async () => {
        const all = await texts(page);
        const old = all.slice(0, -lines.length);
        added = all.slice(-lines.length);
        const follows = isDeepStrictEqual(old, transcript.slice(-old.length));
        return (follows && isDeepStrictEqual([...added].sort(), [...lines].sort())) || notYet(all);
    });
    return added;
}

/* A burst can push lines off the screen before they are drawn. They stay unread, so a new tab would
 * open at the first of them instead of at the end. */
const dismissSkipped = (page) =>
    until('nothing is unread', async () => {
        await page
            .locator('.thread .unread-bar:visible')
            .getByText('Mark as read')
            .evaluateAll((buttons) => buttons[0]?.click());
        return (await page.locator('.chat .badge').count()) === 0;
    });

/* Both write LINES lines at once; trouble comes when alice is half through. Then both must show
 * all there was before and every new line once, in one order, each writer's own in theirs. */
async function writeThrough(mark, trouble) {
    const lines = (user) => Array.from({ length: LINES }, (_, at) => `${user} ${mark} ${at + 1}`);
    if (transcript.length === 0) transcript.push(...(await texts(alice)));
    const write = async (page, user) => {
        await sayAll(page, lines(user).slice(0, LINES / 2));
        if (user === 'alice') await trouble();
        await sayAll(page, lines(user).slice(LINES / 2));
    };
    await Promise.all([write(alice, 'alice'), write(bob, 'bob')]);
    for (const [page, user] of [
        [alice, 'alice'],
        [bob, 'bob'],
    ]) {
        await until(`${user} has sent everything`, async () => {
            const waiting = await page.locator('.tick.sending, .tick.failed').count();
            return waiting === 0 || notYet(`${waiting} waiting`);
        });
    }
    const expected = [...lines('alice'), ...lines('bob')];
    const order = await linesAdded(alice, expected);
    assert.deepEqual(await linesAdded(bob, expected), order);
    transcript.push(...order);
    for (const user of ['alice', 'bob']) {
        const own = order.filter((text) => text.startsWith(`${user} ${mark} `));
        assert.deepEqual(own, lines(user));
    }
    await Promise.all([alice, bob].map(dismissSkipped));
}

test('a front-end dies in the middle; nothing is lost, doubled or swapped', async () => {
    await writeThrough('front', () => cluster.killFront(1));
});

test('after the move ticks, typing and presence go on', async () => {
    await until('all of alice is read', async () => {
        const states = await alice
            .locator('.msg .tick')
            .evaluateAll((ticks) => ticks.map((one) => one.classList[1]));
        return states.every((state) => state === 'read') || notYet(states);
    });
    await alice.locator('.dot.online').waitFor();
    await alice.locator('.thread .bar-sub', { hasText: 'online' }).waitFor();
    await types(alice, bob);
});

test('the leading node dies in the middle; nothing is lost, doubled or swapped', async () => {
    await writeThrough('leader', () => cluster.killLeader());
});

test('one person writes in two tabs, one of them closed at once; every line comes once', async () => {
    await cluster.startFront(1); // A tab is loaded from the origin whose storage it shares.
    const first = alice;
    alice = await tab(first.context(), 'alice');
    await alice.goto(cluster.url(1));
    await alice.locator('.chat').first().click();
    await has(alice, transcript.at(-1));
    const count = 26; // In each: with both, more than a page that is all alice's.
    const lines = (name) => Array.from({ length: count }, (_, at) => `${name} tab ${at + 1}`);
    await Promise.all([sayAll(first, lines('first')), sayAll(alice, lines('second'))]);
    await first.close();
    const expected = [...lines('first'), ...lines('second')];
    const order = await linesAdded(bob, expected);
    assert.deepEqual(await linesAdded(alice, expected), order);
    transcript.push(...order);
});

/* Whether the page's browser would know a message without a network. */
function knows(text) {
    return new Promise((resolve) => {
        const open = indexedDB.open('parley/alice');
        open.onsuccess = () => {
            const chats = open.result.transaction('chats').objectStore('chats').getAll();
            chats.onsuccess = () => resolve(JSON.stringify(chats.result).includes(text));
            open.result.close();
        };
    });
}

test('offline the chats and their messages are there; what is written arrives once, later', async () => {
    // A line that this tab took over from the closed one is cached only once it has come back.
    await until('all is sent', async () => (await alice.locator('.tick.sending').count()) === 0);
    const order = await texts(alice);
    const context = alice.context();
    await until('it is kept', () => alice.evaluate(knows, order.at(-1)));
    // The page itself comes, as from a service worker.
    const serve = async (route) => route.fulfill({ response: await route.fetch() });
    await context.route('**/*', serve);
    await context.setOffline(true);
    await alice.locator('.bar-sub', { hasText: 'You are offline' }).waitFor();
    await alice.reload();
    await has(alice, order.at(-1));
    await alice.locator('.chat-title', { hasText: 'bob' }).waitFor();
    await say(alice, 'written offline');
    await messageBox(alice).fill('not finished');
    await alice.reload();
    await alice.locator('.tick.sending').waitFor();
    await messageBox(alice).waitFor(); // The editor's request has left the route.
    await context.setOffline(false);
    await context.unrouteAll({ behavior: 'ignoreErrors' }); // A script may be loading.
    await has(bob, 'written offline');
    await alice.locator('.dot.online').waitFor();
    await until('it is sent', async () => (await alice.locator('.tick.sending').count()) === 0);
    assert.equal(await messageBox(alice).inputValue(), 'not finished');
    await messageBox(alice).fill('');
    for (const page of [alice, bob]) {
        const now = (await texts(page)).filter((text) => text === 'written offline');
        assert.equal(now.length, 1);
    }
});

/* How far down the screen a line is, after scrolling to scrollTop if that is given. */
function placeOf(page, text, scrollTop = null) {
    return page.locator('.thread .messages').evaluate(
        (box, [line, to]) => {
            if (to !== null) box.scrollTop = to;
            const found = [...box.querySelectorAll('.text')].find(
                (one) => one.textContent === line,
            );
            return found.getBoundingClientRect().top;
        },
        [text, scrollTop],
    );
}

test('a reload shows the end, and scrolling back the beginning', async () => {
    await until('bob has read everything', async () => {
        // A slow failover can leave messages unread.
        const confirm = bob.getByRole('dialog').getByRole('button', { name: 'Mark as read' });
        await ((await confirm.isVisible()) ? confirm.click() : bob.keyboard.press('Escape'));
        const { chats } = await cluster.user('bob').ask('inbox');
        return chats.every(({ unread, pending }) => !unread && !pending?.length) || notYet(chats);
    });
    await bob.reload();
    await has(bob, 'written offline');
    for (let [top] = await texts(bob); top !== transcript[0]; [top] = await texts(bob)) {
        const before = await placeOf(bob, top, 0);
        await until('older lines come', async () => (await texts(bob))[0] !== top);
        const moved = (await placeOf(bob, top)) - before;
        assert.ok(Math.abs(moved) <= 5, `what one reads moves by ${moved} px`);
    }
    const shown = await texts(bob);
    assert.deepEqual(shown, transcript.slice(0, shown.length));
    await bob.getByRole('button', { name: 'Jump to latest' }).click();
    await showsLine(bob, 'written offline');
});

test('a reader stays at the top of a list that is only a little taller than the screen', async (t) => {
    const lines = Array.from({ length: 12 }, (_, at) => `short ${at + 1}`);
    await writeMany(cluster.user('carol'), 'd/alice/carol', lines);
    await alice.locator('.chat', { hasText: lines.at(-1) }).click();
    await has(alice, lines.at(-1));
    await dismissSkipped(alice);
    const list = alice.locator('.thread .messages');
    const size = alice.viewportSize();
    t.after(() => alice.setViewportSize(size));
    const free = await list.evaluate((box) => parseFloat(getComputedStyle(box.querySelector('.rows')).marginTop));
    await alice.setViewportSize({ ...size, height: size.height - Math.round(free) - 40 });
    await until('the list is at its end', () => list.evaluate((box) => box.scrollTop > 30));
    const before = await placeOf(alice, lines[0], 0);
    await alice.getByRole('button', { name: 'Jump to latest' }).waitFor();
    await cluster.user('carol').ask('send', { c: 'd/alice/carol', n: 1, k: 'edit', re: 5, b: { text: 'changed' } });
    await has(alice, 'changed');
    assert.equal(await placeOf(alice, lines[0]), before);
});

const rowsIn = (page) => page.locator('.thread .row').count();

test('a long chat begins at what is new; the latest, and any message, is one step away', async () => {
    const count = 600;
    const lines = Array.from({ length: count }, (_, at) => `line ${at + 1}`);
    await writeMany(cluster.user('carol'), 'd/bob/carol', lines);
    await bob.locator('.chat', { hasText: `line ${count}` }).click();
    await showsLine(bob, 'line 1');
    await bob.locator('.thread .unread-line').waitFor();
    await bob.getByRole('button', { name: 'Jump to latest' }).click();
    await showsLine(bob, `line ${count}`);
    await bob.getByRole('button', { name: 'Jump to latest' }).waitFor({ state: 'hidden' });
    await bob.getByRole('button', { name: 'Mark as read' }).click();
    await until('one scrolls up to the first line', async () => {
        await bob.locator('.thread .messages').evaluate((box) => (box.scrollTop = 0));
        assert.ok((await rowsIn(bob)) <= 300);
        return (await onScreen(bob)).includes('line 1');
    });
    await until('and down to the last', async () => {
        await bob
            .locator('.thread .messages')
            .evaluate((box) => (box.scrollTop = box.scrollHeight));
        assert.ok((await rowsIn(bob)) <= 300);
        return (await onScreen(bob)).includes(`line ${count}`);
    });
});

test('short lines fill the screen before a chat is first painted', async () => {
    const gap = await bob.evaluate(() => {
        const top = (selector) => document.querySelector(selector).getBoundingClientRect().top;
        for (const c of ['d/alice/bob', 'd/bob/carol'])
            document.querySelector(`[data-chat="${c}"]`).click();
        return top('.thread .row') - top('.thread .messages');
    });
    assert.ok(gap <= 0, `${gap} px above the first row are empty`);
});

test('what one has selected, and the place where one reads, stay when others write', async () => {
    const line = bob.locator('.text', { hasText: /^line 600$/ });
    await line.evaluate((text) => getSelection().selectAllChildren(text));
    await writeMany(cluster.user('carol'), 'd/bob/carol', ['one more']);
    await has(bob, 'one more');
    assert.equal(await bob.evaluate(() => getSelection().toString()), 'line 600');
    await bob.locator('.thread .messages').focus(); // By keyboard alone, to what one can do there.
    for (const key of ['ArrowUp', 'ArrowUp', 'Tab']) await bob.keyboard.press(key);
    const tools = bob.locator('.thread .msg', { has: line }).getByRole('toolbar');
    assert.equal(await tools.evaluate((bar) => bar.contains(document.activeElement)), true);

    await bob.locator('.thread .messages').evaluate((box) => (box.scrollTop -= 3000));
    await bob.getByRole('button', { name: 'Jump to latest' }).waitFor();
    const before = await onScreen(bob);
    await bob.locator('.chat', { hasText: 'alice' }).click();
    await bob.locator('.thread .bar-title', { hasText: 'alice' }).waitFor();
    await bob.locator('.chat', { hasText: 'one more' }).click();
    await until('it stands as it was left', async () => {
        const now = await onScreen(bob);
        return JSON.stringify(now) === JSON.stringify(before) || notYet(now);
    });
    await bob.locator('.chat', { hasText: 'alice' }).click();
});

test('a group is made, members are added and leave', async () => {
    await makeGroup(alice, 'Hikers', ['bob']);
    await say(alice, 'who comes along?');
    await bob.locator('.chat', { hasText: 'Hikers' }).click();
    await has(bob, 'who comes along?');
    await say(bob, 'nobody');
    await has(alice, 'nobody');
    await alice.reload();
    const theirs = alice.locator('.msg.theirs').last();
    await theirs.hover();
    await theirs.getByRole('button', { name: 'Delete' }).waitFor(); // An owner may.
    await alice.getByRole('button', { name: 'Members' }).click();
    await alice.getByLabel('Add people by name').fill('carol');
    await alice.keyboard.press('Enter');
    await bob.locator('.system', { hasText: 'alice added carol' }).waitFor();
    await alice.getByRole('button', { name: 'Rename' }).click();
    await alice.locator('dialog input').fill('Climbers');
    await alice.keyboard.press('Enter');
    await bob.locator('.thread .bar-title', { hasText: 'Climbers' }).waitFor();
    await bob.locator('.system', { hasText: 'Climbers' }).waitFor();
    await bob.getByRole('button', { name: 'Members' }).click();
    await bob.getByRole('button', { name: 'Leave channel' }).click();
    await bob.locator('dialog').getByRole('button', { name: 'Leave' }).click();
    await alice.locator('.system', { hasText: 'bob left' }).waitFor();
    await until(
        'the group left the list',
        async () => (await bob.locator('.chat', { hasText: 'Climbers' }).count()) === 0,
    );
});

test('who looks elsewhere is told of news by the system, once a message', async () => {
    const context = await newContext(pages.browser);
    await context.addInitScript(() => {
        delete window.PushManager; // The page itself tells: push.test.mjs has the other way.
        window.told = [];
        window.Notification = class {
            static permission = 'granted';
            constructor(title, { body }) {
                window.told.push(`${title}: ${body}`);
            }
        };
        document.hasFocus = () => false;
    });
    const dave = await tab(context, 'dave');
    await dave.goto(await cluster.link(1, 'dave'));
    await dave.locator('.list-note', { hasText: 'No chats yet' }).waitFor();
    await writeTo(bob, 'dave');
    for (const text of ['one', 'two']) {
        await say(bob, text);
        await until(text, () =>
            dave.evaluate((line) => window.told.includes(line), `bob: ${text}`),
        );
    }
    assert.deepEqual(await dave.evaluate(() => window.told), ['bob: one', 'bob: two']);
    await until('he has chosen not to be told', async () => {
        await dave.locator('.chat').click({ button: 'right' });
        await dave.getByRole('menuitem', { name: 'Notify me about' }).press('Enter');
        const item = dave.getByRole('menuitemradio', { name: 'Nothing' });
        const checked = await item.isChecked();
        await item.press('Enter');
        return checked;
    });
    await say(bob, 'three');
    await dave.locator('.chat', { hasText: 'three' }).waitFor();
    assert.equal(await dave.evaluate(() => window.told.length), 2);
    await context.close();
});

/* The tutorial's code block that contains the text, adapted to this test's cluster. */
async function tutorialBlock(text) {
    const page = await readFile(path.join(TOP, 'admin/docs/first-bot.md'), 'utf8');
    return [...page.matchAll(/^```\w+\n([^]*?)^```/gm)]
        .map(([, code]) => code)
        .find((code) => code.includes(text))
        .replace('http://127.0.0.1:8001', cluster.url(1).slice(0, -1))
        .replace(/build\/parley ([^)]*)/, `${PARLEY} $1 --dir ${cluster.dir}`)
        .replace('chatd/python', path.join(TOP, 'chatd/python'));
}

test("the tutorial's curl command sends one message when it runs twice", async () => {
    const command = await tutorialBlock('curl');
    for (const dup of [undefined, true]) {
        const { stdout } = await promisify(execFile)('sh', ['-c', command]);
        const response = JSON.parse(stdout);
        assert.ok(response.s > 0 && response.dup === dup, stdout);
    }
    await alice.locator('.chat', { hasText: 'Hello, Alice!' }).locator('.badge').waitFor();
});

test("the tutorial's bot can be found by name, and replies", async (t) => {
    await writeFile(cluster.path('bot.py'), await tutorialBlock('parley.messages()'));
    const bot = spawn('sh', ['-c', await tutorialBlock('bot add')], {
        cwd: cluster.dir,
        env: { ...process.env, PYTHONDONTWRITEBYTECODE: '1' },
        stdio: ['ignore', 'ignore', 'inherit'],
        detached: true,
    });
    t.after(() => process.kill(-bot.pid, 'SIGKILL'));
    await until('the bot runs', () => existsSync(cluster.path('bot.store')));
    const erin = await pages.visit(1, 'erin');
    await erin.getByRole('button', { name: 'New chat' }).click();
    await erin.locator('input[name=people]').fill('Echo');
    await erin.getByRole('option', { name: 'Echo' }).click();
    await erin.getByRole('button', { name: 'Start chat' }).click();
    await say(erin, 'ping');
    await has(erin, 'You said: ping');
    await erin.context().close();
});

test("PROTOCOL.md's client sends, and hears what it sent", async () => {
    const page = await readFile(new URL('../../../chatd/PROTOCOL.md', import.meta.url), 'utf8');
    const code = page
        .match(/\n( {4}const tok = [^]*?\n {4}connect\(\);)\n/)[1]
        .replace('ws://127.0.0.1:8001/', cluster.url(1).replace('http', 'ws'))
        .replace('TOKEN', (await cluster.parley('token', 'carol')).trim());
    const heard = bob.waitForEvent('console', (message) => /msg By the book/.test(message.text()));
    await bob.evaluate(code);
    await bob.evaluate("send('d/alice/carol', 'By the book')");
    await heard;
});

test('no node answers: the page says that it waits, and no message is lost', async () => {
    const closing = await tab(alice.context(), 'alice');
    await closing.goto(cluster.url(1));
    await closing.locator('.chat-title', { hasText: 'bob' }).click();
    await has(closing, 'second tab');
    await cluster.pauseNodes();
    try {
        await alice.locator('.dot.busy').waitFor(); // Though nobody did anything.
        await say(alice, 'is anybody there?');
        await alice.locator('.tick.sending').waitFor();
        await say(closing, 'left by a closed tab');
        await closing.locator('.tick.sending').waitFor();
        await closing.close();
    } finally {
        cluster.signalNodes('SIGCONT');
    }
    await alice.locator('.dot.online').waitFor();
    await until('it is sent', async () => (await alice.locator('.tick.sending').count()) === 0);
    await jumpTo(bob, 'alic'); // By keyboard alone.
    await bob.keyboard.press('Enter');
    await has(bob, 'left by a closed tab');
    const order = await texts(bob);
    assert.equal(order.filter((text) => text === 'left by a closed tab').length, 1);
});

/* The contents of every kind of storage that the page has. */
async function allStorage() {
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const all = [{ ...localStorage }, { ...sessionStorage }, document.cookie];
    for (const { name } of await indexedDB.databases()) {
        const db = await result(indexedDB.open(name));
        for (const store of db.objectStoreNames) all.push(await result(db.transaction(store).objectStore(store).getAll()));
        db.close();
    }
    for (const name of await caches.keys())
        for (const response of await (await caches.open(name)).matchAll()) all.push(await response.text());
    return JSON.stringify(all);
}

test("an erased user's message leaves the browser's storage, although its chat is not open", async () => {
    const marker = 'zq7 marker';
    const isStored = async () => (await bob.evaluate(allStorage)).includes(marker);
    const headers = { Authorization: `Bearer ${(await cluster.parley('token', 'zoe')).trim()}` };
    const body = JSON.stringify({ c: 'd/bob/zoe', key: 'k', k: 'msg', b: { text: marker }, media: [{ name: marker }] });
    assert.ok((await fetch(`${cluster.url(2)}v1/send`, { method: 'POST', headers, body })).ok);
    await bob.locator('.chat-title', { hasText: 'zoe' }).click();
    await has(bob, marker);
    await bob.locator('.chat-title', { hasText: 'alice' }).click();
    await has(bob, 'left by a closed tab');
    await bob.reload();
    await bob.locator('.dot.online').waitFor();
    await until('it is stored', isStored);
    await cluster.parley('user', 'erase', '--yes', 'zoe');
    await until('it is gone', async () => !(await isStored()));
});

test('the pages had nothing to complain about', () => {
    assert.deepEqual(pages.complaints, []);
});
