/* mute_user.js -- administrators of the organisation silence somebody for a while. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';
import { pauses } from '../ui/time.js';

/** @param {import('../../js/client.js').Client} client @returns {boolean} */
export const maySilence = ({ rank }) => rank === 'admin';

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {Event} event
 */
export function silenceMenu(client, user, event) {
    /** @param {number} until */
    const set = (until) => async () => {
        try {
            await client.session.request('user.silence', { user, until });
            toast(
                until > 0
                    ? t('User muted. They cannot send messages.')
                    : t('User unmuted. They can send messages again.'),
            );
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    };
    const labels = [t('Mute for 1 hour'), t('Mute for 8 hours'), t('Mute until tomorrow morning')];
    const items = pauses(client.now(), labels).map(({ label, until }) => ({
        label,
        act: set(until),
    }));
    showMenu(t('Mute user'), event, [...items, { label: t('Allow posting'), act: set(0) }]);
}
