/* tests/web/encryption/interruptions.test.mjs -- the library's encrypted chats across closed tabs, killed bots
 * and a restore. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, symlink } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { inherit } from '../../../chatd/js/device.js';
import { Memory } from '../../../chatd/js/node.js';
import { run } from '../../lib/environment.mjs';
import { expect, frames, LIMIT, World } from './clients.mjs';

const TOP = fileURLToPath(new URL('../../..', import.meta.url));
const PEERS = ['@matrix-org', 'fake-indexeddb'];
const DIRECT = 'd/alice/bob';
const BOT = `import { connect, file } from 'parley-client';
    const parley = connect(process.env.URL, process.env.TOKEN, { store: file('bot.store'), encryption: true });
    await parley.encryption.ready();
    console.log(process.argv[2] ? await parley.encryption.createRecoveryKey() : 'ready');
    for await (const message of parley.messages()) await message.answer(message.text + '!');`;

let world, alice, bob, running;

before(async () => {
    world = await World.start();
    alice = await world.tab('alice');
    bob = await world.tab('bob');
    await alice.encryption.enable(DIRECT);
}, LIMIT);

after(() => {
    running?.kill('SIGKILL');
    return world?.stop();
});

/* Fences the user's chats: a new device of theirs is unlocked. */
async function changeRoster(client) {
    const recoveryKey = await client.encryption.call('createRecoveryKey');
    const phone = await world.tab(client.me);
    await phone.encryption.call('unlock', { recoveryKey });
    await phone.close();
}

/* Closes the tab as it sends its next message. The message reaches the server if `arrives`. */
function closeOnSend(client, arrives) {
    const { session } = client;
    const request = session.request.bind(session);
    return new Promise((resolve) => {
        session.request = async (op, ...rest) => {
            if (op !== 'send') return request(op, ...rest);
            const sent = arrives && request(op, ...rest).catch(() => {});
            client.conversations.clear(); // It hears of no event.
            await sent;
            await client.close();
            resolve();
            return new Promise(() => {});
        };
    });
}

test(
    "a closed tab's messages are sent once and in order, by its heir or after a reload",
    LIMIT,
    async () => {
        const all = [];
        for (const how of ['heir', 'reload'])
            for (const outcome of ['stored', 'refused', 'lost']) {
                const { browser, dev } = alice;
                await alice.encryption.call('prepare', DIRECT);
                if (outcome === 'refused') await changeRoster(bob);
                const closed = closeOnSend(alice, outcome !== 'lost');
                for (const text of [1, 2, 3].map((n) => `secret ${how} ${outcome} ${n}`)) {
                    all.push(text);
                    alice.say(DIRECT, text);
                }
                await closed;
                alice = await world.tab('alice', how === 'heir' ? { browser } : { browser, dev });
                if (how === 'heir') {
                    const { setInterval } = globalThis;
                    let look;
                    globalThis.setInterval = (callback) => (look = callback);
                    inherit(alice, { request: (_name, _options, then) => then({}) });
                    globalThis.setInterval = setInterval;
                    look();
                }
                await expect(() => bob.texts(DIRECT), all);
                await expect(() => browser.under('out').get(`${dev}/${DIRECT}`).encrypted, []);
            }
    },
);

test('a late member reads earlier messages only if they are shared', LIMIT, async () => {
    const [carol, dora] = [await world.tab('carol'), await world.tab('dora')];
    const c = await alice.groups.make('g', 'Team', ['bob'], { encrypt: true });
    await alice.groups.set(c, 'history', 'all');
    alice.say(c, 'secret past');
    await expect(() => bob.texts(c), ['secret past']);
    await alice.groups.add(c, 'carol');
    await alice.groups.add(c, 'dora', { shareHistory: true });
    await expect(() => dora.texts(c), ['secret past', 'Shared earlier messages']);
    await expect(() => carol.texts(c), ['<before-join>', 'Shared earlier messages']);
    assert.ok(dora.open(c).chat.events.every(({ media }) => !media));
    for (const client of [carol, dora]) await client.close();
});

test('the packed library needs its peers, and a bot survives being killed', LIMIT, async () => {
    const folder = world.cluster.path('bot');
    const modules = path.join(folder, 'node_modules');
    await mkdir(modules, { recursive: true });
    await cp(path.join(TOP, 'build/parley-client/package'), path.join(modules, 'parley-client'), {
        recursive: true,
    });
    const script = await world.cluster.file('bot/bot.mjs', BOT);
    const options = {
        cwd: folder,
        env: { ...process.env, URL: world.cluster.origin(), TOKEN: world.token('echo') },
    };
    await assert.rejects(run('node', [script], options), { stderr: /npm install @matrix-org/ });
    for (const name of PEERS)
        await symlink(path.join(TOP, 'chatd/js/node_modules', name), path.join(modules, name));

    const start = async (...args) => {
        running = spawn('node', [script, ...args], {
            ...options,
            stdio: ['ignore', 'pipe', 'inherit'],
        });
        return String((await once(running.stdout, 'data'))[0]).trim();
    };
    const kill = () => running.kill('SIGKILL') && once(running, 'exit');
    const recoveryKey = await start('first');
    const c = 'd/alice/echo';
    await alice.encryption.enable(c);
    const all = [];
    for (let line = 0; line < 6; line++) {
        all.push(`secret ${line}`, `secret ${line}!`);
        alice.say(c, `secret ${line}`);
        await expect(() => alice.texts(c).includes(`secret ${line}`), true);
        if (line % 2 === 1) await kill().then(() => start());
        await expect(() => alice.texts(c), all);
    }
    await kill();

    const lost = world.bot('echo', { store: new Memory(), encryption: true });
    await assert.rejects(lost.messages().next(), /option `recoveryKey`/);
    lost.close();
    const recovered = world.bot('echo', { store: new Memory(), recoveryKey });
    alice.say(c, 'secret again');
    // The bot may have been killed before it had marked its last messages as read.
    for await (const { text } of recovered.messages()) {
        if (text === 'secret again') break;
        assert.match(text, /^secret \d$/);
    }
    recovered.close();
});

test(
    'after a restore, waiting messages are encrypted, even if the chat no longer was',
    LIMIT,
    async () => {
        const { cluster } = world;
        const c = await alice.groups.make('r', 'Restored', ['bob']);
        alice.say(c, 'plain');
        await expect(() => bob.texts(c), ['plain']);
        const kept = bob.texts(DIRECT);
        const backup = cluster.path('backup');
        await cluster.parley('backup', backup);
        await alice.encryption.enable(c);
        for (const chat of [c, DIRECT]) alice.say(chat, 'secret lost');
        for (const chat of [c, DIRECT]) await expect(() => bob.texts(chat).at(-1), 'secret lost');
        await expect(() => [c, DIRECT].flatMap((chat) => alice.open(chat).outbox.items), []);

        await cluster.replaceNodes(1);
        const waiting = ['secret a', 'secret b'];
        for (const chat of [c, DIRECT]) for (const text of waiting) alice.say(chat, text);
        await cluster.parley('restore', backup);
        await cluster.startFront(1);
        await expect(() => bob.texts(c), ['plain', ...waiting]);
        await expect(() => bob.texts(DIRECT), [...kept, ...waiting]);
    },
);

test('no plain text was sent', () => {
    assert.deepEqual(
        frames.filter((frame) => /secret /.test(frame)),
        [],
    );
});
