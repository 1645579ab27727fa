import { Link } from '../connection/link.js';
import { StreamRecord } from './record.js';
import type { CallOptions, LinkOptions } from '../connection/link.js';
import type { Fields, Result } from '../base/operations.js';
export type Position = number | string;
export declare class Streams extends Link {
    /** By stream. @private @type {Map<string, Producer>} */
    private producers;
    /** @private */
    private waiting;
    /** @private */
    private epochs;
    /** @private @type {Set<SoleConsumer | SharedConsumer>} */
    private running;
    /** The operations that the cluster is known to support. @private */
    private supported;
    refusalsMax: number;
    /**
     * @param {string | string[]} url - one or more front-end URLs, such as http://HOST:PORT
     * @param {string | (() => string | Promise<string>)} token - a namespace's token, or a function
     *     that returns it. While the token is refused, the function is called again for a minute.
     * @param {LinkOptions} [options]
     */
    constructor(url: string | string[], token: string | (() => string | Promise<string>), { name, timeout, onState, ...others }?: LinkOptions);
    /**
     * Closes the connection. Pending calls reject, and followers end. Resolves when consumers have
     * committed the records that were handled.
     */
    close(): Promise<void>;
    /**
     * Appends records atomically and exactly once. Resolves with the position of the last one when a
     * majority of nodes have them on disk. Appends to one stream are stored in the order of the calls.
     * @param {string} stream
     * @param {unknown[]} records - bytes are stored as they are, a string as UTF-8, and others as JSON
     * @param {CallOptions & {key?: string, expect?: Position}} [options] - `key` is an idempotency key,
     *     which also works across restarts. With `expect`, the append is refused with `HEAD` unless
     *     that is the stream's last position (0 for an empty stream).
     */
    append(stream: string, records: unknown[], options?: CallOptions & {
        key?: string;
        expect?: Position;
    }): Promise<number>;
    /**
     * Like append(), but also returns the cursor, and whether an earlier call or attempt had stored
     * the key. A front-end of version 0.4 gives no cursor.
     * @param {string} stream
     * @param {unknown[]} records
     * @param {CallOptions & {key?: string, expect?: Position}} [options]
     * @returns {Promise<{position: number, cursor: string | null, duplicate: boolean}>}
     */
    appendWithResult(stream: string, records: unknown[], { key, expect, signal, ...others }?: CallOptions & {
        key?: string;
        expect?: Position;
    }): Promise<{
        position: number;
        cursor: string | null;
        duplicate: boolean;
    }>;
    /**
     * Yields the records from `start` to `end`, inclusive: by default, all that the stream has now.
     * If `start` is a record's cursor, the next record is the first.
     * @param {string} stream
     * @param {CallOptions & {start?: Position, end?: number}} [options]
     */
    read(stream: string, { start, end, signal, ...others }?: CallOptions & {
        start?: Position;
        end?: number;
    }): AsyncGenerator<StreamRecord, void, void>;
    /**
     * Yields the records from `start` on, and waits for new ones until close().
     * @param {string} stream
     * @param {CallOptions & {start?: Position, consumer?: string, shared?: boolean}} [options] - a
     *     named `consumer` resumes after its saved position, if it has one. A record counts as handled
     *     when the next one is requested, or after its done(). Handled records are committed every
     *     second and when the loop ends. With `shared`, only one instance gets records at a time.
     */
    follow(stream: string, { start, consumer: name, shared, signal, ...others }?: CallOptions & {
        start?: Position;
        consumer?: string;
        shared?: boolean;
    }): AsyncGenerator<StreamRecord, void, void>;
    /**
     * Yields the records of all streams whose names start with `prefix`, in order within each stream.
     * @param {string} [prefix]
     * @param {CallOptions & {start?: string, skipTrimmed?: boolean}} [options] - `start` is the cursor
     *     of the last record that was handled, or 'end'; the default is the oldest records. With
     *     `skipTrimmed`, unread records that were deleted cause no `TRIM`.
     */
    readPrefix(prefix?: string, { start, skipTrimmed, signal, ...others }?: CallOptions & {
        start?: string;
        skipTrimmed?: boolean;
    }): AsyncGenerator<StreamRecord, void, void>;
    /**
     * Like readPrefix(), but waits for new records and streams until close().
     * @param {string} [prefix]
     * @param {CallOptions & {start?: string, consumer?: string, skipTrimmed?: boolean}} [options] - the
     *     instances of a `consumer` divide the streams among them, and commit as in follow()
     */
    followPrefix(prefix?: string, { start, consumer: name, skipTrimmed, signal, ...others }?: CallOptions & {
        start?: string;
        consumer?: string;
        skipTrimmed?: boolean;
    }): AsyncGenerator<StreamRecord, void, void>;
    /**
     * Saves the position of the last record that a consumer has processed. It moves backward only
     * with `reset`.
     * @param {string} stream
     * @param {string} consumer
     * @param {Position} position
     * @param {CallOptions & {reset?: boolean}} [options]
     */
    commit(stream: string, consumer: string, position: Position, { reset, signal, ...others }?: CallOptions & {
        reset?: boolean;
    }): Promise<void>;
    /**
     * Returns a consumer's saved position, or 0.
     * @param {string} stream
     * @param {string} consumer
     * @param {CallOptions} [options]
     */
    position(stream: string, consumer: string, options?: CallOptions): Promise<number>;
    /**
     * Returns the consumers of prefixes, with their instances and lag.
     * @param {CallOptions} [options]
     * @returns {Promise<Result<'stream.consumers'>['consumers']>}
     */
    consumers({ signal, ...others }?: CallOptions): Promise<Result<'stream.consumers'>['consumers']>;
    /**
     * Moves a consumer of a prefix, even while it runs.
     * @param {string} consumer
     * @param {string} position - 'start', 'end' or a cursor
     * @param {CallOptions & {prefix?: string}} [options] - a new consumer needs its `prefix`
     */
    resetConsumer(consumer: string, position: string, { prefix, signal, ...others }?: CallOptions & {
        prefix?: string;
    }): Promise<void>;
    /**
     * Removes a consumer of a prefix. Stop its instances first, or they create it again.
     * @param {string} consumer
     * @param {CallOptions} [options]
     */
    removeConsumer(consumer: string, { signal, ...others }?: CallOptions): Promise<void>;
    /**
     * Returns a stream's first and last positions, its retention, and its consumers with their lag.
     * @param {string} stream
     * @param {CallOptions & {epoch?: number}} [options] - with `epoch`, the result has `common`: the
     *     last position from that epoch that has survived all restores
     * @returns {Promise<Result<'stream.info'>>}
     */
    info(stream: string, { epoch, signal, ...others }?: CallOptions & {
        epoch?: number;
    }): Promise<Result<'stream.info'>>;
    /**
     * Yields the namespace's streams, ordered by name.
     * @param {CallOptions & {prefix?: string}} [options]
     * @returns {AsyncGenerator<Result<'stream.list'>['streams'][number], void, void>}
     */
    list({ prefix, signal, ...others }?: CallOptions & {
        prefix?: string;
    }): AsyncGenerator<Result<'stream.list'>['streams'][number], void, void>;
    /**
     * Sets a stream's retention limits, where 0 means none, or deletes the records before `trim`.
     * If that is a record's cursor, the record is deleted too.
     * @param {string} stream
     * @param {CallOptions & {max_age_ms?: number, max_bytes?: number, trim?: Position}} options
     * @returns {Promise<Result<'stream.retention'>>}
     */
    retention(stream: string, { signal, trim, ...limits }: CallOptions & {
        max_age_ms?: number;
        max_bytes?: number;
        trim?: Position;
    }): Promise<Result<'stream.retention'>>;
    /**
     * Deletes a stream with its keys and consumers.
     * @param {string} stream
     * @param {CallOptions & {expect?: Position}} [options] - the call is refused with `HEAD` unless
     *     `expect` is the stream's last position. The default is the position when the call begins, so
     *     that a retry cannot delete newer records.
     */
    delete(stream: string, { expect, signal, ...others }?: CallOptions & {
        expect?: Position;
    }): Promise<void>;
    /**
     * Calls an operation, and retries until it succeeds or fails permanently. Use append() instead
     * of `stream.append`, whose retries need a key or a number.
     * @template {string} Op
     * @param {Op} op
     * @param {Fields<Op>} fields
     * @param {CallOptions} [options]
     * @returns {Promise<Result<Op>>}
     */
    request<Op extends string>(op: Op, fields: Fields<Op>, { signal, ...others }?: CallOptions): Promise<Result<Op>>;
    /**
     * @ignore
     * @param {string} op
     * @param {object} fields
     * @param {AbortSignal} [signal]
     * @param {number} [waitMs]
     * @returns {Promise<any>}
     */
    call(op: string, fields: object, signal?: AbortSignal, waitMs?: number): Promise<any>;
    /**
     * Retries a request without a timeout.
     * @ignore
     * @param {string} op
     * @param {any} fields
     * @param {AbortSignal} [signal]
     * @returns {Promise<any>}
     */
    send(op: string, fields: any, signal?: AbortSignal): Promise<any>;
    /**
     * Makes a request with a short timeout, even after close().
     * @ignore
     * @param {string} op
     * @param {object} fields
     * @returns {Promise<any>}
     */
    callBriefly(op: string, fields: object): Promise<any>;
    /**
     * All readers share this generator, because each nested one would cost time per record.
     * @private
     * @param {AsyncIterable<Page>} pages
     * @param {CallOptions & {stream?: string, follows?: boolean}} how
     * @param {SoleConsumer | SharedConsumer} [consumer]
     * @returns {AsyncGenerator<StreamRecord, void, void>}
     */
    private records;
    /** @private @param {string} stream */
    private producerOf;
}
