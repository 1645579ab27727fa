/* tests/bench/phone/phone.mjs -- Ann's phone: a browser profile on disk, behind a slow link. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { until } from '../../lib/until.mjs';
import { Chromium } from './chromium.mjs';
import { CHATS } from './team.mjs';

/** @typedef {{ms: number, cpu: number, trips: number, bytes: number}} Sample */

const RTT_MS = 150;
const CACHE_MS = 2500; // The client has saved its cache by then.
const FRAME_MS = 1000 / 60;
const SPEED = 3400; // Pixels per second.
const SCREEN = { width: 390, height: 844 };

/**
 * In the page: defines painted(), which returns the time after the first frame that has a text on
 * the screen, and starts to wait for one. The time is null if that takes over 10 s.
 * @param {string[]} first - the arguments of painted()
 */
function watchPaint(first) {
    /** @param {string} selector @param {string} text */
    const isShown = (selector, text) =>
        [...document.querySelectorAll(selector)].some((element) => {
            if (!element.textContent?.includes(text)) return false;
            const { top, bottom, height } = element.getBoundingClientRect();
            return height > 0 && top >= 0 && bottom <= innerHeight;
        });
    /** @param {string} selector @param {string} text */
    const painted = (selector, text) =>
        new Promise((resolve) => {
            const start = performance.mark('start').startTime;
            setTimeout(resolve, 10000, [start, null]);
            const done = () => resolve([start, performance.mark('painted').startTime]);
            // An observer runs after all of a frame's callbacks and its layout, just before the paint.
            const observer = new ResizeObserver(() => {
                observer.disconnect();
                if (!isShown(selector, text)) requestAnimationFrame(look);
                else
                    /** @type {any} */ (window).scheduler.postTask(done, {
                        priority: 'user-blocking',
                    });
            });
            const look = () => observer.observe(document.documentElement);
            requestAnimationFrame(look);
        });
    Object.assign(window, { painted, first: painted(first[0], first[1]) });
}

/** In the page: scrolls up at a constant speed. @param {number} ms @param {number} speed */
async function scrollUp(ms, speed) {
    const list = /** @type {Element} */ (document.querySelector('.thread .messages'));
    const times = [await new Promise(requestAnimationFrame)];
    let stalled = 0;
    while (times[times.length - 1] - times[0] < ms) {
        performance.mark('frame');
        if (list.scrollTop < speed / 60) stalled++;
        list.scrollTop -= speed / 60;
        times.push(await new Promise(requestAnimationFrame));
    }
    return { times, stalled };
}

export class Phone {
    categories = ['blink.user_timing'];
    /** @type {{name: string, ts: number, tts: number}[]} The latest trace. */
    events = [];
    /** @type {any} */
    page;

    /** @param {import('./team.mjs').Team} team @param {import('./slow_link.mjs').SlowLink} link */
    constructor(team, link, profile = team.cluster.path('profile')) {
        this.browser = new Chromium(profile);
        this.team = team;
        this.link = link;
        link.serverPort = Number(new URL(team.cluster.origin()).port);
    }

    /** Logs in, and uses the app until the browser has cached it, its compiled code and its chats. */
    async install() {
        const { cluster, busy } = this.team;
        await this.start(1, new URL(await cluster.link(1, 'ann')).hash);
        await until('all chats are listed', () =>
            this.page.evaluate(`document.querySelectorAll('.chat').length === ${CHATS}`),
        );
        await this.page.evaluate('navigator.serviceWorker.ready.then(() => true)');
        await this.open(busy);
        await sleep(CACHE_MS);
        for (let n = 0; n < 3; n++) await this.start(1);
        this.link.rttMs = RTT_MS;
    }

    /** Closes the app, as a phone does in the background. */
    async quit() {
        await this.page?.close();
        this.page = null;
    }

    /** Starts the app in a new process, and times it from the navigation. @param {number} slowdown */
    async start(slowdown, hash = '', shown = ['.chat-title', 'alerts']) {
        await this.quit();
        const page = (this.page = await this.browser.newPage());
        await page.send('ServiceWorker.enable');
        await page.send('ServiceWorker.stopAllWorkers');
        await page.send('ServiceWorker.disable');
        await page.send('Page.enable');
        await page.send('Page.addScriptToEvaluateOnNewDocument', {
            source: `(${watchPaint})(${JSON.stringify(shown)})`,
        });
        await page.send('Emulation.setDeviceMetricsOverride', {
            ...SCREEN,
            screenWidth: SCREEN.width,
            screenHeight: SCREEN.height,
            deviceScaleFactor: 1,
            mobile: true,
        });
        await page.send('Emulation.setTouchEmulationEnabled', { enabled: true });
        await page.send('Emulation.setFocusEmulationEnabled', { enabled: true });
        await page.send('Emulation.setCPUThrottlingRate', { rate: slowdown });
        this.link.received = [];
        return this.measure(async () => {
            const url = `${this.link.origin}/${hash}`;
            await Promise.all([
                once(this.browser, 'Page.frameNavigated'),
                page.send('Page.navigate', { url }),
            ]);
            return [0, (await page.evaluate('first'))[1]];
        });
    }

    /** Opens the link of a notification, for a mention that came while the app was closed. @param {number} slowdown */
    async tapNotification(slowdown) {
        await this.quit();
        const { busy } = this.team;
        const text = `Please look at ticket ${Date.now()}`;
        const s = await this.team.news(busy, text, ['ann']);
        return this.start(slowdown, `#chat=${busy}&s=${s}`, ['.thread .msg .text', text]);
    }

    /** Taps a channel in the list, and waits for its last message. @param {string} c */
    open(c) {
        return this.tap(`[data-chat="${c}"]`, '.thread .msg .text', `The end of ${c}`);
    }

    back() {
        return this.tap('.thread .back', '.chat-title', 'app-');
    }

    /** @param {string} button @param {string} selector @param {string} text */
    tap(button, selector, text) {
        return this.measure(() =>
            this.page.evaluate(`(() => {
                const shown = painted('${selector}', '${text}');
                document.querySelector('${button}').click();
                return shown;
            })()`),
        );
    }

    /** @template T @param {() => Promise<T>} work */
    async traced(work) {
        const [result, events] = await this.browser.trace(this.categories, work);
        this.events = events;
        return result;
    }

    /** @param {() => Promise<number[]>} work - returns its start and end @returns {Promise<Sample>} */
    async measure(work) {
        const [from, to] = await this.traced(work);
        if (to === null) return { ms: Infinity, cpu: Infinity, trips: Infinity, bytes: Infinity };
        const origin = await this.page.evaluate('performance.timeOrigin');
        const [start, end] = ['start', 'painted'].map(
            (mark) => this.events.findLast(({ name }) => name === mark)?.tts ?? NaN,
        );
        const traffic = this.link.traffic(origin + from, origin + to);
        return { ms: to - from, cpu: (end - start) / 1000, ...traffic };
    }

    /** Scrolls the open channel up. @param {number} seconds */
    async scroll(seconds) {
        /** @type {{times: number[], stalled: number}} */
        const { times, stalled } = await this.traced(() =>
            this.page.evaluate(`(${scrollUp})(${1000 * seconds}, ${SPEED})`),
        );
        const marks = this.events.filter(({ name }) => name === 'frame');
        const cpu = marks.slice(1).map(({ tts }, at) => (tts - marks[at].tts) / 1000);
        const due = Math.round((times[times.length - 1] - times[0]) / FRAME_MS) + 1;
        return { due, dropped: due - times.length, stalled, cpu };
    }
}
