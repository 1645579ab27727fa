export declare const FILE_BYTES_MAX = 100000000;
export declare const PART_BYTES = 20000000;
export declare class Files {
    keys: import("./keys.js").Keys;
    /** @param {import('./keys.js').Keys} keys */
    constructor(keys: import('./keys.js').Keys);
    /** @param {Blob} blob @returns {Promise<{blob: Blob, encryption: any}>} */
    encrypt(blob: Blob): Promise<{
        blob: Blob;
        encryption: any;
    }>;
    /** @param {string} path @param {RequestInit} [init] */
    fetch(path: string, init?: RequestInit): Promise<Response>;
    /**
     * Returns a file's plain content, without a type.
     * @param {string} c
     * @param {{id?: string, size?: number, encryption?: any}} media
     * @param {AbortSignal} [signal]
     * @returns {Promise<Blob>}
     */
    download(c: string, { id, size, encryption }: {
        id?: string;
        size?: number;
        encryption?: any;
    }, signal?: AbortSignal): Promise<Blob>;
    /**
     * Uploads a file in one request, encrypted if the chat is. Returns its entry for `media`.
     * @param {string} c
     * @param {Blob} plain
     * @param {{name: string, mime: string}} about
     * @param {{signal?: AbortSignal, id?: string, encrypted?: {blob: Blob, encryption: any}}} [transfer] -
     *     pass the same object again to resume after a failure
     */
    upload(c: string, plain: Blob, about: {
        name: string;
        mime: string;
    }, transfer?: {
        signal?: AbortSignal;
        id?: string;
        encrypted?: {
            blob: Blob;
            encryption: any;
        };
    }): Promise<{
        name: string;
        mime: string;
        id: any;
        size: number;
        encryption?: any;
    }>;
}
