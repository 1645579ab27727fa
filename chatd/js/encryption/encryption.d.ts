import { Keys } from './keys.js';
import type { Client } from '../client.js';
import type { Features } from './features.js';
import type { Load, Status } from './keys.js';
export declare class Encryption {
    client: Client;
    keys: Keys;
    /** @type {Features | null} */
    features: Features | null;
    /** @type {Promise<Features> | null} */
    loading: Promise<Features> | null;
    maybePlain: any;
    /** Events that arrived while features.js could not be downloaded. @type {[string, any][]} */
    waiting: [string, any][];
    started: boolean;
    borrowed: boolean;
    /** Resolves once a pushed event has been decrypted. @type {WeakMap<object, Promise<void>>} */
    decrypting: WeakMap<object, Promise<void>>;
    /** @param {Client} client */
    constructor(client: Client);
    /** Sets how to get an engine. @param {Load} load */
    use(load: Load): void;
    /** `off`, `allowed`, `default`, or briefly `unknown`; undefined if the server does not support encryption. */
    get policy(): string;
    /** @returns {Status} */
    get status(): Status;
    /** Loads the engine in the background, as soon as the policy or a chat calls for it. */
    start(): void;
    /** Calls a method of the engine. @param {string} method @param {...any} args */
    call(method: string, ...args: any[]): Promise<any>;
    /** @param {string} c */
    isEncrypted(c: string): boolean;
    /** The seq of the chat's `encrypt` event, or 0. @param {string} c */
    encryptedFrom(c: string): number;
    /** Turns encryption on in chat c, permanently. @param {string} c */
    enable(c: string): Promise<void>;
    /**
     * Adds members to an encrypted group.
     * @param {string} c
     * @param {string[]} users
     * @param {{shareHistory?: boolean}} [options] - whether they get the keys to earlier messages
     */
    add(c: string, users: string[], { shareHistory }?: {
        shareHistory?: boolean;
    }): Promise<void>;
    /** Gives members the keys to earlier messages. @param {string} c @param {string[]} users */
    shareHistory(c: string, users: string[]): Promise<void>;
    /**
     * Searches a chat on this device, newest first, each thread with its root. Resolves when all of it has been read, or
     * the signal is aborted.
     * @param {string} c
     * @param {string} query - words, "phrases", `from:` and `has:`; a leading minus excludes one
     * @param {(event: any) => void} onHit - gets a folded event
     * @param {AbortSignal} [signal]
     */
    search(c: string, query: string, onHit: (event: any) => void, signal?: AbortSignal): Promise<void>;
    /** Returns a chat's messages as a text file. @param {string} c @param {{signal?: AbortSignal}} [options] */
    exportChat(c: string, { signal }?: {
        signal?: AbortSignal;
    }): Promise<Blob>;
    /**
     * Forwards message s of chat `from`, if that chat or the target is encrypted.
     * @param {string} from
     * @param {number} s
     * @param {string} to
     * @param {string} key - names the copy in the target's outbox
     * @param {any} [shown] - that message as a thread's view shows it
     */
    forward(from: string, s: number, to: string, key: string, shown?: any): Promise<void>;
    /** @returns {Promise<Features>} */
    load(): Promise<Features>;
    /** Sends with another client's engine, on behalf of a closed tab. @param {Encryption} other */
    borrow(other: Encryption): void;
    /** @param {{encryption?: string}} reply @param {boolean} restored - the cluster is from a backup */
    hello(reply: {
        encryption?: string;
    }, restored: boolean): void;
    /** Turns encryption back on where a restore has undone it, before a new device writes plain text there. */
    encryptAgain(attempt?: number): Promise<void>;
    /** @param {string} what @param {any} detail */
    notified(what: string, detail: any): void;
    /** @param {string} c */
    request(c: string): Promise<void>;
    /**
     * Carries out the policy `default` in a new chat, unless a member has no identity.
     * @param {string} c
     * @param {number} members
     */
    applyPolicy(c: string, members: number): Promise<void>;
    /** Finds out whether an unknown chat is encrypted, or has to be, before its first send. @param {string} c */
    checkChat(c: string): Promise<void>;
    /** Encrypts an outbox item, if its kind is encrypted. @param {string} c @param {any} item */
    encrypt(c: string, item: any): Promise<{}>;
    /** Encrypts a file for upload. Throws a refusal that is final. @param {Blob} blob */
    encryptFile(blob: Blob): Promise<{
        blob: Blob;
        encryption: any;
    }>;
    /** Downloads and decrypts a file. @param {string} c @param {any} media */
    decryptFile(c: string, media: any): Promise<Blob>;
    /** The server refused a message because members or devices have changed. @param {string} c */
    rosterChanged(c: string): void;
    /** Shares the room key while the user types, so that the message need not wait. @param {string} c */
    prepare(c: string): void;
    /** Records that chat c is encrypted from seq s on. @param {string} c @param {unknown} s */
    learn(c: string, s: unknown): void;
    /** Returns a reply, once its events are decrypted. @param {string} op @param {any} fields @param {any} reply */
    reply(op: string, fields: any, reply: any, raw?: boolean): any;
    /** Masks a push. Returns false if it is to be dropped. @param {any} push */
    push({ ev, inbox, note, keys, encryption }: any): boolean;
    /** @param {{c: string, encrypted?: number, last?: any}[]} [rows] - of the inbox */
    rows(rows?: {
        c: string;
        encrypted?: number;
        last?: any;
    }[], background?: boolean): void;
    /** Whether the server may know a message's text. @param {{c: string, s: number}} hit */
    isPlain(hit: {
        c: string;
        s: number;
    }): boolean;
    /** Masks events from the server or the cache, and returns those to decrypt. @param {string} c @param {any[]} events */
    admit(c: string, events: any[]): any[];
    /** @param {string} c @param {any[]} events */
    mask(c: string, events: any[]): any[];
    /**
     * Decrypts masked events in place.
     * @param {string} c
     * @param {any[]} events
     * @param {boolean} background - they can wait for those of the open chats
     */
    decrypt(c: string, events: any[], background?: boolean): Promise<void>;
    /** Whether an event is by its sender, as far as its chat can prove that. @param {any} ev */
    isGenuine({ c, encryption }: any): boolean;
    /** Calls fn once an event is no longer pending. @param {any} ev @param {() => void} fn */
    whenDecrypted(ev: any, fn: () => void): void;
}
