/* producer.js -- appends to one stream exactly once, in the order of the calls.
 *
 * One request is in flight at a time, and the appends that wait meanwhile share the next one. The
 * server recognizes a retry by the producer's id and number. After a failure it may be unknown
 * whether the number was used, so the producer takes a new id. */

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
 * @typedef {{last: number, duplicate: boolean, epoch?: number}} Appended
 * @typedef {Append & {bytes: number, resolve: (result: Appended) => void, reject: (error: unknown) => void}} Waiting
 */

/** An append that may be refused by itself must not take others with it. @param {Append} append */
const mayShare = ({ key, expect, records }) =>
    key === undefined && expect === undefined && records.length > 0;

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

    /** @param {import('./streams.js').Streams} link @param {string} stream */
    constructor(link, stream) {
        this.link = link;
        this.stream = stream;
        this.overhead = OTHER_FIELDS_BYTES + bytesOf(stream);
    }

    /** @param {Append} append @returns {Promise<Appended>} */
    add({ records, key, expect, epoch, signal }) {
        return new Promise((resolve, reject) => {
            const bytes = records.reduce((sum, record) => sum + record.length + '"",'.length, 0);
            checkBytes(
                this.overhead +
                    bytes +
                    (key || expect ? bytesOf({ key, expect, epoch, if_epoch: epoch }) : 0),
            );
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
            const batch = this.takeBatch();
            if (batch.length === 0) break;
            try {
                const { first, duplicate = false, epoch } = await this.send(batch, signalOf(batch));
                let last = first - 1;
                for (const { records, resolve } of batch)
                    resolve({ last: (last += records.length), duplicate, epoch });
            } catch (error) {
                for (const { reject } of batch) reject(error);
            }
        }
        this.busy = false;
    }

    takeBatch() {
        const batch = [];
        let [bytes, count] = [this.overhead, 0];
        for (const append of this.queue) {
            bytes += append.bytes;
            count += append.records.length;
            const fits = bytes <= FIELDS_BYTES_MAX && count <= RECORDS_MAX;
            if (batch.length > 0 && !(fits && mayShare(append))) break;
            batch.push(append);
            this.queue.delete(append);
            if (!mayShare(append)) break;
        }
        return batch;
    }

    /** @param {Append[]} batch @param {AbortSignal} [signal] @returns {Promise<any>} */
    async send(batch, signal) {
        const { link, stream } = this;
        const [{ key, expect, epoch }] = batch;
        const records = batch.flatMap((append) => append.records);
        const [producer, n] = key === undefined ? [this.id, ++this.used] : [];
        const fields = { stream, records, encoding: 'base64', expect, epoch, key, producer, n };
        try {
            return await link.send('stream.append', fields, signal);
        } catch (/** @type {any} */ error) {
            if (n === undefined || error.t === 'HEAD') throw error;
            [this.id, this.used] = [randomId(), 0];
            // A restored cluster lacks the earlier numbers, so it cannot have this one either.
            if (error.t === 'GAP' && n > 1) return this.send(batch, signal);
            throw error;
        }
    }
}
