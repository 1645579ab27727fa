export type Refusal = {
    /**
     * - the HTTP status, or 0 if the connection was lost
     */
    code?: number;
    /**
     * - the error code, such as `DENIED`
     */
    t?: string;
    /**
     * - the server's explanation
     */
    msg?: string;
    /**
     * - set if this is an Error
     */
    message?: string;
    /**
     * - how long to wait before retrying
     */
    after_ms?: number;
    /**
     * - no reply arrived
     */
    lost?: boolean;
    /**
     * - the same request may succeed later
     */
    retry?: boolean;
};
export type WireEvent = {
    /**
     * - its sequence number
     */
    s: number;
    ts: number;
    /**
     * - the sender
     */
    u: string;
    /**
     * - the kind, such as `msg` or `edit`
     */
    k: string;
    /**
     * - the body, which the sender chooses freely
     */
    b?: any;
    /**
     * - the message that it refers to
     */
    re?: number;
    /**
     * - the root of its thread
     */
    th?: number;
    /**
     * - it is a reply that was also sent to the channel
     */
    broadcast?: boolean;
    /**
     * - the original time of an imported message
     */
    at?: number;
    /**
     * - if it was imported after newer events: the time of the newest one
     */
    after?: number;
    /**
     * - the message was deleted
     */
    x?: boolean;
    media?: import('../files/uploads.js').Media[];
};
export type InboxRow = {
    c: string;
    /**
     * - the sequence number of the latest event
     */
    head: number;
    /**
     * - the latest message
     */
    last?: WireEvent;
    /**
     * - the notification preference
     */
    rule?: string;
};
export type Member = {
    u: string;
    role: string;
};
/**
 * @typedef {object} Refusal - why a request failed
 * @property {number} [code] - the HTTP status, or 0 if the connection was lost
 * @property {string} [t] - the error code, such as `DENIED`
 * @property {string} [msg] - the server's explanation
 * @property {string} [message] - set if this is an Error
 * @property {number} [after_ms] - how long to wait before retrying
 * @property {boolean} [lost] - no reply arrived
 * @property {boolean} [retry] - the same request may succeed later
 */
/**
 * @typedef {object} WireEvent - a chat event, as the server sends it
 * @property {number} s - its sequence number
 * @property {number} ts
 * @property {string} u - the sender
 * @property {string} k - the kind, such as `msg` or `edit`
 * @property {any} [b] - the body, which the sender chooses freely
 * @property {number} [re] - the message that it refers to
 * @property {number} [th] - the root of its thread
 * @property {boolean} [broadcast] - it is a reply that was also sent to the channel
 * @property {number} [at] - the original time of an imported message
 * @property {number} [after] - if it was imported after newer events: the time of the newest one
 * @property {boolean} [x] - the message was deleted
 * @property {import('../files/uploads.js').Media[]} [media]
 */
/**
 * @typedef {object} InboxRow - an entry of the chat list
 * @property {string} c
 * @property {number} head - the sequence number of the latest event
 * @property {WireEvent} [last] - the latest message
 * @property {string} [rule] - the notification preference
 */
/** @typedef {{u: string, role: string}} Member */
export {};
