/* mask.js -- hides everything in an encrypted chat's events that has not been authenticated. Pure.
 *
 * It runs before any other code sees an event. reader.js then fills in what it can decrypt. */

import { isEncryptedKind, WIRE } from '../base/wire_event.js';

const CONTENT_FIELDS = ['b', 'media', 'e', 'r', 'fwd', 'orig'];

/** @param {any} b - a message's or an edit's body */
export const hasCiphertext = (b) => b?.encrypted !== undefined;

/**
 * Whether an event must be encrypted. So must one that refers to such an event, whatever seq it claims.
 * @param {{s?: any, re?: any, th?: any}} ev
 * @param {number} from - the seq of the chat's `encrypt` event
 */
export const mustBeEncrypted = ({ s, re, th }, from) => !(s < from) || re >= from || th >= from;

/**
 * Returns the events that belong on a history page, once each and in order. A server could otherwise
 * place plain text among encrypted messages by giving it an early seq, repeat a message, or move one
 * into a thread.
 * @param {{from?: number, back?: boolean, th?: number}} fields - of `hist`
 * @param {{ev: any[], prev?: number, next?: number}} page
 */
export function onPage({ from, back, th }, { ev, prev = 0, next = Infinity }) {
    const first = Math.max(prev + 1, (!back && from) || 0);
    const last = Math.min(next - 1, (back && from) || Infinity);
    /** @param {any} one */
    const belongs = ({ s, k = 'msg', th: root = s }) =>
        th === undefined ? s >= first && s <= last : k !== 'msg' || root === th;
    const bySeq = new Map(ev.filter(belongs).map((one) => [one.s, one]));
    return [...bySeq.values()].sort((a, b) => a.s - b.s);
}

/**
 * Removes an event's content, and says why.
 * @param {any} ev
 * @param {{pending: true} | {reason: string}} encryption
 */
export function hide(ev, encryption) {
    for (const name of CONTENT_FIELDS) delete ev[name];
    if (ev.k === 'msg') ev.b = { text: 'Encrypted message' };
    ev.encryption = encryption;
}

/**
 * Masks an event in place.
 * @param {any} ev
 * @param {number} from - the seq of the chat's `encrypt` event
 * @returns {boolean} whether it has something to decrypt
 */
export function mask(ev, from) {
    ev.k ??= 'msg';
    if (!mustBeEncrypted(ev, from)) return maskChanges(ev);
    const wire = (ev[WIRE] ??= { ...ev });
    if (!isEncryptedKind(ev.k) || wire.b === undefined) {
        for (const name of CONTENT_FIELDS) delete ev[name];
        if (wire.b !== undefined) ev.b = withoutText(wire.b);
        return false;
    }
    const reason = whyNotDecrypted(ev.k, wire);
    hide(ev, reason ? { reason } : { pending: true });
    return !reason;
}

/** @param {string} k @param {{s?: unknown, b: any}} wire */
function whyNotDecrypted(k, { s, b }) {
    if (k !== 'react' && !hasCiphertext(b)) return 'unencrypted';
    return Number.isInteger(s) ? undefined : 'malformed'; // Without a seq, a replay is not noticed.
}

/** An older message stays readable, but its later edits and reactions are encrypted. @param {any} ev */
function maskChanges(ev) {
    if (ev[WIRE] || (!hasCiphertext(ev.e?.b) && !ev.r)) return false;
    ev[WIRE] = { ...ev };
    if (hasCiphertext(ev.e?.b)) delete ev.e;
    delete ev.r;
    return true;
}

/** Views show these fields of any body as a message. @param {any} b */
function withoutText(b) {
    const { text, type, link, ...rest } = b ?? {};
    return rest;
}
