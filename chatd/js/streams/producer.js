/* producer.js -- appends to one stream exactly once, in the order of the calls.
 *
 * Appends that wait share a request, and several requests are in flight. The server recognizes a
 * retry by the producer's id and number. After a failure it may be unknown whether the number was
 * used, so the producer takes a new id.
 *
 * Appends with keys share a request too, and need no number. The server may handle only the leading
 * ones, and the rest are then sent again. A repeated key would end a request, so the repeat waits
 * for the first one's result instead. So would an append without a key, which borrows a random one. */

import { bytesOf, randomId } from '../base/ids.js';
import { checkBytes, FIELDS_BYTES_MAX } from '../connection/link.js';
import { Window } from '../connection/window.js';
import { Refusal } from '../connection/wire.js';
import { Call } from '../connection/writes.js';
import { ATTACHED, ATTACHMENT_BYTES_MAX, COUNT_BYTES } from './binary_wire.js';

const RECORDS_MAX = 1000; // In one request.
const OTHER_FIELDS_BYTES = 200; // All but the stream's name and the keys.
const WINDOW = 16; // The server remembers 32 outcomes.
const SMALL_REQUESTS_MAX = 2; // With this many in flight, appends wait until they fill a request.
/** The server takes 8 MiB of a namespace's appends at a time, and 4,096 requests of a connection. */
const FLYING_BYTES_MAX = 6 << 20;
const APPENDS_MAX = 10000;
const PRODUCERS_MAX = 100000; // A new producer uses a little quota, so idle ones are kept.
const REQUEST_BYTES = 2048;
const LENT_KEYS_MAX = 3; // In a row. Keys use quota, so a longer run gets a request of its own.
const RECORD_BYTES = 64; // The server's memory for a record, beside its payload.

/**
 * @typedef {object} Append
 * @property {import('./record.js').Packed} records
 * @property {string} [key]
 * @property {boolean} isKeyLent - the caller gave none
 * @property {Append[]} [repeats] - later appends with the same key and records
 * @property {{expect?: number, epoch?: number}} at
 * @property {AbortSignal} [signal]
 * @property {boolean} wantsDetails - it resolves with an Appended, and not only with its position
 * @property {boolean} hasEnded
 * @property {(result: any) => void} resolve
 * @property {(error: unknown) => void} reject
 *
 * @typedef {{position: number, cursor: string, duplicate: boolean}} Appended
 * @typedef {{first: number, last: number, duplicate?: boolean, epoch: number}} Reply
 */

/** @param {Append} append */
const attachedBytes = ({ records }) => COUNT_BYTES * records.sizes.length + records.payloads.length;

/** @param {Append} append */
const keyBytes = ({ key }) => (key === undefined ? 0 : bytesOf(key) + ',1000,'.length);

/** An append that may be refused by itself must not take others with it. @param {Append} append */
const mayShare = ({ at, records }) => at.expect === undefined && records.sizes.length > 0;

/** @param {Append} a @param {Append} b */
const haveSameRecords = ({ records: a }, { records: b }) =>
    `${a.sizes}` === `${b.sizes}` && a.payloads.every((byte, at) => byte === b.payloads[at]);

/** Returns a signal that aborts once nobody waits for the batch. @param {Append[]} batch */
function signalOf(batch) {
    if (batch.some(({ signal }) => !signal)) return undefined;
    if (batch.length === 1) return batch[0].signal;
    const all = new AbortController();
    const check = () => batch.every(({ signal }) => signal?.aborted) && all.abort();
    for (const { signal } of batch) signal?.addEventListener('abort', check);
    check();
    return all.signal;
}

/** What the producers of one connection share. */
export class Producers {
    /** By stream. @type {Map<string, Producer>} */
    all = new Map();
    /** In order, those that have new appends, or wait for room. @type {Producer[]} */
    due = [];
    isScheduled = false;
    appends = 0; // Without a result.
    flyingBytes = 0;

    /** @param {import('./streams.js').Streams} link */
    constructor(link) {
        this.link = link;
    }

    /** @param {string} stream */
    of(stream) {
        const { all } = this;
        if (this.appends >= APPENDS_MAX) {
            const msg = `${APPENDS_MAX} appends are waiting; await some of them first`;
            throw new Refusal({ msg });
        }
        let producer = all.get(stream);
        if (producer) return producer;
        if (all.size >= PRODUCERS_MAX)
            for (const [name, { busy }] of all) if (!busy) all.delete(name);
        all.set(stream, (producer = new Producer(this, stream)));
        return producer;
    }

    /** Runs the producer after this turn, so that the caller's other appends can join its batch. @param {Producer} [producer] */
    schedule(producer) {
        if (producer && !producer.isDue) {
            producer.isDue = true;
            this.due.push(producer);
        }
        if (this.isScheduled || this.due.length === 0 || this.flyingBytes >= FLYING_BYTES_MAX)
            return;
        this.isScheduled = true;
        Promise.resolve().then(() => this.runDue());
    }

    /** @private */
    runDue() {
        let count = 0;
        for (; count < this.due.length && this.flyingBytes < FLYING_BYTES_MAX; count++) {
            this.due[count].isDue = false;
            this.due[count].window.run();
        }
        this.due.splice(0, count);
        this.isScheduled = false;
    }

    /** @param {number} bytes */
    release(bytes) {
        this.flyingBytes -= bytes;
        this.schedule();
    }
}

class Producer {
    /** Those from `taken` on are not in a request yet. @type {Append[]} */
    queue = [];
    taken = 0;
    queuedBytes = 0;
    queuedRecords = 0;
    isDue = false;
    id = randomId();
    used = 0; // The last number that was given to a request.
    keysMax = RECORDS_MAX; // Shrinks while the server handles only a few keys of each request.
    /** By key, the unfinished appends that a repeat can wait for. @type {Map<string, Append> | undefined} */
    originals;

    /** @param {Producers} producers @param {string} stream */
    constructor(producers, stream) {
        this.producers = producers;
        this.link = producers.link;
        this.stream = stream;
        this.overhead = OTHER_FIELDS_BYTES + bytesOf(stream);
        this.window = new Window(this.link.session, WINDOW, (inFlight) => this.nextJob(inFlight));
    }

    get busy() {
        return this.queue.length > 0 || this.window.slots.length > 0;
    }

    /**
     * @param {Append['records']} records @param {Append['key']} key @param {Append['at']} at
     * @param {boolean} wantsDetails @param {AbortSignal} [signal]
     * @returns {Promise<any>}
     */
    add(records, key, at, wantsDetails, signal) {
        return new Promise((resolve, reject) => {
            const append = {
                records,
                key,
                at,
                signal,
                wantsDetails,
                hasEnded: false,
                isKeyLent: false,
                resolve,
                reject,
            };
            const bytes = attachedBytes(append);
            checkBytes(this.overhead + keyBytes(append));
            if (COUNT_BYTES + bytes > ATTACHMENT_BYTES_MAX) {
                const msg = `an append must not exceed 192 KiB, but this one has ${COUNT_BYTES + bytes} bytes with the records' sizes`;
                throw new Refusal({ code: 413, t: 'BIG', msg, retry: false });
            }
            this.producers.appends++;
            if (this.joinOriginal(append)) return;
            this.queue.push(append);
            this.count(append, 1);
            this.producers.schedule(this);
            signal?.addEventListener('abort', () => this.cancel(append));
        });
    }

    /** Returns whether the append repeats an unfinished one, and will get its result. @param {Append} append */
    joinOriginal(append) {
        if (append.key === undefined || append.signal || !mayShare(append)) return false;
        const original = (this.originals ??= new Map()).get(append.key);
        if (!original) this.originals.set(append.key, append);
        if (!original || !haveSameRecords(original, append)) return false;
        (original.repeats ??= []).push(append);
        return true;
    }

    /** @param {Append} append @param {1 | -1} sign - whether it joins or leaves the queue */
    count(append, sign) {
        this.queuedBytes += sign * attachedBytes(append);
        this.queuedRecords += sign * append.records.sizes.length;
    }

    /** @param {Append} append */
    cancel(append) {
        const at = this.queue.indexOf(append, this.taken);
        if (at >= 0) this.count(this.queue.splice(at, 1)[0], -1);
        this.end(append).reject(append.signal?.reason);
    }

    /** @param {Append} append */
    end(append) {
        if (!append.hasEnded) this.producers.appends--;
        append.hasEnded = true;
        if (append.key !== undefined && this.originals?.get(append.key) === append)
            this.originals.delete(append.key);
        return append;
    }

    /** @param {number} inFlight @returns {import('../connection/window.js').Job | undefined} */
    nextJob(inFlight) {
        const { producers, link } = this;
        const next = this.queue[this.taken];
        if (!next) return undefined;
        // Until there is a connection, a canceled append can still be left out.
        if (!link.session.online && !link.why)
            return { start: () => undefined, finish: () => link.connected().catch(() => {}) };
        const isFull =
            this.queuedBytes >= ATTACHMENT_BYTES_MAX || this.queuedRecords >= RECORDS_MAX;
        if (inFlight >= SMALL_REQUESTS_MAX && !isFull && mayShare(next)) return undefined;
        if (producers.flyingBytes >= FLYING_BYTES_MAX) return void producers.schedule(this);
        const [bytesBefore, recordsBefore] = [this.queuedBytes, this.queuedRecords];
        const batch = this.nextBatch();
        const records = recordsBefore - this.queuedRecords;
        const bytes = REQUEST_BYTES + bytesBefore - this.queuedBytes + RECORD_BYTES * records;
        producers.flyingBytes += bytes;
        const fields = this.fieldsOf(batch);
        return {
            isChained: fields.n === undefined,
            start: (call) => {
                if (fields.n) call.id = `${fields.producer}-${fields.n}`;
                return link.attempt('stream.append', fields, call);
            },
            accept: (reply) => {
                if (reply.last - reply.first + 1 < records) return false;
                this.acknowledge(batch, reply);
                producers.release(bytes);
                return true;
            },
            finish: (call) => this.finish(batch, fields, call, bytes),
        };
    }

    nextBatch() {
        /** @type {Append[]} */
        const batch = [];
        let [attached, json, count] = [COUNT_BYTES, this.overhead, 0];
        for (; this.taken < this.queue.length; this.taken++) {
            const append = this.queue[this.taken];
            if (append.key === undefined && batch[0]?.key !== undefined) this.lendKeys();
            attached += attachedBytes(append);
            json += keyBytes(append);
            count += append.records.sizes.length;
            const fits =
                attached <= ATTACHMENT_BYTES_MAX &&
                json <= FIELDS_BYTES_MAX &&
                count <= RECORDS_MAX;
            if (batch.length > 0 && !(fits && this.mayJoin(batch, append))) break;
            batch.push(append);
            this.count(append, -1);
        }
        if (2 * this.taken >= this.queue.length)
            [this.queue, this.taken] = [this.queue.slice(this.taken), 0];
        return batch;
    }

    /** Gives keys to the next appends, if there are only a few until one that has a key. */
    lendKeys() {
        const next = this.queue.slice(this.taken, this.taken + LENT_KEYS_MAX + 1);
        const count = next.findIndex(({ key }) => key !== undefined);
        if (count < 0 || !next.slice(0, count + 1).every(mayShare)) return;
        for (const append of next.slice(0, count))
            [append.key, append.isKeyLent] = [randomId(), true];
    }

    /** @param {Append[]} batch @param {Append} append */
    mayJoin(batch, append) {
        const keyed = append.key !== undefined;
        if (keyed !== (batch[0].key !== undefined)) return false;
        return mayShare(batch[0]) && mayShare(append) && !(keyed && batch.length >= this.keysMax);
    }

    /** Without keys, this takes the next number. @param {Append[]} batch @returns {any} */
    fieldsOf(batch) {
        const [{ key, at }] = batch;
        /** @type {any} */
        const fields = { stream: this.stream, expect: at.expect, epoch: at.epoch };
        fields[ATTACHED] = batch.map(({ records }) => records);
        if (key === undefined) [fields.producer, fields.n] = [this.id, ++this.used];
        else if (batch.length === 1) fields.key = key;
        else {
            fields.keys = batch.map((append) => append.key);
            fields.counts = batch.map(({ records }) => records.sizes.length);
        }
        return fields;
    }

    /**
     * Repeats requests until every append of the batch has its result.
     * @param {Append[]} batch @param {any} fields @param {Call} call @param {number} bytes
     */
    async finish(batch, fields, call, bytes) {
        for (let [part, rest] = [batch, batch]; ; call = new Call()) {
            let ended;
            try {
                const reply = await this.link.send('stream.append', fields, signalOf(part), call);
                ended = this.acknowledge(part, reply);
            } catch (error) {
                ended = this.fail(part, fields, error);
            }
            if (ended === rest.length) break;
            rest = rest.slice(ended).filter(({ hasEnded }) => !hasEnded);
            if (rest.length === 0) break;
            part = fields.n ? rest : rest.slice(0, this.keysMax);
            fields = this.fieldsOf(part);
        }
        this.producers.release(bytes);
    }

    /** Returns how many appends the reply covers. @param {Append[]} batch @param {Reply} reply */
    acknowledge(batch, { first, last, duplicate = false, epoch }) {
        let [position, count] = [first - 1, 0];
        this.link.epochs.note(this.stream, last, epoch);
        while (count < batch.length && (count === 0 || position < last)) {
            const append = batch[count++];
            position += append.records.sizes.length;
            const hasOwnKey = append.key !== undefined && !append.isKeyLent;
            this.resolve(append, position, epoch, duplicate && hasOwnKey);
            append.repeats?.forEach((repeat) => this.resolve(repeat, position, epoch, true));
        }
        if (count < batch.length || count >= this.keysMax) this.keysMax = 2 * count;
        return count;
    }

    /** @param {Append} append @param {number} position @param {number} epoch @param {boolean} duplicate */
    resolve(append, position, epoch, duplicate) {
        const { wantsDetails, resolve } = this.end(append);
        resolve(wantsDetails ? { position, cursor: `${position}@${epoch}`, duplicate } : position);
    }

    /**
     * Returns how many appends have failed. The others are sent again.
     * @param {Append[]} batch @param {any} fields @param {any} error
     */
    fail(batch, { keys, producer, n }, error) {
        if (keys) {
            this.keysMax = 1; // Find out which append has failed. Repeating a key is safe.
            return 0;
        }
        if (producer === this.id && error.t !== 'HEAD') [this.id, this.used] = [randomId(), 0];
        // An earlier request has failed, or a restore, an expiry or a deletion has lost its number.
        if (error.t === 'GAP' && n > 1) return 0;
        for (const append of batch.flatMap((one) => [one, ...(one.repeats ?? [])]))
            this.end(append).reject(error);
        return batch.length;
    }
}
