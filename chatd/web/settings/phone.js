/* phone.js -- starts the phone's setup (phone_setup.js) when it is due. */

import { permission } from '../notifications/desktop.js';
import { loaded } from '../ui/dialogs.js';
import { isInstalled, SETUP_DUE } from './install.js';

/** @param {import('../app/app.js').App} app @param {import('../ui/kit.js').Show} [show] */
export const setUpPhone = async (app, show) =>
    (await loaded(import('./phone_setup.js')))?.phoneSetup(app, show);

/**
 * On iOS the installed app gets only Safari's cookies, so it cannot know that a setup has begun. It
 * therefore offers the setup whenever it has not asked for notifications before.
 * @param {import('../app/app.js').App} app
 */
export function resumeSetup(app) {
    const isNewApp =
        isInstalled() && permission() === 'default' && matchMedia('(pointer: coarse)').matches;
    const { client } = app;
    if (!client.store.get(SETUP_DUE, isNewApp)) return;
    const stop = client.subscribe(() => {
        if (!client.session.online) return; // The login may have ended, or lack a second factor.
        stop();
        setUpPhone(app);
    });
}
