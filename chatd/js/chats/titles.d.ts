export type Kind = {
    /**
     * - anyone can join
     */
    open?: boolean;
    /**
     * - the members of a group without a title
     */
    users?: string[];
    /**
     * - it is a group direct message; servers before version 0.4 do not say
     */
    direct?: boolean;
};
export declare class Titles {
    client: import("../client.js").Client;
    /** @type {Map<string, string>} */
    known: Map<string, string>;
    /** @type {Map<string, Kind>} */
    kinds: Map<string, Kind>;
    /** @type {Set<string>} */
    asked: Set<string>;
    /** @type {Set<string>} */
    queue: Set<string>;
    open: number;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** The group's inbox row, if that has its title and kind. @param {string} c */
    row(c: string): any;
    /** As far as it is known. @param {string} c */
    seen(c: string): any;
    /** As far as it is known. @param {string} c @returns {Kind | undefined} */
    kind(c: string): Kind | undefined;
    /** Whether a chat is known to be a direct chat or a group DM. @param {string} c */
    isDirect(c: string): boolean;
    /** Requests a group's title and kind, unless they are up to date. @param {string} c */
    want(c: string): void;
    /** The name of a group, or of its other members; null while it is being asked for. @param {string} c */
    of(c: string): any;
    /** It may have another name by now: ask again when it is shown. @param {string} c */
    forget(c: string): void;
    /** Ask for those that wait; called again when the client is online again. */
    ask(): void;
    /** @param {string} c */
    askOne(c: string): Promise<void>;
}
