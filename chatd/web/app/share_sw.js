/* share_sw.js -- the service worker's part of the Web Share Target in manifest.webmanifest.
 *
 * Any site can post the same form, and one that hides its origin looks like the system's share
 * sheet. So this only stores a bounded amount, and share.js leaves every decision to the user. */

import { saveShare } from './share_store.js';

const BYTES_MAX = 100_000_000;
const FILES_MAX = 10; // Of one message, as in files/media.js.
const TEXT_MAX = 32768; // Characters. No message can be longer.

/** Stops reading, and throws, beyond BYTES_MAX. @param {Request} request */
function boundedForm({ body, headers }) {
    let bytes = 0;
    const counter = new TransformStream({
        transform(chunk, stream) {
            bytes += chunk.length;
            if (bytes > BYTES_MAX) stream.error();
            else stream.enqueue(chunk);
        },
    });
    return new Response(body?.pipeThrough(counter), { headers }).formData();
}

/** Apps spread a link over the three fields, and often repeat it. @param {FormData} form */
function textOf(form) {
    const parts = ['title', 'text', 'url'].map((name) => {
        const value = form.get(name);
        return typeof value === 'string' ? value.replace(/\r\n?/g, '\n').trim() : '';
    });
    const [title, text, url] = parts;
    const once = [text.includes(title) ? '' : title, text, text.includes(url) ? '' : url];
    return once.filter(Boolean).join('\n');
}

/** @param {Request} request */
async function store(request) {
    const form = await boundedForm(request);
    const text = textOf(form);
    const files = form
        .getAll('files')
        .flatMap((one) => (typeof one !== 'string' && one.size > 0 ? [one] : []));
    if (text.length > TEXT_MAX || files.length > FILES_MAX) throw new RangeError('too large');
    if (text || files.length > 0) await saveShare({ text, files, tooLarge: false });
}

/** Android names the sharing app in the referrer, with a scheme of its own. @param {Request} request */
function isFromOtherSite({ referrer, headers, destination }) {
    /** @param {string | null} url */
    const isOther = (url) =>
        /^https?:/.test(url ?? '') && new URL(url ?? '').origin !== location.origin;
    return destination !== 'document' || isOther(referrer) || isOther(headers.get('origin'));
}

/** @param {Request} request */
async function receive(request) {
    if (!isFromOtherSite(request))
        await store(request)
            .catch(() => saveShare({ text: '', files: [], tooLarge: true }))
            .catch(() => {}); // The browser cannot store even that.
    return Response.redirect('/', 303);
}

/** A `fetch` listener. @param {{request: Request, respondWith: (reply: Promise<Response>) => void}} event */
export function takeShare(event) {
    const { request } = event;
    if (request.method === 'POST' && request.url === `${location.origin}/share`)
        event.respondWith(receive(request));
}
