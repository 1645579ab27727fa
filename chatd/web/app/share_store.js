/* share_store.js -- what another app has shared, from the service worker (share_sw.js) until the
 * page puts it into a draft (share.js). There is room for one share, and a new one replaces it. */

const CACHE = 'share'; // main.js looks for this name.
const KEY = '/shared';
const KEPT_MS = 60 * 60 * 1000; // Long enough to log in first.

/** @typedef {{text: string, files: File[], tooLarge: boolean}} Share */

/** @param {Share} share */
export async function saveShare({ text, files, tooLarge }) {
    const form = new FormData();
    form.set('fields', JSON.stringify({ text, tooLarge, ts: Date.now() }));
    for (const file of files) form.append('files', file);
    await (await caches.open(CACHE)).put(KEY, new Response(form));
}

export const dropShare = () => caches.delete(CACHE);

/** @returns {Promise<Share | null>} null if there is none, or it has expired */
export async function loadShare() {
    const form = await (await caches.match(KEY, { cacheName: CACHE }))?.formData();
    if (!form) return null;
    const { text, tooLarge, ts } = JSON.parse(String(form.get('fields')));
    if (Math.abs(Date.now() - ts) < KEPT_MS)
        return { text, tooLarge, files: /** @type {File[]} */ (form.getAll('files')) };
    await dropShare();
    return null;
}
