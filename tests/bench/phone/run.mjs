/* tests/bench/phone/run.mjs -- times the installed web app on a slow phone, beside an earlier release.
 *
 *     node tests/bench/phone/run.mjs [--earlier FOLDER] [--rounds N] [--seconds N] [--slowdown N]
 *
 *     --earlier   the build folder of another version, which takes turns with build/
 *     --rounds    how often each step is timed (default: 5)
 *     --seconds   how long to scroll at each CPU speed (default: 8)
 *     --slowdown  how many times slower the page's CPU is (default: 4)
 *
 * Elapsed times and dropped frames need an idle machine. On a busy one, use `--slowdown 1`, which also
 * prints the CPU time of the page's main thread. Chromium slows that thread by keeping it busy. */
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { Cluster } from '../../lib/cluster.mjs';
import { BUILD } from '../../lib/environment.mjs';
import { Phone } from './phone.mjs';
import { SlowLink } from './slow_link.mjs';
import { Team } from './team.mjs';

const STARTED_MS = 2000; // The user looks at the list for this long,
const PAUSE_MS = 600; // and waits this long between taps.

const { values: options } = parseArgs({
    options: {
        earlier: { type: 'string' },
        rounds: { type: 'string', default: '5' },
        seconds: { type: 'string', default: '8' },
        slowdown: { type: 'string', default: '4' },
    },
});
const [rounds, seconds, slowdown] = [options.rounds, options.seconds, options.slowdown].map(Number);
const builds = [BUILD, ...(options.earlier ? [path.resolve(options.earlier)] : [])];
/** @type {Cluster[]} */
const clusters = [];
/** @type {Phone[]} */
const phones = [];
/** @type {Map<string, number[][]>} Each figure's samples, for each build. */
const figures = new Map();

/** @param {number[]} values @param {number} share */
const percentile = (values, share) =>
    [...values].sort((a, b) => a - b)[Math.floor(share * values.length)];

/** @param {Phone} phone @param {string} name @param {number} value */
function record(phone, name, value) {
    const samples = figures.get(name) ?? builds.map(() => []);
    samples[phones.indexOf(phone)].push(value);
    figures.set(name, samples);
}

/** @param {Phone} phone @param {number} round */
async function timeSteps(phone, round) {
    /** @param {string} step @param {import('./phone.mjs').Sample} sample */
    const note = (step, { ms, cpu, trips, bytes }, usesNetwork = true) => {
        record(phone, `${step}, ms`, ms);
        if (slowdown === 1) record(phone, `${step}, CPU ms`, cpu);
        if (usesNetwork) record(phone, `${step}, round trips`, trips);
        if (usesNetwork) record(phone, `${step}, bytes`, bytes);
        return sleep(PAUSE_MS);
    };
    const [first, second] = phone.team.channels.slice(2 * round);
    await note('tapped notification', await phone.tapNotification(slowdown));
    await note('cached chats', await phone.start(slowdown), false);
    await sleep(STARTED_MS - PAUSE_MS);
    await note('first channel, not cached', await phone.open(first));
    await note('back to the list', await phone.back(), false);
    await note('next channel, not cached', await phone.open(second));
    await note('back to the list', await phone.back(), false);
    await note('first channel again', await phone.open(first), false);
    await phone.quit();
}

/** @param {Phone} phone @param {number} rate - the slowdown */
async function timeScrolling(phone, rate) {
    await phone.start(rate);
    await phone.open(phone.team.long);
    await sleep(STARTED_MS);
    const { due, dropped, stalled, cpu } = await phone.scroll(seconds);
    const name = rate === 1 ? 'scrolling at full CPU speed' : 'scrolling';
    record(phone, `${name}, % of frames dropped`, (100 * dropped) / due);
    record(phone, `${name}, frames without rows`, stalled);
    for (const share of rate === 1 ? [50, 99] : [])
        record(phone, `${name}, p${share} CPU ms`, percentile(cpu, share / 100));
    await phone.quit();
}

/** @param {number} value */
const format = (value) =>
    value === Infinity ? 'never' : `${Number(value.toFixed(value < 100 ? 1 : 0))}`;

function print() {
    /** @param {string} name @param {string[]} cells */
    const line = (name, cells) =>
        console.log(name.padEnd(52) + cells.map((cell) => cell.padStart(9)).join(''));
    line(
        `medians, with the CPU slowed ${slowdown} times`,
        options.earlier ? ['now', 'earlier', 'ratio'] : ['now'],
    );
    for (const [name, samples] of figures) {
        const medians = samples.map((values) => percentile(values, 0.5));
        const ratio =
            medians[1] > 0 && medians[1] < Infinity ? [(medians[0] / medians[1]).toFixed(2)] : [];
        line(name, [...medians.map(format), ...ratio]);
    }
}

/** @param {string} build @param {number} at */
async function setUp(build, at) {
    const link = await SlowLink.open();
    const settings = ['previews = off'];
    clusters[at] = await Cluster.dev({
        build,
        fronts: 1,
        settings,
        options: ['--origin', link.origin],
    });
    const team = new Team(clusters[at]);
    await team.create(2 * rounds);
    await (phones[at] = new Phone(team, link)).install();
    await phones[at].quit();
}

try {
    await Promise.all(builds.map(setUp));
    for (let round = 0; round < rounds; round++)
        for (const phone of round % 2 ? [...phones].reverse() : phones)
            await timeSteps(phone, round);
    for (const rate of new Set([slowdown, 1]))
        for (const phone of phones) await timeScrolling(phone, rate);
    print();
} finally {
    for (const phone of phones) await phone?.browser.close();
    for (const cluster of clusters) await cluster?.stop();
}
