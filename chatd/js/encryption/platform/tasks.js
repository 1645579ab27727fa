/* tasks.js -- helpers that keep asynchronous work bounded. */

/**
 * @template Result
 * @param {Promise<Result>} promise
 * @param {number} ms
 * @param {() => Error} makeError
 * @returns {Promise<Result>}
 */
export function withTimeout(promise, ms, makeError) {
    return new Promise((resolve, reject) => {
        const timer = setTimeout(() => reject(makeError()), ms);
        promise.then(resolve, reject).finally(() => clearTimeout(timer));
    });
}

/**
 * Calls `work` for each item, `limit` at a time. After a failure it starts no more, and waits for
 * the running calls before it rejects, so that none outlives the lock.
 * @template Item
 * @param {Item[]} items
 * @param {number} limit
 * @param {(item: Item) => Promise<unknown>} work
 */
export async function inParallel(items, limit, work) {
    /** @type {unknown[]} */
    const errors = [];
    let next = 0;
    const worker = async () => {
        while (next < items.length && !errors.length) {
            await work(items[next++]).catch((error) => errors.push(error));
        }
    };
    await Promise.all(Array.from({ length: limit }, worker));
    if (errors.length) throw errors[0];
}

/**
 * Splits items, in order, into batches whose total size is at most `limit`.
 * @template Item
 * @param {Item[]} items
 * @param {number} limit
 * @param {(item: Item) => number} [sizeOf]
 */
export function batches(items, limit, sizeOf = () => 1) {
    /** @type {Item[][]} */
    const result = [];
    let total = Infinity;
    for (const item of items) {
        const size = sizeOf(item);
        total += size;
        if (total > limit) {
            result.push([]);
            total = size;
        }
        result[result.length - 1].push(item);
    }
    return result;
}
