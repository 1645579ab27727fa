/* tests/lib/until.mjs -- waits for a condition. */
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

class NotYet {
    constructor(found) {
        this.found = found;
    }
}

/* A result for until() that counts as false, and appears in the error if the time runs out:
 * `lines.includes(line) || notYet(lines)`, or `request().catch(notYet)`. */
export const notYet = (found) => new NotYet(found);

/* Calls check() until it returns a truthy value, and returns that value. An exception ends the wait.
 * `what` describes the condition; it may be a function, which is called when the time runs out. */
export async function until(what, check, { timeoutMs = 90000, pauseMs } = {}) {
    const deadline = performance.now() + timeoutMs;
    for (let backoffMs = 4; ; backoffMs = Math.min(2 * backoffMs, 100)) {
        const result = await check();
        if (result && !(result instanceof NotYet)) return result;
        if (performance.now() > deadline) {
            const condition = typeof what === 'function' ? what() : what;
            const found = result ? `; found ${inspect(result.found, { depth: 5 })}` : '';
            throw new Error(`still waiting after ${timeoutMs / 1000} s: ${condition}${found}`);
        }
        await sleep(pauseMs ?? backoffMs);
    }
}
