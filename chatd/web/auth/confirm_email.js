/* confirm_email.js -- the mail address that I log in by is mine: only then a new password is set by it. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { post } from './api.js';

/** Have a link mailed there, or come with its code. @param {{code?: string}} fields */
export async function confirmAddress(fields = {}) {
    try {
        const { to } = await post('confirm', fields);
        const text = t('We sent a confirmation link to {to}. It expires in 24 hours.', { to });
        toast(to ? text : t('Your email address is confirmed.'));
    } catch (refusal) {
        toast(whyNot(refusal));
    }
}
