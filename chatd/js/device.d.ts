import { Client } from './client.js';
export declare function isUnsent(store: any): boolean;
export declare function takeDevice(store: any, tab: any, window: any): Promise<any>;
/**
 * A device that was logged out can never reconnect, even with a new token. So when a new token is
 * rejected, the tab retries once as a new device, to learn whether the device or the token is at fault.
 * @param {Client} client
 * @param {import('./storage/store.js').Store} tab - the tab's own part of sessionStorage
 * @param {() => void} reload
 */
export declare function replaceDropped(client: Client, tab: import('./storage/store.js').Store, reload: () => void): void;
export declare function inherit(client: any, locks: any): void;
