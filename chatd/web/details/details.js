/* details.js -- the right pane of a group: its name, members and settings, and leaving it. */

import { isDirect } from '../../js/base/ids.js';
import { hookDialog } from '../admin/webhook.js';
import { checkMembers, EncryptionSwitch } from '../encryption/chat_switch.js';
import { filesButton } from '../files/files_dialog.js';
import { t, tn } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { confirmDialog, textDialog, toast } from '../ui/dialogs.js';
import { h, iconButton, paneHeader, setText } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { NamesField } from '../users/user_picker.js';
import { SettingsView } from './group_settings.js';
import { MembersView } from './members.js';

export class DetailsView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.members = new MembersView(app);
        this.settings = new SettingsView(app);
        this.face = h('span.face.large');
        this.title = h('h2', { dir: 'auto' });
        this.count = h('p.quiet-text');
        this.names = new NamesField(app, 'add-names', {
            placeholder: t('Add someone by name or ID'),
            'aria-label': t('Add someone by name or ID'),
        });
        this.form = h(
            'form.add',
            { onsubmit: (event) => this.add(event) },
            this.names.input,
            iconButton('plus', t('Add'), null, 'accent'),
        );
        this.renameButton = iconButton('pen', t('Rename group'), () => this.rename());
        this.closeButton = iconButton('close', t('Close'), () => app.toggleDetails());
        this.leaveButton = h(
            'button.danger',
            { type: 'button', onclick: () => this.leave() },
            t('Leave group'),
        );
        const addHook = () => hookDialog(app.client, app.active.c);
        this.hook = h('button.link', { type: 'button', onclick: addHook }, t('Add a webhook'));
        this.files = filesButton(app);
        this.encryption = new EncryptionSwitch(app, 'group-encryption');
        this.share = h('input', { type: 'checkbox' });
        this.shareLine = h(
            'label.check.share-history',
            {},
            this.share,
            h('span', {}, t('Share earlier messages with them')),
        );
        this.root = h(
            'aside.details',
            { 'aria-label': t('Members') },
            paneHeader(t('Members'), this.closeButton),
            h(
                'div.scroll',
                {},
                h(
                    'div.details-head',
                    {},
                    this.face,
                    h('div.details-title', {}, this.title, this.renameButton),
                    this.count,
                ),
                this.encryption.root,
                this.files,
                this.form,
                this.names.note,
                this.names.list,
                this.shareLine,
                this.hook,
                this.members.root,
                this.settings.root,
                this.leaveButton,
            ),
        );
    }

    focus() {
        this.closeButton.focus();
    }

    draw() {
        const { app } = this;
        const one = app.active;
        this.root.hidden = !app.detailsShown || !one || isDirect(one.c);
        if (this.root.hidden) return;
        const face = app.face(one.c);
        if (this.drawn !== face.name) {
            this.drawn = face.name;
            this.face.replaceChildren(avatar(face));
            setText(this.title, face.name);
        }
        setText(this.count, this.countText(one));
        this.form.hidden = this.renameButton.hidden = !one.manages || one.phase === 'gone';
        const { feat, isGuest } = app.client;
        const encrypted = app.client.encryption.isEncrypted(one.c);
        this.hook.hidden = this.form.hidden || !feat.has('hook.new') || isGuest || encrypted;
        this.shareLine.hidden =
            this.form.hidden || !encrypted || one.info?.settings.history !== 'all';
        if (this.shareFor !== one.c || this.shareLine.hidden) this.share.checked = false;
        this.shareFor = one.c;
        this.encryption.draw(one);
        this.files.hidden = !app.client.uploads.able;
        // An owner may not leave.
        this.leaveButton.hidden = one.phase === 'gone' || one.info?.role === 'owner';
        this.members.draw(one);
        this.settings.draw(one);
    }

    countText({ members, info }) {
        if (!members) return t('Loading\u2026');
        const count = tn('{n} member', '{n} members', members.length);
        const open = info?.settings.join === 'open';
        return open ? `${count} \u00b7 ${t('open to everyone')}` : count;
    }

    async add(event) {
        event.preventDefault();
        const { client } = this.app;
        const { c } = this.app.active;
        const typed = this.names.input.value.trim();
        try {
            const users = await this.names.users();
            if (client.encryption.isEncrypted(c)) await this.addEncrypted(c, users);
            else for (const user of users) await client.groups.add(c, user);
            this.names.clear();
        } catch (refusal) {
            toast(t('Could not add {who}: {why}', { who: typed, why: whyNot(refusal) }));
        }
    }

    async addEncrypted(c, users) {
        const { client } = this.app;
        if (users.length === 0) return;
        await checkMembers(client, users);
        await client.encryption.add(c, users, { shareHistory: this.share.checked });
    }

    async rename() {
        const { client, active } = this.app;
        const before = client.title(active.c) ?? '';
        const title = await textDialog(t('Group name'), before, t('Rename'));
        if (title === null || title === before) return;
        try {
            await client.groups.rename(active.c, title);
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    }

    async leave() {
        const one = this.app.active;
        if (
            !(await confirmDialog(
                t('Leave this group? You will no longer receive its messages.'),
                t('Leave'),
            ))
        )
            return;
        try {
            await this.app.client.groups.leave(one.c);
            this.app.close();
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    }
}
