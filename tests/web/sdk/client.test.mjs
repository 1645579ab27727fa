/* tests/web/sdk/client.test.mjs -- one client whose connection goes at a bad moment.
 *
 * Method: the model server without trouble of its own; a test replaces what an operation does. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';

import { Client } from '../../../chatd/js/client.js';
import { Store } from '../../../chatd/js/storage/store.js';
import { freeAt } from '../../../chatd/web/composer/slow_mode.js';
import { Memory, pass, takeClock } from '../lib/browser.mjs';
import { FEATURES, Model } from '../lib/model.mjs';

const CHAT = 'c/1';

let model;
let client;

beforeEach(() => {
    takeClock();
    model = new Model(1);
    model.c = CHAT;
    model.kind = true;
    globalThis.WebSocket = model.socketClass();
    client = new Client(
        { user: 'bob', tok: 'bob', dev: '1' },
        'ws://x/ws',
        new Store(new Memory()),
    );
});
afterEach(() => {
    client.session.stop();
    mock.reset();
});

async function begin(events) {
    for (let s = 1; s <= events; s++)
        model.events.push({ c: CHAT, s, ts: s, u: 'alice', k: 'msg', b: { text: `${s}` } });
    client.start();
    await pass(500);
}

test('a chat with 470 unread events is shown', async () => {
    await begin(600);
    client.inbox.rows.get(CHAT).read = 130;
    const one = client.open(CHAT);
    await pass(2000);
    assert.equal(one.chat.events[0].s, 81);
    assert.equal(one.chat.events.length, 520);
});

test('a chat that appears in the inbox just before a stale 404 is opened again', async () => {
    await begin(3);
    client.inbox.rows.delete(CHAT);
    model.open = (link) => {
        delete model.open;
        link.say({ inbox: { chats: [{ c: CHAT, head: 4 }] } });
        throw { code: 404, t: 'NOCHAT' };
    };
    const one = client.open(CHAT);
    await pass(500);
    assert.deepEqual([one.phase, one.chat.events.length], ['open', 3]);
});

test('a mark that was lost with its connection is told again', async () => {
    const reads = [];
    model.mark = (link, { read = 0 }) => {
        if (read > 0 && reads.push(read) === 1) link.drop();
    };
    await begin(3);
    client.open(CHAT);
    await pass(500);
    client.read(CHAT, 2);
    await pass(3000);
    assert.deepEqual(reads, [2, 2]);
    client.read(CHAT, 3);
    [...model.links][0].drop(); // Before it was told at all.
    await pass(3000);
    assert.deepEqual(reads, [2, 2, 3]);
});

test('names of groups that are asked for, or change, while offline are known later', async () => {
    let title = 'old';
    model.chat_get = () => ({ title });
    await begin(3);
    [...model.links][0].drop();
    assert.equal(client.title(CHAT), null);
    await pass(3000);
    assert.equal(client.title(CHAT), 'old');
    [...model.links][0].drop();
    title = 'new';
    model.events.push({ c: CHAT, s: 4, k: 'title' }, { c: CHAT, s: 5, k: 'msg' });
    await pass(3000);
    client.title(CHAT); // It is shown.
    await pass(100);
    assert.equal(client.title(CHAT), 'new');
});

test('who left the last chat in common is watched again when they are back', async () => {
    const asked = [];
    model.pres_watch = (link, { users }) => {
        asked.push(...users);
        return { states: users.map((u) => ({ u, on: true })) };
    };
    await begin(1);
    for (let at = 1; at <= 2; at++) {
        client.watch(CHAT, ['alice']);
        await pass(100);
        assert.equal(client.presence.get('alice').on, true);
        [...model.links][0].say({ pres: { u: 'alice' } });
        await pass(100);
        assert.equal(client.presence.has('alice'), false);
    }
    assert.deepEqual(asked, ['alice', 'alice']);
});

test('who is online is asked through a chat that is sure to be shared', async () => {
    const asked = [];
    const rows = [CHAT, 'd/alice/bob'].map((c) => ({ c, head: 1, unread: 0, recv: 1, read: 1 }));
    model.inbox = () => ({ iv: 'x', chats: rows });
    model.pres_watch = (link, { c, users }) => {
        asked.push(c);
        return { states: users.map((u) => ({ u, on: true })) };
    };
    client.watch(CHAT, ['alice']);
    await begin(1);
    [...model.links][0].drop(); // Alice leaves CHAT meanwhile.
    await pass(3000);
    assert.equal(asked.at(-1), 'd/alice/bob');
});

test('an inbox push in the same frame as the reply to hello causes no duplicate request', async () => {
    const watched = [];
    model.pres_watch = (link, { users }) => void watched.push(...users);
    const push = JSON.stringify({ inbox: { chats: [{ c: 'd/alice/bob', head: 1 }] } });
    function sayWithPush(reply) {
        this.after(() => this.onmessage({ data: `${JSON.stringify(reply)}\n${push}` }));
    }
    mock.method(WebSocket.prototype, 'say', sayWithPush, { times: 1 });
    await begin(1);
    assert.deepEqual(watched, ['alice']);
});

test('a name that changed while the chat was followed is asked for when it is not any more', async () => {
    let title = 'old';
    model.chat_get = () => ({ title });
    await begin(1);
    client.title(CHAT);
    client.open(CHAT);
    await pass(100);
    title = 'new';
    for (let i = 2; i < 40; i++) client.open(`c/${i}`);
    client.title(CHAT); // It is shown.
    await pass(100);
    assert.equal(client.title(CHAT), 'new');
});

test('in slow mode it is known when the next message may be sent, and when one that waits is', async () => {
    let role = 'member';
    model.chat_get = () => ({ role, settings: { pace: 30 } });
    const send = model.send;
    const refused = { code: 429, t: 'RATE', msg: 'slowly', retry: true, used: false };
    model.send = () => {
        model.send = send;
        throw { ...refused, after_ms: 5000 };
    };
    await begin(1);
    const one = client.open(CHAT);
    await pass(500);
    assert.equal(freeAt(one), 0);
    one.send({ text: 'hello' }, 'a');
    await pass(100);
    const left = one.heldTo - client.now();
    assert.ok(left > 4000 && left <= 5000, `${left}`);
    assert.equal(freeAt(one), client.now() + 30000);
    await pass(5000);
    assert.equal(one.outbox.items.length, 0);
    assert.equal(freeAt(one), model.events.at(-1).ts + 30000);

    role = 'admin';
    one.refreshInfo();
    await pass(100);
    assert.equal(freeAt(one), 0);

    model.chat_thread = () => {
        throw { ...refused, after_ms: 61_000 };
    };
    const why = client.session.request('chat.thread', {}).catch(({ message }) => message);
    await pass(100);
    assert.equal(await why, 'slowly; try again in 1:01');
});

test('an encryption policy that is pushed in the frame of the hello reply holds', async () => {
    await begin(0);
    const { session } = client;
    session.connect();
    const { wire } = session;
    wire.write = () => true;
    const reply = { i: wire.next, ok: { user: 'bob', encryption: 'unknown', feat: FEATURES } };
    const hello = session.hello(wire);
    wire.frame(`${JSON.stringify(reply)}\n{"encryption":"default"}`);
    await hello;
    assert.equal(client.encryption.policy, 'default');
});

test('a waiting message is refused if a restore has lost the membership', async () => {
    await begin(3);
    const one = client.open(CHAT);
    await pass(500);
    model.hello = () => ({ v: 1, epoch: 2, feat: FEATURES });
    model.open = model.send = () => {
        throw { code: 404, t: 'NOCHAT', n: 0 };
    };
    model.inbox = () => ({ iv: 'y', chats: [] });
    client.session.wire.close();
    one.send({ text: 'hello' }, 'key');
    await pass(3000);
    assert.deepEqual([one.outbox.items.length, one.outbox.refused.length], [0, 1]);
});
