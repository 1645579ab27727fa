import { VerificationMachine } from './verification_machine.js';
export type Message = {
    /**
     * - of the verification
     */
    id: string;
    /**
     * - the sender's temporary device; absent when a request is declined
     */
    from?: string;
    /**
     * - the other side's, once it is known
     */
    to?: string;
    /**
     * - counts the sender's messages, because the queue may repeat some
     */
    n?: number;
    /**
     * - expires: by the server's clock
     */
    request?: {
        name: string;
        expires: number;
    };
    keys?: import('./verification_machine.js').PublicKeys;
    events?: import('./verification_machine.js').ToDeviceEvent[];
    /**
     * - the new device has stored the secrets
     */
    unlocked?: boolean;
    /**
     * - one of REASONS
     */
    cancel?: string;
};
export type State = {
    id: string;
    /**
     * - the other side
     */
    user: string;
    phase: 'requested' | 'done' | import('./verification_machine.js').Progress['phase'];
    /**
     * - in `requested`: what the requesting device calls itself
     */
    name?: string;
    /**
     * - in `requested`
     */
    expires?: number;
    qr?: string;
    emoji?: import('./verification_machine.js').Emoji[];
    /**
     * - in `canceled`: one of REASONS, or 'elsewhere' if another tab or device took over
     */
    reason?: string;
};
export type Host = {
    user: string;
    deviceName?: string;
    storeName: string;
    request: (op: string, fields: object) => Promise<any>;
    notify: (what: string, detail: any) => void;
    send: (user: string, content: Message) => Promise<unknown>;
    /**
     * - null while this device is locked
     */
    exportSecrets: () => Promise<any>;
    unlock: (secrets: any) => Promise<unknown>;
    markVerified: (user: string, masterKey: string) => Promise<unknown>;
};
/**
 * @typedef {object} Message - the content of a to-device message of type parley.verification
 * @property {string} id - of the verification
 * @property {string} [from] - the sender's temporary device; absent when a request is declined
 * @property {string} [to] - the other side's, once it is known
 * @property {number} [n] - counts the sender's messages, because the queue may repeat some
 * @property {{name: string, expires: number}} [request] - expires: by the server's clock
 * @property {import('./verification_machine.js').PublicKeys} [keys]
 * @property {import('./verification_machine.js').ToDeviceEvent[]} [events]
 * @property {boolean} [unlocked] - the new device has stored the secrets
 * @property {string} [cancel] - one of REASONS
 *
 * @typedef {object} State
 * @property {string} id
 * @property {string} user - the other side
 * @property {'requested' | 'done' | import('./verification_machine.js').Progress['phase']} phase
 * @property {string} [name] - in `requested`: what the requesting device calls itself
 * @property {number} [expires] - in `requested`
 * @property {string} [qr]
 * @property {import('./verification_machine.js').Emoji[]} [emoji]
 * @property {string} [reason] - in `canceled`: one of REASONS, or 'elsewhere' if another tab or device took over
 *
 * @typedef {object} Host - what the engine provides
 * @property {string} user
 * @property {string} [deviceName]
 * @property {string} storeName
 * @property {(op: string, fields: object) => Promise<any>} request
 * @property {(what: string, detail: any) => void} notify
 * @property {(user: string, content: Message) => Promise<unknown>} send
 * @property {() => Promise<any>} exportSecrets - null while this device is locked
 * @property {(secrets: any) => Promise<unknown>} unlock
 * @property {(user: string, masterKey: string) => Promise<unknown>} markVerified
 */
export declare class Flow {
    #private;
    host: Host;
    id: string;
    user: string;
    timer: number;
    /** @type {string | undefined} The other side's temporary device. */
    peerDevice: string | undefined;
    /** @type {any} */
    secrets: any;
    /** @type {Promise<unknown>} */
    queue: Promise<unknown>;
    phase: string;
    sent: number;
    received: number;
    secretsSent: boolean;
    /** @param {Host} host @param {string} id @param {string} user - the other side */
    constructor(host: Host, id: string, user: string);
    get machine(): VerificationMachine;
    get ended(): boolean;
    /** @param {number} ms */
    expireIn(ms: number): void;
    /**
     * Runs one step after the earlier ones. Any error, such as a malformed key, cancels the flow.
     * @template T @param {() => Promise<T>} work @returns {Promise<T | undefined>}
     */
    step<T>(work: () => Promise<T>): Promise<T | undefined>;
    /** @param {Omit<State, 'id' | 'user'>} state */
    report(state: Omit<State, 'id' | 'user'>): void;
    /** @param {Partial<Message>} fields */
    send(fields: Partial<Message>): Promise<unknown>;
    /** @param {string} reason */
    cancel(reason: string): Promise<void>;
    /** @param {boolean} needsSecrets - false for a device that asks to be approved */
    open(needsSecrets: boolean): Promise<void>;
    /** @param {number} now - by the server's clock */
    start(now: number): Promise<void>;
    /** @param {Message} request */
    accept({ from, keys, n }: Message): Promise<void>;
    /** @param {Message} message */
    receive({ from, to, n, keys, events, unlocked, cancel }: Message): Promise<void>;
    advance(): Promise<void>;
    finishWithUser(): Promise<void>;
    finishAsNewDevice(): Promise<void>;
    /** @param {string} text @returns {Promise<boolean>} false for a code of something else */
    scan(text: string): Promise<boolean>;
}
