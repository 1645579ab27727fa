/* producer.js -- appends to one stream exactly once, in the order of the calls.
 *
 * One request is in flight at a time, and the appends that wait meanwhile share the next one. The
 * server recognizes a retry by the producer's id and number. After a failure it may be unknown
 * whether the number was used, so the producer takes a new id.
 *
 * Appends with keys share a request too, and need no number. The server may handle only the leading
 * ones, so an append stays in the queue until it has a result. */

import { bytesOf, randomId } from '../base/ids.js';
import { checkBytes, FIELDS_BYTES_MAX } from '../connection/link.js';

const RECORDS_MAX = 1000; // In one request.
const OTHER_FIELDS_BYTES = 160; // All but the stream's name, the key and the records.

/**
 * @typedef {object} Append
 * @property {string[]} records - in base64
 * @property {string} [key]
 * @property {number} [expect]
 * @property {number} [epoch] - of `expect`
 * @property {AbortSignal} [signal]
 *
 * @typedef {{last: number, duplicate: boolean, epoch: number}} Appended
 * @typedef {Append & {bytes: number, resolve: (result: Appended) => void, reject: (error: unknown) => void}} Waiting
 */

/** An append that may be refused by itself must not take others with it. @param {Append} append */
const mayShare = ({ expect, records }) => expect === undefined && records.length > 0;

/** @param {Append[]} batch */
const hasKeys = (batch) => batch.length > 1 && batch[0].key !== undefined;

/** @param {Append[]} batch */
const keysOf = (batch) => ({
    keys: batch.map(({ key }) => key),
    counts: batch.map(({ records }) => records.length),
});

/** Returns a signal that aborts once nobody waits for the batch. @param {Append[]} batch */
function signalOf(batch) {
    if (batch.some(({ signal }) => !signal)) return undefined;
    const all = new AbortController();
    let left = batch.length;
    for (const { signal } of batch)
        signal?.addEventListener('abort', () => --left === 0 && all.abort());
    return all.signal;
}

export class Producer {
    /** In order. @type {Set<Waiting>} */
    queue = new Set();
    busy = false;
    id = randomId();
    used = 0; // The last number that has an outcome.
    keysMax = RECORDS_MAX; // Shrinks while the server handles only a few keys of each request.

    /** @param {import('./streams.js').Streams} link @param {string} stream */
    constructor(link, stream) {
        this.link = link;
        this.stream = stream;
        this.overhead = OTHER_FIELDS_BYTES + bytesOf(stream);
    }

    /** @param {Append} append @returns {Promise<Appended>} */
    add({ records, key, expect, epoch, signal }) {
        return new Promise((resolve, reject) => {
            let bytes = records.reduce((sum, record) => sum + record.length + '"",'.length, 0);
            if (key !== undefined) bytes += bytesOf(key) + ',1000,'.length;
            if (expect) bytes += bytesOf({ expect, epoch });
            checkBytes(this.overhead + bytes);
            const waiting = { records, key, expect, epoch, signal, bytes, resolve, reject };
            this.queue.add(waiting);
            signal?.addEventListener('abort', () => {
                this.queue.delete(waiting);
                reject(signal.reason);
            });
            if (!this.busy) this.run();
        });
    }

    async run() {
        this.busy = true;
        await null; // The caller's other appends of this turn join the batch.
        while (this.queue.size > 0) {
            // Until there is a connection, a canceled append can still be left out.
            await this.link.connected().catch(() => {}); // send() reports it.
            const batch = this.nextBatch();
            if (batch.length === 0) break;
            try {
                this.acknowledge(batch, await this.send(batch, signalOf(batch)));
            } catch (error) {
                this.fail(batch, error);
            }
        }
        this.busy = false;
    }

    /** @param {Waiting[]} batch @param {Appended & {first: number}} reply */
    acknowledge(batch, { first, last: end, duplicate = false, epoch }) {
        let [last, count] = [first - 1, 0];
        for (const append of batch) {
            this.queue.delete(append);
            append.resolve({ last: (last += append.records.length), duplicate, epoch });
            count++;
            if (last >= end) break;
        }
        if (count < batch.length || count >= this.keysMax) this.keysMax = 2 * count;
    }

    /** @param {Waiting[]} batch @param {unknown} error */
    fail(batch, error) {
        if (hasKeys(batch)) {
            this.keysMax = 1; // Find out which append has failed. Repeating a key is safe.
            return;
        }
        for (const append of batch) {
            this.queue.delete(append);
            append.reject(error);
        }
    }

    nextBatch() {
        /** @type {Waiting[]} */
        const batch = [];
        let [bytes, count] = [this.overhead, 0];
        for (const append of this.queue) {
            bytes += append.bytes;
            count += append.records.length;
            const fits = bytes <= FIELDS_BYTES_MAX && count <= RECORDS_MAX;
            const keyed = append.key !== undefined;
            const alike = keyed === (batch[0]?.key !== undefined);
            if (batch.length > 0 && !(fits && alike && mayShare(append))) break;
            batch.push(append);
            if (!mayShare(append) || (keyed && batch.length >= this.keysMax)) break;
        }
        return batch;
    }

    /** @param {Append[]} batch @param {AbortSignal} [signal] @returns {Promise<any>} */
    async send(batch, signal) {
        const { link, stream } = this;
        const [{ key, expect, epoch }] = batch;
        const records = batch.flatMap((append) => append.records);
        const [producer, n] = key === undefined ? [this.id, ++this.used] : [];
        const identity = hasKeys(batch) ? keysOf(batch) : { key, producer, n };
        const fields = { stream, records, encoding: 'base64', expect, epoch, ...identity };
        try {
            return await link.send('stream.append', fields, signal);
        } catch (/** @type {any} */ error) {
            if (n === undefined || error.t === 'HEAD') throw error;
            [this.id, this.used] = [randomId(), 0];
            // After a restore, an expiry or a deletion, the stream lacks the earlier numbers.
            if (error.t === 'GAP' && n > 1) return this.send(batch, signal);
            throw error;
        }
    }
}
