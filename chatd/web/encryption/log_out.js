/* log_out.js -- what logging out does to this device's encryption keys. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { showDialog } from '../ui/kit.js';
import { hasEncryptedChats, hasRecovery, usesEncryption } from './key_status.js';
import { withScreens } from './keys.js';

/** @import { Client } from '../../js/client.js' */

const WAIT_MS = 10_000; // Logging out must work even if the server or the engine does not respond.

/** Resolves to null if the call fails or takes too long. @param {Client} client @param {string} method */
const tryCall = (client, method) =>
    Promise.race([
        client.encryption.call(method).catch(() => null),
        new Promise((resolve) => setTimeout(resolve, WAIT_MS, null)),
    ]);

/**
 * Warns that this is the last unlocked device, and offers a recovery key while one can still be made.
 * @param {boolean} recoverable - whether the user has set up a recovery key or a passkey
 * @returns {Promise<string>} 'leave', 'save', or '' if the user canceled
 */
function askOnLastDevice(recoverable) {
    const text = recoverable
        ? t(
              'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.',
          )
        : t(
              'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.',
          );
    /** @param {string} label @param {string} answer @param {string} [look] - the class */
    const choice = (label, answer, look = '') =>
        html`<button type="button" class=${look} @click=${() => element.close(answer)}>
            ${label}
        </button>`;
    const choices = recoverable
        ? [choice(t('Log out'), 'leave', 'primary'), choice(t('Save a new recovery key'), 'save')]
        : [
              choice(t('Save your recovery key'), 'save', 'primary'),
              choice(t('Log out anyway'), 'leave', 'final'),
          ];
    const body = html`<p>${text}</p>
        <div class="buttons stacked">${choices} ${choice(t('Cancel'), '')}</div>`;
    const { element } = showDialog(t('Log out'), () => body);
    return new Promise((resolve) =>
        element.addEventListener('close', () => resolve(element.returnValue)),
    );
}

/** Resolves to false if no other device has the keys and the user wants to stay. @param {Client} client */
async function mayDeleteKeys(client) {
    if (!hasEncryptedChats(client)) return true;
    const status = (await tryCall(client, 'status')) ?? client.encryption.status;
    if (status.state === 'locked' || status.state === 'none') return true;
    /** @type {{verified: boolean, current: boolean}[] | null} */
    const devices = await tryCall(client, 'devices');
    if (devices?.some(({ verified, current }) => verified && !current)) return true;
    const answer = await askOnLastDevice(hasRecovery(status));
    if (answer === 'save') return withScreens((screens) => screens.setUpRecovery(client));
    return answer === 'leave';
}

/** @param {Client} client */
const mayHaveEngine = (client) =>
    usesEncryption(client) || client.encryption.status.state !== 'loading';

/**
 * Returns the steps of logging out that concern the keys.
 * @param {Client} client
 * @param {string} storeName - of the engine's database
 */
export const logOutSteps = (client, storeName) => ({
    confirm: () => mayDeleteKeys(client),
    /** In the other tabs, whose engines would register the removed device again. */
    async close() {
        if (mayHaveEngine(client)) await tryCall(client, 'close');
    },
    /** Removes this device from the account, and its keys from the browser. */
    async erase() {
        if (mayHaveEngine(client)) await tryCall(client, 'logOut');
        try {
            // This works even if the engine could not start. It holds the key to the library's store.
            indexedDB.deleteDatabase(storeName);
        } catch {
            // Storage is blocked, so there are no keys.
        }
    },
});
