/* tests/model/ops/streams.mjs -- namespaces and their streams.
 *
 * They share no state with chats, so these steps have no weight, and run together in `namespaces`.
 * All namespaces use the same names, and every response is compared with the model, so data that
 * comes from another namespace or from a chat is a finding. */
import { FRONTS } from '../deployment.mjs';
import { expectEqual } from '../findings.mjs';
import { NEEDS_SOCKET } from '../requests.mjs';
import { refuse } from '../rules.mjs';

const ROUNDS = 30;
const NAMESPACES = 2;

class Stream {
    records = []; // In base64, including the deleted ones.
    first = 1;
    consumers = new Map();
    appends = []; // Each {fields, outcome}.

    get range() {
        return { first: this.first, last: this.records.length };
    }

    position(name) {
        const seq = this.consumers.get(name);
        return { seq, lag: this.records.length - Math.max(seq, this.first - 1) };
    }
}

/** Sends a request until its outcome is known, and returns the result or the error. */
async function ask(t, token, op, fields, front = t.random.pick(FRONTS)) {
    const send = () => t.requests.overHttp({ token, device: 'app' }, op, fields, front);
    const reply = await t.requests.resolve(op, t.kills.around(Object.assign(send, { front })));
    t.log(`${token.split('.')[0]} ${op} ${JSON.stringify(fields)} -> ${reply.text.slice(0, 120)}`);
    if (reply.code === 200) t.coverage.add(`operation ${op}`);
    return reply.value;
}

/** A step on a random stream. `plan` updates the model, and returns [fields, expected members]. */
const onStream = (op, plan, { writes = false } = {}) => ({
    [op]: {
        readOnly: true,
        async run(t) {
            const { token, streams } = t.random.pick(t.world.namespaces);
            const name = t.random.pick(['orders', 'sys/audit', t.world.groups[0].id]);
            const stream = streams.get(name) ?? new Stream();
            if (writes) streams.set(name, stream);
            const [fields, expected] = plan(t, stream, streams);
            const got = await ask(t, token, op, { stream: name, ...fields });
            for (const record of got.records ?? []) delete record.ts;
            for (const listed of got.streams ?? []) delete listed.bytes;
            for (const key of ['t', ...Object.keys(expected)])
                expectEqual(got[key], expected[key], `${op} differs`, `${key} of ${name}`);
        },
    },
});

function append({ random }, stream) {
    const earlier = random.chance(0.3) && random.pick(stream.appends);
    if (earlier) return [earlier.fields, earlier.outcome];
    const some = (max, make) => Array.from({ length: 1 + random.below(max) }, make);
    const records = some(3, () => Buffer.from(some(9, () => random.below(256))).toString('base64'));
    const { last } = stream.range;
    const expect = random.pick([undefined, last, last, random.below(last + 2)]);
    const fields = { records, expect, encoding: 'base64', key: `key ${stream.appends.length}` };
    const outcome =
        (expect ?? last) === last
            ? { first: last + 1, last: stream.records.push(...records) }
            : { t: 'HEAD' };
    if (!outcome.t) stream.appends.push({ fields, outcome });
    return [fields, outcome];
}

function read({ random }, stream) {
    const [from, limit] = [random.below(stream.records.length + 3), 1 + random.below(5)];
    const fields = { from, limit, encoding: 'base64', wait_ms: 1 };
    const start = from || stream.first;
    if (start < stream.first) return [fields, { t: 'TRIM', first: stream.first }];
    const records = stream.records
        .slice(start - 1, start - 1 + limit)
        .map((base64, i) => ({ seq: start + i, base64 }));
    return [fields, { records, next: start + records.length, ...stream.range }];
}

function commit({ random }, stream) {
    const consumer = random.pick(['billing', 'shipping']);
    const [seq, reset] = [random.below(stream.records.length + 2), random.chance(0.3)];
    const fields = { consumer, seq, reset };
    if (seq > stream.records.length) return [fields, { t: 'FIELD' }];
    stream.consumers.set(
        consumer,
        reset ? seq : Math.max(seq, stream.consumers.get(consumer) ?? 0),
    );
    return [fields, stream.position(consumer)];
}

function retain({ random }, stream) {
    const trim = random.below(stream.records.length / 2 + 2);
    if (trim > stream.records.length + 1) return [{ trim }, { t: 'FIELD' }];
    stream.first = Math.max(stream.first, trim);
    return [{ trim }, stream.range];
}

/** Uses a stream of its own, because a stream that is written again is listed with a delay. */
async function writeAndDelete(t) {
    const { token } = t.random.pick(t.world.namespaces);
    const stream = t.name('draft');
    const call = (op, fields) => ask(t, token, op, { stream, ...fields });
    const check = (got, expected) => expectEqual(got, expected, 'stream.delete differs', stream);
    await call('stream.append', { records: ['a'], key: 'k' });
    check((await call('stream.delete', { expect: 0 })).t, 'HEAD');
    check((await call('stream.delete', { expect: 1 })).last, 1);
    check((await call('stream.read', { from: 1 })).records, []);
}

const byName = (map, describe) =>
    [...map.keys()].sort().map((name) => ({ name, ...describe(name) }));

/** Reads a whole namespace with `op`, and returns the last page. */
async function readAll(t, { token, streams }, op, fields) {
    const got = new Map([...streams.keys()].map((name) => [name, []]));
    let page = { more: true };
    while (page.more) {
        const { lease, position } = page;
        page = await ask(t, token, op, {
            ...fields,
            lease,
            position,
            wait_ms: 0,
            encoding: 'base64',
        });
        if (page.t === 'LEASE') return page; // A kill can delay the next request for that long.
        expectEqual(page.t, undefined, `${op} differs`, 'its error');
        for (const { stream, base64 } of page.records) got.get(stream).push(base64);
    }
    for (const [name, { records, first }] of streams)
        expectEqual(got.get(name), records.slice(first - 1), `${op} differs`, name);
    return page;
}

/** A step on a random namespace. */
const onNamespace = (op, run) => ({
    [op]: { readOnly: true, run: (t) => run(t, t.random.pick(t.world.namespaces)) },
});

const INSTANCE = { consumer: 'all', instance: 'model' };

async function expectLag(t, { token }, lag) {
    const { consumers } = await ask(t, token, 'stream.consumers', {});
    expectEqual(
        consumers.map((one) => [one.name, one.lag]),
        [['all', lag]],
        'stream.consumers differs',
        'lag',
    );
}

const reset = (t, { token }, position) =>
    ask(t, token, 'stream.reset', { consumer: 'all', prefix: '', position });

async function consume(t, namespace) {
    await reset(t, namespace, 'start');
    return readAll(t, namespace, 'stream.consume', INSTANCE);
}

const OPERATIONS = {
    ...onNamespace('stream.feed', (t, namespace) => readAll(t, namespace, 'stream.feed')),
    ...onNamespace('stream.consume', consume),
    ...onNamespace('stream.renew', async (t, namespace) => {
        const { lease, position } = await consume(t, namespace);
        if (lease === undefined) return;
        const got = await ask(t, namespace.token, 'stream.renew', { ...INSTANCE, lease, position });
        if (got.t !== 'LEASE') await expectLag(t, namespace, 0);
    }),
    ...onNamespace('stream.reset', async (t, namespace) => {
        await reset(t, namespace, 'end');
        await expectLag(t, namespace, 0);
    }),
    ...onNamespace('stream.consumers', async (t, namespace) => {
        await reset(t, namespace, 'start');
        const retained = [...namespace.streams.values()].flatMap(({ records, first }) =>
            records.slice(first - 1),
        );
        await expectLag(t, namespace, retained.length);
    }),
    ...onStream('stream.append', append, { writes: true }),
    ...onStream('stream.commit', commit, { writes: true }),
    ...onStream('stream.retention', retain, { writes: true }),
    'stream.delete': { readOnly: true, run: writeAndDelete },
    ...onStream('stream.read', read),
    ...onStream('stream.follow', read),
    ...onStream('stream.info', (_, stream) => [
        {},
        { ...stream.range, consumers: byName(stream.consumers, (name) => stream.position(name)) },
    ]),
    ...onStream('stream.list', (_, __, streams) => [
        {},
        { streams: byName(streams, (name) => streams.get(name).range) },
    ]),
};

async function create(t) {
    const name = t.name('app');
    const { token } = JSON.parse(await t.operator('namespace', 'create', name));
    return { name, token, streams: new Map() };
}

async function revoke(t, removes) {
    const namespace = t.random.pick(t.world.namespaces);
    const { name, token } = namespace;
    const words = removes ? ['remove', name, '--yes'] : ['rotate', name];
    namespace.token = JSON.parse(await t.operator('namespace', ...words)).token;
    if (removes) Object.assign(namespace, await create(t));
    for (const front of FRONTS)
        await t.eventually(async () => {
            const { code } = await t.requests.overHttp(
                { token, device: 'app' },
                'stream.list',
                {},
                front,
            );
            expectEqual(code, 401, 'a revoked namespace token works', name);
        });
}

async function crossOver(t) {
    const forUsers = (op) => !OPERATIONS[op] && op !== 'hello' && !NEEDS_SOCKET.test(op);
    const op = t.random.pick(t.options.operations.filter(forUsers));
    const got = await ask(t, t.random.pick(t.world.namespaces).token, op, {
        c: t.choose.chat().id,
    });
    expectEqual(got.t, 'DENIED', 'a namespace token reaches beyond its streams', op);
    await t.request(
        t.choose.actor(),
        t.random.pick(Object.keys(OPERATIONS)),
        { stream: 'orders' },
        [refuse(403, true, 'not a namespace')],
    );
}

export default {
    ...OPERATIONS,
    namespaces: {
        readOnly: true,
        async run(t) {
            for (let i = 0; i < NAMESPACES; i++) t.world.namespaces.push(await create(t));
            for (let round = 1; round <= ROUNDS; round++) {
                for (const op of t.random.shuffle(['stream.append', ...Object.keys(OPERATIONS)]))
                    await t.do(op);
                await crossOver(t);
                if (round % 8 === 0) await revoke(t, round === 16);
            }
        },
    },
};
