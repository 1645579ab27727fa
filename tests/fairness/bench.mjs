/* tests/fairness/bench.mjs -- how much one account at its limits slows another down.
 *
 * usage: node tests/fairness/bench.mjs [SECONDS [REGEX]]
 *
 * Runs each workload whose name matches for SECONDS (1.5), and prints a row for it. The exit code is
 * 1 if a workload misses a target. See tests/bench/README.md. */
import { AUDIENCES } from './audience_workloads.mjs';
import { CHATD_MEMORY, measure, startScene } from './flood.mjs';
import { MIB } from './rig.mjs';
import { WORKLOADS } from './workloads.mjs';

const TARGETS = { ratio: 3, searchMs: 2000, memory: 1.2, dropped: 0 };
const IDLE_MS = 200; // Before each workload, because the disk's speed drifts during a run.

const [seconds = 1.5, pattern = ''] = process.argv.slice(2);
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
const print = (name, ...cells) =>
    console.log(name.padEnd(44) + cells.map((cell) => `${cell}`.padStart(11)).join(''));

const scene = await startScene(3);
try {
    await scene.bystander.round(0); // The index catches up with the fixtures.
    const idle = [];
    const results = new Map();
    for (const [name, workload] of Object.entries({ ...WORKLOADS, ...AUDIENCES })) {
        if (!new RegExp(pattern).test(name)) continue;
        const { sendMs, error } = await scene.bystander.round(IDLE_MS);
        if (error) throw new Error(`the second account was refused before "${name}": ${error}`);
        idle.push(median(sendMs));
        results.set(name, await measure(scene, workload, seconds * (workload.long ? 3000 : 1000)));
    }
    const idleMs = median(idle);
    const worst = { ratio: 0, searchMs: 0, memory: 0, dropped: 0 };
    const row = (name, { ratio, searchMs, memory, dropped }, ...rest) =>
        print(
            name,
            ratio.toFixed(1),
            searchMs.toFixed(0),
            `${(memory * 100).toFixed(0)}%`,
            dropped,
            ...rest,
        );
    console.log(`idle: median send ${idleMs.toFixed(2)} ms; memory = ${CHATD_MEMORY / MIB} MiB`);
    print(
        'workload',
        'send/idle',
        'search ms',
        'peak RSS',
        'dropped',
        'answers/s',
        'cores',
        'charged',
    );
    for (const [name, result] of results) {
        if (result.error) {
            console.log(`${name}: the second account was refused: ${result.error}`);
            process.exitCode = 1;
            continue;
        }
        const figures = {
            ratio: median(result.sendMs) / idleMs,
            searchMs: result.searchMs,
            memory: result.chatdBytes / CHATD_MEMORY,
            dropped: result.dropped,
        };
        const missed = Object.keys(TARGETS).some((key) => figures[key] > TARGETS[key]);
        const { CLOSED, ...answered } = result.outcomes;
        const answers = Object.values(answered).reduce((sum, count) => sum + count, 0);
        for (const key of Object.keys(worst)) worst[key] = Math.max(worst[key], figures[key]);
        const cores = [result.usedSeconds, result.chargedSeconds].map((time) =>
            (time / result.seconds).toFixed(2),
        );
        row(name, figures, (answers / result.seconds).toFixed(0), ...cores, missed ? 'MISSED' : '');
        if (missed) process.exitCode = 1;
    }
    row('worst', worst);
    row('target', TARGETS);
} finally {
    await scene.stop();
}
