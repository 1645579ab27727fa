/* prefs_settings.js -- the Notifications part of the settings, which is loaded on first use. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { bellItems } from './bell_menu.js';
import { permission } from './desktop.js';
import { pushRules } from './push_settings.js';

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
function prefsSettings({ prefs }) {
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

/** @param {import('../../js/client.js').Client} client */
function soundSetting({ store }) {
    /** @param {{target: HTMLInputElement}} event */
    const save = ({ target }) => store.set('sound', target.checked);
    return html`<label class="check">
        <input type="checkbox" .checked=${store.get('sound', true)} @change=${save} />
        <span>${t('Play a sound for new messages in this browser')}</span>
    </label>`;
}

/** @param {import('./bell.js').Bell} bell @param {import('../ui/kit.js').Show} show */
export function notifications(bell, show) {
    const told = {
        default: t('Notifications are not enabled in this browser yet.'),
        denied: t(
            'This browser is blocking notifications from Parley. Allow them in your browser settings.',
        ),
        granted: t('This browser notifies you of new messages when you are not looking at Parley.'),
    };
    const none = t('This browser does not support notifications.');
    /** @param {import('../ui/menu.js').Item} item */
    const choice = ({ label, act }) => {
        const choose = async () => {
            await act();
            dialog.draw();
            dialog.element.querySelector('.part-body')?.querySelector('button')?.focus();
        };
        return html`<button type="button" class="secondary" @click=${choose}>${label}</button>`;
    };
    const { client } = bell;
    const rules = pushRules(client, () => dialog.draw());
    const prefs = prefsSettings(client);
    const dialog = show(
        t('Notifications'),
        () =>
            html`<p>${told[permission()] ?? none}</p>
                ${bell.quiet ? html`<p>${t('Do not disturb until {time}', { time: bell.quiet })}</p>` : nothing}
                <div class="toolbar">${bellItems(bell).map(choice)}</div>
                ${rules()} ${prefs} ${soundSetting(client)}`,
    );
}
