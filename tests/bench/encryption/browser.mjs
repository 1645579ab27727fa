/* browser.mjs -- the web client in a new Chromium profile on disk, with a CPU meter and direct access
 * to its encryption worker. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { chromium, FLAGS } from '../../web/lib/pages.mjs';

const TIMEOUT_MS = 600_000;
const QUIET_MS = 700;
const QUIET_CPU_SECONDS = 0.015;
const QUIET_TRIES_MAX = 60;

/**
 * Runs in the page. It holds back the page's calls of these methods of the worker until
 * `bench.release()`, so that their cost can be told apart from that of the page load.
 * @param {string[]} methods
 */
function interceptWorker(methods) {
    const scope = /** @type {any} */ (globalThis);
    const { Worker } = scope;
    const held = new Map(methods.map((method) => [method, /** @type {any[]} */ ([])]));
    const waiting = new Map();
    /** @type {any} */
    let worker, proxy;
    let lastId = 0; // Negative ids never collide with the page's.

    /** @param {any} event */
    function onMessage(event) {
        const { id, method, args, result, error } = event.data;
        if (method === 'request') scope.bench.requests.push(args);
        else if (method === undefined) waiting.get(id)?.(result, error);
        proxy.onmessage(event);
    }
    /** @param {{id: number, method: string, args: unknown[]}} message */
    const send = (message) =>
        new Promise((resolve, reject) => {
            waiting.set(message.id, (/** @type {any} */ result, /** @type {any} */ error) =>
                error ? reject(new Error(error.message)) : resolve(result),
            );
            worker ??= Object.assign(new Worker(proxy.url), { onmessage: onMessage });
            worker.postMessage(message);
        });

    scope.Worker = function (/** @type {unknown} */ url) {
        const postMessage = (/** @type {any} */ message, /** @type {unknown} */ transfer) =>
            held.get(message.method)?.push(message) ?? worker.postMessage(message, transfer);
        return (proxy = { url, postMessage });
    };
    scope.bench = {
        requests: [],
        isHeld: (/** @type {string} */ method) => held.get(method)?.length,
        release(/** @type {string} */ method) {
            const messages = held.get(method) ?? [];
            held.delete(method);
            return Promise.all(messages.map(send));
        },
        call: (/** @type {string} */ method, /** @type {unknown[]} */ ...args) =>
            send({ id: --lastId, method, args }),
    };
}

export class Browser {
    /** @type {any} */ context;
    /** @type {any} */ page;
    /** @type {any} */ session;
    profile = '';

    /** @param {string[]} [hold] - more methods to hold back than `open` and `connected` */
    async start(hold = []) {
        this.profile = await mkdtemp(path.join(tmpdir(), 'parley-bench-'));
        this.context = await chromium.launchPersistentContext(this.profile, {
            executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell',
            args: FLAGS.filter((flag) => !flag.startsWith('--js-flags')), // Users have all compilers.
            reducedMotion: 'reduce',
            serviceWorkers: 'block',
            timeout: TIMEOUT_MS,
        });
        this.context.setDefaultTimeout(TIMEOUT_MS);
        await this.context.addInitScript(interceptWorker, ['open', 'connected', ...hold]);
        await this.context.addInitScript(`document.adoptedStyleSheets = [new CSSStyleSheet()];
            document.adoptedStyleSheets[0].replaceSync('* { caret-animation: manual }');`);
        this.session = await this.context.browser().newBrowserCDPSession();
        [this.page] = this.context.pages();
    }

    async close() {
        await this.context?.close();
        if (this.profile) await rm(this.profile, { recursive: true, force: true, maxRetries: 5 });
    }

    /** Opens the page, or reloads it. The engine does not start yet. @param {string} [url] */
    async load(url) {
        await (url ? this.page.goto(url) : this.page.reload());
        await this.page.locator('.dot.online').waitFor();
    }

    /** Waits until the page has called a held method. @param {string} method */
    async waitForCall(method) {
        const isHeld = (/** @type {string} */ name) => globalThis.bench.isHeld(name);
        await this.page.waitForFunction(isHeld, method, { polling: 100 });
    }

    /** Lets the held calls of a method through, and waits for their results. @param {string} method */
    async release(method) {
        await this.page.evaluate(`bench.release('${method}').then(() => {})`);
    }

    /** Opens or reloads the page, and starts its engine. @param {string} [url] */
    async logIn(url) {
        await this.load(url);
        for (const method of ['open', 'connected']) {
            await this.waitForCall(method);
            await this.release(method);
        }
    }

    /** Calls a method of the page's engine. @param {string} method @param {unknown[]} args */
    call(method, ...args) {
        return this.page.evaluate(`bench.call(...${JSON.stringify([method, ...args])})`);
    }

    /** Returns the engine's requests for one operation since the last call. @param {string} op @returns {Promise<any[]>} */
    takeRequests(op) {
        return this.page.evaluate(
            `bench.requests.splice(0).filter(([op]) => op === '${op}').map(([, fields]) => fields)`,
        );
    }

    /** @returns {Promise<{id: number, type: string, cpuTime: number}[]>} */
    async processes() {
        return (await this.session.send('SystemInfo.getProcessInfo')).processInfo;
    }

    /** @param {{id: number, cpuTime: number}[]} before */
    async cpuSince(before) {
        const start = new Map(before.map(({ id, cpuTime }) => [id, cpuTime]));
        const now = await this.processes();
        return now.reduce((sum, { id, cpuTime }) => sum + cpuTime - (start.get(id) ?? 0), 0);
    }

    async waitUntilQuiet() {
        for (let tries = 0; tries < QUIET_TRIES_MAX; tries++) {
            const before = await this.processes();
            await sleep(QUIET_MS);
            if ((await this.cpuSince(before)) < QUIET_CPU_SECONDS) return;
        }
        throw new Error('Chromium does not become idle, so its CPU time cannot be attributed');
    }

    /** Returns the CPU seconds of all processes, with the background work that follows. @param {() => unknown} action */
    async measure(action) {
        await this.waitUntilQuiet();
        const before = await this.processes();
        await action();
        await this.waitUntilQuiet();
        return this.cpuSince(before);
    }

    /** Measures a fixed workload, for comparing machines and runs. */
    reference() {
        return this.measure(() =>
            this.page.evaluate(async () => {
                const salt = new Uint8Array(16);
                const key = await crypto.subtle.importKey('raw', salt, 'PBKDF2', false, [
                    'deriveBits',
                ]);
                const work = { name: 'PBKDF2', hash: 'SHA-512', salt, iterations: 1_000_000 };
                await crypto.subtle.deriveBits(work, key, 512);
            }),
        );
    }

    /** Returns the peak resident bytes of the largest renderer, which runs the page and its worker. */
    async peakMemory() {
        let peak = 0;
        for (const { id, type } of await this.processes()) {
            if (type !== 'renderer') continue;
            const status = await readFile(`/proc/${id}/status`, 'utf8');
            peak = Math.max(peak, Number(status.match(/VmHWM:\s*(\d+)/)?.[1]) * 1024);
        }
        return peak;
    }
}
