import type { Client } from '../client.js';
/** @param {Client} client @param {string} c @param {string} query @param {(ev: any) => void} onHit @param {AbortSignal} [signal] */
export declare function search(client: Client, c: string, query: string, onHit: (ev: any) => void, signal?: AbortSignal): Promise<void>;
/** @param {Client} client @param {string} c @param {AbortSignal} [signal] */
export declare function exportChat(client: Client, c: string, signal?: AbortSignal): Promise<Blob>;
