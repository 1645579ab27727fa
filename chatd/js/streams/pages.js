/* pages.js -- fetches consecutive pages of a stream or a prefix. */

import { PAUSE_FIRST_MS } from '../connection/link.js';
import { isRestore } from '../connection/epochs.js';

/** @import { Streams } from './streams.js' */

/**
 * @typedef {object} Page
 * @property {{stream?: string, seq: number, ts: number, data?: string, base64?: string}[]} records
 * @property {number} epoch
 * @property {string} [partial]
 */

/**
 * Records that were deleted before they were read.
 * @typedef {object} Gap
 * @property {string} stream
 * @property {number} first - the stream's next record that may still exist
 * @property {boolean} deleted - the whole stream was deleted, and not only trimmed
 *
 * @typedef {(gap: Gap) => unknown} OnGap
 */

/** @param {any} error - a `TRIM` @returns {Gap} */
export const gapOf = ({ stream, first, deleted = false }) => ({ stream, first, deleted });

const PAGE = 1000;
const WAIT_MS = 10000; // Shorter than the time after which a Wire gives up on a response.

/**
 * Fetches a page, for which the server may wait.
 * @param {Streams} link
 * @param {string} op
 * @param {Record<string, any>} fields
 * @param {AbortSignal} [signal]
 */
export async function poll(link, op, fields, signal, waitMs = WAIT_MS) {
    const began = performance.now();
    const page = await link.call(
        op,
        { ...fields, limit: fields.limit ?? PAGE, wait_ms: waitMs },
        signal,
        waitMs,
    );
    const earlyMs = began + PAUSE_FIRST_MS - performance.now();
    // A front-end that is stopping or crowded returns empty pages without waiting.
    if (waitMs > 0 && earlyMs > 0 && page.records.length === 0 && !page.more)
        await link.pause(earlyMs, signal);
    return page;
}

/**
 * @param {Streams} link
 * @param {string} stream
 * @param {Record<string, number>} start - `from` and `epoch`
 * @param {number} end - Infinity is sent as null
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Page>}
 */
export async function* readPages(link, stream, { from, epoch }, end, signal) {
    for (let to = end; Math.max(from, 1) <= to;) {
        const page = await link.call(
            'stream.read',
            { stream, from, to, epoch, limit: PAGE },
            signal,
        );
        yield page;
        [from, to, epoch] = [page.next, Math.min(to, page.last), page.epoch];
    }
}

/**
 * @param {Streams} link
 * @param {string | undefined} stream
 * @param {Record<string, number>} start - `from` and `epoch`
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Page>}
 */
export async function* followPages(link, stream, { from, epoch }, signal) {
    for (;;) {
        const page = await poll(link, 'stream.follow', { stream, from, epoch }, signal);
        yield page;
        [from, epoch] = [page.next, page.epoch];
    }
}

/**
 * With a `waitMs` of 0, this ends when it has caught up.
 * @param {Streams} link
 * @param {{prefix: string, position?: string, skip_trimmed?: boolean}} fields
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Page>}
 */
export async function* feedPages(link, fields, signal, waitMs = WAIT_MS) {
    let delivered = fields.position; // After the last page that had records.
    for (let [position, more] = [delivered, true]; more || waitMs > 0;) {
        let page;
        try {
            page = await poll(link, 'stream.feed', { ...fields, position }, signal, waitMs);
        } catch (error) {
            // Empty pages may have led into an epoch that the program has never seen.
            if (!isRestore(error) || position === delivered) throw error;
            position = delivered;
            continue;
        }
        yield page;
        if (page.records.length > 0 || delivered === 'end') delivered = page.position;
        ({ position, more } = page);
    }
}
