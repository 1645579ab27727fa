/* person.js -- the right pane of a direct chat: who the other one is. */

import { html, nothing } from 'lit-html';

import { isBot, peerOf } from '../../js/base/ids.js';
import { adoptBot, mayAdoptBot, mayRemoveBot, removeBot } from '../admin/bots.js';
import { maySilence, silenceMenu } from '../admin/mute_user.js';
import { mayReset, resetDialog } from '../auth/reset_dialog.js';
import { EncryptionSwitch } from '../encryption/chat_switch.js';
import { IdentityView } from '../encryption/identity_view.js';
import { t } from '../i18n/i18n.js';
import { confirmDialog, toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { portrait } from '../ui/kit.js';
import { timeThere } from '../ui/time.js';
import { presenceText } from '../users/presence.js';
import { userTag } from '../users/user_tag.js';
import { labeledName } from '../users/names.js';
import { command, contentLinks } from './parts.js';

export class PersonView {
    title = t('User profile');

    /** @param {import('../app/app.js').App} app @param {import('../../js/chats/conversation.js').Conversation} one */
    constructor(app, one) {
        this.app = app;
        this.one = one;
        this.user = peerOf(one.c, app.client.me);
        this.encryption = new EncryptionSwitch(app, 'direct-encryption');
        this.identity = new IdentityView(app, this.user);
    }

    close() {
        this.identity.close();
    }

    render() {
        const { app, user } = this;
        const { client } = app;
        const block = client.blocks.users.has(user) ? t('Unblock') : t('Block');
        return html`${this.about()} ${contentLinks(app)} ${this.encryption.render(this.one)}
            ${this.identity.render()}
            <div class="commands">
                ${command(mayAdoptBot(client, user), 'person', t('Take ownership'), () => adoptBot(client, user))}
                ${command(true, 'ban', block, () => this.toggleBlock(), 'bad')}
                ${command(maySilence(client), 'mute', t('Mute user\u2026'), (event) => silenceMenu(client, user, event), 'bad')}
                ${command(mayReset(client, user), 'password', t('Reset password'), () => resetDialog(client, user), 'bad')}
                ${command(mayRemoveBot(client, user), 'bin', t('Remove this bot'), () => removeBot(client, user), 'bad')}
            </div>`;
    }

    about() {
        const { client } = this.app;
        const { user } = this;
        const { name, title, status, zone, suspended, deactivated } = client.people.of(user);
        const bot = suspended ? `${t('bot')} \u00b7 ${t('suspended')}` : t('bot');
        const presence = isBot(user) ? bot : presenceText(client, user);
        const time = zone ? timeThere(client.now(), zone) : '';
        /** @param {string} text */
        const line = (text) => (text ? html`<p dir="auto">${text}</p>` : nothing);
        return html`<div class="details-head">
            <span class="face large">${portrait(client.people.face(user))}</span>
            <h3 dir="auto">${name}</h3>
            ${isBot(user) ? nothing : userTag(client, user)} ${line(title)} ${line(status)}
            <p class="quiet-text">${deactivated ? t('Deactivated') : presence}</p>
            ${time ? html`<p class="quiet-text">${t('Local time')}: ${time}</p>` : nothing}
        </div>`;
    }

    async toggleBlock() {
        const { client } = this.app;
        const { user } = this;
        const on = !client.blocks.users.has(user);
        const who = labeledName(client, user);
        const asked = t(
            'Block {who}? You will not be able to send each other direct messages. They will not be notified.',
            {
                who,
            },
        );
        if (on && !(await confirmDialog(asked, t('Block')))) return;
        try {
            await client.blocks.set(user, on);
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    }
}
