import type { Streams } from './streams.js';
export type Page = {
    records: {
        stream?: string;
        seq: number;
        ts: number;
        data?: string;
        base64?: string;
    }[];
    epoch: number;
    partial?: string;
};
/**
 * Fetches a page, for which the server may wait.
 * @param {Streams} link
 * @param {string} op
 * @param {object} fields
 * @param {AbortSignal} [signal]
 */
export declare function poll(link: Streams, op: string, fields: object, signal?: AbortSignal, waitMs?: number): Promise<any>;
/**
 * @param {Streams} link
 * @param {string} stream
 * @param {Record<string, number>} start - `from` and `epoch`
 * @param {number} end - Infinity is sent as null
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Page>}
 */
export declare function readPages(link: Streams, stream: string, { from, epoch }: Record<string, number>, end: number, signal?: AbortSignal): AsyncGenerator<Page>;
/**
 * @param {Streams} link
 * @param {string | undefined} stream
 * @param {Record<string, number>} start - `from` and `epoch`
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Page>}
 */
export declare function followPages(link: Streams, stream: string | undefined, { from, epoch }: Record<string, number>, signal?: AbortSignal): AsyncGenerator<Page>;
/**
 * With a `waitMs` of 0, this ends when it has caught up.
 * @param {Streams} link
 * @param {{prefix: string, position?: string, skip_trimmed?: boolean}} fields
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Page>}
 */
export declare function feedPages(link: Streams, fields: {
    prefix: string;
    position?: string;
    skip_trimmed?: boolean;
}, signal?: AbortSignal, waitMs?: number): AsyncGenerator<Page>;
