/* rpc.js -- calls in both directions between the page and a worker. Pure. */

/** Structured cloning drops an error's own fields, such as `reason` and `code`. @param {any} error */
function fieldsOf(error) {
    const own = Object.entries(error ?? {}).filter(([, value]) => typeof value !== 'function');
    return { ...Object.fromEntries(own), message: String(error?.message), lost: error?.lost };
}

/**
 * Returns the buffers to move instead of copying them. A part of a file has 20 MB, and neither side uses
 * its bytes after passing them on.
 * @param {string} method
 * @param {any} value - its first argument, or its result
 * @returns {ArrayBuffer[]}
 */
function buffersOf(method, value) {
    if (method !== 'encryptFile' && method !== 'decryptFile') return [];
    const bytes = value?.bytes instanceof Uint8Array ? value.bytes : value;
    return bytes instanceof Uint8Array ? [/** @type {ArrayBuffer} */ (bytes.buffer)] : [];
}

/**
 * Answers the other side's calls with handle(), and returns a function that calls the other side.
 * @param {{postMessage(data: unknown, transfer: ArrayBuffer[]): void, onmessage: ((event: MessageEvent) => void) | null}} port
 * @param {(method: string, args: any[]) => unknown} handle
 * @returns {(method: string, ...args: unknown[]) => Promise<any>}
 */
export function connect(port, handle) {
    /** @type {Map<number, {resolve(value: unknown): void, reject(error: Error): void}>} */
    const pending = new Map();
    let next = 0;
    port.onmessage = async ({ data: { id, method, args, result, error } }) => {
        if (method === undefined) {
            if (error) pending.get(id)?.reject(Object.assign(new Error(), error));
            else pending.get(id)?.resolve(result);
            pending.delete(id);
            return;
        }
        try {
            const answer = await handle(method, args);
            port.postMessage({ id, result: answer }, buffersOf(method, answer));
        } catch (thrown) {
            port.postMessage({ id, error: fieldsOf(thrown) }, []);
        }
    };
    return (method, ...args) =>
        new Promise((resolve, reject) => {
            const id = next++;
            port.postMessage({ id, method, args }, buffersOf(method, args[0]));
            pending.set(id, { resolve, reject });
        });
}
