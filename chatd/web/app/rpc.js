/* rpc.js -- calls in both directions between the page and a worker. Pure. */

/** Structured cloning drops an error's own fields, such as `reason` and `code`. @param {any} error */
function fieldsOf(error) {
    const own = Object.entries(error ?? {}).filter(([, value]) => typeof value !== 'function');
    return { ...Object.fromEntries(own), message: String(error?.message), lost: error?.lost };
}

/**
 * Answers the other side's calls with handle(), and returns a function that calls the other side.
 * @param {{postMessage(data: unknown): void, onmessage: ((event: MessageEvent) => void) | null}} port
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
            port.postMessage({ id, result: await handle(method, args) });
        } catch (thrown) {
            port.postMessage({ id, error: fieldsOf(thrown) });
        }
    };
    return (method, ...args) =>
        new Promise((resolve, reject) => {
            const id = next++;
            port.postMessage({ id, method, args });
            pending.set(id, { resolve, reject });
        });
}
