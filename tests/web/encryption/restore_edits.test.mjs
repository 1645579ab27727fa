/* tests/web/encryption/restore_edits.test.mjs -- a restore keeps encrypted edits, and keeps a chat
 * encrypted.
 *
 * Method: back up a real cluster, go on using it, record the revocations, and restore it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { World } from './harness.mjs';

test('edits and encryption from after the backup survive a restore', async (t) => {
    const world = await World.start();
    t.after(() => world.stop());
    const [alice, bob] = await world.people('alice', 'bob');
    const encrypted = await alice.group(bob);
    const secret = await alice.send(encrypted, 'hunter2');
    const { c } = await alice.request('chat.new', { key: 'k', title: 'Plain', users: [bob.user] });
    const plain = (key, fields) => alice.request('send', { c, key, k: 'msg', ...fields });
    const first = await plain('a', { b: { text: 'hunter2' } });
    const second = await plain('b', { b: { text: 'hunter2' } });
    await world.backUp();

    await alice.send(encrypted, 'edited', { k: 'edit', re: secret.s, target: secret.id });
    await plain('c', { k: 'edit', re: first.s, b: { text: 'plain edit' } });
    await alice.request('chat.encrypt', { c });
    await alice.send(c, 'encrypted edit', { k: 'edit', re: second.s });
    await bob.read(c);
    await world.cluster.parley('backup', 'revocations', world.backupDir);

    await world.restore();
    for (const device of [alice, bob]) await device.connect();
    assert.deepEqual(await bob.read(encrypted), ['hunter2', 'edited']);
    const events = (await bob.request('hist', { c, from: second.s + 1, limit: 10 })).ev;
    assert.deepEqual(
        events.map(({ k, u, re }) => [k, u, re]),
        [
            ['edit', alice.user, first.s],
            ['encrypt', 'operator', undefined],
            ['edit', alice.user, second.s],
        ],
    );
    assert.deepEqual(await bob.read(c, events.slice(2)), ['encrypted edit']);
    await assert.rejects(plain('d', { b: { text: 'plain' } }), { t: 'ENCRYPTED' });
    await alice.send(c, 'new');
    assert.equal((await bob.read(c)).at(-1), 'new');
});
