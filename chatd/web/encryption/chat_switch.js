/* chat_switch.js -- turns encryption on in a chat: the checks, the confirmation, and the switch in the
 * chat's details. */

import { html, nothing } from 'lit-html';

import { isBot, peerOf } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { busy, chooseDialog, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { glyph } from '../ui/kit.js';
import { labeledName, listNames } from '../users/names.js';
import { isOffered, MEMBERS_MAX, tooLargeText, whyNotOffered } from './chat_offer.js';
import { ensureRecovery, isRecoverable, whyNotRecoverable, withScreens } from './keys.js';

/** @import { App } from '../app/app.js' */
/** @import { Client } from '../../js/client.js' */
/** @import { Conversation } from '../../js/chats/conversation.js' */

const STEP_TIMEOUT_MS = 30_000;

/**
 * Throws an error that names those who cannot be in an encrypted chat. The server checks this too,
 * but only after the user has set up recovery, or after a new group has been created.
 * @param {Client} client
 * @param {string[]} members
 */
export async function checkMembers(client, members) {
    const lacking = new Set(members.filter((user) => user !== client.me));
    if (lacking.size >= MEMBERS_MAX) throw new Error(tooLargeText());
    for (let asked = [...lacking]; asked.length > 0;) {
        const users = Object.fromEntries(asked.map((user) => [user, -1]));
        const reply = await client.session.request('keys.query', { users });
        for (const user of asked) if (reply.users[user]?.master_key) lacking.delete(user);
        asked = reply.rest?.length < asked.length ? reply.rest : [];
    }
    if (lacking.size === 0) return;
    await client.people.load([...lacking]);
    const bots = [...lacking].filter(isBot);
    const named = bots.length > 0 ? bots : [...lacking];
    const names = listNames(named.map((user) => labeledName(client, user)));
    throw new Error(
        bots.length > 0
            ? t('Webhooks and bots without encryption cannot be in an encrypted chat: {names}.', {
                  names,
              })
            : t(
                  'Encryption is not set up for {names}. Ask them to open Parley once, then try again.',
                  { names },
              ),
    );
}

/** Opens a dialog that the user cannot dismiss, and returns the function that closes it. @param {string} text */
function blockingDialog(text) {
    const dialog = h(
        'dialog',
        {
            'aria-label': text,
            onkeydown: (/** @type {KeyboardEvent} */ event) => {
                if (event.key === 'Escape') event.preventDefault();
            },
            // A page cannot prevent every way of closing a dialog, such as Android's Back button.
            onclose: () => dialog.isConnected && dialog.showModal(),
        },
        h('div.dialog-body', {}, h('p', { tabindex: '-1', autofocus: '' }, text)),
    );
    document.body.append(dialog);
    dialog.showModal();
    return () => {
        dialog.close();
        dialog.remove();
    };
}

/** Keeps the user from writing in the unencrypted chat until a step ends or times out. @param {Promise<unknown>} step */
async function blockDuring(step) {
    const close = blockingDialog(t('Turning on encryption\u2026'));
    let timer = 0;
    const timeout = new Promise((_, reject) => {
        const error = new Error(t('You are not connected. Try again in a moment.'));
        timer = setTimeout(() => reject(error), STEP_TIMEOUT_MS);
    });
    try {
        await Promise.race([step, timeout]);
    } finally {
        clearTimeout(timer);
        close();
    }
}

/** @param {Client} client @param {string} c */
async function enable({ encryption }, c) {
    // Wait for the engine separately, so that no request is sent after a timeout.
    await blockDuring(encryption.call('status'));
    await blockDuring(encryption.enable(c));
}

/**
 * Once the user has confirmed, this ends only with an encrypted chat, or with their decision against it.
 * @param {App} app @param {Conversation} one
 */
async function turnOn(app, { c, direct, members }) {
    const { client } = app;
    await checkMembers(
        client,
        direct ? [peerOf(c, client.me)] : members.map((/** @type {{u: string}} */ { u }) => u),
    );
    const question = t(
        'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.',
    );
    if (!(await chooseDialog(question, t('Turn on'), t('Cancel')))) return;
    const setup = {};
    for (;;) {
        let why;
        try {
            if (!isRecoverable(client)) await blockDuring(withScreens(() => {})); // Downloads them.
            if (await ensureRecovery(app, setup)) return await enable(client, c);
            why = whyNotRecoverable(client);
        } catch (error) {
            why = whyNot(error);
        }
        if (client.encryption.isEncrypted(c)) return;
        const warning = t('This chat is not encrypted. {why}', { why });
        if (!(await chooseDialog(warning, t('Try again'), t('Leave unencrypted')))) return;
    }
}

/** @param {App} app */
export const turnOnFromMenu = (app) =>
    turnOn(app, app.active).catch((error) => toast(whyNot(error)));

/** The section of a chat's details. */
export class EncryptionSwitch {
    /** Why the last attempt failed, and in which chat. */
    failure = { c: '', text: '' };

    /** @param {App} app @param {string} id - of its description */
    constructor(app, id) {
        this.app = app;
        this.id = id;
    }

    /** @param {Conversation} one */
    render(one) {
        const { client } = this.app;
        const on = client.encryption.isEncrypted(one.c);
        if (!on && !isOffered(client, one)) return nothing;
        const why = on ? '' : whyNotOffered(one);
        const about = on
            ? t(
                  'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.',
              )
            : why || t('Make new messages, files and calls readable only by the members.');
        const failure = !on && this.failure.c === one.c && this.failure.text;
        // It stays focusable when it cannot be changed, so that a screen reader reaches the reason.
        return html`<section class="encryption-switch">
            <label class="check">
                <input
                    type="checkbox"
                    role="switch"
                    aria-describedby=${this.id}
                    aria-disabled=${String(on || why !== '')}
                    .checked=${on}
                    @click=${(/** @type {Event} */ event) => this.clicked(event, one)}
                />
                <span>${t('End-to-end encryption')}</span>${glyph('shield')}
            </label>
            <p class="quiet-text" id=${this.id}>${about}</p>
            ${failure ? html`<p class="why" role="alert">${failure}</p>` : nothing}
        </section>`;
    }

    /** @param {Event} event @param {Conversation} one */
    async clicked(event, one) {
        event.preventDefault(); // It shows the chat's state, not the user's wish.
        const { app } = this;
        if (app.client.encryption.isEncrypted(one.c) || whyNotOffered(one)) return;
        const failure = (this.failure = { c: one.c, text: '' });
        await busy(
            event.target,
            () => turnOn(app, one),
            (text) => void (failure.text = text),
        );
        app.schedule();
    }
}
