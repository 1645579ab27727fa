/* tests/web/sdk/consumers.test.mjs -- consumers and prefixes in both libraries, on a real cluster. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { after, before, describe, test } from 'node:test';

import { Streams } from '../../../chatd/js/node.js';
import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { DRIVERS } from './drivers.mjs';
import { faultyProxy } from './faulty_proxy.mjs';

const ALL = 1e6;
const NO_LEADER = { err: { code: 503, t: 'NOLEADER', retry: true } };
const numbers = (count) => Array.from({ length: count }, (_, at) => at + 1);

let cluster, token, admin;
let cases = 0;

async function open(t, Driver, decide) {
    const driver = new Driver(t);
    const url = decide ? await faultyProxy(t, cluster.origin(), decide) : cluster.origin();
    await driver.open('Streams', url, token);
    driver.take = async (count, fields = ['position']) =>
        (await driver.call('take', [count], { fields })).map((values) => values.join(' '));
    return driver;
}

/* run(open, name) gets a function that opens a client, and a name for its streams and consumer. */
function both(title, run) {
    for (const Driver of DRIVERS)
        test(`${Driver.name}: ${title}`, { timeout: 180000 }, (t) =>
            run((decide) => open(t, Driver, decide), `case${++cases}.`),
        );
}

const untilSaved = (name, expected) =>
    until(`position ${expected} is saved`, async () => {
        const saved = await admin.position(name, name);
        return saved === expected || notYet(saved);
    });

/* A slow machine can cost an instance its lease, and records then repeat. So repeat such an attempt,
 * but only if it did take that long. */
async function withinLease(attempt) {
    for (let tries = 1; ; tries++) {
        const began = performance.now();
        try {
            return await attempt(tries);
        } catch (error) {
            if (performance.now() - began < 3000 || tries === 10) throw error;
        }
    }
}

describe('consumers', { concurrency: 4 }, () => {
    before(async () => {
        cluster = await Cluster.start();
        await cluster.startFront(1);
        token = (await cluster.parley('namespace', 'create', 'shop', '--throttle', 'off')).trim();
        admin = new Streams(cluster.origin(), token);
    });
    after(() => {
        admin?.close();
        return cluster?.stop();
    });

    for (const kind of [{}, { shared: true }])
        both(
            `a stop commits what was handled, ${kind.shared ? 'shared' : 'alone'}`,
            async (open, name) => {
                const client = await open();
                await client.call('close');
                const endings = {
                    close: 100,
                    break: 99,
                    throw: 99,
                    'close-throw': 99,
                    'done-break': 100,
                };
                await admin.append(name, numbers(300));
                for (const [ending, saved] of Object.entries(endings))
                    await withinLease(async (tries) => {
                        const consumer = ending + tries;
                        await client.open('Streams', cluster.origin(), token);
                        const loop = client.call('loop', [
                            'follow',
                            [name],
                            { consumer, ...kind },
                            100,
                            ending,
                        ]);
                        try {
                            if (ending.includes('throw'))
                                await assert.rejects(loop, /the handler failed/);
                            else assert.deepEqual(await loop, numbers(100));
                            assert.equal(await admin.position(name, consumer), saved, ending);
                        } finally {
                            await client.call('close');
                        }
                    });
            },
        );

    both('a slow handler is committed within its page, and a reset replays', async (open, name) => {
        const client = await open();
        await admin.append(name, numbers(5));
        await client.call('follow', [name], { consumer: name });
        await client.take(4);
        await untilSaved(name, 3);
        await admin.commit(name, name, 1, { reset: true });
        await client.call('commit', [name, name, 4]);
        assert.equal(await admin.position(name, name), 1);
        assert.deepEqual(await client.take(4), ['2', '3', '4', '5']);
    });

    both('commit() in the loop of a shared consumer does not undo a reset', async (open, name) => {
        const client = await open();
        await admin.append(name, numbers(5));
        await client.call('follow', [name], { consumer: name, shared: true });
        await client.take(1);
        await admin.commit(name, name, 0, { reset: true });
        await client.call('commit', [name, name, 1]);
        assert.deepEqual(await client.take(1), ['1']);
    });

    both('a reset reaches an idle consumer', async (open, name) => {
        const client = await open();
        await admin.append(name, numbers(2));
        await client.call('follow', [name], { consumer: name, start: 2 });
        const taken = client.take(3);
        await untilSaved(name, 2);
        await admin.commit(name, name, 0, { reset: true });
        assert.deepEqual(await taken, ['2', '1', '2']);
    });

    both('a prefix resumes at any cursor, and includes new streams', async (open, name) => {
        const client = await open();
        const fields = ['stream', 'position'];
        const streams = numbers(6).map((n) => name + n);
        for (const stream of [...streams, `not-${name}`]) await admin.append(stream, numbers(200));
        const expected = streams.flatMap((stream) => numbers(200).map((n) => `${stream} ${n}`));
        let start;
        const seen = [];
        for (const count of [1, 150, ALL]) {
            await client.call('readPrefix', [name], { start });
            const rows = await client.call('take', [count], { fields: [...fields, 'cursor'] });
            seen.push(...rows);
            start = rows.at(-1)[2];
        }
        assert.equal(await client.call('append', [seen.at(-1)[0], ['x']], { expect: start }), 201);
        await client.call('readPrefix', [name], { start });
        [start] = await client.take(1, ['cursor']);
        seen.sort(([a], [b]) => a.localeCompare(b));
        assert.deepEqual(
            seen.map(([stream, n]) => `${stream} ${n}`),
            expected,
        );
        await assert.rejects(client.call('commit', [name, name, start]), { name: 'TypeError' });

        await client.call('followPrefix', [name], { start });
        const next = client.take(1, fields);
        await admin.append(`${name}new`, numbers(2));
        assert.deepEqual(await next, [`${name}new 1`]);

        await admin.retention(`${name}new`, { trim: 2 });
        await client.call('readPrefix', [name], { start });
        await assert.rejects(client.take(ALL), { t: 'TRIM' });
        await client.call('readPrefix', [name], { start, skipTrimmed: true });
        assert.deepEqual(await client.take(ALL, fields), [`${name}new 2`]);
    });

    both('a restore that lost only empty pages does not stop a follower', async (open, name) => {
        let requests = 0;
        const gone = { err: { code: 409, t: 'GONE', reason: 'restored', retry: false } };
        const client = await open((op) =>
            op === 'stream.feed' && ++requests === 2 ? gone : undefined,
        );
        await client.call('followPrefix', [name]);
        const next = client.take(1).catch((error) => error);
        await until('the position of an empty page is refused', () => requests >= 2);
        await admin.append(name, [1]);
        assert.deepEqual(await next, ['1']);
    });

    both('an instance renews its lease, and starts no record without it', async (open, name) => {
        let [renewals, fault] = [0, undefined];
        const first = await open((op) => {
            if (op === 'stream.renew') renewals++;
            return op.startsWith('stream.') ? fault : undefined;
        });
        const second = await open();
        const follow = ['follow', [name], { consumer: name, shared: true }];
        await admin.append(name, numbers(3));
        await first.call(...follow);
        assert.deepEqual(await first.take(1), ['1']);
        await until('the lease is renewed during a record', () => renewals > 0);
        fault = NO_LEADER;
        await until('the second instance has handled everything', async () => {
            await second.call('loop', [...follow, 1, 'done-break']);
            return (await admin.position(name, name)) === 3;
        });
        const next = first.take(1);
        fault = undefined;
        await admin.append(name, [4]);
        assert.deepEqual(await next, ['4']);
    });

    both('a slow instance hands streams over within its page', async (open, prefix) => {
        const slow = await open();
        for (const n of numbers(16)) await admin.append(prefix + n, numbers(60));
        await slow.call('followPrefix', [prefix], { consumer: prefix });
        const take = () => slow.take(1, ['stream', 'position']);
        const seen = new Set(await take());
        const quick = new Streams(cluster.origin(), token);
        let joined = false;
        const loop = async () => {
            for await (const record of quick.followPrefix(prefix, { consumer: prefix })) {
                seen.add(`${record.stream} ${record.position}`);
                joined = true;
            }
        };
        const slowLoop = async () => {
            for (let record; ([record] = await take()).length > 0;) {
                seen.add(record);
                if (!joined) await sleep(500);
            }
        };
        const ended = Promise.all([loop(), slowLoop()]);
        try {
            await until('the second instance gets records', () => joined);
            await until('all are handled', () => seen.size === 16 * 60 || notYet(seen.size));
        } finally {
            await Promise.all([slow.close(), quick.close(), ended]);
        }
    });

    both('a consumer of a prefix is listed, reset, left and removed', async (open, prefix) => {
        const client = await open();
        const listed = async (consumer) =>
            (await client.call('consumers')).find(({ name }) => name === consumer);
        await admin.append(`${prefix}a`, numbers(2));
        await withinLease(async (tries) => {
            const consumer = prefix + tries;
            await client.call('loop', ['followPrefix', [prefix], { consumer }, 2, 'done-break']);
            const { instances, lag } = await listed(consumer);
            assert.deepEqual({ instances, lag }, { instances: [], lag: 0 });
            await client.call('removeConsumer', [consumer]);
            assert.equal(await listed(consumer), undefined);
        });

        await client.call('resetConsumer', [prefix, 'end'], { prefix });
        await admin.append(`${prefix}a`, [3]);
        await client.call('followPrefix', [prefix], { consumer: prefix });
        assert.deepEqual(await client.take(1), ['3']);
        await client.call('resetConsumer', [prefix, 'start']);
        assert.deepEqual(await client.take(1), ['1']);
    });

    both('a deletion checks its position, and the name can be used again', async (open, name) => {
        const faults = [undefined, 'lose'];
        const client = await open((op) => (op === 'stream.delete' ? faults.shift() : undefined));
        const { cursor } = await client.call('appendWithResult', [name, ['a']]);
        await client.call('append', [name, ['b']], { expect: cursor });
        await assert.rejects(client.call('delete', [name], { expect: cursor }), { t: 'HEAD' });
        await client.call('delete', [name]);
        await client.call('append', [name, ['c']], { expect: 0 });
        await client.call('read', [name]);
        assert.deepEqual(await client.take(ALL, ['position', 'text']), ['3 c']);
    });
});
