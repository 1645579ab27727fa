/* save_text.js -- lets the user keep a text that is shown only once, such as a recovery key. */

import { t } from '../i18n/i18n.js';
import { toast } from './dialogs.js';

const DOWNLOAD_MS = 60_000; // How long the browser may take to read the file.

/** @param {string} text */
export async function copyText(text) {
    try {
        await navigator.clipboard.writeText(text);
        toast(t('Copied'));
    } catch {
        toast(t('Copy it manually'));
    }
}

/** @param {string} name @param {string | Blob} text */
export function downloadText(name, text) {
    const href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
    Object.assign(document.createElement('a'), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MS);
}
