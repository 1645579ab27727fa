/* tests/web/encryption/messages.test.mjs -- the engine's rules for sharing keys and reading messages.
 *
 * Method: real engines against a real cluster. lying_server.test.mjs has what a server can make up. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { openDB } from '../../../chatd/js/node_modules/idb/build/index.js';
import { sdk } from '../../../chatd/js/encryption/platform/library.js';
import { connectionLost, lying, World } from './harness.mjs';

let world, alice, bob, carol;

before(async () => {
    world = await World.start();
    // The library accepts none of the unusual characters in this id.
    [alice, bob, carol] = await world.people('Alice@x:y|', 'bob', 'carol');
});
after(() => world.stop());

const sessionOf = ({ body }) => body.encrypted.session_id;

test('members read messages, edits and threads, and the server sees none of it', async () => {
    const c = await alice.direct(bob);
    const media = [{ id: 'file', name: 'secret.txt' }];
    const first = await alice.send(c, 'secret \ud800', { ment: [bob.user], media });
    await bob.send(c, 'secret reply', { th: first.s });
    await alice.send(c, 'secret edit', { k: 'edit', re: first.s, target: first.id });
    const events = await bob.events(c);
    assert.doesNotMatch(JSON.stringify([events, alice.requests, bob.requests]), /secret[ .]/);
    assert.deepEqual(await alice.read(c), ['secret \ufffd', 'secret reply', 'secret edit']);
    const [message, , edit] = await bob.engine.decrypt(c, events);
    assert.deepEqual(message, { id: first.id, b: { text: 'secret \ufffd' }, media });
    assert.equal(edit.target, first.id);
    await assert.rejects(alice.send(c, 'x'.repeat(40_000)), { reason: 'too-large' });

    bob.disconnect();
    await bob.open();
    assert.deepEqual(await bob.read(c, events.slice(1, 2)), ['secret reply'], 'offline');
    const later = await alice.send(await alice.group(bob), 'x');
    assert.deepEqual(await bob.read(c, [{ ...events[0], b: later.body }]), ['<offline>']);
    await bob.connect();
});

test('any member encrypts a group direct message, and nobody can open its history', async () => {
    const { c } = await alice.request('chat.new', { key: 'dm', direct: true, users: [bob.user] });
    await bob.request('chat.encrypt', { c });
    await bob.send(c, 'before');
    await assert.rejects(alice.request('chat.set', { c, settings: { history: 'all' } }), {
        code: 403,
    });
    await bob.add(c, carol);
    await alice.send(c, 'after');
    assert.deepEqual(await carol.read(c), ['after']);
    assert.deepEqual(await carol.read(c, await bob.events(c)), ['<before-join>', 'after']);
});

test('a group that was deleted and brought back keeps its keys and its limits', async () => {
    const c = await alice.group(bob);
    await alice.send(c, 'before');
    await alice.add(c, carol);
    await alice.send(c, 'all');
    await alice.request('chat.delete', { c });
    await alice.request('chat.undelete', { c });
    await bob.send(c, 'by Bob');
    await alice.send(c, 'by Alice');
    assert.deepEqual(await bob.read(c), ['before', 'all', 'by Bob', 'by Alice']);
    assert.deepEqual(await carol.read(c), ['<before-join>', 'all', 'by Bob', 'by Alice']);
});

test('a removed member reads nothing later, and a late joiner nothing earlier', async () => {
    const c = await alice.group(bob);
    await alice.send(c, 'before');
    await alice.add(c, carol);
    await alice.send(c, 'all');
    await bob.send(c, 'signed add');
    await alice.request('chat.kick', { c, users: [bob.user] });
    await alice.send(c, 'after');
    assert.deepEqual(await carol.read(c), ['<before-join>', 'all', 'signed add', 'after']);
    const stolen = await alice.events(c);
    assert.deepEqual(await bob.read(c, stolen), ['before', 'all', 'signed add', '<missing-key>']);
});

test('messages sent while a user had no device are read after recovery', async () => {
    const [dave] = await world.people('dave');
    const c = await alice.group(dave);
    await alice.send(c, 'first');
    await dave.send(c, 'own');
    const recoveryKey = await dave.engine.createRecoveryKey();
    const passkey = { id: 'cGFzcw', prf: new Uint8Array(32).fill(7) };
    await dave.engine.addPasskey(passkey);
    assert.ok(!JSON.stringify(dave.requests).includes(recoveryKey));
    await dave.engine.logOut();
    await alice.send(c, 'logged out');
    assert.deepEqual(await dave.stores(), []);

    const phone = await world.device(dave.user).start();
    const { device, ...status } = await phone.engine.status();
    assert.deepEqual(status, {
        state: 'locked',
        reason: undefined,
        recovery: true,
        passkeys: ['cGFzcw'],
    });
    await alice.send(c, 'locked');
    assert.ok(
        !JSON.stringify(alice.requests.filter(({ op }) => op === 'keys.send')).includes(device),
    );
    assert.deepEqual(await phone.read(c), Array(4).fill('<locked>'));
    await assert.rejects(phone.send(c, 'x'), { reason: 'locked' });
    const wrong = [
        [{ recoveryKey: await phone.engine.generateRecoveryKey() }, 'wrong-key'],
        [{ recoveryKey: recoveryKey.slice(1) }, 'malformed-key'],
        [{ passkey: { ...passkey, prf: new Uint8Array(32) } }, 'wrong-key'],
        [{ passkey: { ...passkey, prf: undefined } }, 'malformed-key'],
        [{ passkey: { ...passkey, id: 'other' } }, 'no-recovery'],
    ];
    for (const [secret, reason] of wrong)
        await assert.rejects(phone.engine.unlock(secret), { reason });
    await phone.engine.unlock({ recoveryKey: recoveryKey.toLowerCase() });
    const all = ['first', 'own', 'logged out', 'locked'];
    assert.deepEqual(await phone.read(c), all);

    const tablet = await world.device(dave.user).start();
    await tablet.engine.unlock({ passkey });
    await tablet.engine.removePasskey(passkey.id);
    await phone.engine.sync();
    assert.deepEqual((await phone.engine.status()).passkeys, []);
    const announced = phone.notes.filter(({ what }) => what === 'device');
    assert.deepEqual(announced, [{ what: 'device', device: await tablet.id(), name: tablet.dev }]);
});

test('shared history reaches only its addressees, and does not depend on their devices', async () => {
    const [dave] = await world.people('dave');
    const c = await alice.group();
    await alice.send(c, 'earlier');
    await alice.add(c, bob, dave);
    const { bytes, envelope } = await alice.engine.exportHistory(c, [dave.user]);
    await alice.send(c, 'later');
    const message = { u: alice.user, envelope };
    await assert.rejects(bob.engine.importHistory(c, message, bytes), { reason: 'missing-key' });
    assert.deepEqual(await bob.read(c), ['<before-join>', 'later']);
    const phone = await dave.another();
    assert.equal(await phone.engine.importHistory(c, message, bytes), 1);
    assert.deepEqual(await phone.read(c), ['earlier', 'later']);
    assert.deepEqual(await dave.read(c), ['earlier', 'later'], 'through the key backup');
});

test('a device imports only so many shared keys, per chat and in all', async () => {
    const [dave] = await world.people('dave');
    const c = await alice.group();
    await alice.send(c, 'earlier');
    await alice.add(c, dave);
    const { bytes, envelope } = await alice.engine.exportHistory(c, [dave.user]);
    const db = await openDB(dave.options.storeName);
    const importAfter = async (inChat, total) => {
        await db.put('state', inChat, `imported ${c}`);
        await db.put('state', total, 'imported');
        return dave.engine.importHistory(c, { u: alice.user, envelope }, bytes);
    };
    await assert.rejects(importAfter(50_000, 50_000), { reason: 'history-limit' });
    await assert.rejects(importAfter(0, 200_000), { reason: 'history-limit' });
    assert.deepEqual(await dave.read(c), ['<before-join>']);
    assert.equal(await importAfter(49_999, 199_999), 1);
    const counts = [await db.get('state', `imported ${c}`), await db.get('state', 'imported')];
    assert.deepEqual(counts, [50_000, 200_000]);
    db.close();
    assert.deepEqual(await dave.read(c), ['earlier']);
});

test('shared history opens nothing that is sent after the removal of its addressee', async () => {
    const [dave] = await world.people('dave');
    const c = await alice.group(bob);
    await bob.send(c, 'earlier');
    await alice.add(c, dave);
    const { bytes, envelope } = await alice.engine.exportHistory(c, [dave.user]);
    await dave.engine.importHistory(c, { u: alice.user, envelope }, bytes);
    await alice.request('chat.kick', { c, users: [dave.user] });
    await bob.send(c, 'later'); // Bob's device never saw that Dave was a member.
    assert.deepEqual(await dave.read(c, await bob.events(c)), ['earlier', '<missing-key>']);
});

test('the room key is rotated after 100 messages, a week, or a clock that went back', async (t) => {
    const c = await alice.group();
    const encrypt = async () => sessionOf(await alice.engine.encrypt(c, { k: 'msg', b: {} }));
    const sessions = [];
    for (let i = 0; i < 101; i++) sessions.push(await encrypt());
    assert.equal(sessions.lastIndexOf(sessions[0]), 99);
    const now = Date.now();
    const clock = t.mock.method(Date, 'now');
    const at = (days) => (clock.mock.mockImplementation(() => now + days * 86400_000), encrypt());
    assert.equal(await at(6), sessions[100]);
    const nextWeek = await at(8);
    assert.notEqual(nextWeek, sessions[100]);
    assert.notEqual(await at(0), nextWeek);
});

test('a key whose share was interrupted is never used', async () => {
    const c = await alice.group(bob);
    const first = await alice.send(c, 'one');
    await alice.add(c, carol);
    alice.intercept = async (op, fields, forward) => {
        const answer = await forward();
        if (op === 'keys.send') throw connectionLost();
        return answer;
    };
    await assert.rejects(alice.send(c, 'lost'), { reason: 'offline' });
    delete alice.intercept;
    await alice.start();
    assert.notEqual(sessionOf(await alice.send(c, 'two')), sessionOf(first));
    assert.deepEqual(await carol.read(c), ['<before-join>', 'two']);
    assert.deepEqual(await bob.read(c), ['one', 'two']);
});

test('a sender who is blocked does not use up the ratchets by retrying', async () => {
    const c = await carol.direct(bob);
    const refused = async () => {
        carol.intercept = (op, fields, forward) =>
            op === 'keys.send' ? Promise.reject({ code: 403, t: 'DENIED' }) : forward();
        await assert.rejects(carol.engine.prepare(c), { reason: 'refused', t: 'DENIED' });
        carol.intercept = undefined;
        return carol.requests.at(-1).fields.messages;
    };
    assert.deepEqual(await refused(), await refused());
    await carol.send(c, 'unblocked');
    assert.deepEqual(await bob.read(c), ['unblocked']);
});

test('a key that the device lost comes from the dehydrated device, once for a whole page', async () => {
    const c = await alice.group(bob, carol);
    for (const sender of [alice, carol, alice]) await sender.send(c, 'text');
    const { device } = await bob.engine.status();
    const lose = (answer, fields) => fields.device === device && (answer.events = []);
    bob.requests.length = 0;
    assert.deepEqual(await lying(bob, 'keys.receive', lose, () => bob.read(c)), [
        'text',
        'text',
        'text',
    ]);
    const count = (name) => bob.requests.filter(({ op }) => op === name).length;
    assert.ok(count('keys.restore') <= 2 && count('keys.mine') === 1 && count('keys.backup') === 1);
});

test("the dehydrated device's queue is read by the page, unless a key comes twice", async (t) => {
    const { receiveEvents } = sdk.RehydratedDevice.prototype;
    const { mock } = t.mock.method(sdk.RehydratedDevice.prototype, 'receiveEvents');
    const device = await bob.id();
    const lose = (answer, fields) => fields.device === device && (answer.events = []);
    const readLostKeys = async () => {
        const c = await alice.group(bob, carol);
        for (const sender of [alice, carol]) await sender.send(c, 'text');
        const read = await lying(bob, 'keys.receive', lose, () => bob.read(c));
        assert.deepEqual(read, ['text', 'text']);
    };
    await readLostKeys();
    assert.equal(mock.callCount(), 1);
    // The engine never sends a key twice, so the library's answer is made up.
    mock.mockImplementation(async function (json) {
        const events = JSON.parse(json);
        if (events.length === 1) return receiveEvents.call(this, json);
        return events.map(() => ({ sessionId: 'the same' }));
    });
    await readLostKeys();
});

test('after a large page, keys are read from memory, and later keys still work', async (t) => {
    const c = await alice.group(bob);
    await alice.send(c, 'early');
    await bob.engine.sync();
    const [event] = await bob.events(c);
    const { mock } = t.mock.method(sdk.OlmMachine.prototype, 'decryptRoomEvent');
    const page = [...Array(149).fill(event), { ...event, u: bob.user }];
    assert.deepEqual(await bob.read(c, page), [...Array(149).fill('early'), '<mismatch>']);
    assert.ok(mock.calls.every((call) => call.this.deviceId.toString() === 'cache'));
    await bob.send(c, 'late');
    assert.deepEqual(await bob.read(c), ['early', 'late']);
    await bob.open();
    await bob.connect();
});

test('call signals are bound to their call, sender and addressee', async () => {
    const c = await alice.group(bob, carol);
    const signal = { call: 7, to: bob.user };
    const b = await alice.engine.encryptSignal(c, { ...signal, b: { sdp: 'offer' } });
    const open = (change) =>
        bob.engine.decryptSignal(c, { ...signal, u: alice.user, b, ...change });
    assert.deepEqual(await open(), { sdp: 'offer' });
    for (const change of [{ call: 8 }, { to: carol.user }, { u: carol.user }]) {
        await assert.rejects(open(change), { reason: 'mismatch' });
    }
    assert.deepEqual(await bob.read(c, [{ u: alice.user, k: 'msg', b }]), ['<mismatch>']);
    await alice.request('chat.kick', { c, users: [carol.user] });
    const next = await alice.engine.encryptSignal(c, { ...signal, b: {} });
    assert.notEqual(next.encrypted.session_id, b.encrypted.session_id);
});

test('a file decrypts only if it is unchanged', async () => {
    for (const plain of [new Uint8Array(), new TextEncoder().encode('the content of a file')]) {
        const { bytes, info } = await alice.engine.encryptFile(plain.buffer);
        assert.deepEqual(await bob.engine.decryptFile(bytes, info), plain);
        for (const [data, key] of [
            [Uint8Array.of(...bytes, 0), info],
            [bytes, {}],
            [bytes],
            [bytes, { ...info, hashes: {} }],
        ]) {
            await assert.rejects(bob.engine.decryptFile(data, key), { reason: 'malformed' });
        }
    }
});
