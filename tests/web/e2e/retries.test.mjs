/* tests/web/e2e/retries.test.mjs -- a call of a library takes effect once, and later decisions stand. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { Refusal } from '../../../chatd/js/connection/wire.js';
import { IDENTIFIED, Writes } from '../../../chatd/js/connection/writes.js';
import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';
import { DRIVERS } from '../sdk/drivers.mjs';
import { faultyProxy } from '../sdk/faulty_proxy.mjs';

const LIMIT = { timeout: 120000 };
let cluster, namespace, ann, shop;

before(async () => {
    cluster = await Cluster.start({ partitions: 1 });
    await Promise.all([cluster.startFront(1), cluster.startFront(2)]);
    namespace = (await cluster.parley('namespace', 'create', 'shop')).trim();
    ann = new User(cluster.origin(2), { token: cluster.token('ann') });
    shop = new User(cluster.origin(2), { token: namespace });
});
after(() => cluster?.stop());

const newGroup = async (key) => (await ann.ask('chat.new', { key, title: key, users: [] })).c;
const members = async (c) => (await ann.ask('chat.members', { c })).members.map(({ u }) => u);

/* Python passes an operation's fields as keyword arguments. */
const request = (driver, op, fields) =>
    driver.child ? driver.call('request', [op], fields) : driver.call('request', [op, fields]);

/* Loses the response to `op`, and holds up the retries until meanwhile() has finished. */
async function loseResponse(t, op, meanwhile) {
    let state = 'before';
    return faultyProxy(t, cluster.origin(1), (name) => {
        if (name !== op || state === 'after') return undefined;
        if (state === 'lost') return 'reset';
        state = 'lost';
        meanwhile().then(() => (state = 'after'));
        return 'lose';
    });
}

for (const Driver of DRIVERS) {
    const { name } = Driver;

    test(`${name}: a retry does not undo what was decided meanwhile`, LIMIT, async (t) => {
        const [driver, c] = [new Driver(t), await newGroup(name)];
        const url = await loseResponse(t, 'chat.add', async () => {
            await until('Bob is added', async () => (await members(c)).includes('bob'));
            await ann.ask('chat.kick', { c, users: ['bob'] });
        });
        await driver.open('Parley', url, cluster.token('ann'));
        await request(driver, 'chat.add', { c, users: ['bob'] });
        assert.deepEqual(await members(c), ['ann']);
    });

    for (const key of [undefined, 'payment'])
        test(`${name}: an append with key ${key} outlasts a deletion`, LIMIT, async (t) => {
            const [driver, stream] = [new Driver(t), `${name}-${key}`];
            const last = async () => (await shop.ask('stream.info', { stream })).last;
            const url = await loseResponse(t, 'stream.append', async () => {
                await until('it is stored', async () => (await last()) === 1);
                await shop.ask('stream.delete', { stream });
            });
            await driver.open('Streams', url, namespace);
            assert.equal(await driver.call('append', [stream, ['paid']], { key }), 1);
            assert.equal(await last(), 1);
        });
}

test('a stalled front-end runs no request that was abandoned', LIMIT, async (t) => {
    const drivers = DRIVERS.map((Driver) => new Driver(t));
    const chats = [await newGroup('first'), await newGroup('second')];
    for (const driver of drivers) {
        await driver.open('Parley', [cluster.origin(1), cluster.origin(2)], cluster.token('ann'));
        await request(driver, 'me.get', {});
    }
    cluster.signal('chatd-1', 'SIGSTOP');
    try {
        await Promise.all(
            drivers.map((one, i) => request(one, 'chat.add', { c: chats[i], users: ['bob'] })),
        );
        for (const c of chats) await ann.ask('chat.kick', { c, users: ['bob'] });
    } finally {
        cluster.signal('chatd-1', 'SIGCONT');
    }
    const resumed = new User(cluster.origin(1), { token: cluster.token('ann') });
    for (const c of chats) await resumed.ask('chat.set', { c, topic: 'after the backlog' });
    for (const c of chats) assert.deepEqual(await members(c), ['ann']);
});

test('the JavaScript client gives an id to exactly the operations that take one', () => {
    const { paths } = JSON.parse(
        readFileSync(new URL('../../../chatd/openapi.json', import.meta.url)),
    );
    const names = Object.keys(paths).filter((path) => paths[path].post.parameters);
    assert.deepEqual([...IDENTIFIED].sort(), names.map((path) => path.slice('/v1/'.length)).sort());
});

/* A Wire that fails with each of `errors` in turn, and then succeeds. */
function wireWith(errors) {
    const sent = [];
    const send = async (op, fields, arrived, identity) => {
        sent.push(identity);
        if (errors.length > 0) throw new Refusal(errors.shift());
    };
    return { sent, request: send };
}

test('in the web client, repeating an unanswered write is its retry, unless another came between', async () => {
    const [writes, lost] = [new Writes(), { msg: 'connection lost' }];
    const wire = wireWith([lost, lost]);
    for (const op of ['me.block', 'me.block', 'me.unblock', 'me.block', 'me.block'])
        await writes.request(wire, op, { user: 'eve' }, {}).catch(() => {});
    const ids = wire.sent.map(({ id }) => id);
    assert.deepEqual(
        ids.map((id) => ids.indexOf(id)),
        [0, 0, 2, 3, 4],
    );
});

test('a wrong clock costs one more attempt, which the caller does not notice', async () => {
    const now = 4e12;
    const wire = wireWith([{ code: 503, t: 'EXPIRED', retry: true, now }]);
    await new Writes().request(wire, 'me.block', { user: 'eve' }, {});
    assert.ok(wire.sent[1].deadline >= now + 10000 && wire.sent[1].deadline < now + 60000);
});

test('a refusal is not final while an unanswered attempt may still succeed', async () => {
    const [writes, call] = [new Writes(), { id: '', openUntil: 0 }];
    const denied = { code: 403, t: 'DENIED', retry: false };
    const wire = wireWith([{ msg: 'connection lost' }, denied, denied]);
    const attempt = () => writes.request(wire, 'send', { key: 'k' }, { call });
    await assert.rejects(attempt(), { code: 0 });
    await assert.rejects(attempt(), ({ retry, after_ms: ms }) => retry && ms > 0);
    call.openUntil = performance.now();
    await assert.rejects(attempt(), denied);
});
