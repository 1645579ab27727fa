/* tests/web/lib/browser.mjs -- what the client's modules find in a browser, for node: storage, locks
 * that end with their tab, and time that the test passes. */
import { mock } from 'node:test';

export { Memory } from '../../../chatd/js/storage/store.js';

/* A tab: its window, as far as chatd/js/device.js knows it. held: the locks of the whole browser. */
export class Tab {
    constructor(held) {
        this.held = held;
        this.mine = [];
        this.listeners = [];
        this.navigator = { locks: this };
    }

    addEventListener(what, fn) {
        this.listeners.push(fn);
    }

    async request(name, options, run) {
        const free = !this.held.has(name);
        if (!free) return run(null);
        this.held.add(name);
        this.mine.push(name);
        const result = await run({ name });
        this.held.delete(name);
        return result;
    }

    close() {
        for (const fn of this.listeners) fn();
        this.crash();
    }

    crash() {
        for (const name of this.mine) this.held.delete(name);
    }
}

/* Time is the test's from now on, until mock.reset(). */
export function takeClock() {
    mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'] });
    mock.method(performance, 'now', () => Date.now());
}

/* Let ms pass on the mocked clock, and everything happen that waits for it. */
export async function pass(ms, stepMs = 10) {
    for (let at = 0; at < ms; at += stepMs) {
        mock.timers.tick(stepMs);
        for (let turn = 0; turn < 4; turn++) await Promise.resolve();
    }
}
