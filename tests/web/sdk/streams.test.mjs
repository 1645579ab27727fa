/* tests/web/sdk/streams.test.mjs -- the Streams class of both libraries, on a real cluster.
 * failures.test.mjs has their errors and retries. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Parley, Streams } from '../../../chatd/js/node.js';
import { Cluster } from '../../lib/cluster.mjs';
import { run as execute } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { below, pick, reseed } from '../lib/seeded.mjs';
import { bytes, DRIVERS } from './drivers.mjs';
import { faultyProxy } from './faulty_proxy.mjs';

const LIMIT = { timeout: 120000 };
const ALL = 1e6;
const numbers = (count, first = 1) => Array.from({ length: count }, (_, at) => first + at);
const positions = (records) => records.map(([position]) => position);

let cluster, token;

before(async () => {
    cluster = await Cluster.start({ partitions: 1 });
    await cluster.startFront(1);
    token = (await cluster.parley('namespace', 'create', 'shop', '--throttle', 'off')).trim();
});
after(() => cluster?.stop());

async function open(t, Driver, url = cluster.origin()) {
    const driver = new Driver(t);
    await driver.open('Streams', url, token);
    driver.take = (count) => driver.call('take', [count]);
    driver.all = (...call) => driver.call(...call).then(() => driver.take(ALL));
    return driver;
}

function both(title, run) {
    for (const Driver of DRIVERS)
        test(`${Driver.name}: ${title}`, LIMIT, async (t) =>
            run(await open(t, Driver), t.name.replace(/\W+/g, '-'), t),
        );
}

both('bytes, text and JSON are read back unchanged', async (client, stream) => {
    const [binary, largest] = [bytes(numbers(256, 0)), bytes(Buffer.alloc(32768, 255))];
    assert.deepEqual(await client.all('read', [stream]), []);
    const records = [binary, '\ufeffя\n', { a: ['é'] }, '', largest];
    assert.equal(await client.call('append', [stream, records]), 5);
    const stored = [binary, bytes('\ufeffя\n'), bytes('{"a":["é"]}'), bytes(''), largest];
    assert.deepEqual(
        await client.all('read', [stream]),
        stored.map((data, at) => [at + 1, data]),
    );
    assert.deepEqual(positions(await client.all('read', [stream], { start: 2, end: 3 })), [2, 3]);
    assert.deepEqual(await client.all('read', [stream], { end: 0 }), []);
    await assert.rejects(client.call('append', [stream, 'text']), { name: 'TypeError' });
});

both('keys and expected positions', async (client, stream) => {
    const append = (text, options) => client.call('append', [stream, [text]], options);
    assert.equal(await append('a', { expect: 0 }), 1);
    await assert.rejects(append('b', { expect: 0 }), { t: 'HEAD', message: /try again$/ });
    assert.equal(await append('b', { expect: 1 }), 2);
    assert.equal(await append('c', { key: 'k' }), 3);
    assert.equal(await append('c'), 4);
    assert.equal(await append('c', { key: 'k' }), 3);
    await assert.rejects(append('d', { key: 'k' }), { t: 'REUSED' });
    await assert.rejects(append('d', { key: '' }), { t: 'FIELD' });
    for (const expected of [false, true]) {
        const result = await client.call('appendWithResult', [stream, ['e']], { key: 'other' });
        assert.deepEqual([result.position, result.duplicate], [5, expected]);
    }
});

both('a misspelled option is an error', async (client, stream) => {
    const error = { name: 'TypeError', message: /["']expected["']/ };
    const calls = {
        append: [stream, ['a']],
        read: [stream],
        follow: [stream],
        commit: [stream, 'c', 0],
        position: [stream, 'c'],
        info: [stream],
        list: [],
        readPrefix: [stream],
        followPrefix: [stream],
        delete: [stream],
        consumers: [],
        resetConsumer: ['c', 'end'],
        removeConsumer: ['c'],
        Streams: [cluster.origin(), token],
    };
    for (const [method, args] of Object.entries(calls))
        await assert.rejects(client.all(method, args, { expected: 0 }), error, method);
    assert.deepEqual(await client.all('read', [stream]), []);
});

both('a stalled follower fetches nothing and misses nothing', async (client, stream, t) => {
    let polls = 0;
    const url = await faultyProxy(t, cluster.origin(), (op) =>
        op === 'stream.consume' && ++polls === 3 ? 'lose' : undefined,
    );
    const follower = await open(t, client.constructor, url);
    await follower.call('follow', [stream], { consumer: 'billing' });
    const first = follower.take(1);
    await until('the follower waits', () => polls > 0);
    await client.call('append', [stream, ['first']]);
    assert.deepEqual(await first, [[1, bytes('first')]]);
    const stalledAt = polls;
    for (let page = 0; page < 3; page++) await client.call('append', [stream, numbers(1000)]);
    assert.equal(polls, stalledAt);
    assert.equal(await client.call('position', [stream, 'billing']), 0);
    assert.deepEqual(positions(await follower.take(3000)), numbers(3000, 2));
    assert.deepEqual(positions(await client.all('read', [stream])), numbers(3001));

    // The last record does not count as handled yet.
    await follower.call('close');
    await client.call('follow', [stream], { consumer: 'billing' });
    assert.deepEqual(positions(await client.take(1)), [3001]);
    await client.call('commit', [stream, 'billing', 7], { reset: true });
    const { consumers } = await client.call('info', [stream]);
    assert.deepEqual(consumers, [{ name: 'billing', seq: 7, lag: 2994 }]);
});

both('a consumer is told about trimmed records', async (client, stream) => {
    await client.call('append', [stream, numbers(5)]);
    await client.call('commit', [stream, 'late', 1]);
    const policy = await client.call('retention', [stream], { trim: 4, max_bytes: 1e9 });
    assert.deepEqual([policy.first, policy.max_bytes], [4, 1e9]);
    assert.deepEqual(positions(await client.all('read', [stream])), [4, 5]);
    await assert.rejects(client.all('follow', [stream], { consumer: 'late' }), { t: 'TRIM' });
});

test('a forked Python process appends its own records', LIMIT, async () => {
    const script = `import os, sys, parley_client
streams = parley_client.Streams(*sys.argv[1:])
streams.append("forked", ["+1"])
if os.fork():
    os.wait()
print(streams.append("forked", ["+1"]))`;
    const cwd = new URL('../../../chatd/python', import.meta.url);
    const { stdout } = await execute('python3', ['-Bc', script, cluster.origin(), token], { cwd });
    assert.equal(stdout, '2\n3\n');
});

test('keyed appends share requests, and are stored once and in order', LIMIT, async (t) => {
    // After a shared request is refused, its appends are tried one by one.
    const faults = { 1: 'lose', 3: 'reset', 5: { err: { code: 400, t: 'FIELD', msg: 'keys' } } };
    let requests = 0;
    const url = await faultyProxy(t, cluster.origin(), (op) =>
        op === 'stream.append' ? faults[++requests] : undefined,
    );
    const streams = new Streams(url, token);
    t.after(() => streams.close());
    const append = (n, key = `é${n}`) => streams.append('keyed', [2 * n - 1, 2 * n], { key });
    const calls = [...numbers(1500), 7, 1501, 1501, ...numbers(1000, 1001)];
    const results = calls.map((n) => append(n));
    const failed = [
        assert.rejects(append(0, 'é1'), { t: 'REUSED' }),
        assert.rejects(append(0, ''), { t: 'FIELD' }),
    ];
    assert.equal(await append(2001), 4002);
    assert.deepEqual(
        await Promise.all(results),
        calls.map((n) => 2 * n),
    );
    await Promise.all(failed);
    assert.ok(requests < 100, `${requests} requests`);
    const stored = [];
    for await (const record of streams.read('keyed')) stored.push(record.json());
    assert.deepEqual(stored, numbers(4002));
});

test('repeated keys and appends without one share requests', LIMIT, async (t) => {
    let requests = 0;
    const url = await faultyProxy(t, cluster.origin(), (op) =>
        op === 'stream.append' && ++requests === 1 ? 'lose' : undefined,
    );
    const streams = new Streams(url, token);
    t.after(() => streams.close());
    const keysOf = (n) => (n % 2 === 0 ? [undefined] : [`k${n}`, `k${n}`]);
    const calls = numbers(300).flatMap((n) => keysOf(n).map((key) => ({ n, key })));
    const results = await Promise.all(
        calls.map(({ n, key }) => streams.appendWithResult('mixed', [n], { key })),
    );
    // Every key was stored by the attempt whose response was lost.
    assert.deepEqual(
        results.map(({ position, duplicate }) => [position, duplicate]),
        calls.map(({ n, key }) => [n, key !== undefined]),
    );
    assert.ok(requests < 6, `${requests} requests`);
    const stored = await Array.fromAsync(streams.read('mixed'), (record) => record.json());
    assert.deepEqual(stored, numbers(300));
});

/* With one request in flight, the proxy would never see a second one. */
test('appends, messages and pages do not wait for each other', LIMIT, async (t) => {
    let [op, answers, seen] = ['', 0, 0];
    const url = await faultyProxy(t, cluster.origin(), (name) =>
        name === op && ++seen > answers ? 'hang' : undefined,
    );
    async function expectInFlight(name, count, start, answered = 0) {
        [op, answers, seen] = [name, answered, 0];
        start();
        await until(`${count} of ${name} are in flight`, () => seen >= answered + count);
    }
    const streams = new Streams(url, token);
    const bot = new Parley(url, cluster.token('bot'));
    t.after(() => (streams.close(), bot.close()));
    const large = Array(5).fill(Buffer.alloc(32768));
    const many = (call) => () => numbers(48).map((n) => call(n).catch(() => {}));
    await Promise.all(numbers(20).map(() => streams.append('window/read', large)));
    await bot.send('d/bot/bot', 'first');
    const read = () => Array.fromAsync(streams.read('window/read')).catch(() => {});
    await expectInFlight('stream.read', 4, read, 1);
    const numbered = many(() => streams.append('window/numbered', large));
    await expectInFlight('stream.append', 16, numbered);
    const keyed = many((n) => streams.append('window/keyed', large, { key: `${n}` }));
    await expectInFlight('stream.append', 16, keyed);
    const messages = many((n) => bot.send('d/bot/bot', `${n}`));
    await expectInFlight('send', 32, messages);
});

/* Every write either is stored once, in the order of the calls, or is refused and not stored. */
for (const seed of numbers(3))
    test(`a window keeps its order through random faults, seed ${seed}`, LIMIT, async (t) => {
        reseed(seed);
        const FAULTS = [
            'lose',
            'reset',
            { err: { code: 429, t: 'RATE', retry: true } },
            { err: { code: 422, t: 'FIELD', retry: false } },
        ];
        let faults = 0;
        const url = await faultyProxy(t, cluster.origin(), (op) => {
            if (!['send', 'stream.append', 'stream.read'].includes(op) || below(100) >= 6) return;
            // A permanent refusal after a lost attempt would be false, so those come first.
            const kinds =
                op === 'stream.read' || ++faults > 2 ? FAULTS.slice(0, -1) : FAULTS.slice(-1);
            return pick(kinds);
        });
        const [stream, c] = [`faults/${seed}`, `d/bot${seed}/bot${seed}`];
        const streams = new Streams(url, token);
        const bot = new Parley(url, cluster.token(`bot${seed}`));
        t.after(() => (streams.close(), bot.close()));
        async function accepted(count, write) {
            faults = 0;
            const results = await Promise.allSettled(numbers(count).map(write));
            for (const { reason } of results) assert.equal(reason?.t ?? 'FIELD', 'FIELD');
            return numbers(count).filter((n) => results[n - 1].status === 'fulfilled');
        }
        const appended = await accepted(400, (n) => {
            const record = { n, pad: 'x'.repeat(pick([32000, 10])) };
            return streams.append(stream, [record], { key: n % 100 > 70 ? `${n}` : undefined });
        });
        const records = await Array.fromAsync(streams.read(stream));
        assert.deepEqual(
            records.map((record) => record.json().n),
            appended,
        );
        const sent = await accepted(80, (n) => bot.send(c, { n }));
        const { ev } = await cluster.user(`bot${seed}`).ask('hist', { c, from: 1, limit: 100 });
        assert.deepEqual(
            ev.map(({ b }) => b.n),
            sent,
        );
    });

test('a listing has all pages', LIMIT, async (t) => {
    const streams = new Streams(cluster.origin(), token);
    t.after(() => streams.close());
    const names = numbers(120, 100).map((number) => `many/${number}`);
    await Promise.all(names.map((name) => streams.append(name, ['x'])));
    for (const Driver of DRIVERS) {
        const listed = await (await open(t, Driver)).all('list', [], { prefix: 'many/' });
        assert.deepEqual(
            listed.map(({ name }) => name),
            names,
        );
    }
});

test(
    'concurrent appends share requests, keep their order, and fail separately',
    LIMIT,
    async (t) => {
        let requests = 0;
        const url = await faultyProxy(t, cluster.origin(), (op) =>
            op === 'stream.append' && ++requests === 2 ? 'lose' : undefined,
        );
        const streams = new Streams(url, token);
        t.after(() => streams.close());
        const append = (n, options) =>
            streams.append('shared', [{ n, pad: 'x'.repeat(n % 99) }], options);
        const canceled = new AbortController();
        const early = numbers(1500).map((n) => append(n));
        const failed = [
            assert.rejects(append(0, { signal: canceled.signal }), { name: 'AbortError' }),
            assert.rejects(append(0, { expect: 1 }), { t: 'HEAD' }),
            assert.rejects(streams.append('shared', []), { t: 'FIELD' }),
            assert.rejects(streams.append('shared', numbers(1001)), /1000/),
        ];
        const late = numbers(1500, 1501).map((n) => append(n));
        canceled.abort();
        assert.deepEqual(await Promise.all([...early, ...late]), numbers(3000));
        await Promise.all(failed);
        assert.ok(requests < 100, `${requests} requests`);
        const stored = [];
        for await (const record of streams.read('shared')) stored.push(record.json().n);
        assert.deepEqual(stored, numbers(3000));

        const waiting = streams.follow('shared', { start: 3001 }).next();
        streams.close();
        assert.equal((await waiting).done, true);
    },
);

test('after a restore, a follower is told and a writer continues', LIMIT, async (t) => {
    const clients = await Promise.all(DRIVERS.map((Driver) => open(t, Driver)));
    const each = (run) => Promise.all(clients.map((client, at) => run(client, `restored${at}`)));
    await each((client, stream) => client.call('append', [stream, ['kept']]));
    await cluster.parley('backup', cluster.path('backup'));
    await each(async (client, stream) => {
        await client.call('append', [stream, ['lost']]);
        await client.call('follow', [stream]);
        await client.take(2);
    });
    await cluster.replaceNodes(1);
    await cluster.parley('restore', cluster.path('backup'));
    await cluster.startFront(1);
    await each(async (client, stream) => {
        assert.equal(await client.call('append', [stream, ['new', 'newer']]), 3);
        await assert.rejects(client.take(1), { t: 'GONE' });
    });
});
