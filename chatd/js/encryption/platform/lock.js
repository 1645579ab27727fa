/* lock.js -- runs one task at a time among all tabs and workers that share a store.
 *
 * Two machines on one store would use the same Olm message key twice, and the receiver would lose a
 * room key. Neither waiting for the lock nor holding it can last forever. */

import { EncryptionError } from './errors.js';

const WAITING_MAX = 1000;
const ACQUIRE_TIMEOUT_MS = 60_000;
const STALL_SECONDS = 120;

export class Lock {
    /** @type {Promise<unknown>} */
    #tail = Promise.resolve();
    #waiting = 0;
    #idleSeconds = 0;
    /** @type {((error: unknown) => void) | undefined} */
    #abandon;

    /**
     * @param {string} name
     * @param {Pick<LockManager, 'request'> | undefined} locks - undefined if only one program uses the store
     * @param {(error: EncryptionError) => void} onStall
     */
    constructor(name, locks, onStall) {
        this.name = name;
        this.locks = locks;
        this.onStall = onStall;
    }

    /** @template Result @param {() => Promise<Result>} task @returns {Promise<Result>} */
    async run(task) {
        if (this.#waiting >= WAITING_MAX) throw busyError();
        this.#waiting++;
        const result = this.#tail.then(() => this.#acquire(task)).finally(() => this.#waiting--);
        this.#tail = result.catch(() => {});
        return result;
    }

    /** Tells the watchdog that the running task is making progress. */
    heartbeat() {
        this.#idleSeconds = 0;
    }

    /** Rejects the running task and releases the lock. The caller must stop its writes. @param {unknown} error */
    abandon(error) {
        this.#abandon?.(error);
    }

    /** @template Result @param {() => Promise<Result>} task @returns {Promise<Result>} */
    async #acquire(task) {
        if (!this.locks) return this.#watch(task);
        const waiting = new AbortController();
        const timer = setTimeout(() => waiting.abort(busyError()), ACQUIRE_TIMEOUT_MS);
        try {
            return await this.locks.request(this.name, { signal: waiting.signal }, () => {
                clearTimeout(timer);
                return this.#watch(task);
            });
        } finally {
            clearTimeout(timer);
        }
    }

    /**
     * The watchdog counts ticks instead of reading a clock, so that sleep is not taken for a stall.
     * @template Result
     * @param {() => Promise<Result>} task
     * @returns {Promise<Result>}
     */
    async #watch(task) {
        this.heartbeat();
        const watchdog = setInterval(() => {
            if (++this.#idleSeconds < STALL_SECONDS) return;
            this.onStall(
                new EncryptionError('crashed', 'the encryption library is not responding'),
            );
        }, 1000);
        try {
            return await new Promise((resolve, reject) => {
                this.#abandon = reject;
                task().then(resolve, reject);
            });
        } finally {
            clearInterval(watchdog);
        }
    }
}

function busyError() {
    return new EncryptionError('offline', 'encryption is busy, perhaps in another tab; try again');
}
