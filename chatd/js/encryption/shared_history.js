/* shared_history.js -- gives new members the keys to a chat's earlier messages.
 *
 * The keys go as a file in a message, whose `envelope` only the named members can open, even if they
 * have no device at that time. Readers page backwards, and so meet that message before the earlier ones. */

import { randomId } from '../base/ids.js';
import { Refusal } from '../connection/wire.js';

const IMPORTED_MAX = 100;

/** @param {'full' | 'storage' | null} why - as Conversation.send() returns it */
export function assertQueued(why) {
    if (why !== null)
        throw new Refusal({ code: 507, t: 'ENCRYPTION', reason: why, msg: 'the outbox is full' });
}

export class SharedHistory {
    /** @param {import('../client.js').Client} client @param {import('./files.js').Files} files */
    constructor(client, files) {
        this.client = client;
        this.files = files;
        /** The ids of the files that were imported, or are about to be. @type {Set<string>} */
        this.imports = new Set();
        /** Chats in which an import has not finished. @type {Map<string, Promise<unknown>>} */
        this.running = new Map();
    }

    /** @param {string} c @param {string[]} users */
    async share(c, users) {
        const exported = await this.client.encryption.call('exportHistory', c, users);
        if (!exported) return;
        const { bytes, envelope } = exported;
        const about = { name: 'keys', mime: 'application/octet-stream' };
        const media = [await this.files.upload(c, new Blob([bytes]), about)];
        const b = { type: 'history', users, envelope, text: 'Shared earlier messages' };
        assertQueued(this.client.conversation(c).send(b, randomId(8), { media }));
    }

    /** Imports the keys if a decrypted message has some for this user. @param {string} c @param {any} ev */
    read(c, ev) {
        if (!ev.encryption || ev.b?.type !== 'history' || !ev.media) return;
        const [file] = ev.media;
        delete ev.media; // It is not for people to open.
        const mine = Array.isArray(ev.b.users) && ev.b.users.includes(this.client.me);
        if (!mine || this.imports.has(file.id)) return;
        this.imports.add(file.id);
        const [oldest] = this.imports;
        if (this.imports.size > IMPORTED_MAX) this.imports.delete(oldest);
        // One at a time, because each file may take 100 MB of memory.
        const all = Promise.resolve(this.running.get(c))
            .then(() => this.take(c, ev, file))
            .catch(() => this.imports.delete(file.id)) // It is tried again with the message.
            .then(() => {
                if (this.running.get(c) === all) this.running.delete(c);
            });
        this.running.set(c, all);
    }

    /** @param {string} c @param {any} ev @param {{id: string}} file */
    async take(c, { u, b: { envelope } }, file) {
        const { encryption, store } = this.client;
        const imported = store.under('imported');
        const device = `${encryption.status.device} ${file.id}`;
        if (imported.get(c) === device) return;
        const blob = await this.files.download(c, file);
        const bytes = new Uint8Array(await blob.arrayBuffer());
        await encryption.call('importHistory', c, { u, envelope }, bytes).catch((error) => {
            if (error.reason !== 'history-limit') throw error;
            encryption.notified('history-limit', { c }); // Another attempt would not get further.
        });
        imported.set(c, device);
        encryption.notified('keys', { c });
    }

    /** Waits for the imports of chat c, and decrypts a page again after them. @param {string} c @param {any[]} events */
    async settled(c, events) {
        if (!this.running.has(c)) return;
        await this.running.get(c);
        const unread = events.filter(
            ({ encryption }) => encryption?.reason && encryption.reason !== 'unencrypted',
        );
        await this.client.encryption.decrypt(c, unread);
    }
}
