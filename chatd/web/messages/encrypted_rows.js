/* encrypted_rows.js -- the rows that only an encrypted chat has. Pure.
 *
 * They are of kind 'encryption', with a `text`. One that stands for unreadable messages has their
 * `count`, and the seq of the last one as `to`. */

import { rangeText } from '../encryption/chat_text.js';
import { t } from '../i18n/i18n.js';
import { listNames } from '../users/names.js';

export class EncryptedRows {
    /** The row for the unreadable messages since the last readable one. @type {{text: string, count: number, to: number} | null} */
    range = null;
    /** Whether an event from before the chat was encrypted has come, and the line after it has not. */
    plain = false;

    /**
     * @param {object[]} rows - where rows are added
     * @param {number} from - the seq from which the chat is encrypted, or 0
     */
    constructor(rows, from) {
        this.rows = rows;
        this.from = from;
    }

    /**
     * Says why a group starts with the event that added this user, if it hides its history from them.
     * @param {{events: any[], first?: number}} chat - first: the first seq that the user can read
     * @param {string} me
     */
    begin({ events: [ev], first }, me) {
        const addsMe = ev?.k === 'join' && ev.b?.users?.includes(me);
        if (!addsMe || ev.s !== first || this.from === 0 || this.from > ev.s) return;
        const text = t('New members of this channel cannot see messages from before they joined.');
        this.rows.push({ key: 'hidden', kind: 'encryption', text, ts: ev.ts, s: ev.s });
    }

    /** Takes each event in order. Returns true if it needs no other row. @param {any} ev */
    take({ s, ts, k, b, encryption }) {
        if (s < this.from) this.plain = true;
        else if (this.plain || (k === 'encrypt' && s === this.from)) this.addStart({ s, ts });
        if (k !== 'msg' || b === undefined) return false;
        const text = rangeText(encryption?.reason);
        if (text === undefined) {
            this.range = null;
            return false;
        }
        if (this.range?.text !== text) {
            const row = { key: `e:${s}`, kind: 'encryption', text, ts, s, count: 0, to: s };
            this.rows.push((this.range = row));
        }
        this.range.count++;
        this.range.to = s;
        return true;
    }

    /** A server that withholds the `encrypt` event must not make plain text look encrypted. */
    end() {
        if (this.plain) this.addStart({});
    }

    /** @param {{s?: number, ts?: number}} place */
    addStart(place) {
        const text = t('Encrypted from here on');
        this.rows.push({ key: 'encrypted', kind: 'encryption', text, ...place });
        this.plain = false;
    }
}

/**
 * Describes a message that gives members the keys to earlier ones.
 * @param {any} ev
 * @param {string} me
 * @param {(user: string) => string} nameOf
 * @returns {string | null} null for any other message
 */
export function sharedHistoryText({ u, b, encryption }, me, nameOf) {
    if (!encryption || b?.type !== 'history') return null;
    const users = /** @type {string[]} */ (b.users ?? []);
    const names =
        listNames(
            users.map((user) => (user === me ? t('you') : nameOf(user))),
            4,
        ) || t('someone');
    return u === me
        ? t('You shared earlier messages with {names}', { names })
        : t('{who} shared earlier messages with {names}', { who: nameOf(u), names });
}
