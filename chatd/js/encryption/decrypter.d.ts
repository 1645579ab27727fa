import type { Client } from '../client.js';
import type { Reader } from './reader.js';
export declare class Decrypter {
    client: Client;
    reader: Reader;
    onMessage: (c: string, ev: any) => void;
    /** Events that may become readable. @type {{c: string, ev: WeakRef<any>}[]} */
    unread: {
        c: string;
        ev: WeakRef<any>;
    }[];
    changes: number;
    /** The inbox rows are decrypted one at a time, so that an open chat waits for at most one. */
    background: Promise<void>;
    timer: number;
    /** @param {Client} client @param {Reader} reader @param {(c: string, ev: any) => void} onMessage */
    constructor(client: Client, reader: Reader, onMessage: (c: string, ev: any) => void);
    /** @param {string} c @param {any[]} events @param {boolean} background - they are of an inbox row */
    decrypt(c: string, events: any[], background: boolean): Promise<void>;
    /** @param {() => unknown} task */
    enqueue(task: () => unknown): Promise<void>;
    /** It does not wait for edits and reactions whose message is in cold history. @param {string} c @param {any[]} all */
    run(c: string, all: any[], { again, hot }?: {
        again?: boolean;
        hot?: boolean;
    }): Promise<void>;
    /** @param {string} c @param {any[]} events */
    wait(c: string, events: any[]): void;
    /** @param {string} what - as Keys notifies it @param {any} detail */
    notified(what: string, detail: any): void;
    /** Retries what failed while the user was not a member. @param {string} c */
    opened(c: string): void;
    /** @param {(c: string, trouble: string) => boolean} isWanted */
    retry(isWanted: (c: string, trouble: string) => boolean): void;
}
