/* file_urls.js -- where the page gets the files of messages from.
 *
 * The server knows who asks by the browser's cookie. Who came by a token has none: then a file is
 * fetched with the token, whole. What was sent from this page is here already. An encrypted file is
 * always fetched whole, and decrypted into a blob. */

const WHOLE_BYTES_MAX = 32_000_000; // More is fetched whole only when somebody asks for it.
const HERE_MAX = 200; // Files that the page holds; others are asked for again.
const HERE_BYTES_MAX = 300_000_000;
const INLINE = /^((image|audio|video)\/(?!svg)(?![^;]*xml)[\w.+-]+|text\/plain)(?=;|$)/;

/**
 * A blob has the page's origin, so it gets a type only if the server would show that type inline.
 * @param {Blob} blob
 * @param {unknown} mime - as the sender gave it
 */
export function safeBlob(blob, mime) {
    const type = String(mime).toLowerCase().match(INLINE)?.[0] ?? 'application/octet-stream';
    return blob.slice(0, blob.size, type);
}

/** Another message may name the same file with another key. @param {import('./uploads.js').Media} media */
const nameOf = ({ id, key = '', encryption }) =>
    id && encryption ? `${id} ${JSON.stringify(encryption)}` : (id ?? key);

/** Asked before a download: a bucket's refusal would take the place of the page. @param {string} url */
async function answers(url) {
    const reply = await fetch(url, { cache: 'reload' }).catch(() => null);
    await reply?.body?.cancel();
    return reply?.ok === true;
}

export class FileUrls {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        /** @type {Map<string, string>} Of what is here, by id or key; the latest last. */
        this.here = new Map();
        /** @type {Map<string, number>} Their sizes. */
        this.sizes = new Map();
        /** @type {Map<string, Promise<string>>} Encrypted files that are being fetched. */
        this.fetching = new Map();
    }

    /** @param {string} name - id or key @param {Blob} blob */
    hold(name, blob) {
        const url = URL.createObjectURL(blob);
        this.release(name);
        this.here.set(name, url);
        this.sizes.set(name, blob.size);
        const bytes = () => [...this.sizes.values()].reduce((a, b) => a + b, 0);
        while (this.here.size > HERE_MAX || (this.here.size > 1 && bytes() > HERE_BYTES_MAX)) {
            const [oldest] = this.here.keys();
            this.release(oldest);
        }
        return url;
    }

    /** @param {string} name */
    release(name) {
        const url = this.here.get(name);
        if (url) URL.revokeObjectURL(url);
        this.here.delete(name);
        this.sizes.delete(name);
    }

    /** @param {import('./uploads.js').Media} media @param {Blob} blob - its plain content */
    holdFile(media, blob) {
        return this.hold(nameOf(media), media.encryption ? safeBlob(blob, media.mime) : blob);
    }

    /** @param {string} c @param {import('./uploads.js').Media} media */
    isEncrypted(c, { encryption }) {
        return Boolean(encryption) && this.client.encryption.isEncrypted(c);
    }

    /** @param {string} c @param {import('./uploads.js').Media} media */
    decrypted(c, media) {
        const name = nameOf(media);
        const fetching =
            this.fetching.get(name) ??
            this.client.encryption
                .decryptFile(c, media)
                .then(
                    (/** @type {Blob} */ blob) => this.holdFile(media, blob),
                    () => '',
                )
                .finally(() => this.fetching.delete(name));
        this.fetching.set(name, fetching);
        return fetching;
    }

    /** Whether a page may show a file without being asked. @param {import('./uploads.js').Media} media */
    shows({ size, encryption }) {
        return (!this.client.session.identity.tok && !encryption) || size <= WHOLE_BYTES_MAX;
    }

    /** The server's. @param {string} c @param {string} id @param {boolean} download */
    at(c, id, download = false) {
        return `/v1/files/${id}?c=${encodeURIComponent(c)}${download ? '&download=1' : ''}`;
    }

    /**
     * For an element that shows it; '' when it cannot be had.
     * @param {string} c
     * @param {import('./uploads.js').Media} media
     * @returns {Promise<string>}
     */
    async of(c, media) {
        const { id, key = '' } = media;
        const name = nameOf(media);
        const here = this.here.get(name);
        if (here) {
            this.here.delete(name);
            this.here.set(name, here); // The least recently used are revoked first.
            return here;
        }
        const { uploads, session } = this.client;
        if (!id) {
            const blob = await uploads.kept.get(key);
            return blob ? this.hold(key, blob) : '';
        }
        if (this.isEncrypted(c, media)) return this.decrypted(c, media);
        if (!session.identity.tok) return this.at(c, id);
        const reply = await fetch(this.at(c, id), { headers: uploads.headers }).catch(() => null);
        return reply?.ok ? this.hold(name, await reply.blob()) : '';
    }

    /** Save it on this computer; false: it cannot be had. @param {string} c @param {import('./uploads.js').Media} media */
    async save(c, media) {
        const streamed =
            media.id && !this.client.session.identity.tok && !this.isEncrypted(c, media);
        const href = streamed
            ? this.at(c, /** @type {string} */ (media.id), true)
            : await this.of(c, media);
        if (href === '' || (streamed && !(await answers(href)))) return false;
        Object.assign(document.createElement('a'), { href, download: media.name }).click();
        return true;
    }
}
