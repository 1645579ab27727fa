/* node_engine.js -- opens the encryption engine in Node. It needs the package's two optional peer
 * dependencies, so node.js imports it only on request. */

import 'fake-indexeddb/auto';

import { Engine } from './engine/engine.js';
import { SavedDatabases } from './node_database.js';

/**
 * @param {import('./keys.js').EngineOptions} options
 * @param {import('../storage/store.js').Store} store - for the engine's databases
 * @param {string} deviceName
 */
export async function openEngine(options, store, deviceName) {
    const databases = new SavedDatabases(store);
    await databases.load();
    const engine = await Engine.open({
        ...options,
        storeName: `${databases.prefix}keys`,
        deviceName,
        persist: () => databases.save(),
    });
    const close = engine.close.bind(engine);
    engine.close = () => close().finally(() => databases.close());
    return engine;
}
