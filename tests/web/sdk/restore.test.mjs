/* tests/web/sdk/restore.test.mjs -- what clients and bots do with chats and seqs that a restore has lost.
 *
 * Method: one restore. The clients' front-end returns only after a second one has stored new messages
 * under the old seqs. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { Memory } from '../../../chatd/js/node.js';
import { until } from '../../lib/until.mjs';
import { expect, frames, LIMIT, World } from '../encryption/clients.mjs';

const LOST_DIRECT = 'd/notes/notes'; // A bot's chat, so that no tab repairs it first.
const BOT_CHAT = 'd/carol/echo';
const STOPPED_CHAT = 'd/carol/stopped';
const stoppedStore = new Memory();
const pythonBots = new Map();

let world, alice, bob, group, carol, notes, echo, messages, answered, deleted, early;

const eventsOf = async (c) => (await carol.ask('hist', { c, from: 1 })).ev;

/* Returns once the bot is handling a message that has its name as the text. */
async function startPythonBot(name) {
    const { cluster } = world;
    const pathOf = (file) => fileURLToPath(new URL(file, import.meta.url));
    const store = cluster.path(`${name}.store`);
    const args = ['-B', pathOf('restore_bot.py'), cluster.origin(), cluster.token(name), store];
    const env = { ...process.env, PYTHONPATH: pathOf('../../../chatd/python') };
    await cluster.user('zoe').say(`d/${name}/zoe`, name);
    const bot = spawn('python3', args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
    pythonBots.set(name, bot);
    await once(bot.stdout, 'data');
}

/* Lets the bot continue after two new messages, and returns [text, re or th] of what it sent. */
async function finishPythonBot(name) {
    const [zoe, c, bot] = [world.cluster.user('zoe'), `d/${name}/zoe`, pythonBots.get(name)];
    for (const text of ['first', 'second']) await zoe.say(c, text);
    bot.stdin.end();
    assert.deepEqual(await once(bot, 'exit'), [0, null]);
    const { ev } = await zoe.ask('hist', { c, from: 1 });
    return ev.slice(2).map(({ b, re, th }) => [b.text, re ?? th]);
}

before(async () => {
    world = await World.start();
    const { cluster } = world;
    [alice, bob] = [await world.tab('alice'), await world.tab('bob')];
    group = await alice.groups.make('g', 'Team', ['bob']);
    await cluster.parley('backup', cluster.path('backup'));

    await alice.encryption.enable(group);
    await expect(() => bob.encryption.isEncrypted(group), true);
    notes = world.bot('notes', { store: new Memory(), encryption: true });
    await notes.encryption.enable(LOST_DIRECT);
    echo = world.bot('echo');
    const stopped = world.bot('stopped', { store: stoppedStore });
    await cluster.user('carol').say(BOT_CHAT, 'lost');
    messages = echo.messages();
    const { value: question } = await messages.next();
    const own = await echo.send('dave', 'lost');
    const root = await stopped.send(STOPPED_CHAT, 'lost');
    await Promise.all(['act', 'read', 'restart'].map(startPythonBot));

    await cluster.replaceNodes(1);
    answered = question.answer('to the lost one').catch((error) => error);
    const deletion = { c: 'd/dave/echo', key: 'd', k: 'del', re: own.s };
    deleted = echo.request('send', deletion).catch((error) => error);
    const reply = stopped.send(STOPPED_CHAT, 'reply', { th: root.s });
    stopped.close();
    await assert.rejects(reply);

    cluster.spawn('chatd-2');
    await cluster.ready(2, '/healthz');
    early = await cluster.user('erin', { front: 2 }).connect({ epoch: 1 });

    await cluster.parley('restore', cluster.path('backup'));
    await cluster.ready(2);
    carol = cluster.user('carol', { front: 2 });
    assert.equal((await carol.say(BOT_CHAT, 'first')).s, question.s);
    assert.equal((await carol.say(STOPPED_CHAT, 'unrelated')).s, root.s);
    assert.equal((await cluster.user('echo', { front: 2 }).say(deletion.c, 'kept')).s, own.s);
    await cluster.startFront(1);
}, LIMIT);

after(() => {
    for (const bot of pythonBots.values()) bot.kill();
    return world?.stop();
});

test('a Python bot does not mark a new message as read under a lost seq', LIMIT, async () => {
    assert.deepEqual(await finishPythonBot('read'), [['to the first', 1]]);
});

test('a Python bot does not act on the message that now has the seq', LIMIT, async () => {
    assert.deepEqual(await finishPythonBot('act'), [
        ['reply', undefined],
        ['to the first', 1],
    ]);
});

test('a Python bot that sends when it starts skips no message', LIMIT, async () => {
    assert.deepEqual(await finishPythonBot('restart'), [
        ['started', undefined],
        ['to the first', 1],
    ]);
});

test('a bot does not delete the message that now has the seq', LIMIT, async () => {
    const { reason } = await deleted;
    const { ev } = await echo.request('hist', { c: 'd/dave/echo', from: 1 });
    assert.equal(ev[0].b?.text, 'kept');
    assert.equal(reason, 'restored');
});

test('a bot that was answering a lost message skips no new one', LIMIT, async () => {
    await answered;
    await expect(() => echo.lines.has(BOT_CHAT), true); // The handler is slower than the inbox.
    await carol.say(BOT_CHAT, 'second');
    const { value: message } = await messages.next();
    assert.equal(message.text, 'first');
    await message.answer('to the first');
    const texts = (await eventsOf(BOT_CHAT)).map(({ b }) => b.text);
    assert.deepEqual(texts, ['first', 'second', 'to the first']);
});

test("a reply in a bot's store does not go to another thread", LIMIT, async () => {
    const stopped = world.bot('stopped', { store: stoppedStore });
    await stopped.send(STOPPED_CHAT, 'later');
    const [, { b, th }] = await eventsOf(STOPPED_CHAT);
    assert.deepEqual([b.text, th], ['reply', undefined]);
    await carol.say(STOPPED_CHAT, 'last');
    const { value: message } = await stopped.messages().next();
    assert.equal(message.text, 'unrelated', 'the reply has marked it as read');
});

test('an encrypted direct chat that the backup lacks can be used again', LIMIT, async () => {
    await notes.send(LOST_DIRECT, 'secret note');
    const { ev } = await notes.request('hist', { c: LOST_DIRECT, from: 1 });
    assert.deepEqual(
        ev.map(({ k }) => k),
        ['encrypt', 'msg'],
    );
});

test('a group is encrypted again although its owner writes nothing', LIMIT, async () => {
    const member = world.cluster.user('bob');
    await expect(async () => (await member.ask('chat.get', { c: group })).encrypted > 0, true);
    bob.say(group, 'secret later');
    await expect(() => alice.texts(group), ['secret later']);
    assert.doesNotMatch(frames.join(), /secret /);
});

test(
    'a client that connected before the restore is not served in the old epoch',
    LIMIT,
    async () => {
        await until('the connection is closed', async () => {
            await assert.rejects(early.ask('inbox'));
            return early.closeCode;
        });
    },
);

test('a key queue is read whole from a position that the restore has lost', async () => {
    const { queuePages } = await import('../../../chatd/js/encryption/engine/queue.js');
    const first = { events: [{ u: 'alice' }], next: 60, more: true };
    const last = { events: [{ u: 'bob' }], next: 70, more: false };
    const device = { request: async (_, { from }) => (from === first.next ? last : first) };
    const pages = [];
    for await (const page of queuePages(device, 'phone', 90)) pages.push(page);
    assert.deepEqual(pages, [first, last]);
});
