import { Session } from './session.js';
/** A larger frame would close the connection, so every retry would too. 48 bytes are the envelope. */
export declare const FIELDS_BYTES_MAX: number;
export declare const PAUSE_FIRST_MS = 100;
export declare const PAUSE_LAST_MS = 10000;
export type LinkOptions = {
    /**
     * - the client name to report to the server
     */
    name?: string;
    /**
     * - a call rejects with a `TimeoutError` after this many milliseconds;
     * by default, it retries indefinitely
     */
    timeout?: number;
    /**
     * - called when the connection state
     * changes, for example to `online` or `waiting`
     */
    onState?: (state: string, why: string) => void;
};
export type CallOptions = {
    /**
     * - cancels the call, which may have taken effect already
     */
    signal?: AbortSignal;
};
/** @param {number} bytes - the size of a request's fields as JSON */
export declare function checkBytes(bytes: number): void;
/** @param {object} fields */
export declare const checkSize: (fields: object) => void;
export declare class Link {
    token: string | (() => string | Promise<string>);
    timeout: number;
    onState: (state: string, why: string) => void;
    store: import("../index.js").Store;
    session: Session;
    closed: boolean;
    why: string;
    refusals: number;
    refusalsMax: number;
    lastFailure: string;
    /** The URLs that are not front-ends; null once one has worked. @type {Set<string> | null} */
    wrongUrls: Set<string> | null;
    /** Callbacks that are waiting for a state change. @type {Set<() => void>} */
    sleepers: Set<() => void>;
    /**
     * The subclass connects by calling renew().
     * @param {string | string[]} url
     * @param {string | (() => string | Promise<string>)} token
     * @param {import('../storage/store.js').Store} store
     * @param {LinkOptions} options
     * @param {object} [callbacks] - for the Session
     */
    constructor(url: string | string[], token: string | (() => string | Promise<string>), store: import('../storage/store.js').Store, { name, timeout, onState }: LinkOptions, callbacks?: object);
    /** Resolves when the client is connected. @param {CallOptions} [options] */
    online({ signal }?: CallOptions): Promise<void>;
    /** Closes the connection. Pending calls reject. */
    close(): void;
    /** @private @param {string} why */
    private end;
    /**
     * Runs a program's call until it is canceled or times out.
     * @ignore
     * @template T
     * @param {AbortSignal | undefined} signal
     * @param {(ended?: AbortSignal) => Promise<T>} call - must not send anything once `ended` aborts
     * @param {number} [waitMs] - how long the server may wait on purpose
     * @returns {Promise<T>}
     */
    limit<T>(signal: AbortSignal | undefined, call: (ended?: AbortSignal) => Promise<T>, waitMs?: number): Promise<T>;
    /** @private */
    private timedOut;
    /**
     * Repeats an attempt, with growing pauses, until it succeeds or fails permanently.
     * @ignore
     * @template T
     * @param {() => Promise<T>} attempt
     * @param {AbortSignal} [signal]
     * @param {(error: any) => boolean} [mayRetry]
     */
    retry<T>(attempt: () => Promise<T>, signal?: AbortSignal, mayRetry?: (error: any) => boolean): Promise<T>;
    /** @private */
    private stateChanged;
    /**
     * Gives up if no URL leads to a front-end. After the first connection, the same errors count as
     * an outage, because some proxies return 404 while they have no backend.
     * @private
     */
    private watchSocket;
    /** Gets a token. The first one starts the session. @ignore */
    renew(): Promise<void>;
    /** @ignore @param {AbortSignal} [signal] */
    connected(signal?: AbortSignal): Promise<void>;
    /** @ignore @param {number} ms @param {AbortSignal} [signal] */
    pause(ms: number, signal?: AbortSignal): Promise<void>;
    /** @ignore @param {() => boolean} is @param {AbortSignal} [signal] @param {number} [atMostMs] */
    until(is: () => boolean, signal?: AbortSignal, atMostMs?: number): Promise<void>;
    /** @ignore */
    wake(): void;
}
