/* custom_sync.js -- downloads the custom emoji, and keeps them in the offline cache.
 *
 * It downloads all of them, whatever is on the screen. A request for the ones that are shown would
 * tell the server what encrypted messages contain. */

import { shrink } from '../users/photo_picker.js';
import { customEmoji, paint } from './custom.js';
import { readEmoji } from './emoji.js';

/** @import { Client } from '../../js/client.js' */
/** @typedef {{name: string, hash: string, bytes: Uint8Array<ArrayBuffer>}} Image */

const IMAGES_PER_REQUEST = 8; // The server's limit.
const PAUSE_MS = 200; // Leaves most of the user's request rate for chatting.
const RETRY_MS = 10000;
const SAVE_MS = 3000; // A page that is closed during a download loses about this much of it.

/** @param {number} ms */
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
/** @param {string} base64 */
const decode = (base64) => Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0));
/** Browsers recognize the real format. A fixed type rules out SVG. @param {Image['bytes']} bytes */
const blobOf = (bytes) => new Blob([bytes], { type: 'image/png' });

/** A GIF stands still for people who prefer reduced motion. @param {Image['bytes']} bytes */
async function urlOf(bytes) {
    const isGif = String.fromCharCode(...bytes.subarray(0, 3)) === 'GIF';
    const still = isGif && matchMedia('(prefers-reduced-motion: reduce)').matches;
    const shown = still ? await shrink(blobOf(bytes), false).then(decode, () => bytes) : bytes;
    return URL.createObjectURL(blobOf(shown));
}

/** Makes these the page's custom emoji. @param {Image[]} images */
async function show(images) {
    const next = [];
    for (const { name, hash, bytes } of images) {
        const [[one]] = readEmoji([[[`:${name}:`, name, name, '']]]);
        const old = customEmoji.get(one.emoji);
        next.push(old?.hash === hash ? old : { ...one, hash, src: await urlOf(bytes) });
    }
    const before = new Map(customEmoji);
    customEmoji.clear();
    for (const one of next.sort((a, b) => (a.name < b.name ? -1 : 1)))
        customEmoji.set(one.emoji, one);
    /** @param {string} code */
    const changed = (code) => before.get(code) !== customEmoji.get(code);
    for (const node of document.querySelectorAll('bdi'))
        if (changed(node.dataset.emoji ?? '')) paint(node);
    for (const [code, { src }] of before) if (changed(code)) URL.revokeObjectURL(src);
}

class Sync {
    /** @type {Image[]} */
    images = [];
    /** @type {string | null} The value of `org.emoji` when the last complete download began. */
    version = null;
    running = false;

    /** @param {Client} client */
    constructor(client) {
        this.client = client;
    }

    async start() {
        this.images = (await this.client.cache?.read('list', 'emoji').catch(() => null)) ?? [];
        await show(this.images);
        this.client.subscribe(() => this.run());
        this.run();
    }

    async run() {
        const { org, session } = this.client;
        if (this.running) return;
        this.running = true;
        while (session.online && this.client.inboxLoaded && this.version !== org.emoji) {
            const { images } = this;
            const pauseMs = await this.download().then(
                () => PAUSE_MS,
                () => RETRY_MS,
            );
            if (this.images !== images) await this.save();
            await sleep(pauseMs);
        }
        this.running = false;
    }

    async download() {
        const { org, session } = this.client;
        const version = org.emoji;
        this.version = null;
        /** @type {{emoji: {name: string, hash: string}[]}} */
        const list = await session.request('emoji.list', {});
        const missing = new Map(list.emoji.map(({ name, hash }) => [name, hash]));
        const kept = this.images.filter(({ name, hash }) => missing.get(name) === hash);
        for (const { name } of kept) missing.delete(name);
        if (kept.length < this.images.length) await show((this.images = kept));
        let savedAt = performance.now();
        let count = IMAGES_PER_REQUEST;
        for (const rest = [...missing.keys()]; rest.length > 0;) {
            const names = rest.splice(0, count);
            const startedAt = performance.now();
            /** @type {{emoji: {name: string, hash: string, data: string}[], omitted?: string[]}} */
            const { emoji, omitted = [] } = await session.request('emoji.get', { names });
            // The server also reads the images that do not fit, so ask for fewer.
            count = omitted.length > 0 ? emoji.length : Math.min(count + 1, IMAGES_PER_REQUEST);
            if (count === 0) throw new Error('the server has omitted every image');
            rest.unshift(...omitted);
            const added = emoji.map(({ name, hash, data }) => ({
                name,
                hash,
                bytes: decode(data),
            }));
            await show((this.images = [...this.images, ...added]));
            if (rest.length === 0) break;
            if (performance.now() - savedAt > SAVE_MS) {
                await this.save();
                savedAt = performance.now();
            }
            // Messages wait behind each answer, so a slow link stays free for half of the time.
            await sleep(Math.min(Math.max(PAUSE_MS, performance.now() - startedAt), RETRY_MS));
        }
        this.version = version;
    }

    async save() {
        try {
            await (await this.client.cache?.db)?.put('list', this.images, 'emoji');
        } catch {
            // There is no space, so the next page load downloads them again.
        }
    }
}

/** Follows the organization's custom emoji from now on. @param {Client} client */
export function syncEmoji(client) {
    return new Sync(client).start();
}
