import { Files } from './files.js';
import { Keys } from './keys.js';
import { Reader } from './reader.js';
import { Writer } from './writer.js';
import type { Parley } from '../parley.js';
import type { Load } from './keys.js';
export declare class BotEncryption {
    parley: Parley;
    recoveryKey: string;
    keys: Keys;
    reader: Reader;
    writer: Writer;
    files: Files;
    /** Chats that the server was asked about on this connection. @type {Set<string>} */
    checked: Set<string>;
    /** @type {Promise<void> | null} */
    unlocking: Promise<void> | null;
    /** @param {Parley} parley @param {Load | undefined} load @param {string | undefined} recoveryKey */
    constructor(parley: Parley, load: Load | undefined, recoveryKey: string | undefined);
    /** Resolves when this device has its keys, and rejects with what to do if it cannot get them. */
    ready(): Promise<void>;
    /**
     * Returns a new recovery key, which replaces the previous one. With it, the program can read its
     * chats again after its store is lost.
     * @returns {Promise<string>}
     */
    createRecoveryKey(): Promise<string>;
    /** Turns encryption on in a direct chat, or in a group that this user manages. @param {string} c */
    enable(c: string): Promise<void>;
    /** Adds members to an encrypted group. @param {string} c @param {string[]} users */
    add(c: string, users: string[]): Promise<void>;
    /** Agrees to send to members whom no member added. @param {string} c @param {string[]} users */
    accept(c: string, users: string[]): Promise<void>;
    get enabled(): boolean;
    /** @param {string} method @param {...any} args */
    call(method: string, ...args: any[]): Promise<any>;
    unlock(): Promise<void>;
    /**
     * Repeats an action until it succeeds, fails permanently, or fails with COLD.
     * @template T
     * @param {() => Promise<T>} action
     * @param {AbortSignal} [signal]
     * @returns {Promise<T>}
     */
    persistently<T>(action: () => Promise<T>, signal?: AbortSignal): Promise<T>;
    /** @param {{encryption?: string}} reply @param {boolean} restored */
    hello(reply: {
        encryption?: string;
    }, restored: boolean): void;
    /** @param {Record<string, any>} push */
    push({ ev, inbox, keys, encryption }: Record<string, any>): void;
    /** @param {string} op @param {any} fields @param {any} reply */
    reply(op: string, fields: any, reply: any): void;
    /** Returns whether the event has something to decrypt. @param {string} c @param {any} ev */
    mask(c: string, ev: any): boolean;
    /**
     * Decrypts an event in place. It rejects rather than skip what the right keys would open.
     * @param {string} c
     * @param {any} ev
     * @param {boolean} hot - return false instead of waiting for cold history
     */
    decrypt(c: string, ev: any, hot: boolean): Promise<boolean>;
    /**
     * Finds out whether a chat is encrypted, or has to be, before a connection's first send.
     * @param {string} c
     * @param {AbortSignal} [signal]
     */
    check(c: string, signal?: AbortSignal): Promise<void>;
    /**
     * Sends a message, encrypted if its chat is.
     * @param {string} c
     * @param {any} send - the fields of `send`, with a key
     * @param {string} id - the same for every attempt, so that readers can drop a repeat
     * @param {unknown} epoch - in which its seqs are valid
     * @param {AbortSignal} [signal]
     */
    send(c: string, send: any, id: string, epoch: unknown, signal?: AbortSignal): Promise<any>;
    /**
     * @param {string} c
     * @param {Blob} blob
     * @param {{name: string, mime: string}} about
     * @param {AbortSignal} [signal]
     */
    upload(c: string, blob: Blob, about: {
        name: string;
        mime: string;
    }, signal?: AbortSignal): Promise<{
        name: string;
        mime: string;
        id: any;
        size: number;
        encryption?: any;
    }>;
    /** @param {string} c @param {object} media @param {AbortSignal} [signal] */
    download(c: string, media: object, signal?: AbortSignal): Promise<Blob>;
}
