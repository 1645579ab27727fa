/**
 * The waiting messages of a saved outbox. Those of an encrypted chat have a field of their own, or a
 * tab that still runs version 0.2 would send them as plain text.
 * @param {any} saved
 * @returns {any[]}
 */
export declare const savedItems: (saved: any) => any[];
/** Whether a message's files are still on their way. @param {{media?: {id?: string}[]}} item */
export declare const isLoading: ({ media }: {
    media?: {
        id?: string;
    }[];
}) => boolean;
export declare const INFLIGHT_MAX = 32;
export declare const QUEUE_MAX = 500;
export declare class Outbox {
    inflightMax: number;
    queueMax: number;
    /** @type {(item: any, s: number) => void} */
    onStored: (item: any, s: number) => void;
    used: any;
    items: any[];
    refused: any;
    sent: any[];
    inflight: number;
    stalled: boolean;
    stalls: number;
    afterMs: number;
    heard: number;
    gap: boolean;
    unsure: boolean;
    encrypted: boolean;
    constructor(saved?: any, { inflightMax, queueMax }?: {
        inflightMax?: number;
        queueMax?: number;
    });
    toJSON(): {
        [x: string]: any;
        used: any;
        refused: any;
    };
    get last(): number;
    get waiting(): number;
    add({ key, k, re, th, broadcast, ment, b, media, at }: {
        at: any;
        b: any;
        broadcast: any;
        k: any;
        key: any;
        media: any;
        ment: any;
        re: any;
        th: any;
    }): {
        key: any;
        n: number;
        k: any;
        re: any;
        th: any;
        ment: any;
        b: any;
        media: any;
        at: any;
        broadcast: any;
        out: boolean;
        maybe: boolean;
    };
    encrypt(): void;
    get next(): any;
    ready(item: any, { wire, messageId }: {
        messageId: any;
        wire: any;
    }): boolean;
    unsend(item: any): void;
    refuseUnsent(item: any, err: any): void;
    fieldsOf({ n, k, re, th, broadcast, ment, b, media, wire, probed, trying }: {
        b: any;
        broadcast: any;
        k: any;
        media: any;
        ment: any;
        n: any;
        probed: any;
        re: any;
        th: any;
        trying: any;
        wire: any;
    }): any;
    revise(item: any, content: any): boolean;
    tryVersion(item: any, version: any): boolean;
    mayRepeat(version: any): boolean;
    correct(item: any, s: any, confirmed?: boolean): void;
    undo(item: any): void;
    drop(item: any): void;
    arrange(): void;
    get held(): boolean;
    letPass(): void;
    loaded(item: any): void;
    refuseFiles(item: any, err: any): void;
    floor(n: any): void;
    take(): any[];
    lost(): void;
    ok(item: any, reply: any): void;
    fail(item: any, err: any): void;
    wantedAgain(item: any, { t }: {
        t: any;
    }): any;
    stall(err: any): void;
    pause(random: any): number;
    resume(): void;
    restored(n: any): void;
    unsendAbove(n: any): void;
    renumber(n: any): void;
    saw(n: any, k: any, b: any, s?: number): boolean;
    covered(s: any): void;
    dropRefused(key: any): void;
    done(item: any, s: any, ts: any): void;
    refuse(item: any, err: any): void;
    refuseOpen(item: any, err: any): void;
    requeue(item: any, n: any): void;
    keepRefused(item: any, err: any): void;
}
