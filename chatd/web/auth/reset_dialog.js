/* reset_dialog.js -- the dialog in which an administrator creates a password reset link. */

import { html, nothing } from 'lit-html';

import { isAccount } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { copyField, form, hint, offerCopy, status } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { untilTime } from '../ui/time.js';
import { labeledName } from '../users/names.js';

/** @param {import('../../js/client.js').Client} client @param {string} user @returns {boolean} */
export const mayReset = ({ rank }, user) => rank === 'admin' && isAccount(user);

/** @param {import('../../js/client.js').Client} client @param {string} user */
export function resetDialog(client, user) {
    const name = labeledName(client, user);
    const text = t(
        'Anyone who opens this link can log in as {who}. Do not share it with anyone else.',
        { who: name },
    );
    const option = html`<label class="check">
        <input type="checkbox" name="factor" />${t('Also reset two-factor authentication')}
    </label>`;
    let note = '';
    let link = '';
    /** @param {Record<string, string>} fields */
    const create = async ({ factor }) => {
        const fields = factor ? { user, factor: true } : { user };
        const { code, until } = await client.session.request('user.reset', fields);
        const time = untilTime(until, client.now());
        note = t('The link can be used once and expires {time}.', { time });
        link = `${location.origin}/#reset=${code}`;
        offerCopy(dialog);
    };
    const dialog = showDialog(t('Reset password for {who}', { who: name }), () => [
        hint(text),
        form(option, t('Create link'), create),
        link ? copyField(t('Link'), link) : nothing,
        status(note),
    ]);
}
