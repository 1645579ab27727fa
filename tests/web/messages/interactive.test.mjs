/* tests/web/messages/interactive.test.mjs -- polls and a bot's buttons, in the browser. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';

import { pollBody } from '../../../chatd/js/chats/polls.js';
import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { exportChat } from '../../../chatd/js/encryption/search.js';
import { connect } from '../../../chatd/js/node.js';
import { notYet, until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { inboxCard, jumpTo, messageBox, openInbox, Pages, say, writeMany } from '../lib/pages.mjs';

globalThis.WebSocket = WebSocket;

let pages, cluster, c, alice, bob;

before(async () => {
    pages = await Pages.open();
    cluster = pages.cluster;
    const users = ['bob', 'carol', 'dan'];
    ({ c } = await cluster.user('alice').ask('chat.new', { key: 'k', title: 'lunch', users }));
    [alice, bob] = await Promise.all([pages.visit(1, 'alice'), pages.visit(2, 'bob')]);
    await (await jumpTo(alice, 'lunch')).first().click();
});

after(async () => {
    await pages.close();
    assert.deepEqual(pages.complaints, []);
});

const options = (within) => within.locator('.poll-option');
const shows = (within, expected) =>
    until(`the poll shows ${expected}`, async () => {
        const found = await options(within).evaluateAll((buttons) =>
            buttons.map(
                (one) =>
                    one.querySelector('.poll-count').textContent +
                    (one.ariaPressed === 'true' ? '*' : ''),
            ),
        );
        return `${found}` === expected || notYet(found);
    });

test('a canceled /poll leaves no draft', async () => {
    await say(alice, '/poll ');
    await alice.getByRole('dialog').getByLabel('Question').press('Escape');
    assert.equal(await messageBox(alice).inputValue(), '');
});

test('a poll counts one changeable vote per person, live and after a reload', async () => {
    await say(alice, '/poll \u201cWhere *to*?\u201d "<b>Pizza</b>" "Soup"');
    const form = alice.getByRole('dialog');
    assert.equal(await form.getByLabel('Question').inputValue(), 'Where *to*?');
    await form.getByRole('button', { name: 'Create poll' }).click();
    await shows(alice, '0,0');
    assert.equal(await messageBox(alice).inputValue(), '');
    assert.deepEqual(await alice.locator('.poll-label').allTextContents(), [
        '<b>Pizza</b>',
        'Soup',
    ]);
    const { s, b } = (await cluster.user('dan').ask('hist', { c, back: true, limit: 1 })).ev[0];
    assert.equal(b.text, '📊 Where *to*?\n1️⃣ <b>Pizza</b>\n2️⃣ Soup');

    const react = (user, e, on = true) =>
        cluster.user(user).ask('send', { c, key: randomUUID(), k: 'react', re: s, b: { e, on } });
    await react('carol', '1️⃣');
    await options(alice).first().click();
    await shows(alice, '2*,0');
    await (await jumpTo(bob, 'lunch')).first().click();
    await shows(bob, '2,0');
    await react('carol', '2️⃣'); // An older client does not take the first one back.
    await react('dan', '1️⃣', false);
    await shows(bob, '1,1');
    await options(alice).last().click();
    await shows(bob, '0,2');
    await alice.reload();
    await shows(alice, '0,2*');
    assert.equal(await alice.locator('.reaction').count(), 0);
    assert.deepEqual(await violationsIn(alice), []);
    await options(alice).last().click();
    await shows(bob, '0,1');
    await bob.getByRole('button', { name: '1 vote', exact: true }).click();
    await bob.getByRole('dialog').getByText(/carol/i).waitFor();
    await bob.keyboard.press('Escape');
});

test('a poll has mentions, emoji and links, and the text export has its result', async () => {
    const site = `${new URL(alice.url()).origin}/menu`; // Another host would get a link preview.
    const typed = `"@channel Lunch with @bob and @nobody?" ":pizza: Pizza" "- See [menu](${site})"`;
    await say(alice, `/poll ${typed}`);
    await alice.getByRole('dialog').getByRole('button', { name: 'Create poll' }).click();
    await alice.getByText('@nobody did not notify anyone').waitFor();
    const poll = bob.getByRole('group', { name: 'Lunch with' });
    await poll.locator('.reference.me[data-user=bob]').waitFor();
    await poll.getByText('🍕 Pizza').waitFor();
    await poll.getByText('- See menu').waitFor();
    await poll.getByRole('link', { name: 'menu' }).click({ trial: true });
    const dan = cluster.user('dan');
    const { s, mentions } = (await dan.ask('hist', { c, back: true, limit: 1 })).ev[0];
    assert.deepEqual(mentions.toSorted(), ['@all', 'bob']);
    for (const e of ['1️⃣', '2️⃣']) await dan.ask('send', { c, key: e, k: 'react', re: s, b: { e } });
    await shows(poll, '0,1');
    assert.deepEqual(await violationsIn(bob), []);

    const refusals = [{ t: 'RATE', retry: true, after_ms: 1 }];
    const request = (op, fields) =>
        op === 'poll.get' && refusals.length > 0
            ? Promise.reject(refusals.pop())
            : dan.ask(op, fields);
    const session = { request };
    const people = { load() {}, name: String };
    const client = { session, people, title: String, encryption: { decrypting: new Map() } };
    assert.match(await (await exportChat(client, c)).text(), /menu\)\n {4}1️⃣ 0, 2️⃣ 1\n/);
    refusals.push({ t: 'GONE' });
    assert.match(await (await exportChat(client, c)).text(), /1️⃣ 0, 2️⃣ 1\n.*menu\)\n\n/s);
});

test('an old poll shows its votes in a preview, and follows them far above the latest message', async () => {
    const carol = cluster.user('carol');
    const settings = { join: 'open', history: 'all', preview: 'open' };
    const { c: old } = await carol.ask('chat.new', {
        key: 'old',
        title: 'old',
        settings,
        users: ['alice'],
    });
    const { s } = await carol.ask('send', {
        c: old,
        key: 'p',
        k: 'msg',
        b: pollBody('Q', ['A', 'B']),
    });
    const vote = (e) => carol.ask('send', { c: old, key: e, k: 'react', re: s, b: { e } });
    await vote('1️⃣');
    await bob.evaluate((hash) => (location.hash = hash), `chat=${old}`);
    await shows(bob, '1,0');

    await writeMany(
        carol,
        old,
        Array.from({ length: 300 }, (_, i) => `line ${i}`),
    );
    await alice.goto('about:blank');
    await alice.goto(`${cluster.url(1)}#chat=${old}&s=${s}`);
    await shows(alice, '1,0');
    await options(alice).first().click();
    await vote('2️⃣');
    await shows(alice, '1*,1');
    await (await jumpTo(alice, 'lunch')).first().click();
});

test("a bot's buttons work in the chat and in the Inbox, and say when the bot is down", async (t) => {
    const token = (await cluster.parley('bot', 'add', 'Deployer', '--chat', c)).trim();
    const bot = connect(cluster.url(2), token, {
        onAction: (click) => click.answerPrivately(`${click.u} chose ${click.value}`),
    });
    t.after(() => bot.close());
    await openInbox(bob);
    const actions = [
        { id: 'go', label: '*Go* <i>', value: 'go', confirm: 'Really?', line: 1 },
        { id: 'where', label: 'Where', options: [{ label: 'Staging', value: 'staging' }] },
    ];
    await bot.send(c, { text: 'Deploy?\n[Go]\nThanks', actions });

    await alice.getByRole('button', { name: 'Where', exact: true }).click();
    await alice.getByRole('menuitem', { name: 'Staging' }).click();
    await alice.getByText('alice chose staging').waitFor();
    const shown = await alice.locator('.thread .row.msg').last().innerText();
    assert.match(shown, /Deploy\?\s+\*Go\* <i>\s+Thanks\s+Where/);
    assert.doesNotMatch(shown, /\[Go\]/);
    assert.deepEqual(await violationsIn(alice), []);

    await inboxCard(bob, c).getByRole('button', { name: '*Go* <i>' }).click();
    await bob.getByRole('dialog').getByRole('button', { name: '*Go* <i>' }).click();
    await bob.getByText('bob chose go').waitFor();

    const lines = Array.from({ length: 40 }, (_, i) => `line ${i}`);
    await writeMany(cluster.user('carol'), c, lines);
    await bot.send(c, { text: 'Again?', actions: [{ id: 'again', label: 'Again' }] });
    bot.close();
    await alice.getByRole('button', { name: 'Again', exact: true }).click();
    const failure = alice.getByText('is not available, so your click had no effect');
    await failure.waitFor();
    await until('the error is in view', async () => {
        const [line, list] = await Promise.all(
            [failure, alice.locator('.thread .messages')].map((one) => one.boundingBox()),
        );
        return line.y + line.height <= list.y + list.height;
    });
    assert.equal(await alice.getByText('The server is busy.').count(), 0);
});

test("a Slack app's private reply has a menu that keeps its choice, and can be replaced", async (t) => {
    const plain = (text) => ({ type: 'plain_text', text });
    const options = ['test', 'prod'].map((value) => ({ text: plain(value), value }));
    const elements = [
        { type: 'static_select', action_id: 'where', options, initial_option: options[0] },
        { type: 'button', action_id: 'ship', text: plain('Ship it') },
    ];
    const server = http.createServer(async (request, response) => {
        const form = new URLSearchParams(await text(request));
        const blocks = [{ type: 'actions', block_id: 'b', elements }];
        response.end(JSON.stringify(form.has('command') ? { blocks } : {}));
        const click = JSON.parse(form.get('payload'));
        if (click?.actions[0].action_id !== 'ship') return;
        const body = { text: `Shipped to ${click.state.values.b.where.selected_option.value}` };
        await fetch(click.response_url, { method: 'POST', body: JSON.stringify(body) });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const where = ['--chat', c, '--url', cluster.origin(2)];
    await cluster.parley(
        'app',
        'add',
        'Shipper',
        ...where,
        '--to',
        `http://127.0.0.1:${server.address().port}`,
    );
    await cluster.parley('command', 'add', 'ship', '--app', 'Shipper', ...where);

    await say(alice, '/ship ');
    await alice.getByRole('button', { name: /: test$/ }).click();
    await alice.getByRole('menuitem', { name: 'prod' }).click();
    await alice.getByRole('button', { name: /: prod$/, disabled: false }).waitFor();
    await alice.getByRole('button', { name: 'Ship it' }).click();
    await alice.getByText('Shipped to prod').waitFor();
    assert.equal(await alice.getByRole('button', { name: 'Ship it' }).count(), 0);
});

test('people see their own imported messages', async () => {
    const teams = [{ name: 'team', channels: [{ name: 'old' }] }];
    const channel = { team: 'team', name: 'old', display_name: 'Old times', type: 'O' };
    const post = { team: 'team', channel: 'old', user: 'eve', message: 'Mine', create_at: 1.6e12 };
    const lines = [
        { type: 'version', version: 1 },
        { type: 'team', team: { name: 'team', display_name: 'Team', type: 'O' } },
        { type: 'channel', channel },
        { type: 'user', user: { username: 'eve', email: 'eve@example.org', teams } },
        { type: 'post', post },
    ].map((line) => JSON.stringify(line));
    await cluster.parley('import', await cluster.file('export.jsonl', `${lines.join('\n')}\n`));
    const { user } = JSON.parse(await cluster.parley('user', 'show', 'eve@example.org', '--json'));
    const eve = await pages.visit(1, user);
    await (await jumpTo(eve, 'Old times')).first().click();
    await eve.getByRole('log').getByText('Mine').waitFor();
});
