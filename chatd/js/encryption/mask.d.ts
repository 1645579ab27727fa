/** @param {any} b - a message's or an edit's body */
export declare const hasCiphertext: (b: any) => boolean;
/**
 * Whether an event must be encrypted. So must one that refers to such an event, whatever seq it claims.
 * @param {{s?: any, re?: any, th?: any}} ev
 * @param {number} from - the seq of the chat's `encrypt` event
 */
export declare const mustBeEncrypted: ({ s, re, th }: {
    s?: any;
    re?: any;
    th?: any;
}, from: number) => boolean;
/**
 * Returns the events that belong on a history page, once each and in order. A server could otherwise
 * place plain text among encrypted messages by giving it an early seq, repeat a message, or move one
 * into a thread.
 * @param {{from?: number, back?: boolean, th?: number}} fields - of `hist`
 * @param {{ev: any[], prev?: number, next?: number}} page
 */
export declare function onPage({ from, back, th }: {
    from?: number;
    back?: boolean;
    th?: number;
}, { ev, prev, next }: {
    ev: any[];
    prev?: number;
    next?: number;
}): any[];
/**
 * Removes an event's content, and says why.
 * @param {any} ev
 * @param {{pending: true} | {reason: string}} encryption
 */
export declare function hide(ev: any, encryption: {
    pending: true;
} | {
    reason: string;
}): void;
/**
 * Masks an event in place.
 * @param {any} ev
 * @param {number} from - the seq of the chat's `encrypt` event
 * @returns {boolean} whether it has something to decrypt
 */
export declare function mask(ev: any, from: number): boolean;
