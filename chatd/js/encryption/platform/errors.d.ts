export declare class EncryptionError extends Error {
    reason: string;
    /**
     * @param {string} reason
     * @param {string} message
     * @param {object} [details] - `users`, or the fields of the server's refusal
     */
    constructor(reason: string, message: string, details?: object);
}
/** @param {string} reason @param {string} message @param {string[]} users */
export declare function usersError(reason: string, message: string, users: string[]): EncryptionError;
export declare function lockedError(): EncryptionError;
/** Whether the server's view of this device or its identity differs from ours. @param {any} error */
export declare function isOutdated(error: any): boolean;
/**
 * Names the reason for any error. The library reports a failure of its store only as text.
 * @param {any} error
 * @returns {EncryptionError}
 */
export declare function classify(error: any): EncryptionError;
/**
 * Rethrows `error` unless it only means that the library rejected its input.
 * @param {unknown} error
 * @returns {undefined}
 */
export declare function throwUnlessBadInput(error: unknown): undefined;
/** Rethrows `error` unless it came from the server or the network. @param {any} error */
export declare function throwUnlessRemote(error: any): void;
