import 'fake-indexeddb/auto';
import { Engine } from './engine/engine.js';
/**
 * @param {import('./keys.js').EngineOptions} options
 * @param {import('../storage/store.js').Store} store - for the engine's databases
 * @param {string} deviceName
 */
export declare function openEngine(options: import('./keys.js').EngineOptions, store: import('../storage/store.js').Store, deviceName: string): Promise<Engine>;
