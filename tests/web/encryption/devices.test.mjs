/* tests/web/encryption/devices.test.mjs -- a user's history survives whatever happens to their devices.
 *
 * Method: real engines against a real cluster. Alice only writes, and each test has its own reader. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { User } from '../../lib/client.mjs';
import { shiftedClock } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { connectionLost, lying, World } from './harness.mjs';

let world, alice;

before(async () => {
    world = await World.start();
    [alice] = await world.people('alice');
});
after(() => world.stop());

async function readerWithMessage() {
    const [bob] = await world.people('bob');
    const c = await alice.group(bob);
    await alice.send(c, 'first');
    return { bob, c };
}

const stateOf = async ({ engine }) => {
    const { state, reason } = await engine.status();
    return reason ? `${state} ${reason}` : state;
};

test('of two first logins one creates the identity, and a lost answer loses nothing', async () => {
    const user = world.newUser('twin');
    const twins = [world.device(user), world.device(user)];
    const waiting = [];
    for (const twin of twins) {
        twin.intercept = async (op, fields, forward) => {
            if (op !== 'keys.identity') return forward();
            await new Promise((go) => waiting.push(go) === 2 && waiting.forEach((one) => one()));
            await forward();
            throw connectionLost();
        };
    }
    await Promise.allSettled(twins.map((twin) => twin.start()));
    for (const twin of twins) {
        twin.intercept = undefined;
        await twin.start();
    }
    assert.deepEqual((await Promise.all(twins.map(stateOf))).sort(), ['locked', 'ready']);
});

test('an identity that was never used does not lock its user out', async () => {
    const [bob] = await world.people('bob');
    await bob.engine.logOut();
    assert.equal(await stateOf(await world.device(bob.user).start()), 'ready');
});

test('nobody can start writing to an identity that nothing can unlock', async () => {
    const [bob] = await world.people('bob');
    const locked = await world.device(bob.user).start();
    await bob.engine.logOut();
    await assert.rejects(alice.direct(bob), { t: 'NOKEYS' });
    await assert.rejects(alice.add(await alice.group(), bob), { t: 'NOKEYS' });

    const laptop = await world.device(bob.user).start();
    const recoveryKey = await laptop.engine.createRecoveryKey();
    await laptop.engine.logOut();
    const c = await alice.direct(bob);
    await alice.send(c, 'welcome');
    await locked.engine.unlock({ recoveryKey });
    assert.deepEqual(await locked.read(c), ['welcome']);
});

test("after an administrator's reset link, only an unlocked device can destroy the keys", async () => {
    const { cluster } = world;
    const password = 'correct horse';
    const join = { code: await cluster.invite(), name: 'Vic', login: 'vic', password };
    const { id } = await cluster.visitor().signIn('join', join);
    const laptop = await world.device(id).start();
    const recoveryKey = await laptop.engine.createRecoveryKey();
    const c = await alice.direct(laptop);
    await alice.send(c, 'first');
    await cluster.parley('user', 'role', 'boss', 'admin');
    const boss = new User(cluster.origin(), { token: await world.token('boss') });
    await boss.ask('user.reset', { user: id });

    const { fields } = laptop.requests.findLast(({ op }) => op === 'keys.secret');
    const deletion = { ...fields, secret: undefined, proof: undefined, old: password };
    await assert.rejects(laptop.request('keys.secret', deletion), { t: 'QUOTA' });
    const locked = await world.device(id).start();
    await assert.rejects(locked.engine.resetIdentity({ password }), { t: 'QUOTA' });
    locked.intercept = (op, sent, forward) =>
        op === 'keys.identity' ? locked.request(op, { ...sent, proof: fields.proof }) : forward();
    await assert.rejects(locked.engine.resetIdentity({ password }), { t: 'QUOTA' });
    delete locked.intercept;

    await locked.engine.unlock({ recoveryKey });
    await locked.engine.resetIdentity({ keepHistory: true, password });
    assert.deepEqual(await locked.read(c), ['first']);

    // An operator's link ends the wait, for a user who has really lost everything.
    await cluster.parley('user', 'reset', id, '--url', cluster.origin());
    await (await world.device(id).start()).engine.resetIdentity({ password });
});

test('only an unlocked device changes the recovery key, and the others are told', async () => {
    const [bob] = await world.people('bob');
    const phone = await bob.another();
    const { fields } = bob.requests.find(({ op }) => op === 'keys.secret');
    const { dehydrated } = bob.requests.find(({ op }) => op === 'keys.identity').fields;
    world.tokens.set(bob.user, await world.cluster.parley('token', bob.user, '--ttl', '3600'));
    const locked = await world.device(bob.user).start();
    for (const proof of [undefined, fields.proof, '?']) {
        for (const secret of ['v1.AAAA', undefined]) {
            const request = locked.request('keys.secret', { ...fields, secret, proof });
            await assert.rejects(request, { t: proof ? 'VER' : 'DENIED' });
        }
    }
    const signed = dehydrated.device_keys;
    for (const keys of [{}, signed, { ...signed, device_id: 'NEW' }]) {
        const upload = { device: 'NEW', device_keys: keys, device_data: {} };
        await assert.rejects(locked.request('keys.upload', upload), { t: 'DENIED' });
    }
    await locked.engine.unlock({ recoveryKey: bob.recoveryKey });

    const alerts = async (device) => {
        await device.engine.sync();
        return device.notes.filter(({ what }) => what === 'recovery').length;
    };
    phone.intercept = (op, _, forward) =>
        forward().then((answer) =>
            op === 'keys.secret' ? Promise.reject(connectionLost()) : answer,
        );
    await assert.rejects(phone.engine.createRecoveryKey(), { reason: 'offline' });
    delete phone.intercept;
    assert.deepEqual([await alerts(bob), await alerts(phone)], [1, 0]);
    await assert.rejects(bob.request('keys.secret', fields), { t: 'VER' }); // A late repeat.
    await bob.request('keys.secret', { ...fields, proof: undefined }); // As version 0.3 does.
    const audit = await world.cluster.parley(
        'audit',
        '--user',
        bob.user,
        '--action',
        'keys.secret',
    );
    assert.equal(audit.match(/changed the recovery key/g).length, 3);
});

test('a member stays proven after the member who added them has left', async () => {
    const [bob, carol, dave] = await world.people('bob', 'carol', 'dave');
    const c = await alice.group(bob);
    await bob.send(c, 'first');
    await alice.add(c, carol);
    await alice.request('chat.role', { c, users: [carol.user], role: 'admin' });
    await carol.add(c, dave);
    await carol.request('chat.leave', { c });
    const lies = [
        (member) => delete member.chain,
        (member) => (member.chain[0].proof = member.proof),
        (member) => (member.proof = member.chain[0].proof),
    ];
    for (const lie of lies) {
        const change = ({ members }) => lie(members.find(({ u }) => u === dave.user));
        const sending = lying(bob, 'chat.members', change, () => bob.send(c, 'no'));
        await assert.rejects(sending, { reason: 'unaccepted' });
    }
    await bob.send(c, 'hello');
    assert.deepEqual(await dave.read(c), ['<before-join>', 'hello']);
});

test('the dehydrated device is replaced when it is old, and any device finishes that', async () => {
    const { bob, c } = await readerWithMessage();
    const dehydratedIds = async () =>
        (await bob.request('keys.mine', {})).dehydrated.map(({ device }) => device);
    const [old] = await dehydratedIds();
    const phone = await bob.another();
    phone.intercept = async (op, fields, forward) => {
        const answer = await forward();
        if (op === 'keys.mine') answer.now += 91 * 86400_000;
        if (op === 'keys.upload' && fields.device_data) throw connectionLost();
        return answer;
    };
    await assert.rejects(phone.engine.sync(), { reason: 'offline' });
    assert.equal((await dehydratedIds()).length, 2);
    await alice.send(c, 'second');

    // Bob's first device has never read its queue, so only the retired device has the first key.
    const tablet = await bob.another();
    await tablet.engine.sync();
    const [current, ...others] = await dehydratedIds();
    assert.deepEqual([current === old, others], [false, []]);
    assert.deepEqual(await (await bob.another()).read(c), ['first', 'second']);

    const full = ({ dehydrated }) => (dehydrated[0].records = 5000);
    await lying(tablet, 'keys.mine', full, () => tablet.engine.sync());
    assert.ok(!(await dehydratedIds()).includes(current));
});

test('a rolled-back device continues as a new one, with its secrets and room keys', async () => {
    const { bob, c } = await readerWithMessage();
    await bob.send(c, 'one');
    const [id, rollBack] = [await bob.id(), await bob.snapshot()];
    const [second, third] = [await bob.group(alice), await bob.group(alice)];
    await bob.send(second, 'two');
    await rollBack();
    bob.requests.length = 0;
    await bob.start();
    assert.ok(!bob.requests.some(({ fields }) => fields.device === id && fields.counter));
    assert.notEqual(await bob.id(), id);
    assert.ok(bob.notes.some(({ replaced }) => replaced));
    await bob.send(third, 'three');
    assert.deepEqual([await alice.read(second), await alice.read(third)], [['two'], ['three']]);
    assert.equal((await bob.stores()).length, 2, 'the old store is deleted');
    const own = (await bob.events(c)).slice(1);
    bob.disconnect();
    assert.deepEqual(await bob.read(c, own), ['one']);
});

test('of two running copies of a profile, the second to send becomes a new device', async () => {
    const [bob] = await world.people('bob');
    const chats = [await bob.group(alice), await bob.group(alice), await bob.group(alice)];
    await bob.send(chats[0], 'original');
    const copy = world.device(bob.user);
    await (
        await bob.snapshot()
    )(copy);
    await copy.start();
    await bob.send(chats[1], 'original');
    await copy.send(chats[2], 'copy');
    assert.notEqual(await copy.id(), await bob.id());
    assert.deepEqual(await alice.read(chats[2]), ['copy']);
});

test('a device whose library store was lost is replaced', async () => {
    const { bob, c } = await readerWithMessage();
    await bob.close();
    for (const { name } of await bob.stores()) indexedDB.deleteDatabase(name);
    await bob.start();
    await bob.send(c, 'second');
    assert.deepEqual(await bob.read(c), ['first', 'second']);
});

test('a removed device gets no more keys, and erases its own', async () => {
    const { bob, c } = await readerWithMessage();
    const phone = await bob.another();
    phone.dev = bob.dev; // With a shared login, removing the device does not end it.
    bob.disconnect();
    await phone.connect();
    await alice.send(c, 'second');
    assert.deepEqual(await phone.read(c), ['first', 'second']);
    await bob.connect();
    const devices = await bob.engine.devices();
    assert.deepEqual(
        devices.map(({ verified }) => verified),
        [true, true],
    );
    await bob.engine.removeDevice(devices.find(({ current }) => !current).device);
    await alice.send(c, 'third');
    const events = await bob.events(c);
    phone.disconnect();
    assert.deepEqual(await phone.read(c, events), ['first', 'second', '<offline>']);

    bob.disconnect();
    await phone.connect();
    assert.equal(await stateOf(phone), 'locked removed');
    await phone.engine.unlock({ recoveryKey: phone.recoveryKey });
    phone.disconnect();
    assert.deepEqual(await phone.read(c, events.slice(0, 1)), ['<offline>']);
    await phone.connect();
    assert.deepEqual(await phone.read(c), ['first', 'second', 'third']); // With no false warning.
});

test('the only copy of the secrets survives a removal', async () => {
    const { bob, c } = await readerWithMessage();
    await bob.request('keys.remove', { device: await bob.id() });
    await bob.send(c, 'second');
    assert.deepEqual(await bob.read(c), ['first', 'second']);
});

test('a reset with history keeps it, and locks the other devices', async () => {
    const { bob, c } = await readerWithMessage();
    await bob.send(c, 'old');
    await bob.engine.sync();
    await alice.read(c);
    const phone = await bob.another();
    await phone.read(c);
    const recoveryKey = await phone.engine.resetIdentity({ keepHistory: true });
    await alice.send(c, 'to new');
    await phone.send(c, 'new');
    assert.deepEqual(await alice.read(c), [
        'first',
        'old <earlier-identity>',
        'to new',
        'new <identity-changed>',
    ]);
    assert.ok(alice.notes.some(({ what, user }) => what === 'identity' && user === bob.user));
    await alice.engine.acceptIdentity(bob.user);
    assert.equal((await alice.read(c))[3], 'new');

    await phone.engine.logOut();
    const laptop = await world.device(bob.user).start();
    await assert.rejects(laptop.engine.unlock({ recoveryKey: bob.recoveryKey }), {
        reason: 'wrong-key',
    });
    await laptop.engine.unlock({ recoveryKey });
    const all = ['first', 'old <earlier-identity>', 'to new', 'new'];
    assert.deepEqual(await laptop.read(c), all);
    await bob.connect();
    assert.equal(await stateOf(bob), 'locked identity-replaced');
    await bob.engine.unlock({ recoveryKey });
    assert.deepEqual(await bob.read(c), all);
});

test('a reset without history names the reason, and is a barrier for those who had verified', async () => {
    const { bob, c } = await readerWithMessage();
    await alice.markVerified(bob);
    assert.equal((await alice.engine.identity(bob.user)).verified, true);
    const phone = await world.device(bob.user).start();
    await assert.rejects(phone.engine.resetIdentity({ keepHistory: true }), { reason: 'locked' });
    await phone.engine.resetIdentity();
    const barrier = { reason: 'identity-changed', users: [bob.user] };
    await assert.rejects(alice.send(c, 'x'), barrier);
    await assert.rejects(alice.engine.signAdd(c, [bob.user]), barrier);
    await alice.engine.acceptIdentity(bob.user);
    await alice.send(c, 'second');
    assert.deepEqual(await phone.read(c), ['<earlier-identity>', 'second']);

    // Bob's verifications end with his identity, which must not stop him from writing.
    await phone.markVerified(alice);
    await phone.engine.resetIdentity({ keepHistory: true });
    await phone.send(c, 'third');
    assert.equal((await phone.engine.identity(alice.user)).verified, false);
});

test('an eleventh device can remove another and then unlock', async () => {
    const { bob, c } = await readerWithMessage();
    const recoveryKey = await bob.engine.createRecoveryKey();
    let last;
    for (let i = 0; i < 10; i++) last = await world.device(bob.user).start();
    assert.equal(await stateOf(last), 'locked too-many-devices');
    await assert.rejects(last.engine.unlock({ recoveryKey }), { reason: 'too-many-devices' });
    await last.engine.removeDevice(
        (await last.engine.devices()).find(({ verified }) => !verified).device,
    );
    await last.engine.unlock({ recoveryKey });
    assert.deepEqual(await last.read(c), ['first']);
});

test('a refused reset changes nothing', async () => {
    const { bob, c } = await readerWithMessage();
    bob.intercept = (op, fields, forward) =>
        op === 'keys.identity'
            ? Promise.reject({ code: 403, t: 'DENIED', msg: 'wrong password' })
            : forward();
    await assert.rejects(bob.engine.resetIdentity(), { reason: 'refused', t: 'DENIED' });
    await bob.send(c, 'second');
    assert.deepEqual(await alice.read(c), ['first', 'second']);
});

test('a reset that is interrupted at any request keeps the history', async () => {
    const { bob, c } = await readerWithMessage();
    for (let requests = 0, done = false; !done; requests++) {
        let left = requests;
        bob.intercept = async (op, fields, forward) => {
            const answer = left >= 0 && (await forward());
            if (left-- <= 0) throw connectionLost();
            return answer;
        };
        await bob.engine
            .resetIdentity({ keepHistory: true })
            .catch(({ reason }) => assert.equal(reason, 'offline'));
        done = left >= 0;
        bob.intercept = undefined;
        await bob.start();
        assert.equal(await stateOf(bob), 'ready');
        assert.equal((await bob.request('keys.restore', { c })).keys.length, 1);
    }
    await alice.send(c, 'second');
    assert.deepEqual(await (await bob.another()).read(c), ['first', 'second']);
});

/* Tokens from the same second as the deactivation are revoked too. */
async function reactivate(device) {
    const second = Math.floor(Date.now() / 1000);
    await world.cluster.parley('user', 'activate', device.user);
    await until('the next second', () => Math.floor(Date.now() / 1000) > second);
    world.tokens.delete(device.user);
    await device.connect();
}

test('a deactivated member gets no key, and does not stop the others', async () => {
    const { bob, c } = await readerWithMessage();
    await bob.send(c, 'bye');
    await world.cluster.parley('user', 'deactivate', bob.user);
    await alice.engine.rosterChanged(c);
    await alice.send(c, 'second');
    assert.deepEqual(await (await alice.another()).read(c), ['first', 'bye', 'second']);

    await reactivate(bob);
    await alice.send(c, 'third');
    assert.deepEqual(await bob.read(c), ['first', 'bye', '<deactivated>', 'third']);
});

test('a member who is deactivated during a claim gets keys as soon as they are back', async () => {
    const [sender, bob] = await world.people('alice', 'bob');
    const c = await sender.group(bob);
    sender.intercept = async (op, fields, forward) => {
        if (op === 'keys.claim') await world.cluster.parley('user', 'deactivate', bob.user);
        return forward();
    };
    await sender.send(c, 'first');
    delete sender.intercept;

    await reactivate(bob);
    await sender.send(c, 'second');
    assert.deepEqual(await bob.read(c), ['<deactivated>', 'second']);
});

/* The rate limit would make this take minutes. So it uses a third front-end, whose clock starts in
 * the past, and jumps forward whenever the limit is reached. */
async function fillQueue(sender, { user }) {
    const { cluster } = world;
    let minutes = -60;
    const connect = async () => {
        const env = shiftedClock(`${(minutes += 5)}m`);
        await cluster.startFront(3, ['--limit-cpu', 0, '--limit-user', 0], { env });
        return cluster.user(sender.user, { front: 3 }).connect({ dev: sender.dev });
    };
    let connection = await connect();
    let counter = 1000;
    const fields = { device: await sender.id(), type: 'filler' };
    // The smaller records use up the rest.
    for (const bytes of [48_000, 1000]) {
        const messages = { [user]: { nobody: { text: 'x'.repeat(bytes) } } };
        for (let full = []; !full.length; counter++) {
            const request = { ...fields, counter, key: `${counter}`, messages };
            try {
                ({ full } = await connection.ask('keys.send', request));
            } catch (error) {
                if (error.t !== 'RATE') throw error;
                await cluster.stopFront(3);
                connection = await connect();
            }
        }
    }
    await cluster.stopFront(3);
}

test('a member whose key queue is full is skipped until they return', async () => {
    const [alice, bob, carol] = await world.people('alice', 'bob', 'carol');
    const c = await alice.group(bob, carol);
    await alice.send(c, 'before');
    await fillQueue(await alice.another(), bob);
    await alice.send(c, 'skipped');
    await carol.send(c, 'from another sender');
    await bob.engine.replaceDehydratedDevice();
    await alice.send(c, 'after');
    const all = ['before', 'skipped', 'from another sender', 'after'];
    assert.deepEqual(await carol.read(c), all);
    assert.deepEqual(await (await bob.another()).read(c), all.with(1, '<missing-key>'));
});
