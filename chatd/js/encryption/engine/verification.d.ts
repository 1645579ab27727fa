import { Flow } from './verification_flow.js';
import type { Host, Message } from './verification_flow.js';
export declare class Verification {
    host: Host;
    tabs: BroadcastChannel;
    /** @type {Flow | null} */
    flow: Flow | null;
    /** @type {Map<string, Message>} The newest unanswered request of each user. */
    requests: Map<string, Message>;
    /** @param {Host} host */
    constructor(host: Host);
    close(): void;
    /** Takes messages that this tab has read from the key queue. @param {{u: string, content: any}[]} events */
    receive(events: {
        u: string;
        content: any;
    }[]): void;
    /** @param {{u: string, content: any}[]} events */
    dispatch(events: {
        u: string;
        content: any;
    }[]): void;
    /** @param {string} user @param {Message} message */
    addRequest(user: string, message: Message): void;
    /** @param {string} user */
    dropRequest(user: string): void;
    /** A tab runs one verification at a time. @param {string} id @param {string} user */
    newFlow(id: string, user: string): Flow;
    /**
     * Runs a step in the phases that allow it: a click may arrive after the flow has moved on.
     * @template T @param {string} id @param {string[] | null} phases @param {(flow: Flow) => Promise<T>} work
     */
    inFlow<T>(id: string, phases: string[] | null, work: (flow: Flow) => Promise<T>): Promise<T>;
    /** What views may call, as engine.verify(method, ...args). */
    methods: {
        /**
         * Asks another user to verify, or with one's own id asks the other devices for approval.
         * @param {{id?: string, user: string, now?: number}} request - now: by the server's clock
         */
        start: ({ id, user, now }: {
            id?: string;
            user: string;
            now?: number;
        }) => Promise<string>;
        /** @param {{id: string, user: string}} request */
        accept: ({ id, user }: {
            id: string;
            user: string;
        }) => Promise<void>;
        /** @param {{id: string, user: string}} request */
        decline: ({ id, user }: {
            id: string;
            user: string;
        }) => Promise<void>;
        /** @param {string} id */
        startEmoji: (id: string) => Promise<void>;
        /** @param {string} id @param {string} text */
        scan: (id: string, text: string) => Promise<boolean>;
        /** @param {string} id */
        confirm: (id: string) => Promise<void>;
        /** @param {string} id */
        mismatch: (id: string) => Promise<void>;
        /** @param {string} id */
        cancel: (id: string) => Promise<void>;
    };
    /** @param {string} method @param {any[]} args @returns {Promise<any>} */
    call(method: string, args: any[]): Promise<any>;
}
