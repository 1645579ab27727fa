import { PendingUploads } from './pending_uploads.js';
import type { Conversation } from '../chats/conversation.js';
export type Media = {
    /**
     * - the server's; without one it is still on its way
     */
    id?: string;
    /**
     * - in this browser, until then
     */
    key?: string;
    /**
     * - of the upload that began
     */
    up?: string;
    name: string;
    mime: string;
    size: number;
    w?: number;
    h?: number;
    /**
     * - a picture of 25 bytes (ThumbHash), in base64
     */
    blur?: string;
    /**
     * - in seconds
     */
    dur?: number;
    /**
     * - it was spoken into the page
     */
    voice?: boolean;
    /**
     * - its key and hash, if it is encrypted
     */
    encryption?: any;
};
export type LocalMedia = Media & {
    key: string;
};
export type Pending = {
    key: string;
    media: LocalMedia[];
    paused?: boolean;
};
export type Job = {
    one: import('../chats/conversation.js').Conversation;
    /**
     * - the message, as the outbox has it
     */
    item: any;
    media: LocalMedia;
    /**
     * - bytes
     */
    sent: number;
    /**
     * - that it ever was
     */
    most: number;
    /**
     * - in a row that brought nothing
     */
    tries: number;
    /**
     * - it is on its way
     */
    run: AbortController | null;
    /**
     * - until it is tried again
     */
    timer: any;
    /**
     * - it is
     */
    why: string;
};
/**
 * @typedef {object} Media - a file of a message
 * @property {string} [id] - the server's; without one it is still on its way
 * @property {string} [key] - in this browser, until then
 * @property {string} [up] - of the upload that began
 * @property {string} name
 * @property {string} mime
 * @property {number} size
 * @property {number} [w]
 * @property {number} [h]
 * @property {string} [blur] - a picture of 25 bytes (ThumbHash), in base64
 * @property {number} [dur] - in seconds
 * @property {boolean} [voice] - it was spoken into the page
 * @property {any} [encryption] - its key and hash, if it is encrypted
 *
 * @typedef {Media & {key: string}} LocalMedia - a file that is waiting in this browser
 * @typedef {{key: string, media: LocalMedia[], paused?: boolean}} Pending - its message
 *
 * @typedef {object} Job - one file
 * @property {import('../chats/conversation.js').Conversation} one
 * @property {any} item - the message, as the outbox has it
 * @property {LocalMedia} media
 * @property {number} sent - bytes
 * @property {number} most - that it ever was
 * @property {number} tries - in a row that brought nothing
 * @property {AbortController | null} run - it is on its way
 * @property {any} timer - until it is tried again
 * @property {string} why - it is
 */
export declare class Uploads {
    client: import("../client.js").Client;
    kept: PendingUploads;
    /** @type {Map<string, Job>} By the file's key, in order. */
    jobs: Map<string, Job>;
    /** @type {Map<string, () => void>} What shows how far a message is, by its key. */
    watchers: Map<string, () => void>;
    online: boolean;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    stateChanged(): void;
    get able(): boolean;
    /**
     * Hold files until their message is sent. False: some are gone when the page is.
     * @param {{file: Blob, media: LocalMedia}[]} files
     */
    keep(files: {
        file: Blob;
        media: LocalMedia;
    }[]): Promise<boolean>;
    sweep(): Promise<void>;
    /**
     * A message waits for its files.
     * @param {Conversation} one
     * @param {Pending} item
     */
    add(one: Conversation, item: Pending): void;
    /**
     * Starts over with the files that went to the server before their chat was encrypted.
     * @param {Conversation} one
     * @param {{media?: LocalMedia[]}} item
     * @returns {boolean} whether there are any
     */
    encryptAgain(one: Conversation, item: {
        media?: LocalMedia[];
    }): boolean;
    /**
     * How far the files of a message are. why: they pause; '' when they do not
     * @param {Pending} item
     */
    progress({ media, paused }: Pending): {
        sent: number;
        size: number;
        why: string;
    };
    /** @param {any} item @param {boolean} paused */
    pause(item: any, paused: boolean): void;
    /** Stop what goes on for a message. @param {Pending} item */
    stop({ media }: Pending): void;
    /** A message is sent, or given up. @param {Pending} item */
    forget(item: Pending): void;
    hurry(): void;
    next(): void;
    /** @param {Job} job */
    run(job: Job): Promise<void>;
    /** Encrypts a file once. @param {Job} job @param {AbortSignal} signal @returns {Promise<Blob | null>} */
    ciphertextOf({ media, one }: Job, signal: AbortSignal): Promise<Blob | null>;
    /** @param {Job} job @param {number} sent */
    came(job: Job, sent: number): void;
    /** @param {Job} job */
    done({ one, item, media }: Job): void;
    /** @param {Job} job @param {{code?: number, t?: string}} refusal */
    failed(job: Job, refusal: {
        code?: number;
        t?: string;
    }): void;
    /** @returns {Record<string, string>} */
    get headers(): Record<string, string>;
    /** @param {string} method @param {string} id */
    ask(method: string, id: string): Promise<void | Response>;
}
