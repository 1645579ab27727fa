/* stranded.js -- asks for a password if the user has no way to log in again. The dialogs are in
 * password.js, which the first load does not include. */

import { html, nothing } from 'lit-html';

import { loadScreens, withScreens } from '../app/lazy_view.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';

/** @import { Client } from '../../js/client.js' */

/** Resolves to the user's login. If the server does not answer, it says so and resolves to null. @param {Client} client */
export async function known(client) {
    const login = await client.account.ask();
    if (login === null) toast(t('The server is not responding. Try again in a moment.'));
    return login;
}

/** Resolves to whether the user can log in again after logging out. @param {Client} client */
export async function canReturn(client) {
    const login = await known(client);
    if (!client.account.stranded) return login !== null;
    const screens = await loadScreens();
    if (screens) return screens.askBeforeLogout(client);
    toast(t('The connection was lost.'));
    return false;
}

/** A notice for the chat list. @param {Client} client */
export function passwordReminder(client) {
    if (!client.account.stranded) return nothing;
    const open = () => withScreens(({ passwordDialog }) => passwordDialog(client));
    return html`<button type="button" class="notice" @click=${open}>
        ${t('Set a password to log in elsewhere')}
    </button>`;
}
