/* tests/bench/streams/run.mjs [SECONDS] -- durable appends of 256 bytes with 1,024 in flight, on three
 * nodes without TLS, and what stalled followers cost. Each row takes SECONDS (default 5).
 *
 *     npm ci --prefix tests/bench/streams
 *     NATS=PROGRAM node tests/bench/streams/run.mjs
 *
 * NATS is nats-server 2.10 or later (see ../README.md); without it, that row is left out. PARLEY selects
 * the programs, and TMPDIR the disk. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';

import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Streams } from '../../../chatd/js/node.js';
import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { run } from '../../lib/environment.mjs';

globalThis.WebSocket = WebSocket;

const SECONDS = Number(process.argv[2] ?? 5);
const IN_FLIGHT = 1024;
const FEW = 16; // A JetStream stream is a Raft group, and Parley has this many.
const FOLLOWERS = 100;
const FRAME_LINES = 128;
// The records in flight differ, so that compression gains nothing.
const RECORDS = Array.from({ length: IN_FLIGHT }, () => randomBytes(256));

const names = (prefix, count) => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

function row(client, streams, rate, ...figures) {
    const cells = [client, streams, Math.round(rate), ...figures.map((one) => one.toFixed(1))];
    console.log(`| ${cells.join(' | ')} |`);
    return rate;
}

/* The CPU time of this process with its finished children, and of the servers that it has started. */
function cpuUs() {
    const ticks = (pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 17);
    const servers = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8')
        .trim()
        .split(' ');
    return [['self'], servers].map((pids) =>
        pids.flatMap(ticks).reduce((sum, one) => sum + 1e4 * one, 0),
    );
}

const cpuPerRecord = (before, count) => cpuUs().map((us, at) => (us - before[at]) / count);

/* Prints a row for append(stream, bytes), after a second in which the streams are created. */
async function measure(client, streams, append) {
    const load = async (seconds) => {
        const [began, latencies] = [performance.now(), []];
        const writers = RECORDS.map(async (record, at) => {
            for (let sent; (sent = performance.now()) < began + seconds * 1000;) {
                await append(streams[at % streams.length], record);
                latencies.push(performance.now() - sent);
            }
        });
        await Promise.all(writers);
        return [(performance.now() - began) / 1000, Float64Array.from(latencies).sort()];
    };
    const [, warmUp] = await load(1);
    const cpu = cpuUs();
    const [seconds, ms] = await load(SECONDS);
    const [p50, p99] = [0.5, 0.99].map((share) => ms[Math.floor(share * ms.length)]);
    const rate = row(
        client,
        streams.length,
        ms.length / seconds,
        p50,
        p99,
        ...cpuPerRecord(cpu, ms.length),
    );
    return { rate, count: warmUp.length + ms.length };
}

/* Like the C client, this makes a numbered transaction of each record. Requests share frames. */
async function plainAppender(user) {
    const { socket } = await user.connect();
    const [waiting, numbers, lines] = [new Map(), new Map(), []];
    const encoded = new Map(RECORDS.map((record) => [record, record.toString('base64')]));
    let i = 0;
    socket.removeAllListeners('message').on('message', (frame) => {
        for (const line of `${frame}`.split('\n').filter(Boolean)) {
            const reply = JSON.parse(line);
            assert.ok(!reply.err, line);
            waiting.get(reply.i)?.();
            waiting.delete(reply.i);
        }
    });
    const flush = () => {
        while (lines.length > 0) socket.send(lines.splice(0, FRAME_LINES).join('\n'));
    };
    return (stream, record) => {
        const n = (numbers.get(stream) ?? 0) + 1;
        numbers.set(stream, n);
        const fields = `"stream":"${stream}","producer":"p","n":${n},"encoding":"base64"`;
        const line = `{"i":${++i},"stream.append":{${fields},"records":["${encoded.get(record)}"]}}`;
        if (lines.push(line) === 1) setImmediate(flush);
        return new Promise((resolve) => waiting.set(i, resolve));
    };
}

/* Followers take one record and stop, while 100 MB are appended. Then one of them reads on. */
async function measureFollowers(cluster, library) {
    const status = () => readFileSync(`/proc/${cluster.pid('chatd-1')}/status`, 'utf8');
    const megabytes = () => Math.round(/VmRSS:\s*(\d+)/.exec(status())[1] / 1024);
    const record = randomBytes(25000);
    const followers = Array.from({ length: FOLLOWERS }, () => library.follow('followed'));
    await Promise.all([
        ...followers.map((one) => one.next()),
        library.append('followed', [record]),
    ]);
    const before = megabytes();
    let last;
    for (let at = 0; at < 4000; at++) last = await library.append('followed', [record]);
    const after = megabytes();
    for (let position = 2; position <= last; position++)
        assert.equal((await followers[0].next()).value.position, position);
    return `While ${FOLLOWERS} followers fell 100 MB behind, the front-end went from ${before} to ${after} MB. The one that resumed missed nothing.`;
}

async function measureParley(cluster) {
    await cluster.startFront(1);
    const settings = ['--quota', 100e9, '--throttle', 'off'];
    const token = (await cluster.parley('namespace', 'create', 'bench', ...settings)).trim();
    const flags = ['--json', '--packed', '--keep', '--inflight', IN_FLIGHT, '--seconds', SECONDS];
    const cpu = cpuUs();
    const result = JSON.parse(await cluster.parley('bench', 'append', ...flags));
    const direct = row(
        'C client',
        IN_FLIGHT,
        result.rate_per_s,
        result.p50_us / 1000,
        result.p99_us / 1000,
        ...cpuPerRecord(cpu, result.done), // This includes reading the records back.
    );

    const [library, user] = [
        new Streams(cluster.origin(), token),
        new User(cluster.origin(), { token, socketOptions: { perMessageDeflate: false } }),
    ];
    const verified = async (client, streams, append) => {
        const { rate, count } = await measure(client, streams, append);
        let stored = 0;
        for (const stream of streams) stored += (await library.info(stream)).last;
        assert.equal(stored, count, 'each acknowledged record is stored once');
        return rate;
    };
    try {
        const append = (stream, record) => library.append(stream, [record]);
        return {
            direct,
            front: await verified(
                'front-end, one record per request',
                names('plain', IN_FLIGHT),
                await plainAppender(user),
            ),
            single: await verified(
                'Node library, one record per request',
                names('many', IN_FLIGHT),
                append,
            ),
            batched: await verified(
                'Node library, which batches by stream',
                names('few', FEW),
                append,
            ),
            followers: await measureFollowers(cluster, library),
        };
    } finally {
        library.close();
        user.close();
    }
}

async function measureNats(program) {
    const [version, major, minor] = /(\d+)\.(\d+)\S*/.exec(
        (await run(program, ['--version'])).stdout,
    );
    assert.ok(major > 2 || minor >= 10, `sync_interval needs NATS 2.10, not ${version}`);
    const { withJetStream } = await import('./jetstream.mjs');
    const [client, streams] = [`NATS ${version} from Node, sync always`, names('log', FEW)];
    return (await withJetStream(program, streams, (publish) => measure(client, streams, publish)))
        .rate;
}

console.log(`${availableParallelism()} cores, load ${loadavg()[0]}; ${SECONDS} s each\n`);
console.log(
    '| client | streams | per second | p50, ms | p99, ms | client CPU, µs | server CPU, µs |\n|---|---|---|---|---|---|---|',
);
const cluster = await Cluster.start({ nodes: 3, partitions: FEW });
const { direct, front, single, batched, followers } = await measureParley(cluster).finally(() =>
    cluster.stop(),
);
const nats = process.env.NATS && (await measureNats(process.env.NATS));
const ratios = (one, base) =>
    `${(one / base).toFixed(2)} without batching, ${(batched / base).toFixed(2)} with it`;
console.log(`\nFront-end / C client: ${ratios(front, direct)}.`);
if (nats) console.log(`Node library / NATS: ${ratios(single, nats)}.`);
console.log(followers);
