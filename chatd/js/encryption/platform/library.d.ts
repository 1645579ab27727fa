import * as sdk from '@matrix-org/matrix-sdk-crypto-wasm';
export { sdk };
/** @type {Set<(error: unknown) => void>} */
export declare const panicListeners: Set<(error: unknown) => void>;
/** @param {string} [wasmUrl] */
export declare function loadLibrary(wasmUrl?: string): Promise<void>;
/**
 * Calls `use` with an object of the library and then frees it. Until it is freed, such an object
 * keeps secrets in memory and the store's database open.
 * @template {{free(): void} | undefined} Resource
 * @template Result
 * @param {Resource} resource
 * @param {(resource: Resource) => Result | Promise<Result>} use
 * @returns {Promise<Result>}
 */
export declare function using<Resource extends {
    free(): void;
} | undefined, Result>(resource: Resource, use: (resource: Resource) => Result | Promise<Result>): Promise<Result>;
/**
 * Calls `use` with a machine that exists only in memory, so that a failure leaves nothing behind.
 * @template Result
 * @param {sdk.UserId} user
 * @param {(machine: sdk.OlmMachine) => Promise<Result>} use
 */
export declare function withScratchMachine<Result>(user: sdk.UserId, use: (machine: sdk.OlmMachine) => Promise<Result>): Promise<Result>;
