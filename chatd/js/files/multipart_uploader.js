/* multipart_uploader.js -- brings one file straight to the bucket where the server keeps files: part by
 * part, by the links that `file.put` tells. The page loads it with the first file. */

/** @import { Refusal } from '../base/types.js' */

const AT_ONCE = 3; // Parts.

/**
 * As upload() of tus_uploader.js.
 * @param {Blob} blob
 * @param {import('./tus_uploader.js').Way} way
 */
export async function upload(blob, { c, id, metadata, session, signal, began, progress }) {
    const { filename: name, filetype: mime, sha256 } = metadata;
    if (!id) {
        ({ id } = await session.request('file.new', { c, size: blob.size, name, mime, sha256 }));
        began(/** @type {string} */ (id));
    }
    for (;;) {
        signal.throwIfAborted();
        const { parts, have, done } = await session.request('file.put', { id }).catch(again);
        signal.throwIfAborted();
        if (done) return;
        /** @type {number[]} */
        const sent = parts.map(() => 0);
        const tell = () => progress(sent.reduce((a, b) => a + b, have));
        const waiting = parts.entries();
        const bring = async () => {
            for (const [at, { from, to, ...link }] of waiting)
                await put(link, blob.slice(from, to), signal, (bytes) => {
                    sent[at] = bytes;
                    tell();
                });
        };
        const ends = await Promise.allSettled(Array.from({ length: AT_ONCE }, bring));
        if (ends.some(({ status }) => status === 'rejected')) throw {};
    }
}

/**
 * An expired upload starts again. After a 405, another front-end may use a different method.
 * @param {Refusal} refusal
 */
function again(refusal) {
    throw refusal.code === 404 ? { code: 410 } : refusal.code === 405 ? {} : refusal;
}

/**
 * fetch() does not tell how far a body is.
 * @param {{url: string, headers: Record<string, string>}} link
 * @param {Blob} body
 * @param {AbortSignal} signal
 * @param {(bytes: number) => void} progress
 */
function put({ url, headers }, body, signal, progress) {
    signal.throwIfAborted();
    return new Promise((resolve, reject) => {
        const request = new XMLHttpRequest();
        const abort = () => request.abort();
        signal.addEventListener('abort', abort);
        request.upload.onprogress = ({ loaded }) => progress(loaded);
        request.onloadend = () => {
            signal.removeEventListener('abort', abort);
            (request.status === 200 ? resolve : reject)(request.status);
        };
        request.open('PUT', url);
        for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
        request.send(body);
    });
}
