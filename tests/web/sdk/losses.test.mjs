/* tests/web/sdk/losses.test.mjs -- two clients (all but the page) on an unkind server, from seeds.
 *
 * Goal: nothing lost, doubled or swapped, whatever breaks. Method: both write while connections
 * drop, outcomes are unknown and pushes are missing; then the trouble ends, and what each client
 * shows must be what the server stored, every text once, each writer's in order. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';

import { Client } from '../../../chatd/js/client.js';
import { Store } from '../../../chatd/js/storage/store.js';
import { rowsOf } from '../../../chatd/web/messages/rows.js';
import { Memory, pass, takeClock } from '../lib/browser.mjs';
import { Model } from '../lib/model.mjs';

const FIRST_SEED = Number(process.env.SEED ?? 1);
const LAST_SEED = Number(process.env.SEEDS ?? FIRST_SEED + 9);
const LINES = 60;
const CHAT = 'd/alice/bob';

assert.ok(LAST_SEED >= FIRST_SEED, 'SEEDS is the last seed, so it must be at least SEED');

beforeEach(takeClock);
afterEach(() => mock.reset());

function clientOf(user, memory) {
    const client = new Client(
        { user, tok: user, dev: `${user}-1` },
        'ws://x/ws',
        new Store(memory),
    );
    client.start();
    client.open(CHAT);
    return client;
}

function shown(client) {
    const rows = rowsOf(client.conversation(CHAT), { me: client.me, dev: client.dev });
    return rows.filter((row) => row.kind === 'msg').map((row) => row.text);
}

async function run(seed) {
    const model = new Model(seed);
    mock.method(Math, 'random', () => model.random()); // Jitter, too, is the seed's.
    model.c = CHAT;
    globalThis.WebSocket = model.socketClass();
    const memories = { alice: new Memory(), bob: new Memory() };
    const clients = {
        alice: clientOf('alice', memories.alice),
        bob: clientOf('bob', memories.bob),
    };
    for (let line = 1; line <= LINES; line++) {
        for (const user of ['alice', 'bob']) {
            clients[user].conversation(CHAT).send({ text: `${user} ${line}` }, `${line}`);
            if (model.random() < 0.02) {
                // The page is loaded again.
                clients[user].session.stop();
                clients[user] = clientOf(user, memories[user]);
            }
            await pass(Math.floor(model.random() * 6) * 10);
        }
    }
    model.calm();
    for (let at = 0; at < 60 && !settled(model, clients); at++) await pass(1000);
    check(model, clients, `seed ${seed}`);
    for (const client of Object.values(clients)) client.session.stop();
}

function settled(model, clients) {
    return (
        model.events.length === 2 * LINES &&
        Object.values(clients).every((client) => {
            const one = client.conversation(CHAT);
            one.older();
            const { chat, outbox } = one;
            return chat.whole && chat.last === model.events.length && outbox.items.length === 0;
        })
    );
}

function check(model, clients, seed) {
    const stored = model.events.map((ev) => ev.b.text);
    for (const user of ['alice', 'bob']) {
        const expected = Array.from({ length: LINES }, (_, at) => `${user} ${at + 1}`);
        assert.deepEqual(
            stored.filter((text) => text.startsWith(user)),
            expected,
            seed,
        );
        assert.deepEqual(shown(clients[user]), stored, `${seed}, as ${user} sees it`);
        assert.equal(clients[user].conversation(CHAT).outbox.items.length, 0, seed);
    }
}

test('on an unkind server two clients end with the same chat, every line once', async () => {
    for (let seed = FIRST_SEED; seed <= LAST_SEED; seed++) await run(seed);
});

for (let seed = FIRST_SEED; seed <= LAST_SEED; seed++)
    test(`seed ${seed}: waiting messages that are edited or canceled end as last written, in order`, async () => {
        const model = Object.assign(new Model(seed), { c: CHAT });
        mock.method(Math, 'random', () => model.random());
        globalThis.WebSocket = model.socketClass();
        const memory = new Memory();
        let client = clientOf('alice', memory);
        const wanted = new Map();
        for (let step = 0; step < 3 * LINES; step++) {
            const one = client.conversation(CHAT);
            const waiting = one.outbox.items.filter(({ k }) => k === 'msg');
            const key = waiting[Math.floor(model.random() ** 2 * waiting.length)]?.key;
            const [choice, b] = [model.random(), { text: `text ${step}` }];
            if (!key || choice < 0.4) {
                one.send(b, `${step}`);
                wanted.set(`${step}`, b.text);
            } else if (choice < 0.8) {
                assert.equal(one.revise(key, { b }), null);
                wanted.set(key, b.text);
            } else if (choice < 0.95) {
                assert.equal(one.revise(key, null), null);
                wanted.delete(key);
            } else {
                client.session.stop();
                client.box.set = () => false; // The timers of a closed page save nothing.
                client = clientOf('alice', memory);
            }
            await pass(Math.floor(model.random() * 4) * 10);
        }
        model.calm();
        const { outbox } = client.conversation(CHAT);
        for (let at = 0; at < 60 && outbox.items.length > 0; at++) await pass(1000);
        client.session.stop();
        const stored = new Map();
        for (const { k, s, re = s, b } of model.events) {
            if (k === 'del') stored.delete(re);
            else stored.set(re, b.text);
        }
        assert.deepEqual([...stored.values()], [...wanted.values()]);
        assert.deepEqual([outbox.items, outbox.refused], [[], []]);
    });
