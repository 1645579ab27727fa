/* person.js -- the right pane of a direct chat: who the other one is. */

import { isBot, isDirect, peerOf } from '../../js/base/ids.js';
import { adoptBot, mayAdoptBot, mayRemoveBot, removeBot } from '../admin/bots.js';
import { maySilence, silenceMenu } from '../admin/mute_user.js';
import { mayReset, resetDialog } from '../auth/password_reset.js';
import { EncryptionSwitch } from '../encryption/chat_switch.js';
import { IdentityView } from '../encryption/identity_view.js';
import { filesButton } from '../files/files_dialog.js';
import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { confirmDialog, toast } from '../ui/dialogs.js';
import { h, iconButton, paneHeader, setText } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { timeThere } from '../ui/time.js';
import { presenceText } from '../users/presence.js';

export class PersonView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.drawn = ''; // The face that is drawn.
        this.face = h('span.face.large');
        this.name = h('h2', { dir: 'auto' });
        this.presence = h('p.quiet-text');
        this.status = h('p', { dir: 'auto' });
        this.id = h('dd');
        this.time = h('dd');
        this.timeLine = h('div', {}, h('dt', {}, t('Local time')), this.time);
        this.closeButton = iconButton('close', t('Close'), () => app.toggleDetails());
        this.block = h('button.danger', { type: 'button', onclick: () => this.toggleBlock() });
        this.silence = h(
            'button.danger',
            { type: 'button', 'aria-haspopup': 'menu' },
            t('Mute user\u2026'),
        );
        this.silence.addEventListener('click', (/** @type {Event} */ event) =>
            silenceMenu(app.client, peerOf(app.active.c, app.client.me), event),
        );
        const reset = () => resetDialog(app.client, peerOf(app.active.c, app.client.me));
        this.reset = h('button.danger', { type: 'button', onclick: reset }, t('Reset password'));
        const remove = () => removeBot(app.client, peerOf(app.active.c, app.client.me));
        this.remove = h('button.danger', { type: 'button', onclick: remove }, t('Remove this bot'));
        const adopt = () => adoptBot(app.client, peerOf(app.active.c, app.client.me));
        this.adopt = h('button.link', { type: 'button', onclick: adopt }, t('Take ownership'));
        this.files = filesButton(app);
        this.encryption = new EncryptionSwitch(app, 'direct-encryption');
        this.identity = new IdentityView(app);
        this.root = h(
            'aside.details',
            { 'aria-label': t('User profile') },
            paneHeader(t('About'), this.closeButton),
            h(
                'div.scroll',
                {},
                h('div.details-head', {}, this.face, this.name, this.presence, this.status),
                h('dl.facts', {}, h('div', {}, h('dt', {}, t('User ID')), this.id), this.timeLine),
                this.encryption.root,
                this.identity.root,
                this.files,
                this.adopt,
                this.block,
                this.silence,
                this.reset,
                this.remove,
            ),
        );
    }

    focus() {
        this.closeButton.focus();
    }

    draw() {
        const { client, active, detailsShown } = this.app;
        this.root.hidden = !detailsShown || !active || !isDirect(active.c);
        if (this.root.hidden) return;
        const user = peerOf(active.c, client.me);
        const { name, status, zone, suspended } = client.people.of(user);
        const face = client.people.face(user);
        if (this.drawn !== JSON.stringify(face)) {
            this.drawn = JSON.stringify(face);
            this.face.replaceChildren(avatar(face));
        }
        setText(this.name, name);
        setText(this.id, user);
        setText(this.status, status);
        const bot = suspended ? `${t('bot')} \u00b7 ${t('suspended')}` : t('bot');
        setText(this.presence, isBot(user) ? bot : presenceText(client, user));
        const time = zone ? timeThere(client.now(), zone) : '';
        setText(this.time, time);
        this.timeLine.hidden = time === '';
        this.encryption.draw(active);
        this.identity.draw(user);
        this.files.hidden = !client.uploads.able;
        this.block.hidden = !client.blocks.able;
        this.silence.hidden = !maySilence(client);
        this.reset.hidden = !mayReset(client, user);
        this.adopt.hidden = !mayAdoptBot(client, user);
        this.remove.hidden = !mayRemoveBot(client, user);
        setText(this.block, client.blocks.users.has(user) ? t('Unblock') : t('Block'));
    }

    async toggleBlock() {
        const { client, active } = this.app;
        const user = peerOf(active.c, client.me);
        const on = !client.blocks.users.has(user);
        const who = client.people.name(user);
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
