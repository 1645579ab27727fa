/* tests/web/e2e/team.test.mjs -- what a team does all day besides writing: names, lists, groups, devices.
 *
 * Real browsers on a real cluster, each person on a front-end of their own where it matters. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import {
    has,
    jumpTo,
    makeGroup,
    messageBox,
    openRecent,
    Pages,
    say,
    searchFor,
    writeMany,
    writeTo,
} from '../lib/pages.mjs';

let pages;
let alice;
let bob;

before(async () => {
    pages = await Pages.open();
    alice = await pages.visit(1, 'alice');
    bob = await pages.visit(2, 'bob');
});

after(() => pages?.close());

test('a name stands where the id stood', async () => {
    await alice.getByRole('button', { name: 'Your profile' }).click();
    await alice.getByLabel('Name', { exact: true }).fill('Alice <b>Liddell</b>');
    await alice.getByLabel('Status').fill('on holiday');
    await alice.getByRole('button', { name: 'Save' }).click();
    await alice.locator('.list .state-text', { hasText: 'Alice <b>Liddell</b>' }).waitFor();
    await makeGroup(alice, 'Tea', ['bob']);
    await say(alice, 'who pours?');
    await writeTo(alice, 'bob');
    await say(alice, 'hello bob');

    await bob.locator('.chat', { hasText: 'Tea' }).click();
    await bob.locator('.author', { hasText: 'Alice <b>Liddell</b>' }).waitFor();
    await bob.locator('.chat', { hasText: 'hello bob' }).click();
    await bob.locator('.thread .bar-title', { hasText: 'Alice <b>Liddell</b>' }).waitFor();
    await bob.locator('.thread .bar-sub', { hasText: 'on holiday' }).waitFor();
    await bob.getByRole('button', { name: 'User profile' }).click();
    await bob.locator('.details-head', { hasText: 'Alice <b>Liddell</b>' }).waitFor();
});

test('a photo on another server is loaded through the front-end', async () => {
    const avatar = 'https://127.0.0.1:1/alice.png';
    const image = { contentType: 'image/png', body: await alice.screenshot() };
    for (const page of [alice, bob])
        await page.route('**/v1/avatar?*', (route) => route.fulfill(image));
    const asked = bob.waitForRequest(/alice\.png/);
    await pages.cluster.user('alice').ask('me.set', { avatar });
    const url = new URL((await asked).url());
    assert.equal(url.origin, new URL(bob.url()).origin);
    assert.deepEqual(Object.fromEntries(url.searchParams), { user: 'alice', url: avatar });
    const remove = alice.getByRole('button', { name: 'Remove photo' });
    // Bob's page may have requested the photo before Alice's page knew of it.
    await until('the profile has the photo', async () => {
        await alice.getByRole('button', { name: 'Your profile' }).click();
        await alice.getByRole('button', { name: 'Save' }).waitFor();
        if (await remove.isVisible()) return true;
        await alice.keyboard.press('Escape');
        return false;
    });
    await remove.click();
    await alice.locator('dialog .final').click();
    await remove.waitFor({ state: 'detached' });
    await alice.getByRole('button', { name: 'Save' }).click();
    await alice.locator('dialog').waitFor({ state: 'detached' });
});

test('my name changes on my other devices, too', async () => {
    const phone = await pages.visit(2, 'alice', { viewport: { width: 380, height: 700 } });
    await phone.locator('.list .state-text', { hasText: 'Liddell' }).waitFor();
    await alice.getByRole('button', { name: 'Your profile' }).click();
    await alice.getByLabel('Name', { exact: true }).fill('Alice L.');
    await alice.keyboard.press('Enter');
    await phone.locator('.list .state-text', { hasText: 'Alice L.' }).waitFor();
    await phone.context().close();
});

test('the list tells what one began to write', async () => {
    const area = messageBox(alice);
    await area.fill('half a thought');
    await alice.locator('.chat', { hasText: 'Tea' }).click();
    await alice.locator('.chat', { hasText: 'Draft: half a thought' }).getByTitle('Draft').click();
    await area.fill('');
});

const titles = (page) => page.locator('.chat-title').allTextContents();

const chat = (page, title) =>
    page.locator('.chat', { has: page.locator('.chat-title', { hasText: title }) });

const undo = (page) => page.locator('.toast').getByRole('button', { name: 'Undo' }).click();

/* Choose what from the menu of a chat in the list, by the mouse's other button. */
async function choose(page, title, ...labels) {
    await chat(page, title).click({ button: 'right' });
    for (const label of labels) await page.getByRole('menuitem', { name: label }).click();
}

test('a chat is pinned, muted, marked as unread and hidden, on all devices', async () => {
    const phone = await pages.visit(2, 'bob', { viewport: { width: 380, height: 700 } });
    await bob.getByRole('button', { name: 'Close' }).click();
    await phone.locator('.chat', { hasText: 'Tea' }).waitFor();
    await choose(bob, 'Tea', 'Pin to top');
    await phone.getByRole('list', { name: 'Pinned' }).getByText('Tea').waitFor();
    assert.equal((await titles(phone))[0], 'Tea');

    await choose(bob, 'Tea', 'Mute', 'Until I unmute it');
    await phone.getByRole('button', { name: /Tea.*muted/ }).waitFor();
    await alice.locator('.chat', { hasText: 'Tea' }).click();
    await say(alice, 'no noise, please');
    await phone.getByRole('button', { name: /Tea 1 unread/ }).waitFor();
    assert.equal(await phone.locator('.chat.is-new, .chat .badge').count(), 0);
    assert.equal(await phone.title(), 'Parley');

    await say(alice, 'not even you, @bob');
    await phone.getByRole('button', { name: /Tea.*mentions you/ }).waitFor();
    await until('that counts', async () => (await phone.title()) === '(1) Parley');

    await choose(bob, 'Tea', 'Mark as read');
    await phone.locator('.chat .badge').waitFor({ state: 'hidden' });
    await choose(bob, 'Alice', 'Mark as unread'); // The one that is open: it closes.
    await bob.locator('.thread .bar-title', { hasText: 'Alice' }).waitFor({ state: 'hidden' });
    await phone.getByRole('button', { name: /Alice L..*marked as unread/ }).waitFor();
    await until('one waits', async () => (await phone.title()) === '(1) Parley');
    await chat(bob, 'Alice').click();
    await until('none waits', async () => (await phone.title()) === 'Parley');

    for (const label of ['Unpin', 'Hide']) {
        const pinned = phone.getByRole('list', { name: 'Pinned' }).getByText('Tea');
        await choose(bob, 'Tea', label);
        await pinned.waitFor({ state: 'detached' });
        await undo(bob);
        await pinned.waitFor();
    }
    await choose(bob, 'Tea', 'Hide');
    await phone.locator('.chat', { hasText: 'Tea' }).waitFor({ state: 'detached' });
    await say(alice, 'more tea?');
    await phone.locator('.chat', { hasText: 'Tea' }).waitFor();
    await chat(bob, 'Tea').waitFor();
    await phone.context().close();
});

test('the menu of a chat opens by keyboard, and by a finger that stays', async () => {
    await chat(bob, 'Alice').focus();
    await bob.keyboard.press('Home');
    await bob.keyboard.press('Shift+F10');
    await bob.keyboard.press('ArrowDown');
    assert.match(await bob.locator(':focus').textContent(), /Jump to date/);
    await bob.keyboard.press('Escape');
    assert.match(await bob.locator(':focus').textContent(), /Tea/);

    const size = { width: 380, height: 700 };
    const phone = await pages.visit(2, 'bob', { viewport: size, hasTouch: true, isMobile: true });
    const { x, y } = await phone.locator('.chat', { hasText: 'Tea' }).boundingBox();
    const touch = await phone.context().newCDPSession(phone);
    const touchPoints = [{ x: x + 20, y: y + 20 }];
    await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints });
    await phone.getByRole('menuitem', { name: 'Unpin' }).waitFor();
    await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await phone.getByRole('menuitem', { name: 'Unpin' }).tap();
    await bob.getByRole('button', { name: /Tea.*pinned/ }).waitFor({ state: 'hidden' });
    await phone.context().close();
});

/* Choose what from the menu of a member in the details, and say yes if it asks. */
async function member(page, name, label, asks = false) {
    await page.getByRole('button', { name: `More actions for ${name}` }).click();
    await page.getByRole('menuitem', { name: label }).click();
    if (asks) await page.locator('dialog').getByRole('button', { name: label }).click();
}

test('an open group is found and joined; only admins write, until one becomes an admin', async () => {
    await makeGroup(alice, 'Chess club', []);
    await alice.getByRole('button', { name: 'Members' }).click();
    await alice.getByLabel('Anyone can find and join this channel').click();
    await alice.getByRole('button', { name: 'Make public' }).click();
    await alice.locator('.details', { hasText: 'Public channel' }).waitFor();
    await alice.getByLabel('Only admins can post').check();

    await bob.getByRole('link', { name: 'Browse' }).click();
    await bob.getByLabel('Search channels').fill('chess');
    await bob.getByRole('button', { name: 'Join Chess club' }).click();
    await bob.getByText('Only admins can post here.').waitFor();
    await member(alice, 'bob', 'Make admin');
    await say(bob, 'white begins');
    await has(alice, 'white begins');
    await bob.locator('.system', { hasText: 'promoted you to admin' }).waitFor();
    await member(alice, 'bob', 'Remove admin role');
    await bob.getByText('Only admins can post here.').waitFor();
    await undo(alice);
    await bob.getByText('Only admins can post here.').waitFor({ state: 'detached' });
});

test('a group is handed over; who is banned stays out until that is lifted', async () => {
    await member(alice, 'bob', 'Make owner', true);
    await bob.getByRole('button', { name: 'Members' }).click();
    await bob.locator('.member', { hasText: 'you' }).getByText('owner').waitFor();
    await member(bob, 'Alice', 'Ban', true);
    await alice.getByText('You are no longer a member of this chat.').waitFor();
    const option = await until('the channel has left her inbox', async () => {
        const found = (await jumpTo(alice, 'chess')).filter({ hasText: 'Chess club' });
        if ((await found.textContent()).includes('Not joined')) return found;
        await alice.keyboard.press('Escape');
        return false;
    });
    await option.click();
    await alice.getByRole('button', { name: 'Join Chess club' }).click();
    await alice.locator('.toast', { hasText: 'Could not join' }).waitFor();

    await bob.getByText('Moderation').click();
    await bob.getByRole('button', { name: 'Banned users' }).click();
    const unban = bob.locator('dialog li', { hasText: 'alice' }).getByText('Unban');
    await unban.click();
    await undo(bob);
    await unban.click();
    await bob.locator('dialog li').waitFor({ state: 'detached' });
    await bob.keyboard.press('Escape');
    await alice.getByRole('button', { name: 'Join Chess club' }).click();
    await has(alice, 'white begins');
});

test('a tool writes into a group by a link; a command that is not there is no message', async () => {
    const zoe = await pages.visit(1, 'zoe');
    await makeGroup(zoe, 'Alerts', ['bob']);
    await zoe.getByRole('button', { name: 'Members' }).click();
    await zoe.getByRole('button', { name: 'Add a webhook' }).click();
    await zoe.getByLabel('Webhook name').fill('Monitoring');
    await zoe.getByLabel('Treat plain text such as @channel as a mention').check();
    await zoe.getByRole('button', { name: 'Create link' }).click();
    await zoe.locator('dialog').getByRole('button', { name: 'Copy' }).waitFor();
    assert.equal(await zoe.getByRole('button', { name: 'Create link' }).count(), 0, 'only once');
    const link = await zoe.getByLabel('Link', { exact: true }).inputValue();
    const posted = await fetch(link, {
        method: 'POST',
        body: JSON.stringify({ username: 'Grafana', text: '*db1* is <b>full</b> <!here>' }),
    });
    assert.equal(await posted.text(), 'ok');
    await zoe.keyboard.press('Escape');
    await has(zoe, 'db1 is <b>full</b> @here');
    await zoe.locator('.thread .called').waitFor();
    await zoe.locator('.thread .author', { hasText: 'Grafana bot' }).waitFor();
    await zoe
        .locator('.member', { hasText: 'Monitoring' })
        .getByText('bot', { exact: true })
        .waitFor();
    await say(zoe, '/deploy web');
    await zoe.getByText('/deploy is not a command in this chat.').waitFor();
    await zoe.getByRole('button', { name: 'Send as a message' }).click();
    await has(zoe, '/deploy web');
    await say(zoe, '/etc/hosts is a message');
    await has(zoe, '/etc/hosts is a message');
    await zoe.context().close();
});

test('a reply goes into a thread, which is summarized at its first message, and read beside the chat', async () => {
    await alice.locator('.chat', { hasText: 'Tea' }).click();
    await bob.locator('.chat', { hasText: 'Tea' }).click();
    await say(alice, 'who has the board?');
    await has(bob, 'who has the board?');
    const root = bob.locator('.thread .msg', { hasText: 'who has the board?' });
    await root.hover();
    await root.getByRole('button', { name: 'Reply in thread' }).click();
    await messageBox(bob, '.replies').fill('not me');
    await bob.keyboard.press('Enter');
    await alice.getByRole('button', { name: '1 reply' }).click();
    const pane = alice.getByRole('complementary', { name: 'Thread' });
    await pane.locator('.msg .text', { hasText: 'not me' }).waitFor();
    assert.equal(await alice.locator('.thread .msg .text', { hasText: 'not me' }).count(), 0);

    await say(alice, 'let us begin');
    await has(bob, 'let us begin');
    await messageBox(alice, '.replies').fill('then I bring one');
    await alice.keyboard.press('Enter');
    await bob.getByRole('button', { name: '2 replies' }).waitFor();
    assert.equal(await bob.getByText('replied to').count(), 0);
    assert.equal(await root.locator('.thread-summary .avatar').count(), 2);
    await bob.getByRole('button', { name: '2 replies' }).click();
    await bob.locator('.replies .text', { hasText: 'then I bring one' }).waitFor();
    await bob.keyboard.press('Escape');
    await bob.locator('.replies').waitFor({ state: 'hidden' });
    await has(bob, 'let us begin');
});

test('a thread is whole, though its message is further up than what is loaded', async () => {
    const moves = Array.from({ length: 50 }, (_, at) => `move ${at + 1}`); // More than a page.
    await writeMany(
        pages.cluster.user('alice'),
        await chat(alice, 'Tea').getAttribute('data-chat'),
        moves,
    );
    await has(alice, 'move 50');
    await messageBox(alice, '.replies').fill('found it');
    await alice.keyboard.press('Enter');
    await has(bob, 'move 50');
    await bob.reload();
    await has(bob, 'move 50');
    const summary = bob.locator('.thread-summary', { hasText: '3 replies' });
    await until('the older page has loaded', async () => {
        await bob.locator('.thread .messages').evaluate((list) => list.scrollTo(0, 0));
        return summary.isVisible();
    });
    await summary.scrollIntoViewIfNeeded();
    await summary.locator('.avatar').nth(1).waitFor(); // That page does not name the repliers.
    await summary.getByRole('button').click();
    const said = bob.locator('.replies .msg .text');
    await said.filter({ hasText: 'found it' }).waitFor();
    const whole = ['who has the board?', 'not me', 'then I bring one', 'found it'];
    await until('all of it is there', async () => {
        const texts = await said.allTextContents();
        return JSON.stringify(texts) === JSON.stringify(whole) || notYet(texts);
    });
    await messageBox(bob, '.replies').fill('good');
    await bob.keyboard.press('Enter');
    await alice.locator('.replies .msg .text', { hasText: 'good' }).waitFor();
});

test('the threads that one follows are listed, and lead there', async () => {
    await chat(alice, 'bob').click();
    await openRecent(alice);
    const list = alice.getByRole('main', { name: 'Inbox' });
    await list.getByRole('button', { name: 'who has the board?' }).click();
    await alice.locator('.thread .bar-title', { hasText: 'Tea' }).waitFor();
    await alice.locator('.replies .msg .text', { hasText: 'good' }).waitFor();
    await alice.keyboard.press('Escape');
    await alice.locator('.replies').waitFor({ state: 'hidden' });
});

test('what is pinned is found in the menu of the chat', async () => {
    const first = { hasText: /^move 1$/ };
    const message = alice.locator('.thread .msg', { has: alice.locator('.text', first) });
    await message.hover();
    await message.getByRole('button', { name: 'More' }).click();
    await alice.getByRole('menuitem', { name: 'Pin', exact: true }).click();
    await alice.locator('.thread .msg', { hasText: 'pinned' }).waitFor();
    await choose(bob, 'Tea', 'Pinned messages');
    const panel = bob.getByRole('complementary', { name: 'Pinned messages' });
    await panel.getByRole('button', { name: 'move 1 pinned by Alice L.' }).click();
    await bob.locator('.thread .text', first).waitFor();
    await bob.getByRole('button', { name: 'Jump to latest' }).click();
    await has(bob, 'move 50');
    await bob.locator('.pin-bar button').first().click();
    await bob.locator('.thread .text', first).waitFor();
});

test('a message is found by its words, in all chats or in one, and leads to where it was said', async () => {
    await chat(bob, 'Alice').click();
    const query = await searchFor(bob, 'board has:link is:starred');
    await bob.getByText('“is:starred” is not a filter').waitFor();
    await query.fill('“who has” the boa OR zebra');
    const found = bob.getByRole('main', { name: 'Search' });
    await found.locator('mark', { hasText: 'board' }).waitFor();
    await found.getByText('1 message found').waitFor();
    await found.getByRole('button', { name: 'Search tips' }).click();
    await bob.getByRole('dialog', { name: 'Search tips' }).getByText('has:image').waitFor();
    await bob.keyboard.press('Escape');
    await found.locator('mark', { hasText: 'board' }).click();
    await bob.locator('.thread .bar-title', { hasText: 'Tea' }).waitFor();
    await bob.locator('.thread .msg .text', { hasText: 'who has the board?' }).waitFor();
    await found.waitFor({ state: 'hidden' });

    await choose(bob, 'Tea', 'Search in this chat');
    await found.getByRole('button', { name: 'In #Tea', exact: true }).waitFor();
    await bob.keyboard.type('"not me"');
    await found.getByRole('button', { name: /^bob .* not me/ }).click();
    await bob.locator('.replies .msg .text', { hasText: 'not me' }).waitFor(); // It was said there.
    await bob.keyboard.press('Escape');
    await bob.locator('.replies').waitFor({ state: 'hidden' });
});

test('search has true counts, points out a wrong name, and Back returns to the same place', async () => {
    const texts = Array.from({ length: 50 }, (_, i) => `Q3_report ${i}`);
    await writeMany(pages.cluster.user('quinn'), 'd/bob/quinn', texts);
    const query = await searchFor(bob, 'from:qiunn');
    const found = bob.getByRole('main', { name: 'Search' });
    await found.getByText('No person or channel matches “qiunn”').waitFor();
    await until('all reports are indexed', async () => {
        const { hits } = await pages.cluster
            .user('bob', { front: 2 })
            .ask('find', { q: '"report 49"' });
        return hits.length > 0;
    });
    await query.fill('Q3_rep');
    await found.getByLabel('Sort by').selectOption('best');
    for (const n of [20, 40]) {
        await found.getByText(`Showing the best ${n}`).waitFor();
        await found.getByRole('button', { name: 'Show more' }).click();
    }
    await found.getByText('50 messages found').waitFor();
    const hit = found.getByRole('button', { name: /Q3_report 15$/ });
    await hit.evaluate((row) => row.scrollIntoView({ block: 'center' }));
    const { y } = await hit.boundingBox();
    await hit.click();
    await found.waitFor({ state: 'hidden' });
    await bob.goBack();
    await found.getByText('50 messages found').waitFor();
    await until('the row is back', async () => Math.abs((await hit.boundingBox()).y - y) < 2);
    await chat(bob, 'Tea').click();
});

test('a deleted reply no longer counts, and the thread outlives its first message', async () => {
    const remove = async (page, pane, text) => {
        const message = page.locator(`${pane} .msg`, { hasText: text });
        await message.hover();
        await message.getByRole('button', { name: 'More' }).click();
        await page.getByRole('menuitem', { name: 'Delete' }).click();
        await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    };
    // Bob loaded the first message with its count, and without its replies.
    await bob.getByRole('button', { name: '4 replies' }).click();
    await remove(bob, '.replies', 'not me');
    await bob.getByRole('button', { name: '3 replies' }).waitFor();
    await remove(alice, '.thread', 'who has the board?');
    const placeholder = bob.locator('.thread .msg', { hasText: 'This message was deleted' });
    await placeholder.getByRole('button', { name: '3 replies' }).waitFor();
    await messageBox(bob, '.replies').fill('still on');
    await bob.keyboard.press('Enter');
    await placeholder.getByRole('button', { name: '4 replies' }).waitFor();
    await bob.keyboard.press('Escape');
    await bob.locator('.replies').waitFor({ state: 'hidden' });
});

test("a command's delayed response joins its immediate one", async (t) => {
    const server = http.createServer(async (request, response) => {
        const form = new URLSearchParams(`${Buffer.concat(await request.toArray())}`);
        await fetch(form.get('response_url'), { method: 'POST', body: '{"text":"tea is ready"}' });
        response.end('brewing');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const to = `http://127.0.0.1:${server.address().port}/`;
    await pages.cluster.parley(
        'command',
        'add',
        'brew',
        '--chat',
        'Tea',
        '--format',
        'slack',
        '--to',
        to,
    );
    await say(alice, '/brew tea'); // Without an argument, Enter could pick the suggestion.
    for (const text of ['tea is ready', 'brewing'])
        await alice.locator('.thread .answer', { hasText: text }).waitFor();
});

test('who is blocked cannot write, until that is taken back', async () => {
    const carol = await pages.visit(2, 'carol');
    await writeTo(carol, 'bob');
    await say(carol, 'buy this!');
    await bob.locator('.chat', { hasText: 'buy this!' }).click();
    await bob.getByRole('button', { name: 'User profile' }).click();
    await bob.getByRole('button', { name: 'Block' }).click();
    await bob.locator('dialog').getByRole('button', { name: 'Block' }).click();
    await bob.getByText('You have blocked this person.').waitFor();
    await say(carol, 'and this!');
    await carol.getByText('Not sent').waitFor();
    await bob.getByRole('button', { name: 'Unblock' }).click();
    await bob.getByText('You have blocked this person.').waitFor({ state: 'hidden' });
    await carol.getByRole('button', { name: 'Try again' }).click();
    await has(bob, 'and this!');
    await carol.context().close();
});

test('a message is forwarded to another chat, with the name of its author', async () => {
    await chat(alice, 'bob').click();
    await say(alice, 'the kettle is new');
    await chat(bob, 'Alice').click();
    const message = bob.locator('.thread .msg', { hasText: 'the kettle is new' });
    await message.getByRole('button', { name: 'More' }).press('Enter');
    await bob.getByRole('menuitem', { name: 'Forward' }).press('Enter');
    const dialog = bob.getByRole('dialog', { name: 'Forward to' });
    await dialog.getByLabel('Search chats').fill('tÉa');
    await dialog.getByLabel('Search chats').press('Enter');
    await dialog.getByRole('button', { name: 'Tea', pressed: true }).waitFor();
    await dialog.getByRole('button', { name: 'Send', exact: true }).click();
    await bob.locator('.toast', { hasText: 'Forwarded to Tea' }).waitFor();
    await chat(alice, 'Tea').click();
    const copy = alice.locator('.thread .msg.theirs', { hasText: 'the kettle is new' });
    await copy.getByText('Forwarded from Alice L.').waitFor();
});

test('a message is reported; an administrator of the organisation reads it, and closes the report', async () => {
    const carol = await pages.visit(2, 'carol');
    await chat(carol, 'bob').click();
    await say(carol, 'buy <b>this</b>!');
    await chat(bob, 'carol').click();
    const message = bob.locator('.thread .msg', { hasText: 'buy <b>this</b>!' });
    await message.getByRole('button', { name: 'More' }).press('Enter');
    await bob.getByRole('menuitem', { name: 'Report' }).press('Enter');
    await bob.getByLabel('Why are you reporting it?').fill('an advertisement');
    await bob.getByRole('button', { name: 'Report' }).click();
    await bob.locator('.toast', { hasText: 'administrators' }).waitFor();

    await pages.cluster.parley('user', 'role', 'dave', 'admin');
    for (const role of ['admin', 'member'])
        await pages.cluster.parley('user', 'role', 'alice', role);
    const dave = await pages.visit(1, 'dave');
    await dave.getByRole('button', { name: '1 reported message' }).click();
    const report = dave.getByRole('main').getByRole('listitem');
    await report.filter({ hasText: 'an advertisement' }).getByText('buy <b>this</b>!').waitFor();
    for (const scope of [report, dave.getByRole('dialog')])
        await scope.getByRole('button', { name: 'Close the report about carol' }).click();
    await report.waitFor({ state: 'detached' });
    await dave.getByText('1 reported message').waitFor({ state: 'hidden' });
    await dave.getByRole('button', { name: 'Audit log' }).click();
    const acts = dave.getByRole('main').getByRole('listitem');
    await acts
        .filter({ hasText: 'Closed a report about a message by carol' })
        .getByText('dave')
        .waitFor();
    await acts.filter({ hasText: 'Made dave an administrator' }).getByText('operator').waitFor();
    await acts.filter({ hasText: 'Alice L.' }).first().waitFor(); // Whom this browser never met.

    await writeTo(dave, 'carol');
    await dave.getByRole('button', { name: 'User profile' }).click();
    await dave.getByRole('button', { name: 'Mute user' }).click();
    await dave.getByRole('menuitem', { name: 'Mute for 1 hour' }).click();
    await dave.locator('.toast', { hasText: 'User muted' }).waitFor();
    await say(carol, 'and this!');
    await carol.getByText(/Not sent: an administrator has muted you until .*\d/).waitFor();
    await dave.context().close();
    await carol.context().close();
});

test('a device is signed out from another one, and comes back with a new link', async () => {
    const phone = await pages.visit(2, 'alice', { viewport: { width: 380, height: 700 } });
    await phone.locator('.chat', { hasText: 'Tea' }).click();
    await alice.getByRole('button', { name: 'Your profile' }).click();
    await alice.getByRole('button', { name: 'Devices' }).click();
    await alice.locator('dialog li', { hasText: 'This browser' }).waitFor();
    const others = alice.locator('dialog li', { hasText: 'Chrome, Linux' });
    await others.filter({ hasText: 'connected' }).getByText('Log out').click();
    await alice.getByRole('dialog', { name: 'cannot be undone' }).getByText('Log out').click();
    await phone.getByText('Your session has expired').waitFor();
    await alice.keyboard.press('Escape');

    await phone.getByLabel('Link', { exact: true }).fill(await pages.cluster.link(2, 'alice'));
    await phone.getByRole('button', { name: 'Continue' }).click();
    await phone.locator('.cover').waitFor({ state: 'detached' });
    await phone.locator('.thread .bar-title', { hasText: 'Tea' }).waitFor();
    await say(phone, 'back again');
    await has(alice, 'back again');
    await phone.context().close();
});

test('keys do what their list says, and what one writes stays as written', async () => {
    const area = messageBox(alice);
    const title = (text) => alice.locator('.thread .bar-title', { hasText: text }).waitFor();
    await alice.keyboard.press('Control+k');
    await alice.keyboard.type('tea');
    await alice.keyboard.press('Enter');
    await title('Tea');
    assert.equal(await area.inputValue(), ''); // Enter broke no line there.
    const titles = await alice.locator('.list .chat .chat-title').allTextContents();
    const at = titles.indexOf('Tea');
    const [there, back] =
        at > 0 ? ['Alt+ArrowUp', 'Alt+ArrowDown'] : ['Alt+ArrowDown', 'Alt+ArrowUp'];
    await alice.keyboard.press(there);
    await title(titles[at > 0 ? at - 1 : at + 1]);
    await alice.keyboard.press(back);
    await title('Tea');

    await area.fill('\n\n    if (tea)\n        pour();\n');
    await alice.keyboard.press('Enter');
    await until('the code keeps its indentation', async () => {
        const text = await alice.locator('.thread .msg .text').last().textContent();
        return text === '    if (tea)\n        pour();' || notYet(text);
    });
    await alice
        .locator('.thread .msg')
        .last()
        .getByRole('button', { name: 'More' })
        .waitFor({ state: 'attached' });
    await alice.keyboard.press('ArrowUp');
    assert.match(await area.inputValue(), /pour\(\);/);
    await area.fill('poured');
    await alice.keyboard.press('Enter');
    await has(alice, 'poured');

    await area.fill('お茶');
    await area.evaluate((field) => {
        const key = { key: 'Enter', keyCode: 229, bubbles: true, cancelable: true }; // Safari's.
        field.dispatchEvent(new KeyboardEvent('keydown', key));
    });
    assert.equal(await area.inputValue(), 'お茶');
    await area.fill('');
    await alice.locator('.thread .messages').focus();
    await alice.keyboard.press('?');
    await alice.getByRole('dialog', { name: 'Keyboard shortcuts' }).getByText('New line').waitFor();
    await alice.keyboard.press('Escape');

    await alice.locator('.thread .messages').focus();
    await alice.keyboard.type('Two cups'); // No field has the focus: it is meant for the chat.
    assert.equal(await area.inputValue(), 'Two cups');
    await alice.keyboard.press('Escape'); // Closes nothing in which one writes.
    assert.equal(await area.inputValue(), 'Two cups');
    assert.ok(await area.isVisible());
    await alice.getByRole('button', { name: 'Send', exact: true }).click();
    await has(alice, 'Two cups');
    await alice.keyboard.type('Or three'); // The button did not take the focus away.
    assert.equal(await area.inputValue(), 'Or three');
    await area.fill('');
});

test('the page speaks the language of the browser, or the one that was chosen', async () => {
    const page = await pages.visit(1, 'salma', { locale: 'ar-EG' });
    await page.locator('html[lang=ar][dir=rtl]').waitFor();
    await page.getByRole('button', { name: 'الإعدادات' }).click();
    await page.getByRole('button', { name: 'Language' }).click(); // For who cannot read the page.
    await page.locator('dialog select').selectOption('English');
    await page.getByRole('button', { name: 'حفظ' }).click();
    await page.locator('html[lang=en][dir=ltr]').waitFor();
    await page.getByRole('button', { name: 'Settings' }).waitFor();
    await page.context().close();
});

test('the pages had nothing to complain about', () => {
    assert.deepEqual(pages.complaints, []);
});
