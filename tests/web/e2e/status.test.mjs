/* tests/web/e2e/status.test.mjs -- who has read a message, who is there, when one may write, and
 * what helps one to. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import {
    has,
    inboxBadge,
    makeGroup,
    messageBox,
    newContext,
    Pages,
    say,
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

const chat = (page, title) => page.locator('.chat-title', { hasText: title }).click();

/* Press a button, and choose from the menu that it opens, if it does; all by keyboard. */
async function choose(page, button, label = '') {
    await button.press('Enter');
    if (label) await page.getByRole('menuitem', { name: label }).press('Enter');
}

test('the menu of a message tells who has read it', async () => {
    await makeGroup(alice, 'Tea', ['bob', 'carol']);
    await say(alice, 'who pours?');
    await chat(bob, 'Tea');
    await has(bob, 'who pours?');
    await alice.locator('.tick[title*="1 of 2"]').waitFor();
    const message = alice.locator('.thread .msg').last();
    await choose(alice, message.getByRole('button', { name: 'More' }), 'Read receipts');
    const dialog = alice.getByRole('dialog', { name: 'Read receipts' });
    await dialog.getByText('Read by 1 of 2.').waitFor();
    await dialog.getByRole('list', { name: 'Read' }).getByText('bob').waitFor();
    await dialog.getByRole('list', { name: 'Not delivered yet' }).getByText('carol').waitFor();
    await alice.keyboard.press('Escape');
    assert.equal(await alice.locator(':focus').getAttribute('aria-label'), 'More');
});

test('who does not want to be disturbed says so at their name, and is told of nothing', async () => {
    await writeTo(alice, 'bob');
    await say(alice, 'hello');
    await choose(bob, bob.getByRole('button', { name: /^Notifications/ }), 'for 1 hour');
    const state = bob.locator('.state-text', { hasText: 'Do not disturb until' });
    assert.equal(await state.evaluate((text) => text.scrollWidth - text.clientWidth), 0);
    await alice.locator('.bar-sub', { hasText: 'do not disturb until' }).waitFor();
    await alice.getByRole('button', { name: /^bob do not disturb/ }).waitFor();
    await choose(bob, bob.getByRole('button', { name: /^Notifications/ }), 'Resume notifications');
    await alice.locator('.thread .bar-sub', { hasText: 'online' }).waitFor();
});

test('a server before version 0.5 is refused with a message', async () => {
    const context = await newContext(pages.browser);
    await context.routeWebSocket(/\/ws$/, (socket) =>
        socket
            .connectToServer()
            .onMessage((frame) => socket.send(frame.replace('"mark.range"', '"other"'))),
    );
    const erin = await pages.tab(context, 'erin');
    await erin.goto(await pages.cluster.link(1, 'erin'));
    await erin.getByText('The server is out of date').waitFor();
    await erin.getByText('upgrade it to Parley 0.5 or later').waitFor();
    await context.close();
});

test('who does nothing at the page for long is away, until they come back', async () => {
    const context = await newContext(pages.browser);
    const dave = await pages.tab(context, 'dave');
    // Not Playwright's clock: a jump of it is undone when one of the page's timers is running.
    await dave.addInitScript(() => {
        const now = performance.now.bind(performance);
        window.laterMs = 0;
        performance.now = () => now() + window.laterMs;
    });
    await dave.goto(await pages.cluster.link(2, 'dave'));
    await dave.locator('.dot.online').waitFor();
    await writeTo(alice, 'dave');
    await say(alice, 'are you there?');
    const sub = alice.locator('.thread .bar-sub');
    await sub.filter({ hasText: 'online' }).waitFor();
    await dave.evaluate(() => (window.laterMs = 6 * 60000)); // Its silent connection is made anew.
    await sub.filter({ hasText: 'away' }).waitFor();
    await dave.mouse.move(40, 40);
    await dave.mouse.move(80, 80);
    await sub.filter({ hasText: 'online' }).waitFor();
    await context.close();
});

test('in slow mode the page says when one can post again; admins need not wait', async () => {
    await chat(alice, 'Tea');
    await chat(bob, 'Tea');
    await alice.getByRole('button', { name: 'Members' }).click();
    await alice.getByText('Moderation').click();
    await alice.getByLabel('Slow mode').selectOption('Once every 10 seconds');
    await bob.locator('.system', { hasText: 'changed the channel settings' }).waitFor();
    await say(bob, 'one');
    const note = bob.locator('.thread').getByRole('timer');
    await note.filter({ hasText: /you can post again in 0:\d\d/ }).waitFor();
    await say(bob, 'two');
    assert.equal(await messageBox(bob).inputValue(), 'two');
    assert.ok(await bob.getByRole('button', { name: 'Send' }).isDisabled());
    await note.waitFor({ state: 'hidden' });
    await bob.keyboard.press('Enter');
    await has(alice, 'two');
    for (const text of ['three', 'four']) await say(alice, text);
    await has(bob, 'four');
});

test('who makes a group picks from the people they know, one after the other', async () => {
    await alice.getByRole('button', { name: 'New chat' }).click();
    await alice.getByText('Channel', { exact: true }).click();
    const dialog = alice.getByRole('dialog', { name: 'Create a channel' });
    const names = dialog.locator('input[name=people]');
    await dialog.getByRole('option', { name: 'bob' }).click();
    const [field, list] = [
        await names.boundingBox(),
        await dialog.getByRole('listbox').boundingBox(),
    ];
    assert.deepEqual([list.x, list.width], [field.x, field.width]);
    await dialog.getByRole('option', { name: 'carol' }).click();
    assert.equal(await names.inputValue(), 'bob, carol, ');
    await names.pressSequentially('qu\u00e9');
    await dialog.getByText('No one named \u201cqu\u00e9\u201d was found.').waitFor();
    await alice.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
});

test('a thread is left and followed again, which decides what is news', async () => {
    await makeGroup(alice, 'Books', ['bob']);
    await say(alice, 'what do you read?');
    await chat(bob, 'Books');
    const reply = async (page, text) => {
        await messageBox(page, '.replies').fill(text);
        await page.keyboard.press('Enter');
    };
    const root = bob.locator('.thread .msg').last();
    await root.hover();
    await choose(bob, root.getByRole('button', { name: 'Reply in thread' }));
    await reply(bob, 'a map');
    await alice.getByRole('button', { name: '1 reply' }).click();
    const bell = alice.getByRole('button', { name: 'Follow this thread' });
    await alice.getByRole('button', { name: 'Follow this thread', pressed: true }).waitFor();
    await bell.press('Enter');
    await alice.getByRole('button', { name: 'Follow this thread', pressed: false }).waitFor();
    await chat(alice, 'bob');
    await reply(bob, 'and a dictionary');
    await say(bob, 'and you?');
    await alice.getByRole('button', { name: /^Books 1 unread\b/ }).waitFor(); // It mentions nobody.
    await inboxBadge(alice).waitFor({ state: 'hidden' });
    await chat(alice, 'Books');
    await alice.getByRole('button', { name: '2 replies' }).click();
    await bell.press('Enter');
    await alice.getByRole('button', { name: 'Follow this thread', pressed: true }).waitFor();
    await chat(alice, 'bob');
    await reply(bob, 'and a cookbook');
    await inboxBadge(alice).waitFor();
    assert.equal(await alice.getByRole('button', { name: /^Books .*mentions you\b/ }).count(), 0);
});

test('emoji come by their names while one writes, and from a picker that keys lead through', async () => {
    await chat(alice, 'bob');
    const area = messageBox(alice);
    const proposed = alice.getByRole('listbox', { name: 'Suggestions' });
    await area.fill('');
    await area.pressSequentially('done :tad');
    await proposed.getByRole('option', { name: ':tada:', selected: false }).waitFor();
    await area.press('Tab');
    assert.equal(await area.inputValue(), 'done \u{1f389} ');
    await area.pressSequentially(':heart:');
    await until('the name becomes the emoji', async () => {
        const text = await area.inputValue();
        return text === 'done \u{1f389} \u2764\ufe0f' || notYet(text);
    });
    await area.press('Control+z');
    assert.match(await area.inputValue(), /:heart:$/);
    await say(alice, 'done');
    const message = alice.locator('.thread .msg', { hasText: 'done' }).last();
    await message.locator('.tick.sent, .tick.recv, .tick.read').waitFor();
    await message.hover();
    await message.getByRole('button', { name: 'React with another emoji' }).press('Enter');
    const search = alice.getByRole('combobox', { name: 'Search emoji' });
    const smileys = alice.getByRole('group', { name: 'Smileys and emotion' });
    await smileys.getByRole('option', { name: 'grinning face', exact: true }).waitFor();
    await search.fill('jack o');
    await alice.getByRole('option', { name: 'jack-o-lantern', selected: true }).waitFor();
    await search.press('Enter');
    await message.locator('.reaction', { hasText: '\u{1f383} 1' }).waitFor();
    await alice.locator('.thread .composer').getByRole('button', { name: 'Emoji' }).click();
    const used = alice.getByRole('group', { name: 'Recently used' }).getByRole('option');
    assert.deepEqual(await used.allTextContents(), ['\u{1f383}', '\u2764\ufe0f', '\u{1f389}']);
    await used.last().click();
    await until('it stands where one writes', async () => {
        return (await area.inputValue()) === '\u{1f389}' || notYet(await area.inputValue());
    });
    await area.fill('');
});

test('members are proposed behind an @, and who is chosen is told that they are mentioned', async () => {
    await pages.cluster.user('bob', { front: 2 }).ask('me.set', { name: 'Bob Brown' });
    await makeGroup(alice, 'Cake', ['bob', 'carol']);
    await alice.getByTitle('3 members').waitFor();
    const area = messageBox(alice);
    const proposed = alice.getByRole('listbox', { name: 'Suggestions' });
    await area.pressSequentially('for @');
    await proposed.getByRole('option', { name: '@channel' }).waitFor();
    await proposed.getByRole('option', { name: 'carol' }).waitFor();
    await area.pressSequentially('bro');
    await proposed.getByRole('option', { name: 'Bob Brown', selected: true }).waitFor();
    await area.press('Enter');
    await area.pressSequentially('only :cak');
    await proposed.getByRole('option', { name: ':cake:' }).first().waitFor();
    await area.press('ArrowDown');
    await proposed.getByRole('option', { name: ':cake:', selected: true }).waitFor();
    await area.press('Enter');
    assert.equal(await area.inputValue(), 'for @Bob Brown only \u{1f370} ');
    await area.pressSequentially('`@bro');
    assert.equal(await proposed.isVisible(), false); // It is code.
    await chat(bob, 'alice');
    await area.press('Enter');
    const mentioned = bob.getByRole('button', { name: /^Cake .*mentions you\b/ });
    await mentioned.waitFor();
    await chat(bob, 'Cake');
    await mentioned.waitFor({ state: 'hidden' });
    await chat(bob, 'alice');
    await say(alice, 'and then for @all');
    await mentioned.waitFor();
});

test('keys mark what is selected, and take the marks away again', async () => {
    const area = messageBox(alice);
    await area.fill('two words ');
    await area.setSelectionRange(3, 10); // With the blanks around.
    for (const [keys, text] of [
        ['Control+b', 'two **words** '],
        ['Control+i', 'two **_words_** '],
        ['Control+i', 'two **words** '],
        ['Control+b', 'two words '],
        ['Control+Shift+X', 'two ~~words~~ '],
        ['Control+z', 'two words '],
    ]) {
        await area.press(keys);
        assert.equal(await area.inputValue(), text, keys);
    }
    await area.fill('a\nb');
    await area.setSelectionRange(0, 3);
    await area.press('Control+e');
    assert.equal(await area.inputValue(), '```\na\nb\n```');
    await area.fill('');
});

test('the pages had nothing to complain about', () => {
    assert.deepEqual(pages.complaints, []);
});
