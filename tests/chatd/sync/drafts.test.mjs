/* tests/chatd/sync/drafts.test.mjs -- `drafts` and `draft.set`, on real servers. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';

const UNLIMITED = ['--limit-user', 0, '--limit-cpu', 0];

let cluster;

const set = (user, fields) => user.ask('draft.set', { key: randomUUID(), ...fields });
const texts = async (user) => (await user.ask('drafts')).drafts.map(({ text }) => text).sort();
const group = async (user, users = []) =>
    (await user.ask('chat.new', { key: randomUUID(), title: 'team', users })).c;

before(async () => {
    cluster = await Cluster.start({ partitions: 2 });
    await cluster.parley('org', 'encrypt', 'allowed');
    for (const j of [1, 2]) await cluster.startFront(j, UNLIMITED);
});

after(() => cluster?.stop());

test('a change needs the current version, and only its user hears of it', async () => {
    const [ann, ben] = [cluster.user('ann'), cluster.user('ben')];
    const c = await group(ann, ['ben']);
    const device = await cluster.user('ann', { front: 2 }).connect();
    const pushes = device.record();
    const { ver } = await set(ann, { c, text: 'say "hi"\n', files: true });
    await until('the push', () => pushes.some(({ me }) => me?.changed === 'drafts'));
    const list = await device.ask('drafts');
    assert.deepEqual(list.drafts, [
        { c, ver, ts: list.drafts[0].ts, files: true, text: 'say "hi"\n' },
    ]);
    assert.ok(list.ver >= ver);
    assert.deepEqual(await texts(ben), []);

    await set(ann, { c, th: 2, text: 'reply' });
    await assert.rejects(set(ann, { c, text: 'new' }), { t: 'VER' });
    const results = await Promise.allSettled(
        ['a', 'b', 'c'].map((text) => set(ann, { c, ver, text })),
    );
    assert.deepEqual(results.map(({ reason }) => reason?.t).sort(), ['VER', 'VER', undefined]);
    await assert.rejects(set(ann, { c, ver }), { t: 'VER' });
    await set(ann, { c, ver: results.find(({ value }) => value).value.ver });
    assert.deepEqual(await texts(ann), ['reply']);
    device.close();
});

test('a repeated request does not bring back a deleted draft', async () => {
    const cat = cluster.user('cat');
    const request = { c: await group(cat), key: 'k', text: 'hello' };
    const { ver } = await set(cat, request);
    await set(cat, { c: request.c, ver });
    assert.deepEqual(await set(cat, request), { ver });
    assert.deepEqual(await texts(cat), []);
});

test('a draft can only be deleted once its chat is left, deleted or encrypted', async () => {
    const [dan, eve] = [cluster.user('dan'), cluster.user('eve')];
    const identity = {
        master_key: { keys: { 'ed25519:M': 'M' } },
        self_signing_key: {},
        user_signing_key: {},
    };
    await dan.ask('keys.upload', { device: 'A', counter: 1, device_keys: {} });
    await dan.ask('keys.identity', {
        if_ver: 0,
        device: 'A',
        secrets: { recovery: 'x' },
        identity,
        dehydrated: { device_id: 'B', device_keys: {}, device_data: {} },
    });
    for (const [c, op, t] of [
        [await group(eve, ['dan']), 'chat.leave', 'NOCHAT'],
        [await group(dan), 'chat.delete', 'NOCHAT'],
        [await group(dan), 'chat.encrypt', 'ENCRYPTED'],
    ]) {
        const { ver } = await set(dan, { c, text: 'before' });
        await dan.ask(op, { c });
        await assert.rejects(set(dan, { c, ver, text: 'after' }), { t });
        assert.deepEqual(await texts(dan), ['before']);
        await set(dan, { c, ver });
    }
    await assert.rejects(set(dan, { c: 'd/dan/nobody', text: 'x' }), { t: 'NOCHAT' });
    assert.deepEqual(await texts(dan), []);
});

test('sizes are limited, counting escapes, and deleting frees space', async () => {
    const fay = cluster.user('fay');
    const c = await group(fay);
    await assert.rejects(set(fay, { c, text: '\n'.repeat(8000) }), { t: 'FIELD' });
    const text = '\n'.repeat(7999);
    const stored = await Promise.all(
        [0, 1, 2, 3, 4, 5, 6, 7].map((th) => set(fay, { c, th, text })),
    );
    await assert.rejects(set(fay, { c, th: 8, text }), { t: 'QUOTA' });
    await set(fay, { c, ver: stored[0].ver });
    await set(fay, { c, th: 8, text });
    assert.deepEqual(await texts(fay), Array(8).fill(text));
});
