/* uploads.js -- the files of messages that wait in an outbox: brings each to the server, and goes on
 * where it stopped, whether the connection went or the page.
 *
 * A message names its files in `media`. Each has a `key` here, `up` once its upload began, and `id` when
 * the server has all of it. Their bytes stay in this browser until the message is sent.
 * In an encrypted chat, the ciphertext is kept beside them, so that its upload can be resumed too. */

import { toHex } from '../base/ids.js';
import { fileKeys } from '../storage/drafts.js';
import { PendingUploads } from './pending_uploads.js';

/** @import { Conversation } from '../chats/conversation.js' */
/** @import { Refusal } from '../base/types.js' */

const AT_ONCE = 2;
const PAUSE_FIRST_MS = 500;
const PAUSE_LAST_MS = 30000;
const HASHED_BYTES_MAX = 64 * 1024 * 1024; // Browsers hash nothing piece by piece.
const OPAQUE = { name: 'encrypted', mime: 'application/octet-stream' };
const AGAIN = new Set([undefined, 0, 401, 408, 409, 423, 429, 460]); // And from 500 on.

/**
 * @typedef {object} Media - a file of a message
 * @property {string} [id] - the server's; without one it is still on its way
 * @property {string} [key] - in this browser, until then
 * @property {string} [up] - of the upload that began
 * @property {string} name
 * @property {string} mime
 * @property {number} size
 * @property {number} [w]
 * @property {number} [h]
 * @property {string} [blur] - a picture of 25 bytes (ThumbHash), in base64
 * @property {number} [dur] - in seconds
 * @property {boolean} [voice] - it was spoken into the page
 * @property {any} [encryption] - its key and hash, if it is encrypted
 *
 * @typedef {Media & {key: string}} LocalMedia - a file that is waiting in this browser
 * @typedef {{key: string, media: LocalMedia[], paused?: boolean}} Pending - its message
 *
 * @typedef {object} Job - one file
 * @property {import('../chats/conversation.js').Conversation} one
 * @property {any} item - the message, as the outbox has it
 * @property {LocalMedia} media
 * @property {number} sent - bytes
 * @property {number} most - that it ever was
 * @property {number} tries - in a row that brought nothing
 * @property {AbortController | null} run - it is on its way
 * @property {any} timer - until it is tried again
 * @property {string} why - it is
 */

export class Uploads {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.kept = new PendingUploads(client.me);
        /** @type {Map<string, Job>} By the file's key, in order. */
        this.jobs = new Map();
        /** @type {Map<string, () => void>} What shows how far a message is, by its key. */
        this.watchers = new Map();
        this.online = false;
        client.subscribe((/** @type {string} */ what) => what === 'state' && this.stateChanged());
    }

    stateChanged() {
        const { online } = this.client.session;
        if (online === this.online) return;
        this.online = online;
        if (online) this.hurry();
        for (const draw of this.watchers.values()) draw();
    }

    /**
     * Hold files until their message is sent. False: some are gone when the page is.
     * @param {{file: Blob, media: LocalMedia}[]} files
     */
    async keep(files) {
        const kept = await Promise.all(
            files.map(({ file, media }) => this.kept.put(media.key, file)),
        );
        return kept.every(Boolean);
    }

    /* Drop the files of messages and drafts that are gone, in whatever tab they were written. */
    async sweep() {
        const out = this.client.store.under('out');
        /** @type {{items?: Pending[], encrypted?: Pending[], refused?: Pending[]}[]} */
        const boxes = out.keys().map((/** @type {string} */ key) => out.get(key, {}));
        const left = boxes.flatMap(({ items = [], encrypted = items, refused = [] }) => [
            ...encrypted,
            ...refused,
        ]);
        const keys = left.flatMap(({ media = [] }) => media.flatMap(keysOf));
        const drafted = this.client.drafts.list().flatMap(({ files }) => fileKeys(files));
        await this.kept.sweep(new Set([...keys, ...drafted]));
    }

    /**
     * A message waits for its files.
     * @param {Conversation} one
     * @param {Pending} item
     */
    add(one, item) {
        for (const media of item.media) {
            if (media.id) continue;
            const fresh = { sent: 0, most: 0, tries: 0, run: null, timer: null, why: '' };
            const job = { one, item, media, ...fresh };
            this.jobs.set(media.key, job);
        }
        this.next();
    }

    /**
     * Starts over with the files that went to the server before their chat was encrypted.
     * @param {Conversation} one
     * @param {{media?: LocalMedia[]}} item
     * @returns {boolean} whether there are any
     */
    encryptAgain(one, item) {
        const plain = item.media?.filter(({ key, encryption }) => key && !encryption) ?? [];
        if (plain.length === 0) return false;
        const pending = /** @type {Pending} */ (item);
        this.stop(pending);
        for (const media of plain) {
            if (media.up) this.ask('DELETE', media.up);
            delete media.up;
            delete media.id;
        }
        this.add(one, pending);
        return true;
    }

    /**
     * How far the files of a message are. why: they pause; '' when they do not
     * @param {Pending} item
     */
    progress({ media, paused }) {
        const jobs = media.map(({ key }) => this.jobs.get(key));
        const why = jobs.find((job) => job?.why)?.why ?? '';
        /** @param {number[]} numbers */
        const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
        return {
            sent: sum(media.map(({ id, size }, at) => (id ? size : (jobs[at]?.sent ?? 0)))),
            size: sum(media.map(({ size }) => size)),
            why: paused ? 'PAUSED' : this.online ? why : 'LOST',
        };
    }

    /** @param {any} item @param {boolean} paused */
    pause(item, paused) {
        item.paused = paused;
        if (paused) this.stop(item);
        this.hurry();
    }

    /** Stop what goes on for a message. @param {Pending} item */
    stop({ media }) {
        for (const { key } of media) {
            const job = this.jobs.get(key);
            job?.run?.abort();
            if (job) job.run = null;
        }
    }

    /** A message is sent, or given up. @param {Pending} item */
    forget(item) {
        const { media = [] } = item;
        if (media.length === 0) return;
        this.stop(item);
        for (const { key, up } of media) {
            this.jobs.delete(key);
            if (up) this.ask('DELETE', up);
        }
        this.watchers.delete(item.key);
        this.kept.drop(media.flatMap(keysOf));
        this.next();
    }

    /* Try now what waits for a better time. */
    hurry() {
        for (const job of this.jobs.values()) {
            clearTimeout(job.timer);
            job.timer = null;
        }
        this.next();
    }

    next() {
        if (!this.client.session.online) return;
        const jobs = [...this.jobs.values()];
        const free = AT_ONCE - jobs.filter(({ run }) => run).length;
        const ready = jobs.filter(
            ({ run, timer, item, one }) => !run && !timer && !item.paused && one.maySend(),
        );
        for (const job of ready.slice(0, Math.max(0, free))) this.run(job);
    }

    /** @param {Job} job */
    async run(job) {
        const { media, one } = job;
        job.run = new AbortController();
        const { signal } = job.run;
        try {
            const { encrypted } = one.outbox;
            const blob = await (encrypted
                ? this.ciphertextOf(job, signal)
                : this.kept.get(media.key));
            if (!blob) throw { code: 410, t: 'LOST' };
            if (one.outside && !encrypted) throw one.outside;
            const metadata = await metadataOf(encrypted ? OPAQUE : media, blob);
            const { feat, session } = this.client;
            const { upload } = await (feat.has('file.put')
                ? import('./multipart_uploader.js')
                : import('./tus_uploader.js'));
            if (signal.aborted) return;
            await upload(blob, {
                c: one.c,
                id: media.up,
                metadata,
                headers: this.headers,
                session,
                signal,
                began(id) {
                    if (signal.aborted && encrypted !== one.outbox.encrypted) return;
                    media.up = id;
                    one.save();
                },
                progress: (sent) => this.came(job, sent),
            });
            this.done(job);
        } catch (refusal) {
            if (!signal.aborted) this.failed(job, /** @type {Refusal} */ (refusal));
        }
        this.next();
    }

    /** Encrypts a file once. @param {Job} job @param {AbortSignal} signal @returns {Promise<Blob | null>} */
    async ciphertextOf({ media, one }, signal) {
        const [key, encryptedKey] = keysOf(media);
        const kept = media.encryption && (await this.kept.get(encryptedKey));
        if (kept) return kept;
        delete media.encryption; // It must never be saved next to another ciphertext.
        delete media.up;
        one.save();
        const plain = await this.kept.get(key);
        if (!plain) return null;
        const { blob, encryption } = await this.client.encryption.encryptFile(plain);
        signal.throwIfAborted();
        await this.kept.put(encryptedKey, blob);
        signal.throwIfAborted();
        media.encryption = encryption;
        one.save();
        return blob;
    }

    /** @param {Job} job @param {number} sent */
    came(job, sent) {
        if (sent > job.most) job.tries = 0;
        Object.assign(job, { sent, most: Math.max(sent, job.most), why: '' });
        this.watchers.get(job.item.key)?.();
    }

    /** @param {Job} job */
    done({ one, item, media }) {
        this.jobs.delete(media.key);
        media.id = media.up;
        delete media.up;
        const blob = this.kept.held.get(media.key);
        if (blob) this.client.addresses.holdFile(media, blob); // It need not come back.
        one.loaded(item);
    }

    /** @param {Job} job @param {{code?: number, t?: string}} refusal */
    failed(job, refusal) {
        const { code, t: kind } = refusal;
        job.run = null;
        if (kind === 'ENCRYPTED' && !job.one.outbox.encrypted) {
            job.one.encrypted();
            return;
        }
        if (code === 410 && job.media.up) {
            delete job.media.up; // It waited for too long: from the start.
        } else if (kind === 'QUOTA' || (!AGAIN.has(code) && Number(code) < 500)) {
            this.stop(job.item);
            for (const { key } of job.item.media) this.jobs.delete(key);
            job.one.refuseFiles(job.item, refusal);
            return;
        }
        job.why = kind === 'FULL' ? kind : 'LOST';
        const pause = Math.min(PAUSE_LAST_MS, PAUSE_FIRST_MS * 2 ** job.tries++);
        const again = () => {
            job.timer = null;
            this.next();
        };
        job.timer = setTimeout(again, code === 0 ? 0 : pause * (0.5 + Math.random() / 2));
        this.watchers.get(job.item.key)?.();
    }

    /** @returns {Record<string, string>} */
    get headers() {
        const { tok } = this.client.session.identity;
        return tok ? { Authorization: `Bearer ${tok}` } : {};
    }

    /** @param {string} method @param {string} id */
    ask(method, id) {
        const headers = { ...this.headers, 'Tus-Resumable': '1.0.0' };
        return fetch(`/v1/files/${id}`, { method, headers }).catch(() => {}); // It ends by itself, too.
    }
}

/** Where a file's bytes and its ciphertext are kept. @param {LocalMedia} media */
const keysOf = ({ key }) => [key, `${key} encrypted`];

/**
 * What the server is told of a file.
 * @param {{name: string, mime: string}} media
 * @param {Blob} blob
 */
async function metadataOf({ name, mime }, blob) {
    const metadata = { filename: name, filetype: mime };
    if (blob.size > HASHED_BYTES_MAX || !crypto.subtle) return metadata; // By https and on localhost.
    const hash = await crypto.subtle.digest('SHA-256', await blob.arrayBuffer());
    return { ...metadata, sha256: toHex(new Uint8Array(hash)) };
}
