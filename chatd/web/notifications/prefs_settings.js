/* prefs_settings.js -- the settings for keywords and read receipts. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';

const KEYWORDS_MAX = 30; // The server's limits.
const KEYWORD_BYTES_MAX = 100;

/** Splits at commas, also Arabic, Chinese and Japanese ones. @param {string} text */
function parseKeywords(text) {
    const words = text
        .split(/[,\u060c\u3001\uff0c]/)
        .map((word) => word.trim().replace(/\s+/g, ' '));
    return [...new Set(words.filter(Boolean))];
}

/** @param {import('../../js/client.js').Client} client */
export function prefsSettings({ prefs }) {
    /** @param {Event} event */
    const saveKeywords = ({ target }) => {
        const input = /** @type {HTMLInputElement} */ (target);
        const keywords = parseKeywords(input.value);
        const tooLong = keywords.some((word) => new Blob([word]).size > KEYWORD_BYTES_MAX);
        if (tooLong || keywords.length > KEYWORDS_MAX)
            toast(t('Not saved. Enter up to 30 short keywords, separated by commas.'));
        else prefs.set({ keywords }).catch((refusal) => toast(whyNot(refusal)));
    };
    /** @param {Event} event */
    const saveReceipts = ({ target }) => {
        const box = /** @type {HTMLInputElement} */ (target);
        prefs.set({ receipts: box.checked }).catch((refusal) => {
            box.checked = prefs.receipts;
            toast(whyNot(refusal));
        });
    };
    return html`<label class="field">
            <span>${t('My keywords')}</span>
            <input
                type="text"
                dir="auto"
                autocomplete="off"
                aria-describedby="keywords-hint"
                .value=${prefs.keywords.join(', ')}
                @change=${saveKeywords}
            />
        </label>
        <p id="keywords-hint" class="quiet-text">
            ${t('You are notified when a message contains one of these words. Separate them with commas.')}
        </p>
        <label class="check">
            <input type="checkbox" .checked=${prefs.receipts} @change=${saveReceipts} />
            <span>${t('Let others see when I have read their messages')}</span>
        </label>`;
}
