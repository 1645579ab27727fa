/* library.js -- loads matrix-sdk-crypto-wasm, which no other module imports, and notices its panics. */

import * as sdk from '@matrix-org/matrix-sdk-crypto-wasm';

import { EncryptionError } from './errors.js';
import { hasEd25519 } from './primitives.js';

export { sdk };

/** @type {Set<(error: unknown) => void>} */
export const panicListeners = new Set();

/** A panic never settles the call's promise. It surfaces only as an uncaught error. @param {any} error */
function noticePanic(error) {
    if (error?.name === 'RuntimeError') for (const listener of panicListeners) listener(error);
}

globalThis.addEventListener?.('error', (event) => noticePanic(event.error));
globalThis.addEventListener?.('unhandledrejection', (event) => noticePanic(event.reason));
/** @type {any} */ (globalThis).process?.on?.('uncaughtExceptionMonitor', noticePanic);

/** @param {string} [wasmUrl] */
export async function loadLibrary(wasmUrl) {
    if (!globalThis.crypto?.subtle) {
        throw new EncryptionError('insecure', 'encryption needs a page that is served over HTTPS');
    }
    if (!globalThis.WebAssembly) {
        throw new EncryptionError('no-webassembly', 'encryption needs WebAssembly, which is off');
    }
    if (!(await hasEd25519())) {
        throw new EncryptionError('no-ed25519', 'encryption needs Ed25519; update the browser');
    }
    try {
        await sdk.initAsync(wasmUrl);
    } catch (/** @type {any} */ error) {
        const reason = error.name === 'CompileError' ? 'no-webassembly' : 'load-failed';
        throw new EncryptionError(reason, `cannot load the encryption library: ${error.message}`);
    }
}

/**
 * Calls `use` with an object of the library and then frees it. Until it is freed, such an object
 * keeps secrets in memory and the store's database open.
 * @template {{free(): void} | undefined} Resource
 * @template Result
 * @param {Resource} resource
 * @param {(resource: Resource) => Result | Promise<Result>} use
 * @returns {Promise<Result>}
 */
export async function using(resource, use) {
    try {
        return await use(resource);
    } finally {
        resource?.free();
    }
}

/**
 * Calls `use` with a machine that exists only in memory, so that a failure leaves nothing behind.
 * @template Result
 * @param {sdk.UserId} user
 * @param {(machine: sdk.OlmMachine) => Promise<Result>} use
 */
export async function withScratchMachine(user, use) {
    return using(await sdk.OlmMachine.initialize(user, new sdk.DeviceId('scratch')), use);
}
