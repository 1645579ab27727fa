/* mention_hint.js -- tells the sender which mentions notified nobody, and offers to add or notify those people. */

import { html, nothing } from 'lit-html';

import { byName } from '../../js/base/mentions.js';
import { t, tn } from '../i18n/i18n.js';
import { busy, toast } from '../ui/dialogs.js';
import { glyph, iconAction } from '../ui/kit.js';
import { listNames, withLabel } from '../users/names.js';

/** @import { Conversation } from '../../js/chats/conversation.js' */
/** @import { Missed } from './mentions.js' */

/**
 * @typedef {object} Sent
 * @property {{text: string, mentions?: string[]}} b
 * @property {boolean} [scheduled]
 * @property {number} after - the chat's last event at that time
 * @property {{row: any, ment?: string[]}} [edit] - the message as it was, and the groups that it names now
 */

const NOTIFIED_MAX = 50; // The server's limit.
const SEARCHED_MAX = 3; // Unknown names in one message.
const FOUND_MAX = 10;

export class MentionHint {
    /** @type {Missed | null} */
    missed = null;
    /** @type {Sent} */
    sent = { b: { text: '' }, after: 0 };

    /** @param {import('./composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
        this.client = composer.app.client;
    }

    clear() {
        this.missed = null;
    }

    /** @param {Conversation} one @param {Missed} missed @param {Sent} sent */
    async show(one, missed, sent) {
        this.sent = sent;
        this.missed = one.direct ? { outsiders: [], unknown: [], group: '' } : missed;
        if (missed.ment && !sent.edit) {
            const { mentions, th } = this.composer;
            const unknown = missed.unknown.splice(0); // Some may turn out to be user groups.
            await mentions
                .loadGroups()
                .then((groups) => groups.explain(one.c, th, missed, unknown))
                .catch(() => (missed.unknown = unknown));
            this.composer.draw();
        }
        // The server must not learn what is typed into an encrypted chat.
        if (one.direct || this.composer.encrypted) return;
        for (const typed of missed.unknown.slice(0, SEARCHED_MAX)) {
            const user = await this.outsiderNamed(one, typed.slice(1)).catch(() => undefined);
            if (user === undefined) continue;
            missed.unknown = missed.unknown.filter((other) => other !== typed);
            missed.outsiders = [...new Set([...missed.outsiders, user])];
            this.composer.draw();
        }
    }

    /** Returns the only user with this first name, unless it is a member. @param {Conversation} one @param {string} word */
    async outsiderNamed(one, word) {
        /** @type {{user: string, name: string}[]} */
        const found = await this.client.people.find(word, FOUND_MAX);
        const [match, other] =
            byName(found.map(({ user, name }) => [name.split(' ')[0], user]))(word) ?? [];
        return match && !other && !(await one.hasMember(match)) ? match : undefined;
    }

    /** The members whom only the edit mentions. */
    get late() {
        const { b, edit } = this.sent;
        const before = [this.client.me, ...(edit?.row.b?.mentions ?? [])];
        return edit ? (b.mentions ?? []).filter((user) => !before.includes(user)) : [];
    }

    /** The message's seq, once it is stored. @param {Conversation} one @returns {number | undefined} */
    seqIn({ chat }) {
        const { b, after, edit } = this.sent;
        const isIt = (/** @type {any} */ ev) =>
            ev.s > after && ev.k === 'msg' && ev.u === this.client.me && ev.b?.text === b.text;
        return edit?.row.s ?? chat.events.find(isIt)?.s;
    }

    /** @param {string[]} users */
    names(users) {
        return listNames(users.map((user) => withLabel(this.client.people.face(user))));
    }

    /** @param {string} c @param {number | undefined} s @param {string[]} users */
    async notify(c, s, users) {
        if (!s) return;
        /** @type {string[]} */
        const reached = [];
        for (let at = 0; at < users.length; at += NOTIFIED_MAX) {
            const fields = { c, s, users: users.slice(at, at + NOTIFIED_MAX) };
            reached.push(...(await this.client.session.request('mention.send', fields)).users);
        }
        const names = this.names(users.filter((user) => !reached.includes(user)));
        if (names)
            toast(t('Earlier messages are hidden from {names}. Send yours again.', { names }));
    }

    /** Adds users, and delivers the mention to them and to those whom an edit names.
     * @param {Conversation} one @param {string[]} users @param {Event} event */
    add(one, users, { currentTarget }) {
        const [s, { late }] = [this.seqIn(one), this];
        busy(currentTarget, async () => {
            for (const user of users) await this.client.groups.add(one.c, user);
            await this.notify(one.c, s, [...users, ...late]);
            this.dismiss();
        });
    }

    dismiss() {
        this.clear();
        this.composer.draw();
        this.composer.focus();
    }

    /** @param {Missed} missed */
    sentences({ outsiders, unknown, group, note = '' }) {
        const names = this.names(outsiders);
        const { edit } = this.sent;
        const { everyone, groups = [] } = edit?.row.references ?? {};
        /** @param {string} entry */
        const isNew = (entry) => {
            const [, handle] = entry.split('@group:');
            return handle ? !groups.includes(handle) && !unknown.includes(`@${handle}`) : !everyone;
        };
        const edited = [
            this.late.length > 0
                ? t('Editing a message does not notify {names}.', { names: this.names(this.late) })
                : '',
            edit?.ment?.some(isNew) ? t('To notify a group, mention it in a new message.') : '',
        ];
        const absent = tn(
            '{names} is not in this channel and was not notified.',
            '{names} are not in this channel and were not notified.',
            outsiders.length,
            { names },
        );
        const unclear = t('{mention} did not notify anyone. Pick a name from the suggestions.', {
            mention: listNames(unknown),
        });
        return [
            outsiders.length > 0 ? absent : '',
            group && this.composer.mentions.whyNotAll(this.composer.one, group),
            unknown[0] && unclear,
            note,
            ...edited.map((text) => text || ''),
        ].filter(Boolean);
    }

    render() {
        const { one, encrypted } = this.composer;
        const sentences = one && this.missed ? this.sentences(this.missed) : [];
        if (sentences.length === 0) return nothing;
        // Adding to an encrypted chat involves a choice about its history, which the member list offers.
        const mayAdd = !encrypted && (one.manages || one.info?.settings.add === 'members');
        const users = (mayAdd && this.missed?.outsiders) || [];
        const notifies = this.late.length > 0;
        const add = html`<button
            type="button"
            class="secondary"
            ?disabled=${!this.sent.scheduled && !this.seqIn(one)}
            @click=${(/** @type {Event} */ event) => this.add(one, users, event)}
        >
            ${users.length > 0 ? t('Add to channel') : t('Notify now')}
        </button>`;
        return html`<div class="mention-hint">
            ${glyph('info')}
            <p>${sentences.join(' ')}</p>
            ${users.length > 0 || notifies ? add : nothing}
            ${iconAction('close', t('Dismiss'), () => this.dismiss())}
        </div>`;
    }
}
