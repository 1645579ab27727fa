/* reset.js -- replacing the user's identity, after a theft or when all keys are lost. */

import { html, t } from './kit.js';
import { setUpRecovery } from './recovery.js';
import { action, lead, Wizard } from './wizard.js';

/** @import { Client } from '../../js/client.js' */

/**
 * Resolves to whether the identity was replaced.
 * @param {Client} client
 * @param {{title: string, text: string, keepHistory: boolean, first?: () => Promise<unknown>}} kind
 */
async function reset(client, { title, text, keepHistory, first }) {
    const wizard = new Wizard(title);
    const { recovery, passkeys = [] } = client.encryption.status;
    /** @param {Record<string, string>} fields */
    const submit = async ({ password }) => {
        await first?.();
        first = undefined;
        try {
            await client.encryption.call('resetIdentity', {
                keepHistory,
                password,
                recovery: false,
            });
        } catch (/** @type {any} */ refusal) {
            // The server asks for the password unless the login is recent.
            if (refusal.t === 'FIELD' && !password) return show(true);
            if (refusal.t !== 'DENIED') throw refusal;
            const msg = password
                ? t('Your current password is incorrect.')
                : t('To confirm that it is you, log in again, then repeat this within 10 minutes.');
            throw { msg };
        }
        return wizard.finish();
    };
    const passwordField = html`
        <label class="field">
            <span>${t('Your password')}</span>
            <input type="password" name="password" required autocomplete="current-password" />
        </label>
    `;
    /** @param {boolean} needsPassword */
    const show = (needsPassword) =>
        wizard.show(html`
            ${lead(text)}
            ${recovery ? html`<p>${t('Your current recovery key will stop working.')}</p>` : ''}
            ${passkeys.length > 0 ? html`<p>${t('Your encryption passkeys will stop working.')}</p>` : ''}
            <p>
                ${t(
                    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.',
                )}
            </p>
            <form class="fields" @submit=${action(submit)}>
                ${needsPassword ? passwordField : ''}
                <div class="buttons">
                    <button type="button" @click=${() => wizard.dialog.close()}>
                        ${t('Cancel')}
                    </button>
                    <button type="submit" class="final">${t('Reset encryption')}</button>
                </div>
            </form>
        `);
    show(false);
    if (!(await wizard.closed)) return false;
    await setUpRecovery(client);
    return true;
}

/** @param {Client} client */
export const resetAfterLoss = (client) =>
    reset(client, {
        title: t('Reset encryption'),
        text: client.encryption.status.recovery
            ? t(
                  'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.',
              )
            : t(
                  'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.',
              ),
        keepHistory: false,
    });

/** @param {Client} client @param {() => Promise<unknown>} logOut - ends the stolen device's login */
export const resetAfterTheft = (client, logOut) =>
    reset(client, {
        title: t('Lost or stolen device'),
        text: t(
            'Parley will log out that device and replace your keys, so that nobody can read new messages on it. You keep your message history. Change your password too.',
        ),
        keepHistory: true,
        first: logOut,
    });

/** For a stolen device that is no longer in the list. @param {Client} client */
export const replaceKeys = (client) =>
    reset(client, {
        title: t('Reset encryption'),
        text: client.encryption.status.recovery
            ? t(
                  'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.',
              )
            : t(
                  'Do this if someone else may have one of your devices. You will get new keys and keep your message history.',
              ),
        keepHistory: true,
    });
