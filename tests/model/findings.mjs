/* tests/model/findings.mjs -- differences between the product and the model. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

export class Finding extends Error {
    /* Findings with the same rule count as one. */
    constructor(rule, detail) {
        super(detail);
        this.rule = rule;
    }
}

export function expect(condition, rule, detail = '') {
    if (!condition) throw new Finding(rule, detail);
}

export function expectEqual(actual, expected, rule, subject = '') {
    if (isDeepStrictEqual(actual, expected)) return;
    const [got, wanted] = [actual, expected].map((value) => JSON.stringify(value)?.slice(0, 400));
    throw new Finding(rule, `${subject}: got ${got}, expected ${wanted}`);
}

/* Repeats a check until it throws no Finding, and rethrows the last one at the deadline. */
export async function eventually(deadlineMs, check) {
    const start = performance.now();
    for (let pause = 1; ; pause = Math.min(2 * pause, 100)) {
        try {
            return await check();
        } catch (error) {
            if (!(error instanceof Finding)) throw error;
            if (performance.now() - start >= deadlineMs(error)) throw error;
        }
        await sleep(pause);
    }
}
