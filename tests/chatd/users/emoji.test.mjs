/* tests/chatd/users/emoji.test.mjs -- what admin/docs/admin-console.md promises, on real servers. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';

const SVG = Buffer.from('<svg xmlns="http://www.w3.org/2000/svg"/>');
const UNLIMITED = ['--limit-user', 0, '--limit-cpu', 0];

let cluster, boss, ann;

const gif = (size = 100) => Buffer.concat([Buffer.from('GIF89a'), randomBytes(size - 6)]);
const add = (name, image = gif(), user = boss) =>
    user.ask('emoji.add', { name, data: image.toString('base64') });
const names = async () => (await ann.ask('emoji.list')).emoji.map(({ name }) => name);

async function imageOf(name) {
    const [one] = (await ann.ask('emoji.get', { names: [name] })).emoji;
    return one && Buffer.from(one.data, 'base64');
}

before(async () => {
    cluster = await Cluster.start({ partitions: 2 });
    for (const j of [1, 2]) await cluster.startFront(j, UNLIMITED);
    [boss, ann] = [cluster.user('boss'), cluster.user('ann', { front: 2 })];
    await cluster.parley('user', 'role', 'boss', 'admin');
});

after(() => cluster?.stop());

test('another front-end pushes each change, and serves the whole image', async () => {
    const connection = await ann.connect();
    const pushes = connection.record();
    const pushed = (version) =>
        until('the push', () => pushes.findLast((push) => 'emoji' in push)?.emoji === version);
    for (const image of [gif(45000), gif(20)]) {
        for (let i = 0; i < 2; i++) await add('ship-it', image);
        const { emoji } = await ann.ask('org.get');
        assert.ok(emoji);
        await pushed(emoji);
        assert.deepEqual(await imageOf('ship-it'), image);
        for (let i = 0; i < 2; i++) await boss.ask('emoji.remove', { name: 'ship-it' });
        await pushed('');
        assert.equal(await imageOf('ship-it'), undefined);
        assert.equal((await ann.ask('org.get')).emoji, undefined);
    }
    connection.close();
});

test('bad names, other content and ordinary members are refused', async () => {
    for (const name of ['Ship', 'a b', 'a/0', ':a:', '_a', '\u00e4'])
        await assert.rejects(add(name), { t: 'FIELD' });
    await assert.rejects(add('smile'), { t: 'TAKEN' });
    await assert.rejects(add('vector', SVG), { t: 'FIELD' });
    await assert.rejects(add('mine', gif(), ann), { t: 'DENIED' });
    assert.deepEqual(await names(), []);
});

test('a script can add and remove many at once', async () => {
    const connection = await boss.connect();
    const many = Array.from({ length: 40 }, (_, i) => `many-${i + 10}`);
    const data = gif().toString('base64');
    await Promise.all(many.map((name) => connection.ask('emoji.add', { name, data })));
    assert.deepEqual(await names(), many);
    await Promise.all(many.map((name) => connection.ask('emoji.remove', { name })));
    assert.deepEqual(await names(), []);
    connection.close();
});

test('only one of several concurrent images gets a name', async () => {
    const images = [gif(40000), gif(), gif(20000)];
    const results = await Promise.allSettled(images.map((image) => add('ours', image)));
    const winners = images.filter((_, i) => results[i].reason?.t !== 'TAKEN');
    assert.deepEqual([await imageOf('ours')], winners);
});

test('an import adds the images that fit, reports the rest, and respects a removal', async () => {
    const images = {
        logo: gif(45000),
        rude: gif(),
        ours: gif(),
        huge: gif(45001),
        vector: SVG,
        'a b': gif(),
    };
    const folder = cluster.path('export');
    await mkdir(`${folder}/data/emoji`, { recursive: true });
    for (const [name, image] of Object.entries(images))
        await writeFile(`${folder}/data/emoji/${name}.png`, image);
    const lines = [...Object.keys(images), 'absent', 'logo'].map((name) =>
        JSON.stringify({ type: 'emoji', emoji: { name, image: `emoji/${name}.png` } }),
    );
    await writeFile(
        `${folder}/import.jsonl`,
        ['{"type":"version","version":1}', ...lines].join('\n'),
    );
    const run = async (...more) =>
        JSON.parse(
            await cluster.parley('import', folder, '--json', '--report', `${folder}.csv`, ...more),
        );

    const first = { read: 8, imported: 2, present: 0, skipped: 6 };
    const { emoji: version } = await ann.ask('org.get');
    assert.deepEqual((await run('--dry-run')).records.other, first);
    assert.deepEqual(await names(), ['ours']);
    const { records, remarks } = await run();
    assert.deepEqual(records.other, first);
    assert.deepEqual(remarks.map(({ first }) => first).sort(), [
        'a b',
        'absent',
        'huge',
        'logo',
        'ours',
        'vector',
    ]);
    assert.deepEqual(await imageOf('logo'), images.logo);
    assert.notEqual((await ann.ask('org.get')).emoji, version);

    await boss.ask('emoji.remove', { name: 'rude' });
    assert.deepEqual((await run()).records.other, { ...first, imported: 0, present: 2 });
    assert.deepEqual(await names(), ['logo', 'ours']);
});

test('a restore brings back the emoji of the backup', async () => {
    const image = await imageOf('logo');
    await cluster.parley('backup', cluster.path('backup'));
    for (const j of [1, 2]) await cluster.killFront(j);
    await cluster.replaceNodes(1);
    await cluster.parley('restore', cluster.path('backup'));
    await cluster.startFront(2);
    ann = cluster.user('cat', { front: 2 });
    assert.deepEqual(await imageOf('logo'), image);
    assert.ok((await ann.ask('org.get')).emoji);
});
