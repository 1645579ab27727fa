/**
 * @template Result
 * @param {Promise<Result>} promise
 * @param {number} ms
 * @param {() => Error} makeError
 * @returns {Promise<Result>}
 */
export declare function withTimeout<Result>(promise: Promise<Result>, ms: number, makeError: () => Error): Promise<Result>;
/**
 * Calls `work` for each item, `limit` at a time. After a failure it starts no more, and waits for
 * the running calls before it rejects, so that none outlives the lock.
 * @template Item
 * @param {Item[]} items
 * @param {number} limit
 * @param {(item: Item) => Promise<unknown>} work
 */
export declare function inParallel<Item>(items: Item[], limit: number, work: (item: Item) => Promise<unknown>): Promise<void>;
/**
 * Splits items, in order, into batches whose total size is at most `limit`.
 * @template Item
 * @param {Item[]} items
 * @param {number} limit
 * @param {(item: Item) => number} [sizeOf]
 */
export declare function batches<Item>(items: Item[], limit: number, sizeOf?: (item: Item) => number): Item[][];
