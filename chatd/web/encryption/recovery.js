/* recovery.js -- saving a recovery key or adding a passkey, with which a new device is unlocked. */

import { formatRecoveryKey, parseRecoveryKey } from '../../js/encryption/engine/recovery_key.js';
import { copyText, downloadText, html, passkeysWork, t, toast } from './kit.js';
import { createPasskey } from './passkey_prf.js';
import { action, button, explain, lead, Wizard } from './wizard.js';

/** @import { Client } from '../../js/client.js' */
/** @typedef {{key?: string}} Setup - pass the same object to each attempt, and it shows the key that the user may have saved already */

/** It accepts what unlocking accepts, such as the letter O for a zero. @param {string} input @param {string} key */
function isKey(input, key) {
    try {
        return parseRecoveryKey(input).some((bytes) => formatRecoveryKey(bytes) === key);
    } catch {
        return false;
    }
}

export const recoveryKeyField = () => html`
    <label class="field">
        <span>${t('Recovery key')}</span>
        <input
            class="key-text"
            name="key"
            dir="ltr"
            required
            autocomplete="off"
            autocapitalize="characters"
            spellcheck="false"
        />
    </label>
`;

/** @param {string} key */
const download = (key) => downloadText(`parley-recovery-key-${location.hostname}.txt`, `${key}\n`);

const oldKeyText = () =>
    t(
        'Your old recovery key will stop working, but your devices and passkeys keep their access. If someone else may have had the key, reset encryption instead.',
    );

/** @param {Client} client */
export async function addPasskey({ encryption, people, me }) {
    const passkey = await createPasskey(people.name(me), encryption.status.passkeys ?? []);
    await encryption.call('addPasskey', passkey);
}

/**
 * The key takes effect only once the user has entered it again, so closing the dialog changes nothing.
 * @param {Client} client
 * @param {Wizard} wizard
 * @param {Setup} setup
 */
async function offerKey(client, wizard, setup) {
    const { encryption } = client;
    const replaces = encryption.status.recovery;
    const key = (setup.key ??= await encryption.call('generateRecoveryKey'));
    const usePasskey = async () => {
        await addPasskey(client);
        wizard.finish();
    };
    /** @param {Record<string, string>} fields */
    const save = async (fields) => {
        if (!isKey(fields.key, key))
            throw { msg: t('This is not the key that was shown. Go back and save it again.') };
        await encryption.call('createRecoveryKey', key);
        wizard.finish();
        toast(t('Your recovery key is ready.'));
    };
    const confirmStep = () =>
        wizard.show(html`
            ${lead(t('Enter your recovery key to confirm that you have saved it.'))}
            <form class="fields" @submit=${action(save)}>
                ${recoveryKeyField()}
                <div class="buttons">
                    ${button(t('Back'), keyStep)}
                    <button type="submit" class="primary">${t('Confirm')}</button>
                </div>
            </form>
        `);
    const keyStep = () =>
        wizard.show(html`
            ${lead(
                t(
                    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.',
                ),
            )}
            ${replaces ? html`<p>${oldKeyText()}</p>` : ''}
            <p class="key-text recovery-key" dir="ltr" translate="no">${key}</p>
            <div class="buttons">
                ${button(t('Copy'), () => copyText(key))}
                ${button(t('Download'), () => download(key))}
                ${button(t('Continue'), confirmStep, 'primary')}
            </div>
            ${
                passkeysWork() && !replaces
                    ? button(t('Use a passkey instead'), usePasskey, 'link')
                    : ''
            }
        `);
    keyStep();
}

/** Resolves to whether a key or a passkey was saved. @param {Client} client @param {Setup} [setup] */
export async function setUpRecovery(client, setup = {}) {
    const wizard = new Wizard(t('Save your recovery key'));
    offerKey(client, wizard, setup).catch((error) => wizard.fail(explain(error)));
    const saved = await wizard.closed;
    if (!saved && setup.key)
        toast(t('The recovery key that was shown will not work until you confirm it.'));
    return saved;
}
