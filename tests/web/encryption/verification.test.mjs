/* verification.test.mjs -- emoji and QR code verification with the real library, through a relay that
 * can lie. keys.test.mjs runs the same flows in browsers against a cluster. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { afterEach, before, mock, test } from 'node:test';

import { matrixId } from '../../../chatd/js/encryption/platform/ids.js';
import { loadLibrary, sdk } from '../../../chatd/js/encryption/platform/library.js';
import { Verification } from '../../../chatd/js/encryption/engine/verification.js';

async function makeIdentity(user) {
    const id = new sdk.UserId(matrixId(user));
    const machine = await sdk.OlmMachine.initialize(id, new sdk.DeviceId('FIRST'));
    const { uploadSigningKeysRequest } = await machine.bootstrapCrossSigning(true);
    await machine.saveBackupDecryptionKey(sdk.BackupDecryptionKey.createRandomKey(), '1');
    const secrets = (await machine.exportSecretsBundle()).to_json();
    machine.close();
    const keys = JSON.parse(uploadSigningKeysRequest.body);
    return { keys, secrets, masterKey: Object.values(keys.master_key.keys)[0] };
}

let alice, bob, fakeAlice;
let tabs = [];
let tamper = (content) => content;

before(async () => {
    await loadLibrary();
    [alice, bob, fakeAlice] = await Promise.all(['alice', 'bob', 'alice'].map(makeIdentity));
});
afterEach(() => {
    mock.reset();
    for (const tab of tabs) tab.verification.close();
    tabs = [];
    tamper = (content) => content;
});

/* The device's most recently opened tab reads the queue. */
function openTab(user, device, secrets, directory = { alice, bob }) {
    const tab = {
        user,
        device,
        states: [],
        unlocked: null,
        verified: [],
        events: new EventEmitter(),
    };
    tab.verification = new Verification({
        user,
        deviceName: device,
        storeName: device,
        request: async () => ({ users: { alice: directory.alice.keys, bob: directory.bob.keys } }),
        notify(what, state) {
            tab.states.push(state);
            tab.events.emit('state');
        },
        async send(to, content) {
            const readers = new Map(tabs.map((one) => [one.device, one]));
            const event = { u: user, content: tamper(JSON.parse(JSON.stringify(content)), tab) };
            for (const one of readers.values())
                if (one.user === to) one.verification.receive([event]);
        },
        exportSecrets: async () => secrets,
        unlock: async (received) => (tab.unlocked = received),
        markVerified: async (...args) => tab.verified.push(args),
    });
    tab.call = (method, ...args) => tab.verification.call(method, args);
    tabs.push(tab);
    return tab;
}

async function reaches(tab, phase) {
    const signal = AbortSignal.timeout(60_000);
    const giveUp = () =>
        assert.fail(`${tab.device} is not ${phase}: ${JSON.stringify(tab.states.at(-1))}`);
    while (tab.states.at(-1)?.phase !== phase)
        await once(tab.events, 'state', { signal }).catch(giveUp);
    return tab.states.at(-1);
}

const allReach = (phase, ...some) => Promise.all(some.map((tab) => reaches(tab, phase)));

async function connect(requester, responder) {
    const id = await requester.call('start', { user: responder.user });
    await responder.call('accept', await reaches(responder, 'requested'));
    await allReach('ready', requester, responder);
    return id;
}

const laptopAndPhone = (directory) => [
    openTab('alice', 'laptop', alice.secrets),
    openTab('alice', 'phone', null, directory),
];

test('a new device gets the secrets by emoji, while other tabs read both queues', async () => {
    const [laptop, phone] = laptopAndPhone();
    const [otherTab] = laptopAndPhone();
    const seen = [];
    tamper = (content) => (seen.push(JSON.stringify(content)), content);
    const id = await connect(phone, laptop);
    assert.equal((await reaches(otherTab, 'canceled')).reason, 'elsewhere');
    await Promise.all([phone.call('startEmoji', id), laptop.call('startEmoji', id)]);
    const [left, right] = await allReach('emoji', phone, laptop);
    assert.equal(left.emoji.length, 7);
    assert.deepEqual(left.emoji, right.emoji);
    await phone.call('confirm', id);
    assert.ok(!seen.join().includes('m.room.encrypted'), 'the old device has not confirmed');
    await laptop.call('confirm', id);
    await allReach('done', phone, laptop);
    assert.deepEqual(phone.unlocked, alice.secrets);
    assert.ok(!seen.join().includes(alice.secrets.backup.key));
});

test('a new device gets the secrets by QR code, whichever device scans', async () => {
    const [laptop, phone] = laptopAndPhone();
    let earlier = 'https://example.com/';
    for (const [scans, shows] of [
        [phone, laptop],
        [laptop, phone],
    ]) {
        phone.unlocked = null;
        const id = await connect(phone, laptop);
        assert.equal(await scans.call('scan', id, earlier), false);
        earlier = shows.states.at(-1).qr;
        assert.equal(await scans.call('scan', id, earlier), true);
        await reaches(shows, 'scanned');
        assert.equal(phone.unlocked, null);
        await shows.call('confirm', id);
        await allReach('done', phone, laptop);
        assert.deepEqual(phone.unlocked, alice.secrets);
    }
});

test('two users verify each other, and no secrets are sent', async () => {
    const [a, b] = [openTab('alice', 'a', alice.secrets), openTab('bob', 'b', bob.secrets)];
    const types = new Set();
    tamper = (content) => (content.events?.forEach(({ type }) => types.add(type)), content);
    let id = await connect(a, b);
    await b.call('startEmoji', id);
    await allReach('emoji', a, b);
    for (const tab of [a, b]) await tab.call('confirm', id);
    await allReach('done', a, b);
    id = await connect(b, a);
    await a.call('scan', id, b.states.at(-1).qr);
    await reaches(b, 'scanned');
    await b.call('confirm', id);
    await allReach('done', a, b);
    assert.deepEqual(a.verified, Array(2).fill(['bob', bob.masterKey]));
    assert.deepEqual(b.verified, Array(2).fill(['alice', alice.masterKey]));
    assert.ok(!types.has('m.room.encrypted'));
});

test('an identity that the server has swapped is never accepted', async () => {
    const lies = { alice: fakeAlice, bob };
    const [laptop, phone] = laptopAndPhone(lies);
    const b = openTab('bob', 'b', bob.secrets, lies);
    for (const victim of [phone, b]) {
        let id = await connect(victim, laptop);
        await victim.call('startEmoji', id);
        await allReach('emoji', victim, laptop);
        for (const tab of [victim, laptop]) await tab.call('confirm', id);
        await reaches(victim, 'canceled');
        id = await connect(victim, laptop);
        await victim.call('scan', id, laptop.states.at(-1).qr);
        assert.equal((await reaches(victim, 'canceled')).reason, 'mismatch');
        assert.deepEqual([victim.unlocked, victim.verified], [null, []]);
    }
});

test('an identity with a second key is not verified', async () => {
    const { master_key: real } = alice.keys;
    const both = { ...real, keys: { ...real.keys, ...fakeAlice.keys.master_key.keys } };
    const lies = { alice: { keys: { ...alice.keys, master_key: both } }, bob };
    const b = openTab('bob', 'b', bob.secrets, lies);
    await b.call('start', { user: 'alice' });
    assert.equal(b.states.at(-1).reason, 'failed');
});

test('the secrets are not sent to a device that the server has swapped in', async () => {
    const [laptop, phone] = laptopAndPhone();
    const thief = openTab('alice', 'thief', null);
    const id = await thief.call('start', { user: 'alice' });
    await laptop.call('accept', await reaches(laptop, 'requested'));
    await allReach('ready', thief, laptop);
    await thief.call('startEmoji', id);
    await allReach('emoji', thief, laptop);
    await thief.call('confirm', id);
    await laptop.call('mismatch', id);
    assert.equal((await reaches(thief, 'canceled')).reason, 'mismatch');
    await laptop.call('confirm', id);
    assert.deepEqual([thief.unlocked, phone.unlocked], [null, null]);
});

test('declining, malformed keys and silence each end the verification on every device', async () => {
    const [laptop, phone] = laptopAndPhone();
    const tablet = openTab('alice', 'tablet', alice.secrets);
    await phone.call('start', { user: 'alice' });
    await laptop.call('decline', await reaches(laptop, 'requested'));
    assert.equal((await reaches(phone, 'canceled')).reason, 'declined');
    await reaches(tablet, 'canceled');

    tamper = (content) => ({ ...content, keys: { device: { device_id: 7 } } });
    await phone.call('start', { user: 'alice' });
    await laptop.call('accept', await reaches(laptop, 'requested'));
    for (const state of await allReach('canceled', laptop, phone))
        assert.equal(state.reason, 'failed');

    mock.timers.enable({ apis: ['setTimeout'] });
    await phone.call('start', { user: 'alice' });
    await reaches(tablet, 'requested');
    mock.timers.tick(10 * 60_000);
    assert.equal((await reaches(phone, 'canceled')).reason, 'timeout');
    await reaches(tablet, 'canceled');
});
