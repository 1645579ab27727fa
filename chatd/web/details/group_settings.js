/* group_settings.js -- how a group is: open or by invitation, who writes, who is banned. */

import { inviteDialog, mayInvite } from '../auth/invite.js';
import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { busy, sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { nameAndId } from '../users/names.js';
import { PaceView } from './slow_mode_setting.js';

/* feat: what the server must know; on, off: the two values. */
const SETTINGS = [
    {
        name: 'join',
        text: () => t('Anyone can find and join this group'),
        feat: 'chat.join',
        on: 'open',
        off: 'added',
    },
    {
        name: 'send',
        text: () => t('Only admins can post'),
        feat: 'settings.send',
        on: 'admins',
        off: 'members',
    },
    {
        name: 'history',
        text: () => t('New members can see earlier messages'),
        feat: null,
        on: 'all',
        off: 'joined',
    },
];

export class SettingsView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.switches = SETTINGS.map((setting) => this.makeSwitch(setting));
        this.pace = new PaceView(app);
        this.invite = h(
            'button.link',
            { type: 'button', onclick: () => inviteDialog(app.client, app.active.c) },
            t('Invite with a link'),
        );
        this.bans = h(
            'button.link',
            { type: 'button', onclick: () => bansDialog(app.client, app.active.c) },
            t('Banned users'),
        );
        this.root = h(
            'fieldset.settings',
            { 'aria-label': t('Group settings') },
            ...this.switches.map(({ root }) => root),
            this.pace.root,
            this.invite,
            this.bans,
        );
    }

    /** @param {import('../../js/chats/conversation.js').Conversation} one */
    draw(one) {
        const { feat, encryption } = this.app.client;
        const encrypted = encryption.isEncrypted(one.c);
        this.root.hidden = !one.manages || one.phase === 'gone';
        for (const { setting, input, root } of this.switches) {
            root.hidden = setting.feat !== null && !feat.has(setting.feat);
            if (encrypted && setting.name === 'join') root.hidden = true;
            if (!input.disabled) input.checked = one.info?.settings[setting.name] === setting.on;
        }
        this.pace.draw(one);
        this.invite.hidden = !mayInvite(this.app.client) || encrypted;
        this.bans.hidden = !feat.has('chat.bans');
    }

    /** @param {(typeof SETTINGS)[number]} setting */
    makeSwitch(setting) {
        const input = h('input', { type: 'checkbox', role: 'switch' });
        const change = async () => {
            const { client, active } = this.app;
            const value = input.checked ? setting.on : setting.off;
            await client.groups.set(active.c, setting.name, value);
            await active.loadInfo();
        };
        input.addEventListener('change', () => busy(input, change).then(() => this.app.schedule()));
        return { setting, input, root: h('label.check', {}, input, h('span', {}, setting.text())) };
    }
}

/**
 * Who may not come back, with a way to let them.
 * @param {import('../../js/client.js').Client} client
 * @param {string} c
 */
async function bansDialog(client, c) {
    const list = h('ul.members', { 'aria-label': t('Banned') });
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    sheet(t('Banned users'), note, list);
    /** @param {string} user */
    const line = (user) => {
        const unban = async () => {
            await client.groups.unban(c, user);
            root.remove();
        };
        const attributes = { type: 'button', onclick: () => busy(button, unban) };
        const button = h('button.link', attributes, t('Unban'));
        const root = h(
            'li.member',
            {},
            avatar(client.people.face(user)),
            h('span.member-text', { dir: 'auto' }, nameAndId(client, user)),
            button,
        );
        return root;
    };
    try {
        const users = await client.groups.bans(c);
        list.append(...users.map(line));
        note.textContent =
            users.length > 0 ? t('Banned users cannot join or be added.') : t('No banned users.');
    } catch (refusal) {
        note.textContent = whyNot(refusal);
    }
}
