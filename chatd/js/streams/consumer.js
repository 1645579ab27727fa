/* consumer.js -- commits the handled records: after each page, every second, and when the loop ends.
 *
 * A generator cannot tell `break` from an exception. So a record counts as handled only once the
 * program requests the next one, or calls done(). */

import { randomId } from '../base/ids.js';
import { PAUSE_FIRST_MS } from '../connection/link.js';
import { isRestore } from './epochs.js';
import { followPages, poll } from './pages.js';
import { doneRecords, feedPosition } from './record.js';

/** @import { StreamRecord } from './record.js' */
/** @import { Streams } from './streams.js' */
/** @typedef {(op: string, fields: object) => Promise<any>} Call */

const SAVE_EVERY_MS = 1000;
const CONSUME_WAIT_MS = 1000;
const STUCK_MS = 300000; // An instance that spends this long on one record loses its streams.

/** @param {{consumers: {name: string, seq: number}[]}} info @param {string} consumer */
export const savedPosition = ({ consumers }, consumer) =>
    consumers.find(({ name }) => name === consumer)?.seq ?? 0;

class Consumer {
    /** The program is working on it. @type {StreamRecord | null} */
    current = null;
    /** @type {StreamRecord | null} */
    handled = null;
    fenced = false; // A commit was refused, so the consumer must resume at its stored position.
    stopped = false;
    savedAt = 0; // When the last commit or page was requested.
    /** The error of a background commit that found a restore. @type {unknown} */
    restored = null;
    /** @type {Promise<unknown>} */
    queue = Promise.resolve();
    /** @type {any} */
    timer;

    /**
     * @param {Streams} link
     * @param {{consumer: string, stream?: string, prefix?: string}} target
     * @param {AbortSignal} [signal]
     */
    constructor(link, target, signal) {
        this.link = link;
        this.target = target;
        this.signal = signal;
        /** @type {Call} */
        this.call = (op, fields) => link.call(op, fields, signal);
    }

    get lastHandled() {
        return this.current && doneRecords.has(this.current) ? this.current : this.handled;
    }

    /** The program no longer works on the current record. @param {boolean} wantsNext */
    release(wantsNext) {
        this.handled = wantsNext ? this.current : this.lastHandled;
        this.current = null;
    }

    /**
     * Requests that commit must not overlap.
     * @template T
     * @param {() => Promise<T>} step
     */
    inTurn(step) {
        const result = this.queue.then(step);
        this.queue = result.catch(() => {});
        return result;
    }

    /** @this {SoleConsumer | SharedConsumer} */
    saveRegularly() {
        if (this.stopped || this.signal?.aborted) return;
        this.timer = setTimeout(() => this.flush().then(() => this.saveRegularly()), SAVE_EVERY_MS);
        this.timer.unref?.();
    }

    /** @this {SoleConsumer | SharedConsumer} */
    stop() {
        this.stopped = true;
        clearTimeout(this.timer);
        return this.flush();
    }

    /** @param {string} stream @param {string} consumer @param {number | string} position */
    isAt(stream, consumer, position) {
        const { current, target } = this;
        if (current?.stream !== stream || target.consumer !== consumer) return false;
        return position === current.position || position === current.cursor;
    }

    /**
     * Unlike a plain commit, this cannot overwrite a reset.
     * @this {SoleConsumer | SharedConsumer}
     * @param {AbortSignal} [signal]
     */
    commitCurrent(signal) {
        this.current?.done();
        return this.inTurn(() => this.save((op, fields) => this.link.call(op, fields, signal)));
    }

    /** A failure only repeats records, so it is not thrown. @this {SoleConsumer | SharedConsumer} */
    async flush() {
        const { link, stopped, target } = this;
        try {
            await this.inTurn(() => this.save((op, fields) => link.callBriefly(op, fields)));
        } catch (/** @type {any} */ error) {
            if (isRestore(error)) this.restored = error;
            else if (stopped)
                console.warn(`consumer "${target.consumer}" may repeat records: ${error.message}`);
        }
    }
}

/** A consumer of one stream, without a lease. */
export class SoleConsumer extends Consumer {
    saved = 0; // The stored position, as last seen. Only a reset or a restore lowers it.
    /** @type {StreamRecord | null} */
    committed = null;

    /** @param {Record<string, number>} start - where to begin without a stored position */
    async *pages(start) {
        const { stream, consumer } = this.target;
        const getInfo = () => this.call('stream.info', { stream });
        for (let otherwise = start; ; otherwise = {}) {
            const info = await getInfo();
            [this.saved, this.handled, this.fenced] = [savedPosition(info, consumer), null, false];
            const at = this.saved ? { from: this.saved + 1, epoch: info.epoch } : otherwise;
            for await (const page of followPages(this.link, stream, at, this.signal)) {
                this.savedAt = performance.now();
                yield page;
                if (page.records.length > 0) await this.inTurn(() => this.save(this.call));
                else {
                    // In another epoch, a lower position is no reset. The next page checks it.
                    const now = await getInfo();
                    if (now.epoch === page.epoch && this.saved > savedPosition(now, consumer))
                        break;
                }
                if (this.fenced) break;
            }
        }
    }

    /** Whether the page's next record may be delivered. */
    async mayContinue() {
        // A program that never waits for anything else keeps the timer from firing.
        if (performance.now() - this.savedAt > 2 * SAVE_EVERY_MS)
            await this.inTurn(() => this.save(this.call));
        if (this.restored) throw this.restored;
        return !this.fenced;
    }

    /** @param {Call} call */
    async save(call) {
        const record = this.lastHandled;
        if (this.fenced || !record || record === this.committed) return;
        const fields = { seq: record.position, epoch: record.epoch, previous: this.saved };
        try {
            this.saved = (await call('stream.commit', { ...this.target, ...fields })).seq;
            [this.committed, this.savedAt] = [record, performance.now()];
        } catch (/** @type {any} */ error) {
            if (error.t !== 'VER') throw error;
            this.fenced = true;
        }
    }
}

/** One instance of a consumer whose streams are leased. */
export class SharedConsumer extends Consumer {
    instance = randomId();
    fenced = true; // It has no lease yet.
    /** @type {any} */
    page = null;
    renewUntil = 0;
    rebalance = false; // The server wants to move streams, which it does only between pages.
    cutShort = false;

    /** @param {{skip_trimmed?: boolean}} options */
    async *pages(options) {
        for (;;) {
            await this.inTurn(() => this.consume(options));
            if (this.fenced) await this.link.pause(PAUSE_FIRST_MS, this.signal);
            else yield this.page;
        }
    }

    /** @param {object} options */
    async consume(options) {
        this.renewUntil = 0;
        const position = this.cutShort ? this.position : this.page?.position;
        const progress = this.fenced ? {} : { lease: this.page.lease, position };
        /** @type {Call} */
        const call = (op, fields) => poll(this.link, op, fields, this.signal, CONSUME_WAIT_MS);
        const page = await this.request(call, 'stream.consume', { ...options, ...progress });
        if (!page) return;
        [this.page, this.handled, this.fenced, this.cutShort] = [page, null, false, false];
    }

    get position() {
        const record = this.lastHandled;
        return record && feedPosition(this.page.partial, record);
    }

    /** Whether the page's next record may be delivered. */
    async mayContinue() {
        this.cutShort = this.handled !== null && this.rebalance;
        if (this.cutShort) return false;
        this.renewUntil = performance.now() + STUCK_MS;
        // Renew early, because a program that never waits keeps the timer from firing.
        let limitMs = this.page.lease_ms / 2;
        while (!this.fenced && performance.now() - this.savedAt >= limitMs) {
            await this.inTurn(() => this.renew(this.call, false));
            limitMs = this.page.lease_ms;
        }
        return !this.fenced;
    }

    /** @param {Call} call */
    async save(call) {
        if (this.page?.lease && (this.stopped || performance.now() < this.renewUntil))
            await this.renew(call, this.stopped && !this.current);
    }

    /** @param {Call} call @param {boolean} leave */
    async renew(call, leave) {
        if (this.fenced) return;
        const fields = { lease: this.page.lease, position: this.position, leave };
        await this.request(call, 'stream.renew', fields);
        this.fenced ||= leave;
    }

    /** Returns null if the lease is lost. @param {Call} call @param {string} op @param {object} fields */
    async request(call, op, fields) {
        const sent = performance.now();
        try {
            const reply = await call(op, { ...this.target, instance: this.instance, ...fields });
            [this.savedAt, this.rebalance] = [sent, reply.rebalance ?? false];
            return reply;
        } catch (/** @type {any} */ error) {
            // The loop ends, and needs the new lease to leave.
            if (error.t === 'TRIM')
                [this.page, this.handled, this.fenced] = [{ lease: error.lease }, null, false];
            if (error.t !== 'LEASE') throw error;
            this.fenced = true;
            return null;
        }
    }
}
