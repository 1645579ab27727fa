/* stranded.js -- asks for a password if the user has no way to log in again. The dialogs are in
 * password.js, which the first load does not include. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { loaded } from '../ui/dialogs.js';
import { knownLogin } from './known_login.js';

/** @import { Client } from '../../js/client.js' */

/** Resolves to whether the user can log in again after logging out. @param {Client} client */
export async function canReturn(client) {
    const login = await knownLogin(client);
    if (!client.account.stranded) return login !== null;
    return (await loaded(import('./password.js')))?.askBeforeLogout(client) ?? false;
}

/** A notice for the chat list. @param {Client} client */
export function passwordReminder(client) {
    if (!client.account.stranded) return nothing;
    const open = async () => (await loaded(import('./password.js')))?.passwordDialog(client);
    return html`<button type="button" class="notice" @click=${open}>
        ${t('Set a password to log in elsewhere')}
    </button>`;
}
