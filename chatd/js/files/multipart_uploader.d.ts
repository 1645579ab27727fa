/**
 * As upload() of tus_uploader.js.
 * @param {Blob} blob
 * @param {import('./tus_uploader.js').Way} way
 */
export declare function upload(blob: Blob, { c, id, metadata, session, signal, began, progress }: import('./tus_uploader.js').Way): Promise<void>;
