/* decrypter.js -- schedules a Client's decryption, updates its views, and tries unreadable events again.
 *
 * It holds those events weakly, so it retries only what some view still has. */

/** @import { Client } from '../client.js' */
/** @import { Reader } from './reader.js' */

const UNREAD_MAX = 10000;
const RETRY_MS = 10000;
const FINAL = new Set(['unencrypted', 'replayed', 'forged', 'mismatch', 'malformed', 'deleted']);
const TEMPORARY = new Set(['offline', 'unavailable', 'unreadable-edit']);

/** @param {any} ev @returns {string | undefined} */
const troubleOf = ({ encryption }) =>
    encryption?.reason ??
    (encryption?.warning === 'unreadable-edit' ? encryption.warning : undefined);

export class Decrypter {
    /** @param {Client} client @param {Reader} reader @param {(c: string, ev: any) => void} onMessage */
    constructor(client, reader, onMessage) {
        this.client = client;
        this.reader = reader;
        this.onMessage = onMessage;
        /** Events that may become readable. @type {{c: string, ev: WeakRef<any>}[]} */
        this.unread = [];
        this.changes = 0; // Counts the reasons to try again.
        /** The inbox rows are decrypted one at a time, so that an open chat waits for at most one. */
        this.background = Promise.resolve();
        this.timer = 0;
    }

    /** @param {string} c @param {any[]} events @param {boolean} background - they are of an inbox row */
    decrypt(c, events, background) {
        if (!background) return this.run(c, events);
        const isShown = () => events.includes(this.client.inbox.rows.get(c)?.last);
        return this.enqueue(() => (isShown() ? this.run(c, events) : undefined));
    }

    /** @param {() => unknown} task */
    enqueue(task) {
        const done = this.background.then(task).then(() => {});
        this.background = done.catch(() => {}); // A view that throws must not stop the rest.
        return done;
    }

    /** It does not wait for edits and reactions whose message is in cold history. @param {string} c @param {any[]} all */
    async run(c, all, { again = true, hot = true } = {}) {
        const { client, changes } = this;
        const cold = await this.reader.decrypt(c, all, hot);
        if (cold.length > 0) {
            const done = this.run(c, cold, { hot: false });
            for (const ev of cold) client.encryption.decrypting.set(ev, done);
        }
        const events = all.filter((ev) => !cold.includes(ev));
        const unread = events.filter((ev) => troubleOf(ev) && !FINAL.has(String(troubleOf(ev))));
        if (again && unread.length > 0 && changes !== this.changes)
            await this.run(c, unread, { again: false, hot });
        else this.wait(c, unread);
        for (const ev of events) if (ev.k === 'msg' && !troubleOf(ev)) this.onMessage(c, ev);
        client.changed(c);
        if (events.includes(client.inbox.rows.get(c)?.last)) client.emit('inbox');
    }

    /** @param {string} c @param {any[]} events */
    wait(c, events) {
        for (const ev of events) this.unread.push({ c, ev: new WeakRef(ev) });
        if (this.unread.length > UNREAD_MAX)
            this.unread = this.unread.filter(({ ev }) => ev.deref()).slice(-UNREAD_MAX / 2);
        if (!this.client.session.online || !events.some((ev) => troubleOf(ev) === 'offline'))
            return;
        this.timer ||= setTimeout(() => {
            this.timer = 0;
            if (this.client.session.online) this.retry((_, trouble) => trouble === 'offline');
        }, RETRY_MS);
    }

    /** @param {string} what - as Keys notifies it @param {any} detail */
    notified(what, detail) {
        if (what === 'connected') this.retry((_, trouble) => TEMPORARY.has(trouble));
        else if (what === 'keys') this.retry((c) => c === (detail?.c ?? c));
        else if (what === 'identity' || (what === 'status' && detail.state === 'ready'))
            this.retry(() => true);
    }

    /** Retries what failed while the user was not a member. @param {string} c */
    opened(c) {
        if (this.reader.refused.delete(c)) this.retry((one) => one === c);
    }

    /** @param {(c: string, trouble: string) => boolean} isWanted */
    retry(isWanted) {
        this.changes++;
        /** @type {Map<string, any[]>} */
        const chats = new Map();
        this.unread = this.unread.filter(({ c, ev: ref }) => {
            const ev = ref.deref();
            const trouble = ev && troubleOf(ev);
            if (!trouble) return false;
            if (!isWanted(c, trouble)) return true;
            if (!chats.has(c)) chats.set(c, []);
            chats.get(c)?.push(ev);
            return false;
        });
        for (const [c, events] of chats) {
            if (this.client.conversations.has(c)) this.run(c, events);
            else this.enqueue(() => this.run(c, events));
        }
    }
}
