/* server.js -- the engine's requests to the server. Each one ends within a bounded time, because
 * the caller holds the lock. */

import { bytesOf } from '../../base/ids.js';
import { EncryptionError } from '../platform/errors.js';
import { batches, withTimeout } from '../platform/tasks.js';

const TIMEOUT_MS = 20_000;
const RETRY_FOR_MS = 15_000;
const FIRST_BACKOFF_MS = 200;
const SLOW_FAILURE_MS = 5000;
const FAIL_FAST_MS = 3000;
const USERS_MAX = 256;

/** The most JSON that one request carries; a frame has 64 KiB. */
export const REQUEST_BYTES_MAX = 48 * 1024;

/** @typedef {(op: string, fields: object) => Promise<any>} Request */

/** @param {string} op @param {string} why */
export const offlineError = (op, why) => new EncryptionError('offline', `${op} failed: ${why}`);

/** A circuit breaker: after one task has waited in vain, those queued behind it do not wait too. */
export class Server {
    #request;
    #failFastUntil = 0;

    /** @param {Request} request */
    constructor(request) {
        this.#request = request;
    }

    reconnected() {
        this.#failFastUntil = 0;
    }

    /** @type {Request} */
    async request(op, fields) {
        const start = performance.now();
        if (start < this.#failFastUntil) throw offlineError(op, 'the server is not responding');
        try {
            return await requestWithRetry(this.#request, op, fields);
        } catch (/** @type {any} */ error) {
            const now = performance.now();
            const wasSlow = error.reason === 'offline' && now - start > SLOW_FAILURE_MS;
            if (wasSlow && error.t !== 'RATE') this.#failFastUntil = now + FAIL_FAST_MS;
            throw error;
        }
    }
}

/**
 * Sends a request, and repeats it for a short time if the server asks for that. All operations
 * that the engine uses are idempotent. Rejects with the reason 'offline' or 'refused'.
 * @param {Request} request
 * @param {string} op
 * @param {object} fields
 */
async function requestWithRetry(request, op, fields) {
    const deadline = performance.now() + RETRY_FOR_MS;
    for (let backoff = FIRST_BACKOFF_MS; ; backoff *= 2) {
        try {
            return await withTimeout(request(op, fields), TIMEOUT_MS, () => new Error('timed out'));
        } catch (/** @type {any} */ error) {
            if (error instanceof EncryptionError) throw error;
            const { code, t, msg = error.message, retry, after_ms: afterMs } = error;
            if (!code) throw offlineError(op, msg);
            const details = { code, t, msg, after_ms: afterMs };
            if (!retry) throw new EncryptionError('refused', `${op} failed: ${msg}`, details);
            const pause = Math.max(afterMs ?? 0, backoff);
            if (!(performance.now() + pause < deadline)) {
                throw Object.assign(offlineError(op, msg), details);
            }
            await new Promise((resolve) => setTimeout(resolve, pause));
        }
    }
}

/**
 * Runs an operation that takes a map by user, and names in `rest` the users that did not fit into
 * its answer. Ignores anything about users that were not requested.
 * @param {{request: Request}} device
 * @param {'keys.query' | 'keys.claim'} op
 * @param {Map<string, unknown>} wanted
 * @param {object} [fields]
 * @returns {Promise<Map<string, any>>}
 */
export async function requestByUser(device, op, wanted, fields) {
    const [input, output] = op === 'keys.query' ? ['users', 'users'] : ['devices', 'keys'];
    const answers = new Map();
    for (let pending = [...wanted]; pending.length;) {
        const [batch] = batches(pending.slice(0, USERS_MAX), REQUEST_BYTES_MAX, bytesOf);
        const reply = await device.request(op, { ...fields, [input]: Object.fromEntries(batch) });
        const found = new Map(Object.entries(reply[output] ?? {}));
        for (const [user] of batch) if (found.get(user)) answers.set(user, found.get(user));
        const rest = batch.filter(([user]) => reply.rest?.includes(user));
        if (rest.length === batch.length) throw offlineError(op, 'the server made no progress');
        pending = [...rest, ...pending.slice(batch.length)];
    }
    return answers;
}
