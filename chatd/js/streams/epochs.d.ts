export type Known = {
    epoch: number;
    /**
     * - the highest position that the program got in that epoch
     */
    highest: number;
    /**
     * - whether the program may rely on records that it read
     */
    read: boolean;
};
/**
 * @typedef {object} Known
 * @property {number} epoch
 * @property {number} highest - the highest position that the program got in that epoch
 * @property {boolean} read - whether the program may rely on records that it read
 */
/** @param {any} error */
export declare const isRestore: (error: any) => boolean;
/**
 * A front-end of 0.4 ignores `epoch`. So send `if_epoch` too, and drop it only if it reveals a restore.
 * @param {import('../connection/session.js').Session} session
 * @param {string} op
 * @param {{epoch?: number, if_epoch?: number, must?: string[]}} fields
 */
export declare function requestWithEpoch(session: import('../connection/session.js').Session, op: string, fields: {
    epoch?: number;
    if_epoch?: number;
    must?: string[];
}): Promise<any>;
/** Remembers in which epoch the program got each stream's positions, for plain numbers. */
export declare class Epochs {
    /** @type {Map<string, Known>} */
    recent: Map<string, Known>;
    /** @type {Map<string, Known>} */
    older: Map<string, Known>;
    /** @param {string} stream */
    get(stream: string): Known;
    /**
     * After a restore, an append or info() does not vouch for records that were read before it.
     * @param {string} stream
     * @param {number} position
     * @param {number} [epoch]
     */
    note(stream: string, position: number, epoch?: number, read?: boolean): void;
    /**
     * The program has been told of the restore, so the next position that it gets replaces the old ones.
     * @param {string} stream
     */
    reported(stream: string): void;
    /**
     * Returns the request fields for a position or a cursor.
     * @param {string} stream
     * @param {'from' | 'trim' | 'expect' | 'seq'} name
     * @param {number | string} [value]
     * @returns {Record<string, number>}
     */
    fields(stream: string, name: 'from' | 'trim' | 'expect' | 'seq', value?: number | string): Record<string, number>;
}
