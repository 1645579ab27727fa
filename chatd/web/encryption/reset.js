/* reset.js -- replacing the user's identity, after a theft or when all keys are lost. */

import { html, t, toast } from './kit.js';
import { setUpRecovery } from './recovery.js';
import { action, explain, lead, Wizard } from './wizard.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Place } from './devices.js' */

const waitAfterResetLink = () =>
    t(
        'An administrator recently created a reset link for your account. To protect your messages, you can reset encryption only 7 days after that. Unlock this device instead, or ask the people who run the server for a new link.',
    );

/**
 * Resolves to whether the identity was replaced.
 * @param {Client} client
 * @param {object} kind
 * @param {string} kind.title
 * @param {string} kind.text
 * @param {boolean} kind.keepHistory
 * @param {string} [kind.advice] - a last paragraph
 * @param {string} [kind.label] - for the button that confirms
 * @param {() => Promise<unknown>} [kind.first] - runs before the reset
 */
async function reset(client, { title, text, keepHistory, advice, label, first }) {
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
            if (refusal.t === 'QUOTA') throw { msg: waitAfterResetLink() };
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
            ${recovery ? html`<p>${t('Your current recovery key will stop working, and you will get a new one.')}</p>` : ''}
            ${passkeys.length > 0 ? html`<p>${t('Your encryption passkeys will stop working.')}</p>` : ''}
            <p>
                ${t(
                    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.',
                )}
            </p>
            ${advice ? html`<p>${advice}</p>` : ''}
            <form class="fields" @submit=${action(submit)}>
                ${needsPassword ? passwordField : ''}
                <div class="buttons">
                    <button type="button" @click=${() => wizard.dialog.close()}>
                        ${t('Cancel')}
                    </button>
                    <button type="submit" class="final">${label ?? t('Reset encryption')}</button>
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

/** @param {Client} client @param {Place} place - the stolen device */
export async function resetAfterTheft(client, { name, end, removeKeys }) {
    // Logging out a device revokes its token, which this browser may have too. So with tokens that
    // step comes last, once the keys are replaced and the user has seen the new recovery key.
    const usesToken = !client.account.able;
    const replaced = await reset(client, {
        title: t('Lost or stolen device'),
        text: t(
            'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.',
            { name },
        ),
        keepHistory: true,
        advice: usesToken
            ? t('If you used the same login link here, you will need a new link afterward.')
            : t('Change your password too.'),
        label: t('Replace keys'),
        first: usesToken ? removeKeys : end,
    });
    if (replaced && usesToken) await end().catch((error) => error.lost || toast(explain(error)));
    return replaced;
}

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
