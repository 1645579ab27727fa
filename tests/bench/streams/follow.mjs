/* tests/bench/streams/follow.mjs -- a follower of a prefix with many streams, through the Node library:
 * how fast it catches up, compared with the same records in one stream, and how soon it gets a new one.
 *
 *     node tests/bench/streams/follow.mjs [--streams 100000] [--records 1] [--samples 1000] [--nodes 3]
 *
 * --records is per stream, and each is appended separately. It exits with 1 if it misses a target.
 * PARLEY selects the programs, and TMPDIR the disk. */
import assert from 'node:assert/strict';
import { randomBytes, randomInt } from 'node:crypto';
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Streams } from '../../../chatd/js/node.js';
import { Cluster } from '../../lib/cluster.mjs';

globalThis.WebSocket = WebSocket;

const DEFAULTS = { streams: 100000, records: 1, samples: 1000, nodes: 3 };
const options = Object.fromEntries(Object.keys(DEFAULTS).map((name) => [name, { type: 'string' }]));
const given = { ...DEFAULTS, ...parseArgs({ options }).values };
const [STREAMS, RECORDS, SAMPLES, NODES] = Object.values(given).map(Number);
const TOTAL = STREAMS * RECORDS;
const IN_FLIGHT = 256;
const ROUNDS = 3;
const SAMPLE_EVERY_MS = 20;
const [RATIO_MIN, P99_MS_MAX] = [0.5, 100];

const quantile = (values, share) =>
    Float64Array.from(values).sort()[Math.floor(share * values.length)];

async function fill(writer) {
    let next = 0;
    const write = async () => {
        while (next < TOTAL) {
            const [stream, record] = [
                `many/${next++ % STREAMS}`,
                randomBytes(192).toString('base64'),
            ];
            await Promise.all([writer.append(stream, [record]), writer.append('single', [record])]);
        }
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, write));
}

async function catchUp(records) {
    const began = performance.now();
    let [count, last] = [0, null];
    for await (last of records) count++;
    assert.equal(count, TOTAL);
    return { rate: (1000 * count) / (performance.now() - began), cursor: last.cursor };
}

/* A delay runs from the call of append() to the delivery. Appends do not wait for the follower. */
async function measureDelays(writer, follower, start) {
    const records = follower.followPrefix('many/', { start });
    const append = () => writer.append(`many/${randomInt(STREAMS)}`, [performance.now()]);
    await Promise.all([records.next(), append()]);
    const [delays, appends] = [[], []];
    const receive = async () => {
        for await (const record of records)
            if (delays.push(performance.now() - record.json()) === SAMPLES) break;
    };
    const received = receive();
    while (appends.length < SAMPLES) {
        const began = performance.now();
        appends.push(append().then(() => performance.now() - began));
        await sleep(SAMPLE_EVERY_MS);
    }
    await received;
    return { delivered: delays, acknowledged: await Promise.all(appends) };
}

async function measure(writer, follower) {
    await fill(writer);
    const ratios = [];
    let prefix;
    while (ratios.length < ROUNDS) {
        const single = await catchUp(follower.read('single'));
        prefix = await catchUp(follower.readPrefix('many/'));
        ratios.push(prefix.rate / single.rate);
        const [many, one] = [prefix.rate, single.rate].map(Math.round);
        console.log(`Records per second: ${many} by prefix, ${one} from a single stream.`);
    }
    const ratio = quantile(ratios, 0.5);
    console.log(`Prefix / single stream: ${ratio.toFixed(2)} (median).`);
    const delays = await measureDelays(writer, follower, prefix.cursor);
    for (const [what, ms] of Object.entries(delays)) {
        const [p50, p99] = [0.5, 0.99].map((share) => quantile(ms, share).toFixed(1));
        console.log(`A new record is ${what} after ${p50} ms (p50), ${p99} ms (p99).`);
    }
    if (ratio >= RATIO_MIN && quantile(delays.delivered, 0.99) <= P99_MS_MAX) return;
    console.log(`Missed a target: a ratio of ${RATIO_MIN}, or delivery within ${P99_MS_MAX} ms.`);
    process.exitCode = 1;
}

console.log(`${availableParallelism()} cores, load ${loadavg()[0]}`);
console.log(`${TOTAL} records of 256 bytes in ${STREAMS} streams\n`);
const cluster = await Cluster.start({ nodes: NODES, partitions: 16 });
let clients = [];
try {
    await cluster.startFront(1);
    const settings = ['--quota', 100e9, '--throttle', 'off'];
    const token = (await cluster.parley('namespace', 'create', 'bench', ...settings)).trim();
    clients = [1, 2].map(() => new Streams(cluster.origin(), token));
    await measure(...clients);
} finally {
    for (const client of clients) client.close();
    await cluster.stop();
}
