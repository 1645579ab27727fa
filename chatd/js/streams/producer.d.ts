export type Append = {
    /**
     * - in base64
     */
    records: string[];
    key?: string;
    expect?: number;
    /**
     * - of `expect`
     */
    epoch?: number;
    signal?: AbortSignal;
};
export type Appended = {
    last: number;
    duplicate: boolean;
    epoch?: number;
};
export type Waiting = Append & {
    bytes: number;
    resolve: (result: Appended) => void;
    reject: (error: unknown) => void;
};
export declare class Producer {
    link: import("./streams.js").Streams;
    stream: string;
    overhead: number;
    /** In order. @type {Set<Waiting>} */
    queue: Set<Waiting>;
    busy: boolean;
    id: string;
    used: number;
    keysMax: number;
    /** @param {import('./streams.js').Streams} link @param {string} stream */
    constructor(link: import('./streams.js').Streams, stream: string);
    /** @param {Append} append @returns {Promise<Appended>} */
    add({ records, key, expect, epoch, signal }: Append): Promise<Appended>;
    run(): Promise<void>;
    /** @param {Waiting[]} batch @param {{first: number, last: number} & Partial<Appended>} reply */
    acknowledge(batch: Waiting[], { first, last: end, duplicate, epoch }: {
        first: number;
        last: number;
    } & Partial<Appended>): void;
    /** @param {Waiting[]} batch @param {unknown} error */
    fail(batch: Waiting[], error: unknown): void;
    nextBatch(): Waiting[];
    /** @param {Append[]} batch @param {AbortSignal} [signal] @returns {Promise<any>} */
    send(batch: Append[], signal?: AbortSignal): Promise<any>;
}
