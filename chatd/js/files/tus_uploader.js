/* tus_uploader.js -- brings one file to the server, by tus 1.0. The page loads it with the first file. */

import { Upload } from 'tus-js-client';

const HERE = 'the server has some of it';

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
export function upload(blob, { c, id, metadata, headers, signal, began, progress }) {
    /** @param {string | null | undefined} url */
    const beganAt = (url) => began(/** @type {string} */ (url?.split('/').pop()));
    return new Promise((resolve, reject) => {
        const upload = new Upload(blob, {
            endpoint: `/v1/files?c=${encodeURIComponent(c)}`,
            uploadUrl: id && `/v1/files/${id}`,
            metadata,
            headers,
            retryDelays: null, // Whoever calls knows when there is a connection.
            storeFingerprintForResuming: false,
            onUploadUrlAvailable: () => beganAt(upload.url),
            onProgress: progress,
            onSuccess: resolve,
            onError: (error) => reject(refusalOf(error)),
            onAfterResponse(request, response) {
                const has = Number(response.getHeader('Upload-Offset') ?? 0) > 0;
                if (request.getMethod() !== 'POST' || !has) return;
                beganAt(response.getHeader('Location'));
                throw new Error(HERE); // The library would begin with the first byte.
            },
        });
        signal.addEventListener('abort', () => {
            upload.abort();
            reject({});
        });
        upload.start();
    });
}

/** @param {any} error */
function refusalOf({ causingError, originalResponse }) {
    if (causingError?.message === HERE) return { code: 0 };
    const code = originalResponse?.getStatus();
    if (!code) return {};
    try {
        return { code, ...JSON.parse(originalResponse.getBody()) };
    } catch {
        return { code };
    }
}
