import type { StreamRecord } from './record.js';
import type { Streams } from './streams.js';
export type Call = (op: string, fields: object) => Promise<any>;
/** @param {{consumers: {name: string, seq: number}[]}} info @param {string} consumer */
export declare const savedPosition: ({ consumers }: {
    consumers: {
        name: string;
        seq: number;
    }[];
}, consumer: string) => number;
declare class Consumer {
    link: Streams;
    target: {
        consumer: string;
        stream?: string;
        prefix?: string;
    };
    signal: AbortSignal;
    /** @type {Call} */
    call: Call;
    /** The program is working on it. @type {StreamRecord | null} */
    current: StreamRecord | null;
    /** @type {StreamRecord | null} */
    handled: StreamRecord | null;
    fenced: boolean;
    stopped: boolean;
    savedAt: number;
    /** The error of a background commit that found a restore. @type {unknown} */
    restored: unknown;
    /** @type {Promise<unknown>} */
    queue: Promise<unknown>;
    /** @type {any} */
    timer: any;
    /**
     * @param {Streams} link
     * @param {{consumer: string, stream?: string, prefix?: string}} target
     * @param {AbortSignal} [signal]
     */
    constructor(link: Streams, target: {
        consumer: string;
        stream?: string;
        prefix?: string;
    }, signal?: AbortSignal);
    get lastHandled(): StreamRecord;
    /** The program no longer works on the current record. @param {boolean} wantsNext */
    release(wantsNext: boolean): void;
    /**
     * Requests that commit must not overlap.
     * @template T
     * @param {() => Promise<T>} step
     */
    inTurn<T>(step: () => Promise<T>): Promise<T>;
    /** @this {SoleConsumer | SharedConsumer} */
    saveRegularly(this: SoleConsumer | SharedConsumer): void;
    /** @this {SoleConsumer | SharedConsumer} */
    stop(this: SoleConsumer | SharedConsumer): Promise<void>;
    /** A failure only repeats records, so it is not thrown. @this {SoleConsumer | SharedConsumer} */
    flush(this: SoleConsumer | SharedConsumer): Promise<void>;
}
/** A consumer of one stream, without a lease. */
export declare class SoleConsumer extends Consumer {
    saved: number;
    /** @type {StreamRecord | null} */
    committed: StreamRecord | null;
    /** @param {Record<string, number>} start - where to begin without a stored position */
    pages(start: Record<string, number>): AsyncGenerator<import("./pages.js").Page, void, unknown>;
    /** Whether the page's next record may be delivered. */
    mayContinue(): Promise<boolean>;
    /** @param {string} stream @param {string} consumer @param {number | string} position */
    isAt(stream: string, consumer: string, position: number | string): boolean;
    /** Unlike a plain commit, this cannot overwrite a reset. @param {AbortSignal} [signal] */
    commitCurrent(signal?: AbortSignal): Promise<void>;
    /** @param {Call} call */
    save(call: Call): Promise<void>;
}
/** One instance of a consumer whose streams are leased. */
export declare class SharedConsumer extends Consumer {
    instance: string;
    fenced: boolean;
    /** @type {any} */
    page: any;
    renewUntil: number;
    rebalance: boolean;
    cutShort: boolean;
    /** @param {{skip_trimmed?: boolean}} options */
    pages(options: {
        skip_trimmed?: boolean;
    }): AsyncGenerator<any, void, unknown>;
    /** @param {object} options */
    consume(options: object): Promise<void>;
    get position(): string;
    /** Whether the page's next record may be delivered. */
    mayContinue(): Promise<boolean>;
    /** @param {Call} call */
    save(call: Call): Promise<void>;
    /** @param {Call} call @param {boolean} leave */
    renew(call: Call, leave: boolean): Promise<void>;
    /** Returns null if the lease is lost. @param {Call} call @param {string} op @param {object} fields */
    request(call: Call, op: string, fields: object): Promise<any>;
}
export {};
