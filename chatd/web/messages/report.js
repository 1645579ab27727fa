/* report.js -- telling the organisation's administrators of a message: a dialog. */

import { cleanText } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { busy, openDialog, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';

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
    const quoted = encrypted ? { text: row.text } : {};
    const title = t('Report this message');
    const input = h('textarea', { rows: '3' });
    const why = h('p.why', { role: 'alert' });
    /** @param {Event} event */
    const submit = (event) => {
        event.preventDefault();
        const text = cleanText(input.value.trim());
        if (new TextEncoder().encode(text).length > WHY_BYTES_MAX) {
            why.textContent = t('This is too long.');
            return;
        }
        const report = async () => {
            await client.session.request('report', {
                c,
                s,
                ...quoted,
                ...(text ? { why: text } : {}),
            });
            dialog.close();
            toast(t('Report sent to the administrators.'));
        };
        busy(button, report, (text) => (why.textContent = text));
    };
    const button = h('button.primary', { type: 'submit' }, t('Report'));
    const dialog = h(
        'dialog',
        { 'aria-label': title },
        h(
            'form.dialog-body',
            { onsubmit: submit },
            h('h2', {}, title),
            h(
                'p.quiet-text',
                {},
                t(
                    'Your organization\u2019s administrators will be able to read this message. No one else will be notified.',
                ),
            ),
            encrypted
                ? h(
                      'p.quiet-text',
                      {},
                      t(
                          'This chat is encrypted. The report includes the text of this message, but no other messages and no files.',
                      ),
                  )
                : null,
            h('label.field', {}, h('span', {}, t('Why are you reporting it?')), input),
            why,
            h(
                'div.buttons',
                {},
                h('button', { type: 'button', onclick: () => dialog.close() }, t('Cancel')),
                button,
            ),
        ),
    );
    openDialog(dialog);
    input.focus();
}
