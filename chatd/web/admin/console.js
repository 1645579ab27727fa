/* console.js -- the page of the admin console. Its screens are loaded on first use. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { loaded } from '../ui/dialogs.js';

/** @import { Client } from '../../js/client.js' */
/** @import { App } from '../app/app.js' */
/** @import { View } from '../ui/view_host.js' */

/** @param {Client} client */
export const hasConsole = ({ rank }) => rank === 'admin';

/** @param {Client} client */
export const mayInvite = ({ rank }) => rank === 'admin';

/** @param {Client} client @returns {Promise<unknown>} */
export const organizationDialog = async (client) =>
    (await loaded(import('./console_screens.js')))?.organizationDialog(client);

/** @param {App} app @param {Record<string, string>} params @returns {View} */
export function consolePage(app, params) {
    /** @type {import('./console_screens.js').Console | null} */
    let screens = null;
    let note = t('Loading\u2026');
    let closed = false;
    import('./console_screens.js')
        .then(({ Console }) => {
            if (!closed) screens = new Console(app, params.tab);
        })
        .catch(() => (note = t('The connection was lost.')))
        .finally(() => app.schedule());
    return {
        title: t('Admin console'),
        render: () => screens?.render() ?? html`<p class="quiet-text" role="status">${note}</p>`,
        close() {
            closed = true;
            screens?.close();
        },
    };
}
