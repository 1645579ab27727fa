/* waiting.mjs -- waits that end. One that takes too long is a finding: something hangs. */
import { setTimeout as sleep } from 'node:timers/promises';

import { withTimeout } from '../../../chatd/js/encryption/platform/tasks.js';

const PATIENCE_MS = 180_000;
const POLL_MS = 20;
const RETRY_MS = 500;

/* `what` is a string, or a function that describes the state at the time of the failure. */
function hang(what) {
    const text = typeof what === 'function' ? what() : what;
    return new Error(`still waiting after ${PATIENCE_MS / 1000} s: ${text}`);
}

export const inTime = (what, promise) => withTimeout(promise, PATIENCE_MS, () => hang(what));

export async function until(what, test) {
    for (const end = performance.now() + PATIENCE_MS; !(await test()); await sleep(POLL_MS)) {
        if (performance.now() > end) throw hang(what);
    }
}

/* Repeats an action for as long as it fails with errors that isTemporary accepts. */
export async function retry(what, action, isTemporary) {
    for (const end = performance.now() + PATIENCE_MS; ; await sleep(RETRY_MS)) {
        try {
            return await action();
        } catch (error) {
            if (!isTemporary(error)) throw Object.assign(error, { during: what });
            if (performance.now() > end) throw hang(`${what} (${error.message})`);
        }
    }
}
