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
const PART_BYTES = 45000;
const addPart = (name, image, offset, user = boss) =>
    user.ask('emoji.add', {
        name,
        data: image.subarray(offset, offset + PART_BYTES).toString('base64'),
        offset,
        more: offset + PART_BYTES < image.length,
    });
async function addInParts(name, image) {
    for (let at = 0; at < image.length; at += PART_BYTES) await addPart(name, image, at);
}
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
    for (const name of [
        'Ship',
        'a b',
        'a/0',
        ':a:',
        '_a',
        '\u00c4',
        'a\u0308',
        '\uff41',
        '\u0301a',
        'a\ufe0f',
        '\u2603',
    ])
        await assert.rejects(add(name), { t: 'FIELD' });
    await assert.rejects(add('smile'), { t: 'TAKEN' });
    await assert.rejects(add('vector', SVG), { t: 'FIELD' });
    await assert.rejects(add('mine', gif(), ann), { t: 'DENIED' });
    assert.deepEqual(await names(), []);
});

test('names may be in any script', async () => {
    const all = ['grüezi', 'λόγος', 'تمام', 'नमस्ते', '承知', '확인'];
    for (const name of all) await add(name);
    assert.deepEqual(await names(), all);
    assert.ok(await imageOf('承知'));
    for (const name of all) await boss.ask('emoji.remove', { name });
});

test('a large image comes in parts, which cannot mix with those of another upload', async () => {
    const image = gif(128 * 1024);
    await assert.rejects(addInParts('huge', gif(image.length + 1)), { t: 'FIELD' });
    await addPart('large', image, 0);
    await assert.rejects(addPart('large', image, 2 * PART_BYTES), { t: 'VER' });
    await addPart('other', gif(50000), 0);
    await assert.rejects(addPart('large', image, PART_BYTES), { t: 'VER' });
    assert.deepEqual(await names(), []);
    for (const part of [0, 1, 1, 2]) await addPart('large', image, part * PART_BYTES);
    assert.deepEqual(await imageOf('large'), image);
    await assert.rejects(addPart('large', image, PART_BYTES), { t: 'VER' }); // The parts are gone.
    await boss.ask('emoji.remove', { name: 'large' });
    assert.equal(await imageOf('large'), undefined);
});

test('a response has the images that fit, and names the others', async () => {
    const all = ['l1', 'l2', 'l3', 'l4', 'l5', 's1', 's2', 's3'];
    for (const name of all) await addInParts(name, gif(name < 's' ? 128 * 1024 : 45000));
    const connection = await ann.connect();
    const { emoji, omitted } = await connection.ask('emoji.get', { names: all });
    assert.deepEqual(
        emoji.map(({ name }) => name),
        ['l1', 'l2', 's1', 's2'],
    );
    assert.deepEqual(omitted, ['l3', 'l4', 'l5', 's3']);
    connection.close();
    for (const name of all) await boss.ask('emoji.remove', { name });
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
        logo: gif(128 * 1024),
        ShipIt2: gif(),
        'GRU\u0308EZI': gif(),
        rude: gif(),
        ours: gif(),
        huge: gif(128 * 1024 + 1),
        vector: SVG,
        'a b': gif(),
        '': gif(),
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

    const first = { read: 11, imported: 4, present: 0, skipped: 7 };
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
    assert.deepEqual((await run()).records.other, { ...first, imported: 0, present: 4 });
    assert.deepEqual(await names(), ['grüezi', 'logo', 'ours', 'shipit2']);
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
