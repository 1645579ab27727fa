/* push_account.js -- tells the service worker, which cannot read localStorage, whose pushes it decrypts. */

/**
 * @typedef {object} Account
 * @property {string} user
 * @property {string} tok - empty if the browser has a cookie
 * @property {string} storeName - of the user's encryption keys
 */

const CACHE = 'push account';
const KEY = '/push-account';

/** @param {Account} account */
export async function saveAccount(account) {
    const cache = await caches.open(CACHE);
    await cache.put(KEY, new Response(JSON.stringify(account)));
}

/** @returns {Promise<Account | undefined>} */
export const loadAccount = async () => (await caches.match(KEY, { cacheName: CACHE }))?.json();

export const eraseAccount = () => globalThis.caches?.delete(CACHE).catch(() => false);
