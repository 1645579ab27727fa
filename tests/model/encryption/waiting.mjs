/* waiting.mjs -- waits that end. One that takes too long is a finding: something hangs. */

import { withTimeout } from '../../../chatd/js/encryption/platform/tasks.js';
import { notYet, until as poll } from '../../lib/until.mjs';

const PATIENCE_MS = 180_000;
const POLL_MS = 20;
const RETRY_MS = 500;

export const until = (what, check, pauseMs = POLL_MS) =>
    poll(what, check, { timeoutMs: PATIENCE_MS, pauseMs });

export const inTime = (describe, promise) =>
    withTimeout(promise, PATIENCE_MS, () => new Error(`still waiting: ${describe()}`));

/* Repeats an action for as long as it fails with errors that isTemporary accepts. */
export async function retry(what, action, isTemporary) {
    const attempt = async () => {
        try {
            return { value: await action() };
        } catch (error) {
            if (!isTemporary(error)) throw Object.assign(error, { during: what });
            return notYet(error);
        }
    };
    return (await until(what, attempt, RETRY_MS)).value;
}
