/* preferences.js -- what I set for myself, on one screen: its parts at the side, and the one that
 * was chosen. On a phone first the parts, then the one. */

import { inviteDialog, mayInvite } from '../auth/invite.js';
import { mayAddPasskey, passkeysDialog } from '../auth/passkeys.js';
import { passwordDialog } from '../auth/password.js';
import { mayUseSecondFactor, secondFactorSettings } from '../auth/second_factor.js';
import { companyDialog, mayLink } from '../auth/sso.js';
import { usesEncryption } from '../encryption/key_status.js';
import { deviceList, encryptionSettings } from '../encryption/keys.js';
import { t } from '../i18n/i18n.js';
import { notifications } from '../notifications/bell.js';
import { openDialog } from '../ui/dialogs.js';
import { h, iconButton, setText } from '../ui/dom.js';
import { languageName, languages } from './language.js';
import { organizationDialog } from './organization.js';
import { profile } from './profile.js';
import { keysDialog } from './shortcuts.js';
import { appearance } from './theme.js';

/**
 * Shows a part; what it returns can be closed. sheet() of ui/dialogs.js is one.
 * @typedef {(title: string, ...children: Node[]) => HTMLDialogElement} Show
 */

/** @typedef {{name: string, may: boolean, open: (show: Show) => any}} Part */

/** @param {import('../app/app.js').App} app @returns {Part[]} */
function partsOf({ client, list, login }) {
    const { account, feat } = client;
    /** @param {string} name @param {boolean} may @param {Part['open']} open */
    const part = (name, may, open) => ({ name, may, open });
    return [
        part(t('Profile'), feat.has('me.set'), (show) => profile(client, show)),
        part(t('Notifications'), true, (show) => notifications(list.bell, show)),
        part(t('Appearance'), login !== null, (show) => appearance(login, show)),
        part(languageName(), login !== null, (show) => languages(login, show)),
        part(t('Keyboard shortcuts'), matchMedia('(hover: hover)').matches, keysDialog),
        part(t('Devices'), feat.has('me.devices'), (show) => deviceList(client, show)),
        part(t('Encryption'), usesEncryption(client), (show) => encryptionSettings(client, show)),
        part(t('Login and password'), account.chooses, (show) => passwordDialog(client, show)),
        part(t('Two-factor authentication'), mayUseSecondFactor(client), secondFactorSettings),
        part(t('Passkeys'), mayAddPasskey(client), (show) => passkeysDialog(client, show)),
        part(t('Single sign-on'), login !== null && mayLink(client), (show) =>
            companyDialog(client, show),
        ),
        part(t('Organization'), client.org.editable, (show) => organizationDialog(client, show)),
        part(t('Invite people'), mayInvite(client), (show) => inviteDialog(client, null, show)),
    ].filter(({ may }) => may);
}

/** @param {import('../app/app.js').App} app */
export function preferencesDialog(app) {
    const narrow = matchMedia('(max-width: 720px)').matches;
    const parts = partsOf(app);
    /** @type {Part | null} */
    let shown = null; // The part.
    const title = h('h2', {}, t('Settings'));
    const body = h('div.part-body');
    /** @param {Part | null} part */
    const choose = (part) => {
        shown = part;
        parts.forEach((one, i) => buttons[i].setAttribute('aria-current', String(one === part)));
        dialog.classList.toggle('has-part', part !== null);
        setText(title, part?.name ?? t('Settings'));
        body.replaceChildren();
        part?.open((name, ...children) => {
            if (shown !== part) return dialog; // Somebody was quicker than the server.
            setText(title, name);
            body.replaceChildren(...children);
            return dialog;
        });
    };
    const buttons = parts.map((part) => {
        const open = () => {
            choose(part);
            if (narrow) back.focus(); // The button is gone.
        };
        return h('button', { type: 'button', onclick: open }, part.name);
    });
    const leavePart = () => {
        const from = parts.findIndex((part) => part === shown);
        choose(null);
        buttons[from].focus();
    };
    const back = iconButton('back', t('Back to settings'), leavePart, 'back');
    const leave = () => {
        dialog.close();
        app.signOut();
    };
    const out = h('button.bad', { type: 'button', onclick: leave }, t('Log out'));
    const close = iconButton('close', t('Close'), () => dialog.close());
    const dialog = h(
        'dialog.preferences',
        { 'aria-label': t('Settings') },
        h('nav.parts', { 'aria-label': t('Settings') }, ...buttons, ...(app.signOut ? [out] : [])),
        h('div.dialog-head', {}, back, title, close),
        body,
    );
    openDialog(dialog);
    choose(narrow ? null : parts[0]);
}
