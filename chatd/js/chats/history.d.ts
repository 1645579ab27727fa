export declare const KEPT_MAX = 400;
export declare class Past {
    one: import("./conversation.js").Conversation;
    /** @type {any[]} Events by seq, each with the seq up to which it is folded, `asOf`. */
    events: any[];
    /** @type {number} */
    next: number;
    /** @type {number} */
    lo: number;
    /** @type {{around?: number} | null} */
    asked: {
        around?: number;
    } | null;
    refused: number;
    /** @type {{around?: number, back?: boolean} | null} The page whose cold history is unavailable. */
    unavailable: {
        around?: number;
        back?: boolean;
    } | null;
    /** @param {import('./conversation.js').Conversation} one */
    constructor(one: import('./conversation.js').Conversation);
    clear(): void;
    retry(): void;
    get joined(): boolean;
    /** First seq that is read. @returns {number} */
    get from(): number;
    get whole(): boolean;
    get opening(): boolean;
    get loading(): boolean;
    get view(): {
        chat: {
            events: any[];
            lo: number;
            first: number;
            ticks: (s: number, others: string[]) => {
                state: string;
                read: any;
                all: any;
            };
        };
        outbox: import("./outbox.js").Outbox;
        others: () => any;
        direct: boolean;
        apart: boolean;
    };
    /** @param {number} s - whether event s is in reach, or would be if it were shown */
    covers(s: number): boolean;
    before(): void;
    after(): void;
    /**
     * The page around event s, in place of what was read before.
     * @param {number} s
     * @returns {boolean} false: it cannot be had now
     */
    around(s: number): boolean;
    /**
     * @param {{around?: number, from?: number, back?: boolean}} page - which one, as `hist` has it
     * @param {(reply: any) => void} take
     */
    ask(page: {
        around?: number;
        from?: number;
        back?: boolean;
    }, take: (reply: any) => void): Promise<void>;
}
