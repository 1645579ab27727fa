/* offline.js -- registers the service worker. Browsers allow one over HTTPS and on localhost.
 *
 * There are two. encryption_sw.js is sw.js plus the encryption engine, and replaces it only in a
 * browser that gets notifications of encrypted chats. */

import { scriptUrl } from './trusted_types.js';

const PLAIN = '/sw.js';
const DECRYPTING = '/encryption_sw.js';

/** @param {string} url */
async function register(url) {
    const registration = await navigator.serviceWorker.register(scriptUrl(url));
    await registration.update();
}

/** From then on the page opens without a network, and in its next version once that has arrived. */
export async function registerServiceWorker() {
    if (!navigator.serviceWorker) return;
    const { active } = (await navigator.serviceWorker.getRegistration()) ?? {};
    if (!active?.scriptURL.endsWith(DECRYPTING)) await register(PLAIN);
    else await register(DECRYPTING).catch(() => register(PLAIN)); // The server may be older.
}

export const registerDecryptingWorker = () => register(DECRYPTING);
