/* tests/bench/office/traffic.test.mjs -- `parley bench company` and `parley bench login` send what the
 * web client sends. When this fails after a change to the client, update admin/bench/web_page.c.
 *
 * Method: a proxy records the benchmark's requests. On a second cluster with the same chats, a real
 * client then repeats what each user did, such as logging in, opening a chat or writing. Which
 * requests that takes is up to the client. Both must send the same kinds, equally often. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import WebSocket, { WebSocketServer } from 'ws';

import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';
import { mapLimited, open, Pages, reconnect, send } from './pages.mjs';

/* These fields differ between two runs, so only their presence is compared. */
const VARYING = new Set(['tok', 'dev', 'ua', 'epoch', 'iv', 'user', 'n', 're', 'b']);
/* Receipts that fall within 100 ms are merged, so their number depends on timing. */
const RECEIPTS_TOLERANCE = 0.25;
const MERGE_WINDOW_MS = 500; // Those 100 ms, plus a delay in either run.
/* A stall can bunch the benchmark's messages so that too few receipts are left to compare. */
const RECORDINGS_MAX = 3;

/** Counts a request by its operation and fields. @param {Record<string, number>} counts */
function tally(counts, op, fields) {
    const text = ([name, value]) => {
        if (VARYING.has(name)) return name;
        if (name === 'c') return `c=${value[0]}`;
        if (name === 'pos' || name === 'users') return `${name}[${Object.keys(value).length}]`;
        return `${name}=${value}`;
    };
    const kinds =
        op === 'mark'
            ? Object.keys(fields).filter((name) => name !== 'c')
            : [Object.entries(fields).map(text).sort().join(' ')];
    for (const kind of kinds) counts[`${op} ${kind}`] = (counts[`${op} ${kind}`] ?? 0) + 1;
}

/** Returns the events that were sent, with "chat seq" as their id. An event's delivery receipts are
 * optional if they may be merged into those of the next event, or cut off by the end of the benchmark.
 * One event can cause 99 receipts. */
function eventsOf(requests) {
    const heads = {};
    for (const { op, fields } of requests)
        if (op === 'hist') heads[fields.c] = fields.from + fields.limit - 1;
    const sends = requests.filter(({ op }) => op === 'send');
    return sends.map(({ fields: { c, k }, ms }, i) => {
        const next = sends.slice(i + 1).find((later) => later.fields.c === c);
        const optional = (next ?? requests.at(-1)).ms - ms < MERGE_WINDOW_MS;
        return { id: `${c} ${++heads[c]}`, k, optional };
    });
}

/** Whether receipts are compared for most of the messages, both in direct chats and in channels. */
function hasEnoughReceipts(events, requests) {
    const receipts = new Set(requests.map(({ fields }) => `${fields.c} ${fields.recv}`));
    return ['d/', 'c/'].every((prefix) => {
        const messages = events.filter(({ id, k }) => k === 'msg' && id.startsWith(prefix));
        const compared = messages.filter(({ id, optional }) => !optional && receipts.has(id));
        return compared.length > messages.length / 2;
    });
}

async function startCluster(t) {
    const cluster = await Cluster.start();
    t.after(() => cluster.stop());
    await cluster.startFront(1);
    return cluster;
}

/** Runs a benchmark, and returns its requests. Each user's first connection only creates chats. */
async function record(t, ...args) {
    const cluster = await startCluster(t);
    const [setup, requests, users] = [[], [], new Set()];
    const proxy = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    proxy.on('connection', (client) => {
        const server = new WebSocket(cluster.socketUrl(), 'parley.v1', {
            perMessageDeflate: false,
        });
        const opened = new Promise((resolve) => server.on('open', resolve));
        let user, list;
        server.on('message', (frame) => client.send(frame, { binary: false }));
        server.on('error', () => {}).on('close', () => client.terminate());
        client.on('error', () => {}).on('close', () => server.terminate());
        client.on('message', (frame) => {
            const [op, fields] =
                Object.entries(JSON.parse(frame)).find(([, value]) => value instanceof Object) ??
                [];
            if (op === 'hello') {
                user = JSON.parse(Buffer.from(fields.tok.split('.')[1], 'base64url')).sub;
                list = users.has(user) ? requests : setup;
                users.add(user);
            }
            // An idle probe has no operation, and depends on timing.
            if (op) list.push({ user, op, fields, ms: performance.now() });
            opened.then(() => server.send(frame, { binary: false }));
        });
    });
    await once(proxy, 'listening');
    const where = [
        '--frontends',
        `127.0.0.1:${proxy.address().port}`,
        '--secret',
        cluster.path('secret'),
    ];
    await cluster.parley('bench', ...args, ...where).finally(() => proxy.close());
    return { setup, requests, events: eventsOf(requests) };
}

/** Repeats the user's action that a request stands for, if any. */
async function repeat(page, op, { c, k, re, b, read, user }) {
    const received = (s) =>
        until('the event has arrived', () => page.conversation(c).chat.last >= s);
    if (op === 'hello') await reconnect(page);
    if (op === 'open') await open(page, c);
    if (op === 'note') page.conversation(c).sayTyping();
    if (op === 'send') await send(page, c, b, { k, re });
    if (op === 'mark' && read) await received(read).then(() => page.read(c, read));
    if (op === 'user.get' && user !== page.me && !page.inbox.rows.has(page.direct(user)))
        await page.people.askOne(user);
}

async function replay(pages, requests) {
    const clients = new Map();
    const play = ({ user, op, fields }) => repeat(clients.get(user), op, fields);
    const isWork = ({ op, fields }) => op === 'note' || (op === 'hello' && fields.iv);
    const start = requests.findIndex(isWork);
    const morning = requests.slice(0, start);
    const users = [...new Set(morning.map(({ user }) => user))];
    await mapLimited(users, async (user) => clients.set(user, await pages.load(user)));
    await pages.settle(); // Opening a chat takes other requests if its inbox row is late.
    await mapLimited(users, async (user) => {
        for (const request of morning.filter((one) => one.user === user).slice(1))
            await play(request);
    });
    await pages.settle();
    // The work is repeated in order, and no faster than it was recorded.
    let lateMs = -Infinity;
    for (const request of requests.slice(start)) {
        lateMs = Math.max(lateMs, performance.now() - request.ms);
        const earlyMs = request.ms + lateMs - performance.now();
        if (earlyMs > 1) await sleep(earlyMs);
        const { session } = clients.get(request.user);
        if (request.op === 'hello')
            await until('all is answered', () => session.wire.waiting.size === 0);
        await play(request);
    }
    await pages.settle();
}

/** Replays a recording, compares the counts, and returns the client's requests. */
async function compare(t, { setup, requests, events }) {
    const [bench, real, replayed] = [{}, {}, []];
    const optional = new Set(events.filter((event) => event.optional).map(({ id }) => id));
    const certain = ({ recv, ...rest }) =>
        recv === undefined || optional.has(`${rest.c} ${recv}`) ? rest : { recv, ...rest };
    for (const { op, fields } of requests) tally(bench, op, certain(fields));

    const cluster = await startCluster(t);
    await mapLimited([...new Set(setup.map(({ user }) => user))], async (user) => {
        const connection = await cluster.user(user).connect();
        for (const { op, fields } of setup.filter((request) => request.user === user).slice(1))
            await connection.ask(op, fields);
        connection.close();
    });
    const pages = new Pages(cluster);
    pages.onRequest = (op, fields) => replayed.push({ op, fields });
    await replay(pages, requests).finally(() => pages.close());
    for (const { op, fields } of replayed) tally(real, op, certain(fields));

    for (const [kind, count] of Object.entries(real)) {
        t.diagnostic(`${kind}: ${bench[kind]} from the benchmark, ${count} from the client`);
        const isNear = Math.abs(bench[kind] - count) <= RECEIPTS_TOLERANCE * count;
        if (kind.startsWith('mark ') && isNear) bench[kind] = count;
    }
    assert.deepEqual(bench, real);
    return replayed;
}

describe('the benchmarks send what the web client sends', { concurrency: true }, () => {
    test('bench login', async (t) => compare(t, await record(t, 'login', '--users', 20)));
    // With more than 256 members, the company's channel has no receipts.
    test('bench company', async (t) => {
        for (let i = 0; i < RECORDINGS_MAX; i++) {
            const recording = await record(t, 'company', '--users', 260, '--seconds', 5);
            if (!hasEnoughReceipts(recording.events, recording.requests)) continue;
            const replayed = await compare(t, recording);
            assert.ok(
                hasEnoughReceipts(recording.events, replayed),
                'the client sent too few receipts',
            );
            return;
        }
        assert.fail('the benchmark sent too few receipts that can be compared');
    });
});
