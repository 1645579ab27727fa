/* push_account.js -- tells the service worker, which cannot read localStorage, whose pushes it decrypts. */

/**
 * @typedef {object} Account
 * @property {string} user
 * @property {string} tok - empty if the browser has a cookie
 * @property {string} storeName - of the user's encryption keys
 */

export const CACHE = 'push account';
const ACCOUNT = '/push-account'; // Version 0.3 stored its only account here.
const SUBSCRIBER = '/push-subscriber';

/** @param {string} user */
const keyOf = (user) => `${ACCOUNT}?${encodeURIComponent(user)}`;

/** @param {string} key @param {unknown} value */
export async function save(key, value) {
    const cache = await caches.open(CACHE);
    await cache.put(key, new Response(JSON.stringify(value)));
}

/** @param {string} key */
export const load = async (key) => (await caches.match(key, { cacheName: CACHE }))?.json();

/** @param {string} user - who has this browser's push subscription */
export const saveSubscriber = (user) => save(SUBSCRIBER, user);

/** Version 0.3 stored none. @returns {Promise<string | undefined>} */
export const loadSubscriber = () => load(SUBSCRIBER);

/** @param {Account} account */
export const saveAccount = (account) => save(keyOf(account.user), account);

/** One user's keys never decrypt another user's push. @returns {Promise<Account | undefined>} */
export async function loadAccount() {
    const user = await loadSubscriber();
    return load(user ? keyOf(user) : ACCOUNT);
}

export const eraseAccount = () => globalThis.caches?.delete(CACHE).catch(() => false);
