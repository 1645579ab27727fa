/* tests/bench/office/run.mjs -- what an office of real web clients costs the servers.
 *
 *     node tests/bench/office/run.mjs [OPTION...] [SCENARIO[=SIZE]...]
 *
 *     message=500     a message among that many people, and the time that its receipts take
 *     join=1000       one person joins a channel that this many have open
 *     load=200        a page load with that many channels
 *
 *     --earlier DIR   alternate with the release in DIR and its own client;
 *                     `tests/upgrade/build_release 0.5 --optimized` prints such a folder
 *     --runs 1        print the medians and ranges of this many runs
 *     --nodes 3, --frontends 2
 *     --counts        run one node behind a proxy that counts transactions exactly, and do not
 *                     estimate the servers' other costs
 *
 * Each run has a new cluster without search, end-to-end encryption or rate limits. In the
 * tables, `>name` is a request, `<name` is a push, and bytes are those to clients, uncompressed. */

import path from 'node:path';
import { parseArgs } from 'node:util';

import { Cluster } from '../../lib/cluster.mjs';
import { Pages, range, RATE_LIMITS } from './pages.mjs';
import { SCENARIOS } from './scenarios.mjs';
import { StoreMeter } from './store_meter.mjs';

const { values: options, positionals } = parseArgs({
    allowPositionals: true,
    options: {
        earlier: { type: 'string' },
        counts: { type: 'boolean' },
        runs: { type: 'string', default: '1' },
        nodes: { type: 'string', default: '3' },
        frontends: { type: 'string', default: '2' },
    },
});

/** @param {StoreMeter} [meter] @param {string} [release] */
function startCluster(meter, release) {
    if (meter)
        return Cluster.create({ build: release }, async (cluster) => {
            await meter.startNode(cluster);
            await cluster.parley('org', 'encrypt', 'off');
            const unlimited = RATE_LIMITS.flatMap((name) => [`--${name}`, 0]);
            for (const i of range(Number(options.frontends)))
                await cluster.startFront(i + 1, unlimited);
        });
    return Cluster.dev({
        nodes: Number(options.nodes),
        fronts: Number(options.frontends),
        options: ['--no-search'],
        settings: RATE_LIMITS.map((name) => `${name} = 0`),
        build: release,
    });
}

/** @param {Function} scenario @param {number} [size] @param {string} [release] - its folder */
async function runOnce(scenario, size, release) {
    const meter = options.counts ? new StoreMeter() : undefined;
    const cluster = await startCluster(meter, release);
    const pages = new Pages(cluster, release && path.join(release, 'source'));
    pages.meter = meter;
    try {
        return await scenario(pages, size);
    } finally {
        pages.close();
        await cluster.stop().finally(() => meter?.close());
    }
}

/** @param {number[]} values */
function summary(values) {
    const texts = values.sort((a, b) => a - b).map((n) => Number(n.toFixed(n < 100 ? 2 : 0)));
    const median = texts[texts.length >> 1];
    return texts.length > 1 ? `${median} (${texts[0]} to ${texts.at(-1)})` : median;
}

const builds = {
    ...(options.earlier && { earlier: path.resolve(options.earlier) }),
    now: undefined,
};
const printRow = (cells) => console.log(`| ${cells.join(' | ')} |`);

for (const word of positionals.length > 0 ? positionals : Object.keys(SCENARIOS)) {
    const [name, size] = word.split('=');
    if (!SCENARIOS[name]) throw new Error(`unknown scenario: ${name}`);
    const columns = Object.keys(builds).map(() => []);
    for (let run = 0; run < Number(options.runs); run++)
        for (const [i, release] of Object.values(builds).entries())
            columns[i].push(await runOnce(SCENARIOS[name], size && Number(size), release));
    printRow([word, ...Object.keys(builds)]);
    printRow(['---', ...columns.map(() => '---')]);
    const keys = columns.flat().flatMap((run) => Object.keys(run).filter((key) => run[key] !== 0));
    for (const key of new Set(keys))
        printRow([key, ...columns.map((runs) => summary(runs.map((run) => run[key] ?? 0)))]);
    console.log();
}
