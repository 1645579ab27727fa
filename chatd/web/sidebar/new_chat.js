/* new_chat.js -- the dialog that starts a direct message or creates a channel. */

import { html, nothing } from 'lit-html';

import { mayEncrypt } from '../encryption/chat_offer.js';
import { checkMembers } from '../encryption/chat_switch.js';
import { ensureRecovery, isRecoverable, whyNotRecoverable } from '../encryption/keys.js';
import { t } from '../i18n/i18n.js';
import { busy, inPlaceOf } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { hint, labeled } from '../ui/forms.js';
import { glyph, showDialog } from '../ui/kit.js';
import { checkBytes, TITLE_BYTES_MAX, TOPIC_BYTES_MAX } from '../ui/length_limit.js';
import { NamesField } from '../users/user_picker.js';

/** @import { Client } from '../../js/client.js' */

const GROUP_OTHERS_MAX = 8; // The server names up to nine members of a group without a title.

/** Returns the group direct message of exactly these users, if there is one. @param {Client} client @param {string[]} users */
function existingGroup({ inbox, titles }, users) {
    /** @param {string[]} all */
    const keyOf = (all) => [...all].sort().join(' ');
    return [...inbox.rows.keys()].find(
        (c) =>
            titles.kind(c)?.direct !== false && keyOf(titles.kind(c)?.users ?? []) === keyOf(users),
    );
}

/** @param {unknown} error @returns {never} */
function notEncrypted(error) {
    throw new Error(t('This chat is not encrypted. {why}', { why: whyNot(error) }));
}

class NewChat {
    isChannel = false;
    isPublic = true;
    why = '';
    title = '';
    topic = '';
    recoverySetup = {};

    /** @param {Client} client @param {(c: string) => void} go */
    constructor(client, go) {
        this.client = client;
        this.go = go;
        this.key = client.newKey(); // Trying again makes no second channel.
        this.byDefault = client.encryption.policy === 'default';
        this.encrypt = this.byDefault;
        this.hasGroups = !client.isGuest;
        this.people = new NamesField({ client }, 'new-chat-names', { name: 'people' });
        const title = () => (this.isChannel ? t('Create a channel') : t('New chat'));
        this.dialog = showDialog(title, () => this.form());
    }

    /** Under this policy the first message encrypts a new direct chat, and an old one stays as it is. */
    get isAutomatic() {
        return this.byDefault && !this.isChannel;
    }

    get offersEncryption() {
        return mayEncrypt(this.client) && !this.isAutomatic && !(this.isChannel && this.isPublic);
    }

    get encrypts() {
        return this.offersEncryption && this.encrypt;
    }

    /** @param {{isChannel?: boolean, isPublic?: boolean, encrypt?: boolean, why?: string}} changes */
    set(changes) {
        Object.assign(this, changes);
        this.dialog.draw();
    }

    /** @param {boolean} isChannel */
    choose(isChannel) {
        this.set({ isChannel, why: '' });
        this.people.input.required = !isChannel;
        this.people.take(isChannel || this.hasGroups);
        const title = /** @type {HTMLElement | null} */ (
            this.dialog.element.querySelector('[name=title]')
        );
        (title ?? this.people.input).focus();
    }

    /** @param {SubmitEvent} event */
    submit(event) {
        event.preventDefault();
        this.set({ why: '' });
        const start = async () => {
            const users = await this.people.users();
            const c = await (this.isChannel ? this.makeChannel(users) : this.makeDirect(users));
            if (c === null) return;
            this.dialog.close();
            this.go(c);
        };
        busy(this.dialog.element.querySelector('.primary'), start, (why) => this.set({ why }));
    }

    /** Resolves to false if the user has closed the dialog. @param {string[]} users */
    async prepare(users) {
        const { client, dialog } = this;
        if (!this.encrypts) return true;
        await checkMembers(client, users);
        if (!dialog.element.open) return false;
        const setUp = () => ensureRecovery({ client }, this.recoverySetup);
        if (isRecoverable(client) || (await inPlaceOf(dialog.element, setUp))) return true;
        throw new Error(whyNotRecoverable(client));
    }

    /** @param {string[]} users @returns {Promise<string | null>} */
    async makeDirect(users) {
        const { client } = this;
        const others = users.filter((user) => user !== client.me);
        if (users.length === 0 || (others.length > 1 && !this.hasGroups))
            throw new Error(t('Choose one person for a direct message.'));
        if (others.length > GROUP_OTHERS_MAX)
            throw new Error(
                t('Choose at most {n} people, or create a channel.', { n: GROUP_OTHERS_MAX }),
            );
        const c =
            others.length > 1
                ? existingGroup(client, [client.me, ...others])
                : client.direct(others[0] ?? client.me);
        if (!c) return this.make('', others, { settings: { add: 'members' }, direct: true });
        if (this.encrypts && !client.encryption.isEncrypted(c)) {
            if (!(await this.prepare(users))) return null;
            await client.encryption.enable(c).catch(notEncrypted);
        }
        return c;
    }

    /** @param {string[]} users */
    async makeChannel(users) {
        const { groups } = this.client;
        const title = this.title.replace(/^\s*#/, '').trim();
        if (title === '') throw new Error(t('Enter a channel name.'));
        const settings = groups.channelSettings(this.isPublic);
        const unique = this.isPublic || undefined;
        return this.make(title, users, { settings, unique, topic: this.topic.trim() });
    }

    /** @param {string} title @param {string[]} users @param {object} options */
    async make(title, users, options) {
        const { groups, me } = this.client;
        if (!(await this.prepare(users))) return null;
        const encrypt = this.offersEncryption ? this.encrypt : undefined;
        const others = users.filter((user) => user !== me);
        let exists = false;
        const onCreated = () => void (exists = true);
        try {
            return await groups.make(this.key, title, others, { ...options, encrypt, onCreated });
        } catch (error) {
            // The chat is created first, so it may be in the sidebar although encrypting it has failed.
            if (encrypt && exists) notEncrypted(error);
            throw error;
        }
    }

    form() {
        const { people, isChannel } = this;
        const to = this.hasGroups ? t('To (one or more people)') : t('To');
        return html`<form
            class="fields"
            @submit=${(/** @type {SubmitEvent} */ event) => this.submit(event)}
            @input=${() => this.why && this.set({ why: '' })}
        >
            ${this.client.isGuest ? nothing : this.kinds()}
            ${isChannel ? this.channelFields() : nothing}
            <label class="field"
                ><span>${isChannel ? t('Add people (optional)') : to}</span>${people.input}</label
            >
            ${people.note} ${people.list} ${this.encryption()}
            <p class="why" role="alert">${this.why || nothing}</p>
            <div class="buttons">
                <button type="submit" class="primary">
                    ${isChannel ? t('Create channel') : t('Start chat')}
                </button>
            </div>
        </form>`;
    }

    kinds() {
        /** @param {boolean} isChannel @param {string} text */
        const kind = (isChannel, text) =>
            html`<label class="choice">
                <input
                    type="radio"
                    name="kind"
                    .checked=${this.isChannel === isChannel}
                    @change=${() => this.choose(isChannel)}
                />
                <span>${text}</span>
            </label>`;
        return html`<div class="choices" role="radiogroup" aria-label=${t('Chat type')}>
            ${kind(false, t('Direct message'))} ${kind(true, t('Channel'))}
        </div>`;
    }

    channelFields() {
        /** @param {boolean} isPublic @param {string} name @param {string} about */
        const option = (isPublic, name, about) =>
            html`<label class="visibility">
                <input
                    type="radio"
                    name="visibility"
                    .checked=${this.isPublic === isPublic}
                    @change=${() => this.set({ isPublic })}
                />
                <span class="entry-text">
                    <strong>${glyph(isPublic ? 'hash' : 'lock')}${name}</strong>
                    <span class="quiet-text">${about}</span>
                </span>
            </label>`;
        /** @param {'title' | 'topic'} name @param {number} bytes @param {string} [placeholder] */
        const input = (name, bytes, placeholder) => {
            const typed = (/** @type {any} */ event) => {
                checkBytes(bytes)(event);
                this[name] = event.target.value;
            };
            return html`<input
                type="text"
                name=${name}
                autocomplete="off"
                placeholder=${placeholder ?? nothing}
                value=${this[name]}
                @input=${typed}
            />`;
        };
        const topic = labeled(t('Topic (optional)'), input('topic', TOPIC_BYTES_MAX));
        return html`${labeled(t('Channel name'), input('title', TITLE_BYTES_MAX, t('e.g. marketing')))}
            ${topic}
            <div class="amounts" role="radiogroup" aria-label=${t('Visibility')}>
                ${option(true, t('Public'), t('Anyone can read and join'))}
                ${option(false, t('Private'), t('Only people who are added'))}
            </div>`;
    }

    encryption() {
        if (this.isAutomatic)
            return html`<p class="quiet-text">
                ${t('New direct messages are end-to-end encrypted if both people are logged in to Parley or have a recovery key.')}
            </p>`;
        if (!this.offersEncryption)
            return this.encrypt ? hint(t('A public channel cannot be encrypted.')) : nothing;
        const note = t(
            'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.',
        );
        return html`<label class="check">
                <input
                    type="checkbox"
                    role="switch"
                    .checked=${this.encrypt}
                    @change=${(/** @type {any} */ event) => this.set({ encrypt: event.target.checked })}
                />
                <span>${t('End-to-end encryption')}</span>
            </label>
            ${this.encrypt ? html`<p class="quiet-text">${note}</p>` : nothing}`;
    }
}

/**
 * @param {Client} client
 * @param {(c: string) => void} go - opens the new chat
 * @param {'direct' | 'channel'} kind
 */
export function newChatDialog(client, go, kind) {
    const form = new NewChat(client, go);
    form.choose(kind === 'channel');
    form.people.proposeKnown();
}
