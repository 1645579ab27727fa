/* confirm_email.js -- the mail address that I log in by is mine: only then a new password is set by it. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { post } from './api.js';

/** Have a link mailed there, or come with its code. @param {{code?: string}} fields */
export async function confirmAddress(fields = {}) {
    try {
        const { to } = await post('confirm', fields);
        const text = t('Open the link that is on its way to {to}. It works for a day.', { to });
        toast(to ? text : t('Your mail address is confirmed.'));
    } catch (refusal) {
        toast(whyNot(refusal));
    }
}
