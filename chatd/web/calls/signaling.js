/* signaling.js -- sends and receives the notes of calls. In an encrypted chat, offers and answers are
 * encrypted, which authenticates the keys of the media connection. Pure.
 *
 * Encryption takes time, so all notes of an encrypted chat wait in line to keep their order. */

/** @import { Client } from '../../js/client.js' */

const QUEUED_MAX = 256; // Further notes are dropped. Calls expect notes to be lost.

/** @param {{k: string}} note */
const isDescription = ({ k }) => k === 'offer' || k === 'answer';

export class Signaling {
    /** @param {Client} client */
    constructor(client) {
        this.client = client;
        this.outgoing = { last: Promise.resolve(), length: 0 };
        this.incoming = { last: Promise.resolve(), length: 0 };
    }

    /** @param {string} c */
    isEncrypted(c) {
        return this.client.encryption?.isEncrypted(c) ?? false;
    }

    /**
     * @param {{c: string, k: string, re: number, to: {u: string, dev?: string}, b: object}} note
     * @param {() => void} [failed] - called if it cannot be encrypted, in which case it is not sent
     */
    send(note, failed) {
        const { session, encryption } = this.client;
        const { c, re: call, to } = note;
        if (!this.isEncrypted(c)) {
            session.tell('note', note);
            return;
        }
        enqueue(this.outgoing, async () => {
            try {
                const b = isDescription(note)
                    ? await encryption.call('encryptSignal', c, { call, to: to.u, b: note.b })
                    : note.b;
                session.tell('note', { ...note, b });
            } catch (/** @type {any} */ error) {
                if (error.reason !== 'offline') failed?.();
            }
        });
    }

    /**
     * @param {any} note - as the server pushed it
     * @param {(note: any) => void} deliver
     * @param {(reason: string) => void} refused - called instead, if it cannot be authenticated
     */
    receive(note, deliver, refused) {
        if (!this.isEncrypted(note.c) && note.b?.encrypted === undefined) {
            deliver(note);
            return;
        }
        enqueue(this.incoming, () =>
            this.decrypt(note).then(deliver, (error) => refused(error.reason)),
        );
    }

    /** @param {any} note */
    async decrypt(note) {
        const { encryption, me, validate } = this.client;
        if (!isDescription(note)) return note;
        if (note.b?.encrypted === undefined)
            throw Object.assign(new Error('the note is not encrypted'), { reason: 'unencrypted' });
        const signal = { u: note.u, call: note.re, to: me, b: note.b };
        const b = await encryption.call('decryptSignal', note.c, signal);
        return validate('push', { note: { ...note, b } }).note;
    }
}

/** @param {{last: Promise<void>, length: number}} queue @param {() => Promise<void>} work */
function enqueue(queue, work) {
    if (queue.length >= QUEUED_MAX) return;
    queue.length++;
    queue.last = queue.last
        .then(work)
        .catch(console.error)
        .finally(() => queue.length--);
}
