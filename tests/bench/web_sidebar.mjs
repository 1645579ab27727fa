/* tests/bench/web_sidebar.mjs -- what 500 channels cost the web client.
 *
 *     node tests/bench/web_sidebar.mjs
 *
 * Times are the CPU time of the page's main thread, so other work on the machine hardly changes them.
 * It needs the release build and the browser tooling, which `tests/run -R web_browser_test` sets up. */
import { setTimeout as sleep } from 'node:timers/promises';

import { Pages } from '../web/lib/pages.mjs';

const CHANNELS = 500;
const VISITED = 5; // These channels have messages.
const MESSAGES = 50;
const ROUNDS = 5;
const CACHE_MS = 3000; // The client has saved its cache by then.

/** @param {string} what @param {number[]} times */
function report(what, times) {
    const median = times.sort((a, b) => a - b)[times.length >> 1];
    console.log(`${what}: ${median.toFixed(0)} ms (median of ${times.length})`);
}

/** Returns the ids of the channels. @param {import('../web/lib/cluster.mjs').Cluster} cluster */
async function fill(cluster) {
    /** @param {string} user */
    const as = async (user) => {
        const token = (await cluster.parley('token', user)).trim();
        const headers = { authorization: `Bearer ${token}` };
        return async (/** @type {string} */ operation, /** @type {object} */ fields) => {
            const request = { method: 'POST', headers, body: JSON.stringify(fields) };
            const response = await fetch(`${cluster.url(1)}v1/${operation}`, request);
            if (!response.ok) throw new Error(await response.text());
            return response.json();
        };
    };
    const chats = [];
    let ask = await as('owner');
    for (let n = 0; n < CHANNELS; n++) {
        if (n < VISITED || n % 20 === 0) ask = await as(`owner${n}`); // Each user has a rate limit.
        const { c } = await ask('chat.new', { key: `${n}`, title: `team-${n}`, users: ['ann'] });
        for (let m = 0; n < VISITED && m < MESSAGES; m++)
            await ask('send', { c, key: `${m}`, k: 'msg', b: { text: `Message ${m}` } });
        chats.push(c);
    }
    return chats;
}

/** In the page: resolves after the frame that shows a match. @param {string} selector */
const painted = (selector) =>
    new Promise((resolve) => {
        const look = () =>
            document.querySelector(selector) ? setTimeout(resolve) : requestAnimationFrame(look);
        requestAnimationFrame(look);
    });

const pages = await Pages.open(['--js-flags=']); // With the optimizing compilers, as users have it.
try {
    const chats = await fill(pages.cluster);
    const page = await pages.visit(1, 'ann', { viewport: { width: 1440, height: 900 } });
    await page.waitForFunction(
        (n) => document.querySelector('.chats')?.textContent.split('team-').length > n,
        CHANNELS,
    );
    await sleep(CACHE_MS);
    const cdp = await page.context().newCDPSession(page);
    await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
    const busyMs = async () => {
        const { metrics } = await cdp.send('Performance.getMetrics');
        return 1000 * metrics.find(({ name }) => name === 'TaskDuration').value;
    };

    const loads = [];
    for (let round = 0; round < ROUNDS; round++) {
        await page.reload({ waitUntil: 'commit' }); // That resets the metric.
        await page.evaluate(painted, '.chat');
        loads.push(await busyMs());
        await page.locator('.dot.online').waitFor();
        await sleep(CACHE_MS);
    }
    report('from a reload to the list', loads);

    const switches = [];
    for (let round = 0; round < ROUNDS * VISITED; round++) {
        const before = await busyMs();
        await page.evaluate(
            (c) => document.querySelector(`[data-chat="${c}"]`).click(),
            chats[round % VISITED],
        );
        await page.evaluate(painted, '.thread .msg');
        if (round >= VISITED) switches.push((await busyMs()) - before);
        await sleep(CACHE_MS / 10);
    }
    report('switching to a channel', switches);

    const before = await busyMs();
    await sleep(5000);
    report('one idle second', [((await busyMs()) - before) / 5]);
} finally {
    await pages.close();
}
