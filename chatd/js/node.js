/* node.js -- the library as Node loads it: with stores in files, and encryption. */
import { Parley } from './parley.js';
import { Store } from './storage/store.js';

export * from './index.js';
export { file } from './storage/file.js';

const ENGINE = './encryption/node_engine.js';
const PACKAGES = '@matrix-org/matrix-sdk-crypto-wasm@19.3.1 fake-indexeddb@6.2.9';

async function importEngine() {
    try {
        return await import(new URL(ENGINE, import.meta.url).href); // Bundlers do not follow this.
    } catch (/** @type {any} */ error) {
        if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
        throw new Error(`it needs two more packages; run \`npm install ${PACKAGES}\``, {
            cause: error,
        });
    }
}

/**
 * Connects to a Parley server as the user that the token belongs to.
 * @param {string | string[]} url - one or more front-end URLs, such as http://HOST:PORT. One
 *     reachable front-end is enough on the first start, because it reports the others.
 * @param {string | (() => string | Promise<string>)} token - a token, or a function that returns
 *     one. The function is called again before the token expires.
 * @param {import('./parley.js').Options} [options]
 */
export function connect(url, token, options = {}) {
    const { store, name = 'Bot', recoveryKey, encryption = recoveryKey !== undefined } = options;
    if (encryption !== true) return new Parley(url, token, options);
    if (!store)
        throw new TypeError('encryption needs a store for its keys, such as {store: file(PATH)}');
    const keys = new Store(store).under('keys');
    return new Parley(url, token, {
        ...options,
        encryption: async (engine) => (await importEngine()).openEngine(engine, keys, name),
    });
}
