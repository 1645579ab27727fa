/* mute_user.js -- administrators of the organisation silence somebody for a while. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';
import { pauses } from '../ui/time.js';

/** @param {import('../../js/client.js').Client} client @returns {boolean} */
export const maySilence = ({ rank, feat }) => rank === 'admin' && feat.has('user.silence');

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {Event} event
 */
export function silenceMenu(client, user, event) {
    const set = (until) => async () => {
        try {
            await client.session.request('user.silence', { user, until });
            toast(until > 0 ? t('They cannot write now.') : t('They can write.'));
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    };
    const labels = [
        t('Silence them for an hour'),
        t('Silence them for 8 hours'),
        t('Silence them until tomorrow morning'),
    ];
    const items = pauses(client.now(), labels).map(({ label, until }) => ({
        label,
        act: set(until),
    }));
    showMenu(t('Silence'), event, [...items, { label: t('Let them write'), act: set(0) }]);
}
