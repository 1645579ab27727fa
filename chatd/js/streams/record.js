/* record.js -- the records of a stream, and their encoding in requests and responses. */

import { Refusal } from '../connection/wire.js';

const RECORD_BYTES_MAX = 32 * 1024;
const { Buffer } = /** @type {any} */ (globalThis); // Node's btoa is slow.
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** @param {unknown} value @returns {Uint8Array} */
function toBytes(value) {
    if (value instanceof ArrayBuffer) return new Uint8Array(value);
    if (ArrayBuffer.isView(value))
        return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    if (text === undefined || value instanceof Blob || value instanceof Promise)
        throw new TypeError('a record must be a Uint8Array, a string or a JSON value');
    return Buffer ? Buffer.from(text) : encoder.encode(text);
}

/** Returns a record in base64. @param {unknown} value @returns {string} */
export function encodeRecord(value) {
    const bytes = toBytes(value);
    if (bytes.length > RECORD_BYTES_MAX) {
        const msg = `a record must not exceed 32 KiB, but this one has ${bytes.length} bytes`;
        throw new Refusal({ code: 413, t: 'BIG', msg, retry: false });
    }
    if (Buffer) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64');
    return btoa(String.fromCharCode(...bytes));
}

/** @param {string} base64 @returns {Uint8Array} */
function fromBase64(base64) {
    if (Buffer) return new Uint8Array(Buffer.from(base64, 'base64'));
    const text = atob(base64);
    return new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
}

/** @param {string} partial - from the record's page @param {StreamRecord} record */
export const feedPosition = (partial, { position, stream }) => `${partial}~${position}~${stream}~`;

/**
 * Returns the server's position in a prefix.
 * @param {string} [cursor] - a record's cursor, or that position itself
 */
export function prefixPart(cursor) {
    if (typeof (cursor ?? '') !== 'string')
        throw new TypeError("a position in a prefix is 'start', 'end' or a record's cursor");
    return cursor?.replace(/^\d+@\d+:/, '');
}

/** The records whose done() was called. @type {WeakSet<StreamRecord>} */
export const doneRecords = new WeakSet();

/** A record that was read from a stream. */
export class StreamRecord {
    #partial;

    /**
     * @param {{seq: number, ts: number, data?: string, base64?: string}} wire
     * @param {string} [stream]
     * @param {number} [epoch]
     * @param {string} [partial] - from the page, if the record was read by prefix
     */
    constructor({ seq, ts, data, base64 }, stream = '', epoch = 0, partial = undefined) {
        this.#partial = partial;
        this.stream = stream;
        /** The cluster's epoch when the record was read. Each restore changes it. */
        this.epoch = epoch;
        /** Positions start at 1, and have no gaps. */
        this.position = seq;
        /** When it was stored, in milliseconds since the Unix epoch. */
        this.time = ts;
        this.data = base64 === undefined ? encoder.encode(data) : fromBase64(base64);
    }

    /**
     * The place just after this record. Store it instead of `position`, which a restore can give to
     * another record. A cursor from readPrefix() or followPrefix() can also resume that prefix.
     * @returns {string}
     */
    get cursor() {
        const own = `${this.position}@${this.epoch}`;
        return this.#partial === undefined ? own : `${own}:${feedPosition(this.#partial, this)}`;
    }

    /** Lets the consumer commit this record even if the loop ends now. Call it before `break`. */
    done() {
        doneRecords.add(this);
    }

    /** The data as UTF-8. Invalid bytes are replaced. */
    get text() {
        return decoder.decode(this.data);
    }

    /** Parses the data as JSON. */
    json() {
        return JSON.parse(this.text);
    }
}
