/* tests/web/encryption/failures.test.mjs -- tabs, old browsers, broken storage, a dead connection and
 * a panic: each works or ends with a named reason, and none waits forever. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { openDB } from '../../../chatd/js/node_modules/idb/build/index.js';
import { classify } from '../../../chatd/js/encryption/platform/errors.js';
import { Lock } from '../../../chatd/js/encryption/platform/lock.js';
import { isReplacementDue } from '../../../chatd/js/encryption/engine/dehydrated.js';
import { Server } from '../../../chatd/js/encryption/engine/server.js';
import { lying, webLocks, World } from './harness.mjs';

let world, alice, bob, c;

before(async () => {
    world = await World.start();
    [alice, bob] = await world.people('alice', 'bob');
    c = await alice.group(bob);
});
after(() => world.stop());

const never = () => new Promise(() => {});
const nextTurn = () => new Promise(setImmediate);

async function assertFailed({ engine }, reason) {
    await assert.rejects(engine.encrypt(c, { k: 'msg', b: {} }), { reason });
    const status = await engine.status();
    assert.deepEqual([status.state, status.reason], ['failed', reason]);
}

test('two tabs share one device', async () => {
    const options = { storeName: alice.options.storeName, locks: webLocks() };
    await alice.close();
    const tabs = [world.device(alice.user, options), world.device(alice.user, options)];
    for (const tab of tabs) await tab.start();
    const chats = [];
    for (let i = 0; i < 4; i++) chats.push(await tabs[0].group(bob));
    await Promise.all(chats.map((chat, i) => tabs[i % 2].send(chat, chat)));
    await bob.engine.sync();
    const events = await Promise.all(chats.map((chat) => bob.events(chat)));
    bob.disconnect(); // The dehydrated device must not make up for a lost key.
    for (const [i, chat] of chats.entries())
        assert.deepEqual(await bob.read(chat, events[i]), [chat]);
    assert.equal((await tabs[0].engine.devices()).length, 1);
    for (const tab of tabs) await tab.close();
    await alice.start();
    await bob.connect();
});

test('secrets are stored only under a key that scripts cannot read', async () => {
    const db = await openDB(alice.options.storeName);
    assert.equal((await db.get('state', 'wrappingKey')).extractable, false);
    const { secrets, storeKey } = await db.get('state', 'device');
    assert.doesNotMatch(atob(secrets) + atob(storeKey), /masterKey|^"/);
    db.close();
});

test('without a hello, the engine reads messages but changes no device', async () => {
    await alice.send(c, 'for the service worker');
    const events = await bob.events(c);
    await bob.open();
    const unlisted = (answer) => delete answer.counter;
    assert.deepEqual(await lying(bob, 'keys.mine', unlisted, () => bob.read(c, events)), [
        '<offline>',
    ]);
    assert.deepEqual(await bob.read(c, events), ['for the service worker']);
    await bob.connect();
});

test('a browser that lacks something gets a reason', async (t) => {
    const withGlobal = (name, value) => {
        const original = Object.getOwnPropertyDescriptor(globalThis, name);
        Object.defineProperty(globalThis, name, { value, configurable: true });
        return () => Object.defineProperty(globalThis, name, original);
    };
    const failing = (object, method, name) => {
        const { mock } = t.mock.method(object, method, () => {
            throw new DOMException('', name);
        });
        return () => mock.restore();
    };
    const cases = [
        ['no-webassembly', () => withGlobal('WebAssembly', undefined)],
        [
            'insecure',
            () => withGlobal('crypto', { getRandomValues: crypto.getRandomValues.bind(crypto) }),
        ],
        ['no-ed25519', () => failing(crypto.subtle, 'importKey', 'NotSupportedError')],
        ['storage-blocked', () => withGlobal('indexedDB', undefined)],
        ['storage-blocked', () => failing(indexedDB, 'open', 'SecurityError')],
    ];
    for (const [reason, breakIt] of cases) {
        const device = world.device(alice.user);
        const repair = breakIt();
        try {
            await device.open();
            await assertFailed(device, reason);
            assert.deepEqual(await device.read(c, [{}]), [`<${reason}>`]);
        } finally {
            repair();
        }
    }
});

test('a full disk at any write is reported, and loses nothing', async (t) => {
    const { put } = IDBObjectStore.prototype;
    const opens = t.mock.method(indexedDB, 'open');
    let writesLeft = Infinity;
    t.mock.method(IDBObjectStore.prototype, 'put', function (...args) {
        if (writesLeft-- <= 0) throw new DOMException('full', 'QuotaExceededError');
        return put.apply(this, args);
    });
    for (let writes = 0, sent = false; !sent; writes++) {
        const chat = await alice.group(bob);
        writesLeft = writes;
        sent = await alice
            .send(chat, 'text')
            .catch(({ reason }) => assert.equal(reason, 'storage-full'));
        writesLeft = Infinity;
        assert.equal((await alice.engine.status()).state, sent ? 'ready' : 'failed');
        opens.mock.resetCalls();
        if (!sent) await alice.send(chat, 'text');
        assert.equal(opens.mock.callCount() > 0, !sent, 'what was not stored is forgotten');
        assert.deepEqual(await bob.read(chat), ['text']);
    }
});

test("the library's error for an exceeded quota in Chromium means a full disk", () => {
    const store = 'failed to read or write to the crypto store';
    const aborted = `${store} Expected the Transaction to be committed, but it was aborted.`;
    assert.equal(classify(new Error(aborted)).reason, 'storage-full');
    assert.equal(classify(new Error(`${store} for another reason`)).reason, 'storage-blocked');
});

test('a full key backup is reported, and does not stop a device from getting new keys', async () => {
    const [carol] = await world.people('carol');
    const chat = await bob.direct(carol);
    const dehydrated = async () => (await carol.request('keys.mine', {})).dehydrated;
    const [old] = await dehydrated();
    carol.intercept = (op, fields, forward) =>
        op === 'keys.backup' ? Promise.reject({ code: 429, t: 'QUOTA' }) : forward();
    await bob.send(chat, 'first');
    await carol.engine.sync();
    assert.equal((await carol.engine.status()).backupFull, true);
    await carol.engine.replaceDehydratedDevice();
    const [current, ...retired] = await dehydrated();
    assert.deepEqual([current.device === old.device, retired], [false, []]);
    await bob.send(chat, 'second');
    assert.deepEqual(await carol.read(chat), ['first', 'second']);
    assert.equal(carol.requests.filter(({ op }) => op === 'keys.backup').length, 1);

    delete carol.intercept;
    await carol.engine.resetIdentity({ recovery: false }); // That starts an empty backup.
    assert.equal((await carol.engine.status()).backupFull, undefined);
    assert.equal((await carol.request('keys.restore', {})).keys.length, 2);
});

test('a user with many devices replaces the dehydrated one before the queue can fill', () => {
    const isDue = (devices, records) =>
        isReplacementDue({
            now: 0,
            devices: Array(devices),
            dehydrated: [{ created: 0, records }],
        });
    assert.deepEqual([isDue(2, 4999), isDue(1, 5000), isDue(10, 1400)], [false, true, true]);
});

test('a request that is never answered ends as offline, and the next does not wait', async (t) => {
    let calls = 0;
    const once = async () => (calls++ ? 'done' : Promise.reject({ code: 503, retry: true }));
    assert.equal(await new Server(once).request('keys.send', {}), 'done');

    t.mock.timers.enable({ apis: ['setTimeout'] });
    const clock = t.mock.method(performance, 'now', () => 1000);
    const server = new Server(never);
    const unanswered = server.request('keys.send', {});
    clock.mock.mockImplementation(() => 21_000);
    t.mock.timers.tick(20_000);
    await assert.rejects(unanswered, { reason: 'offline' });
    await assert.rejects(server.request('keys.mine', {}), { reason: 'offline' });
});

test('a sync that the server postpones is repeated later', async (t) => {
    const timers = t.mock.method(globalThis, 'setTimeout');
    bob.intercept = () => Promise.reject({ code: 429, t: 'RATE', retry: true, after_ms: 60_000 });
    await assert.rejects(bob.engine.sync(), { reason: 'offline', t: 'RATE' });
    bob.intercept = undefined;
    const retry = timers.mock.calls.find(({ arguments: [, ms] }) => ms === 5000);
    clearTimeout(retry.result);
    bob.requests.length = 0;
    await retry.arguments[0]();
    assert.ok(bob.requests.some(({ op }) => op === 'keys.receive'));
});

test('neither waiting for the lock nor holding it lasts forever', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
    const locks = webLocks();
    const holder = new Lock('store', locks, (error) => holder.abandon(error));
    const other = new Lock('store', locks, assert.fail);
    const stuck = assert.rejects(holder.run(never), { reason: 'crashed' });
    const waiting = assert.rejects(other.run(assert.fail), { reason: 'offline' });
    await nextTurn();
    for (let second = 0; second < 60; second++) t.mock.timers.tick(1000);
    await waiting;
    for (let second = 0; second < 60; second++) t.mock.timers.tick(1000);
    await stuck;
    assert.equal(await other.run(async () => 'free'), 'free');
});

// This comes last, because the panic stops every engine in the process.
test('a panic of the library ends the engine, and the next one works', async (t) => {
    await alice.send(c, 'before');
    await alice.close();
    const { device } = (await alice.open(), await alice.engine.status());
    const db = await openDB(`${alice.options.storeName}::${device}::matrix-sdk-crypto`);
    await db.clear('outbound_group_sessions');
    db.close();
    await alice.connect();
    t.mock.method(console, 'error', () => {});
    process.setUncaughtExceptionCaptureCallback(() => {});
    await assertFailed(alice, 'crashed');
    process.setUncaughtExceptionCaptureCallback(null);
    await alice.start();
    await alice.send(c, 'after');
});
