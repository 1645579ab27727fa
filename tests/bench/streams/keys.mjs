/* tests/bench/streams/keys.mjs -- what idempotency keys cost, from the JavaScript library.
 *
 *     node tests/bench/streams/keys.mjs ratio [--count 200000] [--streams 1]
 *     node tests/bench/streams/keys.mjs expiry [--count 10000000] [--streams 1] [--key-ttl 10s]
 *
 * `ratio` alternates between appends without and with keys. `expiry` reports the servers' memory, disk
 * and CPU after each tenth of the appends, and trims the records, so that only keys could accumulate;
 * compare it with `--key-ttl never`. Both append 256 bytes with 1,024 in flight, on three nodes without
 * TLS. PARLEY selects the programs, and TMPDIR the disk. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Streams } from '../../../chatd/js/node.js';
import { Cluster } from '../../lib/cluster.mjs';

globalThis.WebSocket = WebSocket;

const RECORDS = Array.from({ length: 1024 }, () => randomBytes(256));
const TRIM_EVERY = 20000;
const ROUNDS = 3;

const text = { type: 'string' };
const {
    values,
    positionals: [mode],
} = parseArgs({
    allowPositionals: true,
    options: { count: text, streams: text, 'key-ttl': text },
});
assert.ok(mode === 'ratio' || mode === 'expiry', 'the first argument must be ratio or expiry');
const COUNT = Number(values.count ?? (mode === 'ratio' ? 2e5 : 1e7));
const STREAMS = Number(values.streams ?? 1);
const KEY_TTL = values['key-ttl'] ?? (mode === 'ratio' ? 'never' : '10s');

const sum = (numbers) => numbers.reduce((total, one) => total + Number(one), 0);
const row = (...cells) => console.log(`| ${cells.join(' | ')} |`);
function header(...cells) {
    row(...cells);
    row(...cells.map(() => '---'));
}

const lasts = new Map(); // By stream.

/* Returns the appends per second. Each must get exactly the next position of its stream. */
async function load(library, count, keyed) {
    const began = performance.now();
    let left = count;
    const write = async (record) => {
        while (left-- > 0) {
            const stream = `${keyed ? 'keyed' : 'plain'}${left % STREAMS}`;
            const position = (lasts.get(stream) ?? 0) + 1;
            lasts.set(stream, position);
            const key = keyed ? `order-${position}` : undefined;
            assert.equal(await library.append(stream, [record], { key }), position);
            if (mode === 'expiry' && position % Math.ceil(TRIM_EVERY / STREAMS) === 0)
                await library.retention(stream, { trim: position });
        }
    };
    await Promise.all(RECORDS.map(write));
    return Math.round((1000 * count) / (performance.now() - began));
}

async function ratio(library) {
    for (const keyed of [false, true]) await load(library, Math.ceil(COUNT / 10), keyed); // Warm up.
    header('without keys, per second', 'with keys', 'ratio');
    for (let round = 0; round < ROUNDS; round++) {
        const [plain, keyed] = [
            await load(library, COUNT, false),
            await load(library, COUNT, true),
        ];
        row(plain, keyed, (keyed / plain).toFixed(2));
    }
}

/* The size of all runs. The write-ahead log has a fixed limit. */
function runBytes(path) {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat?.isDirectory())
        return sum(readdirSync(path).map((name) => runBytes(join(path, name))));
    return stat && path.endsWith('.run') ? stat.size : 0;
}

async function expiry(library, cluster) {
    const read = (file) =>
        cluster.running().map((name) => readFileSync(`/proc/${cluster.pid(name)}/${file}`, 'utf8'));
    const cpuUs = () => 1e4 * sum(read('stat').flatMap((stat) => stat.split(' ').slice(13, 15)));
    const memory = () =>
        1024 * sum(read('status').map((status) => /VmRSS:\s*(\d+)/.exec(status)[1]));
    const step = Math.ceil(COUNT / 10);
    header('appends', 'per second', 'server CPU, µs', 'memory, MB', 'runs, MB', 'quota, MB');
    for (let tenth = 1; tenth <= 10; tenth++) {
        const before = cpuUs();
        const rate = await load(library, step, true);
        const { used } = await library.request('stream.list', {});
        const megabytes = [memory(), runBytes(cluster.dir), used].map((bytes) =>
            Math.round(bytes / 1e6),
        );
        row(tenth * step, rate, ((cpuUs() - before) / step).toFixed(1), ...megabytes);
    }
}

console.log(`${availableParallelism()} cores, load ${loadavg()[0]}; key TTL ${KEY_TTL}\n`);
const cluster = await Cluster.start({ nodes: 3, partitions: 16 });
try {
    const settings = ['--quota', 100e9, '--throttle', 'off', '--key-ttl', KEY_TTL];
    const token = (await cluster.parley('namespace', 'create', 'bench', ...settings)).trim();
    await cluster.startFront(1);
    const library = new Streams(cluster.origin(), token);
    await { ratio, expiry }[mode](library, cluster).finally(() => library.close());
} finally {
    await cluster.stop();
}
