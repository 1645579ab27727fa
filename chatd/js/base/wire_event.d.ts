/** Whether events of this kind are encrypted in an encrypted chat. @param {string} k */
export declare const isEncryptedKind: (k: string) => boolean;
export declare const WIRE: unique symbol;
/** Returns an event as the server sent it. @template T @param {T} ev @returns {T} */
export declare const wireOf: <T>(ev: T) => T;
