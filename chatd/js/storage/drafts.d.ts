export type LocalMedia = import('../files/uploads.js').LocalMedia;
export type DraftFile = {
    media: LocalMedia;
    original?: LocalMedia;
};
export type Quote = {
    s: number;
    ts: number;
};
export type Edit = {
    text: string;
    /**
     * - a stored message's text, with the line breaks of a text box
     */
    original?: string;
    changed?: boolean;
    /**
     * - the message's seq, once it is stored
     */
    s?: number;
    /**
     * - its key in the outbox, until then
     */
    id?: string;
    /**
     * - a restore of the cluster may give the seq to another message
     */
    epoch: unknown;
    /**
     * - parts of its body
     */
    b: {
        mentions?: string[];
        link?: false;
        quote?: Quote;
    };
    /**
     * - the groups that it mentions
     */
    references: object;
};
export type Draft = {
    text: string;
    /**
     * - when it last changed
     */
    at: number;
    files: DraftFile[];
    /**
     * - the reply also goes to the channel
     */
    broadcast?: boolean;
    quote?: Quote;
    /**
     * - the rest of the draft waits until this ends
     */
    edit?: Edit;
};
/**
 * @typedef {import('../files/uploads.js').LocalMedia} LocalMedia - its bytes are in `uploads.kept`
 * @typedef {{media: LocalMedia, original?: LocalMedia}} DraftFile - `original`: if `media` is a smaller copy
 * @typedef {{s: number, ts: number}} Quote - a message in the same chat
 *
 * @typedef {object} Edit - an edit in progress
 * @property {string} text
 * @property {string} [original] - a stored message's text, with the line breaks of a text box
 * @property {boolean} [changed]
 * @property {number} [s] - the message's seq, once it is stored
 * @property {string} [id] - its key in the outbox, until then
 * @property {unknown} epoch - a restore of the cluster may give the seq to another message
 * @property {{mentions?: string[], link?: false, quote?: Quote}} b - parts of its body
 * @property {object} references - the groups that it mentions
 *
 * @typedef {object} Draft
 * @property {string} text
 * @property {number} at - when it last changed
 * @property {DraftFile[]} files
 * @property {boolean} [broadcast] - the reply also goes to the channel
 * @property {Quote} [quote]
 * @property {Edit} [edit] - the rest of the draft waits until this ends
 */
/** @param {DraftFile[]} files */
export declare const fileKeys: (files: DraftFile[]) => string[];
export declare class Drafts {
    store: import("./store.js").Store;
    /** @type {Map<string, Draft>} What found no room. */
    unkept: Map<string, Draft>;
    /** @param {import('./store.js').Store} store - the user's */
    constructor(store: import('./store.js').Store);
    /** @param {string} c @param {number} [th] - the message in whose thread it is; 0: none */
    get(c: string, th?: number): string;
    /** @param {string} c @param {number} th @param {string} text */
    set(c: string, th: number, text: string): void;
    /** Returns the whole draft, which may be empty. @param {string} c @returns {Draft} */
    read(c: string, th?: number): Draft;
    /**
     * Changes only these fields, because another tab may have changed the others.
     * @param {string} c @param {number} th @param {Partial<Draft>} fields
     */
    update(c: string, th: number, fields: Partial<Draft>): void;
    /** Whether the draft would survive a reload. @param {string} c */
    isSaved(c: string, th?: number): boolean;
    /**
     * A waiting message has become message s, so an edit in progress now applies to that.
     * @param {string} c @param {number | undefined} th @param {string} id @param {number} s
     */
    stored(c: string, th: number | undefined, id: string, s: number): void;
    /** A set of "CHAT" or "CHAT THREAD" for each draft. It costs less than get() for every chat of a long list. */
    keys(): Set<any>;
    /** Returns all drafts, the latest first. */
    list(): {
        text: string;
        at: number;
        files: DraftFile[];
        broadcast?: boolean;
        quote?: Quote;
        edit?: Edit;
        c: any;
        th: number;
    }[];
    makeRoom(): void;
}
