/* report.js -- telling the organisation's administrators of a message: a dialog. */

import { html, nothing } from 'lit-html';

import { unescaped } from '../../js/base/escapes.js';
import { cleanText } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { form, hint, labeled } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';

const WHY_BYTES_MAX = 1000; // As the server takes it.

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} c
 * @param {any} row - of the message, as rows.js makes it
 */
export function reportDialog(client, c, row) {
    const { s } = row;
    // The server cannot read an encrypted message, so the report carries its text.
    const encrypted = client.encryption.isEncrypted(c) && !row.unreadable;
    const quoted = encrypted ? { text: unescaped(row.text) } : {};
    /** @param {Record<string, string>} fields */
    const report = async (fields) => {
        const why = cleanText(fields.why.trim());
        if (new TextEncoder().encode(why).length > WHY_BYTES_MAX)
            throw { msg: t('This is too long.') };
        await client.session.request('report', { c, s, ...quoted, ...(why ? { why } : {}) });
        dialog.close();
        toast(t('Report sent to the administrators.'));
    };
    const readers = t(
        'Your organization\u2019s administrators will be able to read this message. No one else will be notified.',
    );
    const included = t(
        'This chat is encrypted. The report includes the text of this message, but no other messages and no files.',
    );
    const input = html`<textarea name="why" rows="3" autofocus></textarea>`;
    const dialog = showDialog(t('Report this message'), () => [
        hint(readers),
        encrypted ? hint(included) : nothing,
        form(labeled(t('Why are you reporting it?'), input), t('Report'), report),
    ]);
}
