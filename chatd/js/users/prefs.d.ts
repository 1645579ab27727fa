export type Section = {
    id: number;
    name: string;
    collapsed: boolean;
};
export declare class Prefs {
    #private;
    client: import("../client.js").Client;
    /** @type {Section[]} */
    sections: Section[];
    /** @type {string[]} */
    keywords: string[];
    receipts: boolean;
    rule: string;
    quiet: string;
    tz: string;
    /** @type {(() => string) | undefined} Set this on a device that travels with the user. */
    deviceZone: (() => string) | undefined;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    get available(): boolean;
    /** Reads them again. If that fails, the next connection does. */
    load(): void;
    /** @param {{keywords?: string[], receipts?: boolean}} fields */
    set(fields: {
        keywords?: string[];
        receipts?: boolean;
    }): Promise<void>;
    /** Returns the id of the new section. It is random, because chats may still name an old one.
     * @param {string} name */
    addSection(name: string): Promise<number>;
    /** @param {number} id @param {{name?: string, collapsed?: boolean}} fields */
    changeSection(id: number, fields: {
        name?: string;
        collapsed?: boolean;
    }): Promise<void>;
    /** @param {number} id */
    removeSection(id: number): Promise<void>;
    /** @param {number} id @param {number} index - its new position */
    moveSection(id: number, index: number): Promise<void>;
    /** Whether a text has one of the keywords, as whole words. @param {unknown} text */
    matchesKeyword(text: unknown): boolean;
    /** The notification rule that applies to a chat. @param {string} c @returns {string} */
    ruleOf(c: string): string;
    /** Whether Do Not Disturb or the quiet hours hold back notifications now. */
    get paused(): boolean;
    /**
     * Whether to notify the user of a message. The server decides the same for push and email
     * (chatd/notify/rules.c), and both must pass tests/lib/notifications.json.
     * @param {{c: string, u?: string, th?: number, broadcast?: boolean, b?: any, ment?: string[], media?: {name?: string}[]}} ev
     * @param {boolean} follows - whether the user follows a reply's thread. Leave it out for `news`.
     */
    notifies(ev: {
        c: string;
        u?: string;
        th?: number;
        broadcast?: boolean;
        b?: any;
        ment?: string[];
        media?: {
            name?: string;
        }[];
    }, follows?: boolean): boolean;
}
