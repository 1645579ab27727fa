/** @param {Uint8Array} [bytes] */
export declare function formatRecoveryKey(bytes?: Uint8Array): string;
/**
 * Finds a recovery key in text that was typed or pasted, perhaps with other words around it. Such
 * words can pass the check by accident, so the result is a list to try.
 * @param {string} input
 */
export declare function parseRecoveryKey(input: string): any[];
