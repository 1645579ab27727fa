/** A failed request. `code` and `t` identify the error, as listed in PROTOCOL.md. */
export declare class Refusal extends Error {
    err: any;
    code: number;
    t: string;
    constructor(err: any);
    get lost(): boolean;
}
/** Whether a failed request or encryption call may succeed later without the user's help. */
export declare const isTemporary: (error: any) => boolean;
export declare class Wire {
    on: any;
    next: number;
    waiting: Map<any, any>;
    closed: boolean;
    heard: number;
    probedAt: number;
    probeNext: number;
    patienceMs: number;
    slept: number;
    socket: WebSocket;
    check: number;
    constructor(url: any, on: any);
    request(op: any, fields: any, arrived: any): Promise<any>;
    tell(op: any, fields: any): void;
    close(): void;
    write(object: any): boolean;
    frame(text: any): void;
    object(object: any): void;
    get unansweredMs(): number;
    get silent(): boolean;
    doubt(): void;
    probe(): void;
    checkSilence(): void;
    end(code: any, reason: any): void;
}
