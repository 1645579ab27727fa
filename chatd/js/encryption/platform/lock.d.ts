import { EncryptionError } from './errors.js';
export declare class Lock {
    #private;
    name: string;
    locks: Pick<LockManager, "request">;
    onStall: (error: EncryptionError) => void;
    /**
     * @param {string} name
     * @param {Pick<LockManager, 'request'> | undefined} locks - undefined if only one program uses the store
     * @param {(error: EncryptionError) => void} onStall
     */
    constructor(name: string, locks: Pick<LockManager, 'request'> | undefined, onStall: (error: EncryptionError) => void);
    /** @template Result @param {() => Promise<Result>} task @returns {Promise<Result>} */
    run<Result>(task: () => Promise<Result>): Promise<Result>;
    /** Tells the watchdog that the running task is making progress. */
    heartbeat(): void;
    /** Rejects the running task and releases the lock. The caller must stop its writes. @param {unknown} error */
    abandon(error: unknown): void;
}
