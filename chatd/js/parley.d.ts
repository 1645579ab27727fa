import { Link } from './connection/link.js';
import { BotEncryption } from './encryption/bot.js';
import { Memory, Store } from './storage/store.js';
import type { CallOptions } from './connection/link.js';
import type { Fields, Result } from './base/operations.js';
export type ChatEvent = {
    /**
     * - the chat id
     */
    c: string;
    /**
     * - the event's sequence number in the chat
     */
    s: number;
    /**
     * - the timestamp, in milliseconds since the Unix epoch
     */
    ts: number;
    /**
     * - the original time of an imported event
     */
    at?: number;
    /**
     * - the sender's user id
     */
    u: string;
    /**
     * - the kind of event, such as `msg`, `edit` or `join`
     */
    k: string;
    /**
     * - the message that this event refers or replies to
     */
    re?: number;
    /**
     * - the root message of the thread that this event is in
     */
    th?: number;
    /**
     * - the body as it was sent; any field may hold any JSON value
     */
    b?: any;
    /**
     * - the attachments; see download()
     */
    media?: any[];
    /**
     * - set in an encrypted chat. With a
     * `reason`, the event could not be decrypted, and `b` is not its body.
     */
    encryption?: {
        reason?: string;
        warning?: string;
    };
};
export type More = {
    /**
     * - an idempotency key: sending the same key to the same chat again does
     * not create a second message. Without a key, each call sends a new message.
     */
    key?: string;
    /**
     * - the message to reply to
     */
    re?: number;
    /**
     * - the root message of the thread to post in
     */
    th?: number;
    /**
     * - the ids of the users to mention, or `@group:HANDLE` for a user group
     */
    ment?: string[];
    /**
     * - with `th`: also send it to the channel
     */
    broadcast?: boolean;
    /**
     * - the attachments
     */
    media?: object[];
    /**
     * - cancels the call; the message may have been stored already
     */
    signal?: AbortSignal;
};
export type Options = {
    /**
     * - where to save read positions and unsent messages:
     * `file(PATH)` in Node, or `await indexedDb(NAME)` or `localStorage` in a browser. Without a
     * store, a restarted program begins at its user's first unread message.
     */
    store?: Storage | Memory;
    /**
     * - the client name to report to the server
     */
    name?: string;
    /**
     * - a call rejects with a `TimeoutError` after this many milliseconds;
     * by default, it retries indefinitely. messages() and events() never time out.
     */
    timeout?: number;
    /**
     * - called when the connection state
     * changes, for example to `online` or `waiting`
     */
    onState?: (state: string, why: string) => void;
    /**
     * - whether to take part in
     * end-to-end encrypted chats. In a browser, pass a function that opens an Engine.
     */
    encryption?: boolean | import('./encryption/keys.js').Load;
    /**
     * - gives a new store the user's encryption keys; implies `encryption`
     */
    recoveryKey?: string;
    /**
     * - called for each message that messages()
     * skips because it cannot be decrypted. By default, a warning is logged.
     */
    onUnreadable?: (event: ChatEvent) => void;
};
/**
 * An event in a chat. See `event` in PROTOCOL.md.
 * @typedef {object} ChatEvent
 * @property {string} c - the chat id
 * @property {number} s - the event's sequence number in the chat
 * @property {number} ts - the timestamp, in milliseconds since the Unix epoch
 * @property {number} [at] - the original time of an imported event
 * @property {string} u - the sender's user id
 * @property {string} k - the kind of event, such as `msg`, `edit` or `join`
 * @property {number} [re] - the message that this event refers or replies to
 * @property {number} [th] - the root message of the thread that this event is in
 * @property {any} [b] - the body as it was sent; any field may hold any JSON value
 * @property {any[]} [media] - the attachments; see download()
 * @property {{reason?: string, warning?: string}} [encryption] - set in an encrypted chat. With a
 *     `reason`, the event could not be decrypted, and `b` is not its body.
 */
/**
 * Options for sending a message.
 * @typedef {object} More
 * @property {string} [key] - an idempotency key: sending the same key to the same chat again does
 *     not create a second message. Without a key, each call sends a new message.
 * @property {number} [re] - the message to reply to
 * @property {number} [th] - the root message of the thread to post in
 * @property {string[]} [ment] - the ids of the users to mention, or `@group:HANDLE` for a user group
 * @property {boolean} [broadcast] - with `th`: also send it to the channel
 * @property {object[]} [media] - the attachments
 * @property {AbortSignal} [signal] - cancels the call; the message may have been stored already
 */
/**
 * @typedef {object} Options
 * @property {Storage | Memory} [store] - where to save read positions and unsent messages:
 *     `file(PATH)` in Node, or `await indexedDb(NAME)` or `localStorage` in a browser. Without a
 *     store, a restarted program begins at its user's first unread message.
 * @property {string} [name] - the client name to report to the server
 * @property {number} [timeout] - a call rejects with a `TimeoutError` after this many milliseconds;
 *     by default, it retries indefinitely. messages() and events() never time out.
 * @property {(state: string, why: string) => void} [onState] - called when the connection state
 *     changes, for example to `online` or `waiting`
 * @property {boolean | import('./encryption/keys.js').Load} [encryption] - whether to take part in
 *     end-to-end encrypted chats. In a browser, pass a function that opens an Engine.
 * @property {string} [recoveryKey] - gives a new store the user's encryption keys; implies `encryption`
 * @property {(event: ChatEvent) => void} [onUnreadable] - called for each message that messages()
 *     skips because it cannot be decrypted. By default, a warning is logged.
 */
/** A received message, with a method to reply to it. */
export declare class Message {
    parley: Parley;
    event: ChatEvent;
    c: string;
    s: number;
    u: string;
    /** The text; '' if the message was deleted or `b.text` is not a string. @type {string} */
    text: string;
    answers: number;
    /** @private */
    private epoch;
    /** @param {Parley} parley @param {ChatEvent} event */
    constructor(parley: Parley, event: ChatEvent);
    /**
     * Replies to this message, in its thread if it is in one. Replies are deduplicated by their order:
     * if the program restarts and handles the message again, its first reply is not posted twice,
     * nor is its second, and so on. Nothing is sent if the cluster has been restored since the message.
     * @param {string | object} what - the text, or a complete message body
     * @param {More} [more]
     */
    answer(what: string | object, more?: More): Promise<{
        s?: number;
        ts?: number;
        dup?: boolean;
    }>;
}
/** What we know of a chat. */
declare class Line {
    at: number;
    last: number;
    /** Events at hand, in order. @type {ChatEvent[]} */
    queue: ChatEvent[];
    head: number;
    reading: boolean;
    followed: boolean;
    /** The decryption of the first event in the queue, if it needed cold history. @type {Promise<unknown> | null} */
    decrypted: Promise<unknown> | null;
    /** @param {number} at */
    constructor(at: number);
}
export declare class Parley extends Link {
    onUnreadable: (event: ChatEvent) => void;
    positions: Store;
    unsent: Store;
    /** This client's user id; '' until online() resolves. */
    me: string;
    /** @type {Map<string, Line>} */
    lines: Map<string, Line>;
    /** Chats with events that were not handled. @type {Set<string>} */
    behind: Set<string>;
    /** The latest send to each chat, finished or not. @type {Map<string, Promise<any>>} */
    sending: Map<string, Promise<any>>;
    waiting: number;
    sent: number;
    restores: number;
    /** @type {Set<string>} */
    recipients: Set<string>;
    encryption: BotEncryption;
    /**
     * @param {string | string[]} url - one or more front-end URLs, such as http://HOST:PORT. One
     *     reachable front-end is enough on the first start, because it reports the others.
     * @param {string | (() => string | Promise<string>)} token - a token, or a function that returns
     *     one. The function is called again before the token expires.
     * @param {Options} [options]
     */
    constructor(url: string | string[], token: string | (() => string | Promise<string>), options?: Options);
    /**
     * Yields each message that other users send to this user's chats, once, and in order within each
     * chat. A message counts as handled when the next one is requested. If the program exits before
     * that, the message is delivered again on the next start. Imported messages are left out.
     * @returns {AsyncGenerator<Message, void, void>}
     */
    messages(): AsyncGenerator<Message, void, void>;
    /**
     * Like messages(), but yields events of every kind, including this user's own. Call only one of
     * the two methods, and only once.
     * @returns {AsyncGenerator<ChatEvent, void, void>}
     */
    events(): AsyncGenerator<ChatEvent, void, void>;
    /**
     * @private
     * @param {boolean} messagesOnly - other events are not decrypted, so they need no cold history
     * @returns {AsyncGenerator<ChatEvent, void, void>}
     */
    private receive;
    /**
     * Sends a message exactly once. Resolves when a majority of nodes have it on disk, and rejects if
     * the server refuses it. Messages to the same chat are sent in the order of the calls.
     * @param {string} to - a chat id (`c/...` or `d/.../...`) or a user id
     * @param {string | object} what - the text, or a complete message body
     * @param {More} [more]
     * @returns {Promise<{s?: number, ts?: number, dup?: boolean}>}
     */
    send(to: string, what: string | object, more?: More): Promise<{
        s?: number;
        ts?: number;
        dup?: boolean;
    }>;
    /**
     * @ignore
     * @param {string} to
     * @param {string | object} what
     * @param {More} more
     * @param {boolean} isAnswer - it is from Message.answer()
     * @returns {Promise<{s?: number, ts?: number, dup?: boolean}>}
     */
    enqueue(to: string, what: string | object, { key, signal, ...more }: More, isAnswer: boolean): Promise<{
        s?: number;
        ts?: number;
        dup?: boolean;
    }>;
    /**
     * Calls any operation in PROTOCOL.md, and retries until it succeeds or fails permanently. Retries
     * are safe because operations are idempotent. Do not use this method for `send` with `n`.
     *
     * An edit, reaction, pin or deletion is not retried while its message is in cold history that is
     * unavailable, because later sends would wait too. It rejects with `COLD`, also from send().
     * @template {string} Op
     * @param {Op} op
     * @param {Fields<Op>} [fields]
     * @param {CallOptions} [options]
     * @returns {Promise<Result<Op>>}
     */
    request<Op extends string>(op: Op, fields?: Fields<Op>, { signal }?: CallOptions): Promise<Result<Op>>;
    /**
     * request() without a timeout of its own.
     * @ignore
     * @param {string} op
     * @param {object} fields
     * @param {AbortSignal} [signal]
     * @returns {Promise<any>}
     */
    call(op: string, fields: object, signal?: AbortSignal): Promise<any>;
    /** Changes with each restore, and is null before the first connection. @ignore @returns {unknown} */
    get epoch(): unknown;
    /**
     * Throws if a send names a message by a seq from before a restore.
     * @ignore
     * @param {any} send - the fields of `send`
     * @param {unknown} epoch - when the program asked for it
     */
    checkEpoch({ c, re, th, fwd }: any, epoch: unknown): Promise<void>;
    /**
     * @ignore
     * @param {string} op
     * @param {object} fields
     * @param {boolean} retryCold - whether to wait until cold history is available
     * @param {AbortSignal} [signal]
     * @param {() => Promise<void>} [prepare] - runs before each attempt
     * @returns {Promise<any>}
     */
    insist(op: string, fields: object, retryCold: boolean, signal?: AbortSignal, prepare?: () => Promise<void>): Promise<any>;
    /**
     * Uploads a file, and encrypts it if the chat is encrypted. Pass the result to send() in `media`.
     * @param {string} to - a chat id or a user id
     * @param {Blob} blob - its `type` is the file's media type
     * @param {string} name
     * @param {CallOptions} [options]
     * @returns {Promise<object>}
     */
    upload(to: string, blob: Blob, name: string, { signal }?: CallOptions): Promise<object>;
    /**
     * Downloads an attachment, and decrypts it if necessary.
     * @param {string} c - the message's chat, or the other user's id
     * @param {object} media - an entry of the event's `media`
     * @param {CallOptions} [options]
     * @returns {Promise<Blob>}
     */
    download(c: string, media: object, { signal }?: CallOptions): Promise<Blob>;
    /** Closes the connection. Pending calls reject, and messages() and events() finish. */
    close(): void;
    /** The next event of chat c; nothing when there is none after all. @param {string} c @param {boolean} messagesOnly */
    next(c: string, messagesOnly: boolean): Promise<ChatEvent>;
    /**
     * Decrypts a change to a cold message in the background, so that other chats go on.
     * @param {string} c
     * @param {Line} line
     */
    decryptCold(c: string, line: Line): void;
    /**
     * Fills the queue of c. Cold history is read in the background, so that other chats go on.
     * @param {string} c
     * @param {Line} line
     */
    readHot(c: string, line: Line): Promise<void>;
    /** Fill the queue of c. @param {string} c @param {Line} line @param {boolean} hot */
    read(c: string, line: Line, hot: boolean): Promise<void>;
    /** @param {Line} line @param {ChatEvent} event */
    handled(line: Line, { c, s, u }: ChatEvent): void;
    /** Hear of c at once; that it is not followed costs time only. @param {string} c @param {Line} line */
    follow(c: string, line: Line): void;
    /** @param {string} c */
    forget(c: string): void;
    /**
     * A chat has events up to head. read: how far the user has read it.
     * @param {string} c
     * @param {number} head
     */
    heard(c: string, head: number, read?: number): void;
    /** @param {Record<string, any>} push */
    push(push: Record<string, any>): void;
    resume(): {
        pos: {
            [k: string]: number;
        };
        epoch?: unknown;
    };
    /** @param {{user: string, epoch: string, encryption?: string}} reply */
    hello(reply: {
        user: string;
        epoch: string;
        encryption?: string;
    }): void;
    /** @param {string} to - a chat id or a user id @param {AbortSignal} [signal] */
    chatOf(to: string, signal?: AbortSignal): Promise<string>;
    /**
     * Send what is kept as unsent, after what is before it in its chat.
     * @param {string} kept
     * @param {boolean} resumed - it is from an earlier run, so no caller would hear of an error
     * @param {AbortSignal} [signal]
     */
    say(kept: string, resumed: boolean, signal?: AbortSignal): Promise<any>;
    /**
     * Sending marks a chat as read, so a send that waited during a restore first saves where the
     * unread messages begin.
     * @private
     * @param {string} c
     */
    private savePosition;
    /**
     * After a restore, a reply goes to the main chat. One from answer() does not, because its key
     * would suppress the answer to the next message that gets this seq.
     * @private
     * @param {string} c
     * @param {any} entry - of `unsent`
     * @param {AbortSignal} [signal]
     */
    private deliver;
}
export {};
