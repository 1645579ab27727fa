/* file_urls.js -- where the page gets the files of messages from.
 *
 * The server knows who asks by the browser's cookie. Who came by a token has none: then a file is
 * fetched with the token, whole. What was sent from this page is here already. */

const WHOLE_BYTES_MAX = 32_000_000; // More is fetched whole only when somebody asks for it.
const HERE_MAX = 200; // Files that the page holds; others are asked for again.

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
    }

    /** @param {string} name - id or key @param {Blob} blob */
    hold(name, blob) {
        const url = URL.createObjectURL(blob);
        this.here.set(name, url);
        if (this.here.size > HERE_MAX) {
            const [[oldest, old]] = this.here;
            this.here.delete(oldest);
            URL.revokeObjectURL(old);
        }
        return url;
    }

    /** Whether a page may show a file without being asked. @param {import('./uploads.js').Media} media */
    shows({ size }) {
        return !this.client.session.identity.tok || size <= WHOLE_BYTES_MAX;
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
    async of(c, { id, key = '' }) {
        const here = this.here.get(id ?? key);
        if (here) return here;
        const { uploads, session } = this.client;
        if (!id) {
            const blob = await uploads.kept.get(key);
            return blob ? this.hold(key, blob) : '';
        }
        if (!session.identity.tok) return this.at(c, id);
        const reply = await fetch(this.at(c, id), { headers: uploads.headers }).catch(() => null);
        return reply?.ok ? this.hold(id, await reply.blob()) : '';
    }

    /** Save it on this computer; false: it cannot be had. @param {string} c @param {import('./uploads.js').Media} media */
    async save(c, media) {
        const streamed = media.id && !this.client.session.identity.tok;
        const href = streamed
            ? this.at(c, /** @type {string} */ (media.id), true)
            : await this.of(c, media);
        if (href === '' || (streamed && !(await answers(href)))) return false;
        Object.assign(document.createElement('a'), { href, download: media.name }).click();
        return true;
    }
}
