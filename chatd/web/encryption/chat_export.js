/* chat_export.js -- saves a chat as a text file. For an encrypted chat, the server can export only ciphertext. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { form, status } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { downloadText } from '../ui/save_text.js';
import { unlockDevice } from './keys.js';

/** @param {import('../app/app.js').App} app @param {string} c */
export async function exportChat(app, c) {
    const { client } = app;
    const encrypted = client.encryption.isEncrypted(c);
    if (encrypted && !(await unlockDevice(app))) return;
    const canceled = new AbortController();
    let note = '';
    /** @param {string} text */
    const tell = (text) => {
        note = text;
        dialog.draw();
    };
    const save = async () => {
        tell(encrypted ? t('Decrypting\u2026') : t('Loading\u2026'));
        const file = await client.encryption
            .exportChat(c, { signal: canceled.signal })
            .finally(() => tell(''));
        if (canceled.signal.aborted) return;
        downloadText(`${client.title(c) ?? 'Parley'}.txt`, file);
        dialog.close();
    };
    const about = t(
        'This saves the messages as a text file, which is not encrypted. Attachments are not included.',
    );
    const body = () => form([html`<p>${about}</p>`, status(note)], t('Export'), save);
    const dialog = showDialog(t('Export chat'), body, () => canceled.abort());
}
