import type { Session } from '../connection/session.js';
import type { Store } from '../storage/store.js';
export type Status = {
    state: 'loading' | 'none' | 'locked' | 'ready' | 'failed';
    /**
     * - why it failed
     */
    reason?: string;
    device?: string;
    /**
     * - whether the user has a recovery key
     */
    recovery?: boolean;
    passkeys?: string[];
    /**
     * - the key backup takes no more keys
     */
    backupFull?: boolean;
};
export type EngineOptions = {
    user: string;
    request: (op: string, fields: object) => Promise<any>;
    notify: (what: string, detail?: any) => void;
};
export type Load = (options: EngineOptions) => Promise<any>;
/** @param {string} reason @param {string} message */
export declare const encryptionError: (reason: string, message: string) => Error & {
    reason: string;
};
export declare class Keys {
    owner: {
        me: string;
        session: Session;
        store: Store;
    };
    notify: (what: string, detail: object) => void;
    saved: Store;
    /** The seq of each chat's `encrypt` event, in case the store is full. @type {Map<string, number>} */
    chats: Map<string, number>;
    /** Chats whose members or devices have changed, says the server. @type {Set<string>} */
    outdated: Set<string>;
    /** The organization's policy; undefined if the server has none. @type {string | undefined} */
    policy: string | undefined;
    /** The connection that told it. @type {unknown} */
    policyWire: unknown;
    /** @type {unknown} */
    epoch: unknown;
    /** @type {Status} */
    status: Status;
    /** @type {Load | null} */
    load: Load | null;
    /** @type {Promise<any> | null} */
    engine: Promise<any> | null;
    failedAt: number;
    /** The engine has heard of the current connection. @type {Promise<unknown>} */
    connecting: Promise<unknown>;
    /**
     * @param {{me: string, session: Session, store: Store}} owner
     * @param {(what: string, detail: object) => void} notify
     */
    constructor(owner: {
        me: string;
        session: Session;
        store: Store;
    }, notify: (what: string, detail: object) => void);
    /** The seq from which chat c is encrypted, or 0. @param {string} c @returns {number} */
    from(c: string): number;
    /**
     * Records that chat c is encrypted from seq s on. Returns whether that is news.
     * @param {string} c
     * @param {unknown} s
     */
    learn(c: string, s: unknown): boolean;
    /** Returns the seq in the answer to `chat.encrypt`. A server that omits it must not get plain text. @param {{seq?: any}} reply */
    static seqOf({ seq }: {
        seq?: any;
    }): any;
    /** Throws instead of letting plain text leave for an encrypted chat. @param {string} op @param {any} fields */
    check(op: string, fields: any): void;
    /** @param {{encryption?: string, epoch?: unknown}} hello - the server's reply */
    connected({ encryption, epoch }: {
        encryption?: string;
        epoch?: unknown;
    }): void;
    /** Whether the policy lets users create keys and encrypt chats. */
    get offered(): boolean;
    /** A front-end that has just started says `unknown`, and pushes the policy later. */
    knownPolicy(): Promise<string>;
    /** @param {string | undefined} policy */
    setPolicy(policy: string | undefined): void;
    /** @param {any} engine */
    connect(engine: any): void;
    /** The user's key queue or keys have changed. */
    sync(): void;
    /** Calls a method of the engine. @param {string} method @param {...any} args @returns {Promise<any>} */
    call(method: string, ...args: any[]): Promise<any>;
    close(): void;
    open(): Promise<any>;
    /** @param {any} engine */
    refresh(engine: any): Promise<void>;
    /** @param {Status} status */
    setStatus(status: Status): void;
}
