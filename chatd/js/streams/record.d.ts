/** Returns a record in base64. @param {unknown} value @returns {string} */
export declare function encodeRecord(value: unknown): string;
/** @param {string} partial - from the record's page @param {StreamRecord} record */
export declare const feedPosition: (partial: string, { position, stream }: StreamRecord) => string;
/** The records whose done() was called. @type {WeakSet<StreamRecord>} */
export declare const doneRecords: WeakSet<StreamRecord>;
/** A record that was read from a stream. */
export declare class StreamRecord {
    #private;
    stream: string;
    /** The cluster's epoch when the record was read. Each restore changes it. */
    epoch: number;
    /** Positions start at 1, and have no gaps. */
    position: number;
    /** When it was stored, in milliseconds since the Unix epoch. */
    time: number;
    data: Uint8Array<ArrayBufferLike>;
    /**
     * @param {{seq: number, ts: number, data?: string, base64?: string}} wire
     * @param {string} [stream]
     * @param {number} [epoch]
     * @param {string} [partial] - from the page, if the record was read by prefix
     */
    constructor({ seq, ts, data, base64 }: {
        seq: number;
        ts: number;
        data?: string;
        base64?: string;
    }, stream?: string, epoch?: number, partial?: string);
    /**
     * The place just after this record. Store it instead of `position`, which a restore can give to
     * another record. A cursor from readPrefix() or followPrefix() is valid only for the same prefix.
     * @returns {string}
     */
    get cursor(): string;
    /** Lets the consumer commit this record even if the loop ends now. Call it before `break`. */
    done(): void;
    /** The data as UTF-8. Invalid bytes are replaced. */
    get text(): string;
    /** Parses the data as JSON. */
    json(): any;
}
