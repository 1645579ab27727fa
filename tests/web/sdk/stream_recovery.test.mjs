/* tests/web/sdk/stream_recovery.test.mjs -- the Streams class of both libraries through a restart, a
 * token rotation and a restore. With USE_PREVIOUS_RELEASE=1, the libraries are those of 0.5. */
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { PREVIOUS_RELEASE_MISSING } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { DRIVERS } from './drivers.mjs';
import { faultyProxy } from './faulty_proxy.mjs';

const skip = process.env.USE_PREVIOUS_RELEASE && PREVIOUS_RELEASE_MISSING;
const OPTIONS = { timeout: 180000, skip };

let cluster, token;

before(async () => {
    if (skip) return;
    cluster = await Cluster.start({ partitions: 1 });
    await cluster.startFront(1);
    token = (await cluster.parley('namespace', 'create', 'shop')).trim();
});
after(() => cluster?.stop());

const append = (stream, ...records) =>
    new User(cluster.origin(), { token }).ask('stream.append', { stream, records });

async function open(t, Driver, url = cluster.origin(), credential = token) {
    const driver = new Driver(t);
    await driver.open('Streams', url, credential);
    driver.take = async (count, field = 'text') =>
        (await driver.call('take', [count], { fields: [field] })).flat();
    driver.first = (...call) => driver.call(...call).then(() => driver.take(1));
    return driver;
}

/* Both libraries follow a stream, and retry `count` times between begin() and end(). */
async function followThrough(t, { credential, count, begin, end }) {
    const stream = t.name.replace(/\W+/g, '-');
    const followers = DRIVERS.map((Driver) => ({ Driver, attempts: 0 }));
    await append(stream, 'before');
    for (const one of followers) {
        const url = await faultyProxy(t, cluster.origin(), (op) => {
            if (op === 'hello' || op === 'stream.follow') one.attempts++;
        });
        one.client = await open(t, one.Driver, url, credential);
        await one.client.first('follow', [stream]);
    }
    await begin();
    for (const one of followers) {
        one.attempts = 0;
        one.next = one.client.take(1).catch((error) => (one.error = error.message));
    }
    await until('both retry', () => followers.every((one) => one.error || one.attempts > count));
    await end();
    await append(stream, 'after');
    assert.deepEqual(await Promise.all(followers.map((one) => one.next)), [['after'], ['after']]);
}

test('a follower survives a front-end that starts before the nodes', OPTIONS, (t) =>
    followThrough(t, {
        count: 1,
        async begin() {
            await cluster.endAll('SIGKILL');
            cluster.spawn('chatd-1');
            await cluster.ready(1, '/healthz');
        },
        async end() {
            await cluster.startNode(1);
            await cluster.ready(1);
            await until('there is a leader', () => append('probe', 'x').catch(() => false));
        },
    }),
);

test('a token function may get the new token late', OPTIONS, async (t) => {
    const tokenFile = await cluster.file('token', token);
    await followThrough(t, {
        credential: { tokenFile },
        count: 2,
        begin: async () => (token = (await cluster.parley('namespace', 'rotate', 'shop')).trim()),
        end: async () => renameSync(await cluster.file('new-token', token), tokenFile),
    });
});

const lost = (call) =>
    assert.rejects(call, ({ t, err }) => {
        assert.deepEqual([t, err?.common], ['GONE', 1]);
        return true;
    });

/* The stream holds "kept" and "lost" before each `yield`, and "kept" and "new" after it. */
const RESTORES = {
    async *'a plain number cannot skip records'(client, stream) {
        await client.first('read', [stream], { start: 2 });
        yield;
        await client.call('append', [stream, ['newer']]);
        await lost(client.first('follow', [stream], { start: 3 }));
        await lost(client.first('read', [stream], { start: 3 }));
        await lost(client.call('retention', [stream], { trim: 3 }));
    },
    async *'expect is refused until the stream is read again'(client, stream) {
        await client.first('read', [stream], { start: 2 });
        yield;
        await lost(client.call('append', [stream, ['x']], { expect: 2 }));
        await client.call('read', [stream]);
        assert.deepEqual(await client.take(3), ['kept', 'new']);
        assert.equal(await client.call('append', [stream, ['x']], { expect: 2 }), 3);
    },
    async *'a stale commit is refused'(client, stream) {
        await client.first('follow', [stream], { consumer: 'mailer', start: 2 });
        yield;
        for (const consumer of ['mailer', 'other']) {
            await lost(client.call('commit', [stream, consumer, 2]));
        }
        await lost(client.take(1));
        assert.deepEqual(await client.first('follow', [stream], { consumer: 'mailer' }), ['kept']);
    },
    async *'a waiting consumer does not take the restore for a reset'(client, stream) {
        await client.call('follow', [stream], { consumer: 'idle' });
        const taken = client.take(3);
        taken.catch(() => {});
        const admin = new User(cluster.origin(), { token });
        await until(
            'both records are committed',
            async () => (await admin.ask('stream.info', { stream })).consumers[0]?.seq === 2,
        );
        yield;
        await lost(taken);
    },
    async *'a stored cursor is checked by another instance'(client, stream) {
        await client.call('read', [stream]);
        const [kept, gone] = await client.take(2, 'cursor');
        await client.call('close');
        yield;
        await client.open('Streams', cluster.origin(), token);
        await lost(client.first('read', [stream], { start: gone }));
        await lost(client.call('append', [stream, ['x']], { expect: gone }));
        await lost(client.call('commit', [stream, 'mailer', gone]));
        assert.deepEqual(await client.first('follow', [stream], { start: kept }), ['new']);
    },
    async *'a follower that saw no lost record continues'(client, stream) {
        await client.first('follow', [`${stream}-quiet`]);
        yield;
        await append(`${stream}-quiet`, 'new');
        assert.deepEqual(await client.take(1), ['new']);
    },
};

test('positions across a restore', OPTIONS, async (t) => {
    const cases = DRIVERS.flatMap((Driver) =>
        Object.keys(RESTORES).map((title, at) => ({ Driver, title, stream: Driver.name + at })),
    );
    for (const { stream } of cases)
        for (const name of [stream, `${stream}-quiet`]) await append(name, 'kept');
    await cluster.parley('backup', cluster.path('backup'));
    for (const one of cases) {
        await append(one.stream, 'lost');
        one.steps = RESTORES[one.title](await open(t, one.Driver), one.stream);
        await one.steps.next();
    }
    await cluster.end('chatd-1', 'SIGTERM'); // Waiting requests then get an empty page.
    await cluster.replaceNodes(1);
    await cluster.parley('restore', cluster.path('backup'));
    await cluster.startFront(1);
    for (const { Driver, title, stream, steps } of cases) {
        await append(stream, 'new');
        await t.test(`${Driver.name}: ${title}`, () => steps.next());
    }
});
