import { Decrypter } from './decrypter.js';
import { Files } from './files.js';
import { Reader } from './reader.js';
import { SharedHistory } from './shared_history.js';
import { Writer } from './writer.js';
export declare class Features {
    client: import("../client.js").Client;
    reader: Reader;
    writer: Writer;
    files: Files;
    history: SharedHistory;
    decrypter: Decrypter;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** See Reader.recall(). @param {string} c @param {any} ev */
    recall(c: string, ev: any): boolean;
    /** @param {string} c @param {string} query @param {(ev: any) => void} onHit @param {AbortSignal} [signal] */
    search(c: string, query: string, onHit: (ev: any) => void, signal?: AbortSignal): Promise<void>;
    /** @param {string} c @param {AbortSignal} [signal] */
    exportChat(c: string, signal?: AbortSignal): Promise<Blob>;
    /**
     * Whether a message is the one that the chat shows at its seq, if any. A server could otherwise
     * have another message forwarded to a chat that it can read.
     * @param {string} c
     * @param {any} ev
     * @param {any} [shown] - the event in another view
     */
    isAsShown(c: string, ev: any, shown?: any): boolean;
    /** Queues a copy of a message, with copies of its files. @param {string} from @param {number} s @param {string} to @param {string} key @param {any} [shown] */
    forward(from: string, s: number, to: string, key: string, shown?: any): Promise<void>;
}
