/* files.js -- encrypts, decrypts and transfers whole files. The server learns only their size. */

import { Refusal } from '../connection/wire.js';

export const FILE_BYTES_MAX = 100_000_000; // A file is encrypted in memory.

const TUS = { 'Tus-Resumable': '1.0.0' };

/** @param {Response} reply */
async function refusalOf(reply) {
    const err = await reply.json().catch(() => ({}));
    return new Refusal({ msg: `the server answered ${reply.status}`, ...err, code: reply.status });
}

/** Reads a response, but not more than the sender announced. @param {Response} reply @param {number} most */
async function read(reply, most) {
    const reader = /** @type {ReadableStream} */ (reply.body).getReader();
    const parts = [];
    for (let size = 0; ;) {
        const { done, value } = await reader.read();
        if (done) return new Blob(parts);
        parts.push(value);
        size += value.length;
        if (size > most) {
            await reader.cancel();
            throw new Refusal({
                code: 413,
                t: 'BIG',
                msg: `the file is larger than ${most} bytes`,
            });
        }
    }
}

export class Files {
    /** @param {import('./keys.js').Keys} keys */
    constructor(keys) {
        this.keys = keys;
    }

    /** @param {Blob} blob @returns {Promise<{blob: Blob, encryption: any}>} */
    async encrypt(blob) {
        if (blob.size > FILE_BYTES_MAX)
            throw new Refusal({
                code: 413,
                t: 'BIG',
                msg: 'an encrypted file may have at most 100 MB',
            });
        const plain = new Uint8Array(await blob.arrayBuffer());
        const { bytes, info } = await this.keys.call('encryptFile', plain);
        return { blob: new Blob([bytes]), encryption: info };
    }

    /** @param {string} path @param {RequestInit} [init] */
    async fetch(path, init = {}) {
        const { identity, own, url } = this.keys.owner.session;
        // A page may connect only to its own front-end.
        const base = (globalThis.location ? own : url).replace(/^ws/, 'http');
        const headers = new Headers(init.headers);
        if (identity.tok) headers.set('Authorization', `Bearer ${identity.tok}`);
        const reply = await fetch(new URL(`/v1/files/${path}`, base), { ...init, headers });
        if (!reply.ok) throw await refusalOf(reply);
        return reply;
    }

    /**
     * Returns a file's plain content, without a type.
     * @param {string} c
     * @param {{id?: string, size?: number, encryption?: any}} media
     * @returns {Promise<Blob>}
     */
    async download(c, { id, size, encryption }) {
        const reply = await this.fetch(
            `${encodeURIComponent(String(id))}?c=${encodeURIComponent(c)}`,
        );
        if (!encryption || this.keys.from(c) === 0) return reply.blob();
        const blob = await read(reply, Math.min(Number(size) || 0, FILE_BYTES_MAX));
        const bytes = new Uint8Array(await blob.arrayBuffer());
        return new Blob([await this.keys.call('decryptFile', bytes, encryption)]);
    }

    /**
     * Uploads a file in one request, encrypted if the chat is. Returns its entry for `media`.
     * @param {string} c
     * @param {Blob} plain
     * @param {{name: string, mime: string}} about
     */
    async upload(c, plain, about) {
        const encrypted = this.keys.from(c) > 0 ? await this.encrypt(plain) : null;
        const { size } = plain;
        const fields = encrypted ? { c, size, name: 'encrypted' } : { c, size, ...about };
        const { id } = await this.keys.owner.session.request('file.new', fields);
        const headers = {
            ...TUS,
            'Upload-Offset': '0',
            'Content-Type': 'application/offset+octet-stream',
        };
        if (size > 0)
            await this.fetch(id, { method: 'PATCH', headers, body: encrypted?.blob ?? plain });
        return { id, ...about, size, ...(encrypted ? { encryption: encrypted.encryption } : {}) };
    }
}
