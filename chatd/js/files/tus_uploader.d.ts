export type Way = {
    /**
     * - its chat
     */
    c: string;
    /**
     * - of one that began before: it goes on where it stopped
     */
    id?: string;
    metadata: Record<string, string>;
    /**
     * - of requests over HTTP
     */
    headers: Record<string, string>;
    session: import('../connection/session.js').Session;
    signal: AbortSignal;
    began: (id: string) => void;
    progress: (sent: number) => void;
};
/**
 * @typedef {object} Way - of a file to the server
 * @property {string} c - its chat
 * @property {string} [id] - of one that began before: it goes on where it stopped
 * @property {Record<string, string>} metadata
 * @property {Record<string, string>} headers - of requests over HTTP
 * @property {import('../connection/session.js').Session} session
 * @property {AbortSignal} signal
 * @property {(id: string) => void} began
 * @property {(sent: number) => void} progress
 */
/**
 * Throws what the server refused, {code, t, msg}; without a code it did not answer, and with code 0 one
 * goes on at once.
 * @param {Blob} blob
 * @param {Way} way
 */
export declare function upload(blob: Blob, { c, id, metadata, headers, signal, began, progress }: Way): Promise<any>;
