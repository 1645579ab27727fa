/* engine_proxy.js -- gives the client an encryption engine that runs in a worker.
 *
 * Nothing is downloaded until the client asks for the engine. The build substitutes ENCRYPTION_WORKER. */

import { browserOf } from '../auth/user_agent.js';
import { connect } from './rpc.js';
import { scriptUrl } from '../ui/trusted_types.js';

const CLOSE_MS = 60000; // A grace period for pending calls, which a terminated worker never answers.
const IDLE_MS = 1000; // The longest wait for the page to finish drawing.

/** @param {string} reason @param {string} message */
const failure = (reason, message) => Object.assign(new Error(message), { reason });

/** Safari has no requestIdleCallback. */
const idle = () =>
    new Promise((resolve) => {
        if ('requestIdleCallback' in globalThis) requestIdleCallback(resolve, { timeout: IDLE_MS });
        else setTimeout(resolve);
    });

/** Starts a worker, and opens the engine in it. @param {any} options - for Engine.open() */
async function startWorker({ request, notify, ...options }) {
    const worker = new Worker(scriptUrl(ENCRYPTION_WORKER));
    // WebKit would suspend it in the back/forward cache while it holds the lock that other pages need.
    // The page reloads when it returns from there, but a frame does not.
    if (window === window.top) window.addEventListener('pagehide', () => worker.terminate());
    const call = connect(worker, (method, args) =>
        method === 'request' ? request(...args) : notify(...args),
    );
    try {
        await new Promise((resolve, reject) => {
            worker.onerror = () =>
                reject(failure('load-failed', `cannot load ${ENCRYPTION_WORKER}`));
            call('open', options).then(resolve, reject);
        });
    } catch (error) {
        worker.terminate();
        throw error;
    }
    return { worker, call };
}

/**
 * @param {any} options - for Engine.open()
 * @returns {Promise<any>} an object with the engine's methods, all of them asynchronous
 */
async function openEngine(options) {
    // A frame is only as secure as the page around it.
    if (!isSecureContext) throw failure('insecure', 'encryption requires HTTPS or localhost');
    if (!globalThis.Worker || !globalThis.WebAssembly)
        throw failure('no-webassembly', 'this browser has no workers or no WebAssembly');
    await idle();
    const { worker, call } = await startWorker(options);
    /** @param {string} name @param {unknown[]} args */
    const invoke = (name, args) => {
        if (name === 'close') setTimeout(() => worker.terminate(), CLOSE_MS);
        return call(name, ...args);
    };
    /** With a `then`, the proxy would be taken for a promise. @param {string | symbol} name */
    const method = (name) =>
        name === 'then'
            ? undefined
            : (/** @type {unknown[]} */ ...args) => invoke(String(name), args);
    return new Proxy({}, { get: (_, name) => method(name) });
}

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} storeName - names this device's keys in IndexedDB
 */
export function useWorker(client, storeName) {
    const deviceName = browserOf(navigator.userAgent);
    client.encryption.use((options) => openEngine({ ...options, storeName, deviceName }));
}
