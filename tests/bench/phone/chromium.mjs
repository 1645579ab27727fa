/* tests/bench/phone/chromium.mjs -- drives Chromium over its DevTools pipe.
 *
 * Playwright turns on the network and console instruments of every page and worker. They record stack
 * traces, for which V8 parses the page's script again, and that would be part of the measured time. */
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';

import { FLAGS } from '../../web/lib/pages.mjs';

/** It emits the protocol's events by name. */
export class Chromium extends EventEmitter {
    #lastId = 0;

    /** @param {string} profile - a folder @param {string[]} more - further flags */
    constructor(profile, more = []) {
        super();
        const flags = FLAGS.filter((flag) => !flag.startsWith('--js-flags')); // Users have the optimizers on.
        this.child = spawn(
            process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell',
            [
                ...flags,
                ...more,
                '--remote-debugging-pipe',
                `--user-data-dir=${profile}`,
                'about:blank',
            ],
            { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] },
        );
        this.exited = once(this.child, 'exit');
        const [, , , requests, replies] = /** @type {any[]} */ (this.child.stdio);
        this.requests = requests;
        let rest = '';
        replies.setEncoding('utf8').on('data', (/** @type {string} */ data) => {
            const texts = (rest + data).split('\0');
            rest = texts.pop() ?? '';
            for (const text of texts) {
                const { id, method, params, ...reply } = JSON.parse(text);
                this.emit(method ?? `${id}`, params ?? reply);
            }
        });
    }

    /** @param {string} method @param {object} params @param {string} [sessionId] - of a page */
    async send(method, params = {}, sessionId = undefined) {
        const id = ++this.#lastId;
        this.requests.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
        const [{ result, error }] = await once(this, `${id}`, {
            signal: AbortSignal.timeout(60000),
        });
        if (error) throw new Error(`${method}: ${error.message}`);
        return result;
    }

    async newPage() {
        const { targetId } = await this.send('Target.createTarget', { url: 'about:blank' });
        const { sessionId } = await this.send('Target.attachToTarget', { targetId, flatten: true });
        /** @param {string} method @param {object} [params] */
        const send = (method, params) => this.send(method, params, sessionId);
        return {
            send,
            close: async () => {
                await Promise.all([
                    once(this, 'Target.detachedFromTarget'),
                    this.send('Target.closeTarget', { targetId }),
                ]);
            },
            /** @param {string} expression */
            async evaluate(expression) {
                const how = { expression, awaitPromise: true, returnByValue: true };
                const { result, exceptionDetails } = await send('Runtime.evaluate', how);
                if (exceptionDetails) throw new Error(result.description);
                return result.value;
            },
        };
    }

    /**
     * Returns the result of the work, and the trace events in order.
     * @template T @param {string[]} includedCategories @param {() => Promise<T>} work
     * @returns {Promise<[T, {name: string, ts: number, tts: number}[]]>}
     */
    async trace(includedCategories, work) {
        /** @type {any[][]} */
        const batches = [];
        this.removeAllListeners('Tracing.dataCollected');
        this.on('Tracing.dataCollected', ({ value }) => batches.push(value));
        await this.send('Tracing.start', {
            traceConfig: { includedCategories, excludedCategories: ['*'] },
        });
        const result = await work().finally(() =>
            Promise.all([once(this, 'Tracing.tracingComplete'), this.send('Tracing.end')]),
        );
        return [result, batches.flat().sort((a, b) => a.ts - b.ts)];
    }

    async close() {
        this.requests.end(); // Chromium then shuts down in order, and stops writing to its profile.
        await this.exited;
    }
}
