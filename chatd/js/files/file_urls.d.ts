/**
 * A blob has the page's origin, so it gets a type only if the server would show that type inline.
 * @param {Blob} blob
 * @param {unknown} mime - as the sender gave it
 */
export declare function safeBlob(blob: Blob, mime: unknown): Blob;
export declare class FileUrls {
    client: import("../client.js").Client;
    /** @type {Map<string, string>} Of what is here, by id or key; the latest last. */
    here: Map<string, string>;
    /** @type {Map<string, number>} Their sizes. */
    sizes: Map<string, number>;
    /** @type {Map<string, Promise<string>>} Encrypted files that are being fetched. */
    fetching: Map<string, Promise<string>>;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** @param {string} name - id or key @param {Blob} blob */
    hold(name: string, blob: Blob): string;
    /** @param {string} name */
    release(name: string): void;
    /** @param {import('./uploads.js').Media} media @param {Blob} blob - its plain content */
    holdFile(media: import('./uploads.js').Media, blob: Blob): string;
    /** @param {string} c @param {import('./uploads.js').Media} media */
    isEncrypted(c: string, { encryption }: import('./uploads.js').Media): boolean;
    /** @param {string} c @param {import('./uploads.js').Media} media */
    decrypted(c: string, media: import('./uploads.js').Media): Promise<string>;
    /** Whether a page may show a file without being asked. @param {import('./uploads.js').Media} media */
    shows({ size, encryption }: import('./uploads.js').Media): boolean;
    /** The server's. @param {string} c @param {string} id @param {boolean} download */
    at(c: string, id: string, download?: boolean): string;
    /**
     * For an element that shows it; '' when it cannot be had.
     * @param {string} c
     * @param {import('./uploads.js').Media} media
     * @returns {Promise<string>}
     */
    of(c: string, media: import('./uploads.js').Media): Promise<string>;
    /** Save it on this computer; false: it cannot be had. @param {string} c @param {import('./uploads.js').Media} media */
    save(c: string, media: import('./uploads.js').Media): Promise<boolean>;
}
