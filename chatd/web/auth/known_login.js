/* known_login.js -- asks the server for the user's login. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';

/**
 * Resolves to the user's login. If the server does not answer, it says so and resolves to null.
 * @param {import('../../js/client.js').Client} client
 */
export async function knownLogin(client) {
    const login = await client.account.ask();
    if (login === null) toast(t('The server is not responding. Try again in a moment.'));
    return login;
}
