/* chat_export.js -- saves an encrypted chat as a text file. The server can export only ciphertext. */

import { html, nothing, render } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { busy, sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { unlockDevice } from './keys.js';

const REVOKE_MS = 60000; // The browser has started the download by then.

/** @param {import('../app/app.js').App} app @param {string} c */
export async function exportChat(app, c) {
    const { client } = app;
    if (!(await unlockDevice(app))) return;
    const canceled = new AbortController();
    const body = h('div.chat-export');
    const dialog = sheet(t('Export chat'), body);
    dialog.addEventListener('close', () => canceled.abort());
    const save = async () => {
        draw(t('Decrypting\u2026'), '');
        const file = await client.encryption.exportChat(c, { signal: canceled.signal });
        if (canceled.signal.aborted) return;
        const href = URL.createObjectURL(file);
        h('a', { href, download: `${client.title(c) ?? 'Parley'}.txt` }).click();
        setTimeout(() => URL.revokeObjectURL(href), REVOKE_MS);
        dialog.close();
    };
    /** @param {Event} event */
    const click = ({ currentTarget }) => busy(currentTarget, save, (why) => void draw('', why));
    /** @param {string} status @param {string} why */
    const draw = (status, why) =>
        render(
            html`<p>
                    ${t('This saves the messages as a text file, which is not encrypted. Attachments are not included.')}
                </p>
                <p class="quiet-text" role="status">${status}</p>
                ${why ? html`<p class="why" role="alert">${why}</p>` : nothing}
                <div class="buttons">
                    <button type="button" class="primary" @click=${click}>${t('Export')}</button>
                </div>`,
            body,
        );
    draw('', '');
}
