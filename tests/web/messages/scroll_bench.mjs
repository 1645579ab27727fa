/* tests/web/messages/scroll_bench.mjs [MESSAGES] [SECONDS] -- counts the frames that scrolling drops.
 *
 * It fills a channel, and scrolls up through it at a constant speed in a window of 1440 by 900. It
 * prints the share of late frames, and the share that needed more than a frame's CPU time on the
 * page's main thread. The second figure depends less on what else the machine is doing. */
import { chromium } from 'playwright-core';

import { Cluster } from '../lib/cluster.mjs';
import { FLAGS, has, makeGroup, Pages, writeMany } from '../lib/pages.mjs';

const [count = 100000, seconds = 30] = process.argv.slice(2).map(Number);
const FRAME_MS = 1000 / 60;
const SPEED = 3400; // Pixels per second.
const WRITERS = ['bob', 'carol', 'dave', 'erin'];
const BATCH = 1000;
const TEXTS = [
    'On it.',
    'The **deploy** goes out at ten, see https://example.com/a',
    'word '.repeat(40),
];

/** Runs in the page. Each frame moves the same distance. @returns {Promise<number[]>} frame times */
async function scrollUp(/** @type {Element} */ list, /** @type {number[]} */ [frames, step]) {
    const times = [];
    while (times.length < frames) {
        times.push(await new Promise(requestAnimationFrame));
        performance.mark('frame');
        list.scrollTop -= step;
    }
    return times;
}

/** @param {any[]} events - a trace @returns {number[]} the CPU time of each frame, in milliseconds */
function cpuByFrame(events) {
    const marks = events.filter(({ name }) => name === 'frame').sort((a, b) => a.ts - b.ts);
    return marks.slice(1).map(({ tts }, at) => (tts - marks[at].tts) / 1000);
}

const pages = new Pages();
pages.cluster = await Cluster.start();
try {
    // The tests turn the optimizing compilers off.
    const args = FLAGS.filter((flag) => !flag.startsWith('--js-flags'));
    const executablePath = process.env.CHROMIUM ?? '/usr/bin/chromium';
    pages.browser = await chromium.launch({ executablePath, args });
    const page = await pages.visit(1, 'alice', { viewport: { width: 1440, height: 900 } });
    await makeGroup(page, 'bench', WRITERS);
    const c = new URLSearchParams(new URL(page.url()).hash.slice(1)).get('chat');
    await page.goto(`${pages.cluster.url(1)}icon.svg`);
    const writer = { url: () => pages.cluster.url(1), evaluate: page.evaluate.bind(page) };
    const texts = Array.from({ length: BATCH / WRITERS.length }, (_, n) => TEXTS[n % TEXTS.length]);
    for (let sent = 0; sent < count; sent += BATCH)
        await Promise.all(WRITERS.map((user) => writeMany(pages, writer, user, c, texts)));
    await writeMany(pages, writer, 'alice', c, ['the end']);
    await page.goto(`${pages.cluster.url(1)}#chat=${c}`);
    await has(page, 'the end');
    await page.mouse.move(800, 400);

    await pages.browser.startTracing(page, { categories: ['blink.user_timing'] });
    const run = [seconds * 60, (SPEED * FRAME_MS) / 1000];
    const times = await page.locator('.thread .messages').evaluate(scrollUp, run);
    const cpu = cpuByFrame(JSON.parse(String(await pages.browser.stopTracing())).traceEvents);

    const late = times.filter((time, at) => time - times[at - 1] > 1.5 * FRAME_MS);
    const over = cpu.filter((ms) => ms > FRAME_MS);
    const share = (/** @type {number[]} */ some) =>
        `${((100 * some.length) / times.length).toFixed(2)}%`;
    const at = (/** @type {number} */ p) =>
        cpu.toSorted((a, b) => a - b)[Math.floor(p * cpu.length)].toFixed(1);
    console.log(`${times.length} frames: ${share(late)} late, ${share(over)} over the CPU budget`);
    console.log(`CPU time per frame: median ${at(0.5)} ms, p95 ${at(0.95)} ms, p99 ${at(0.99)} ms`);
} finally {
    await pages.close();
}
