/* picker.js -- opens the emoji picker, and suggests emoji in the message box. The rest is in
 * choices.js, which is loaded after the chat list. */

import { t } from '../i18n/i18n.js';
import { h, setText } from '../ui/dom.js';
import { openAt } from '../ui/menu.js';

export const loadChoices = () => import('./choices.js');

/**
 * The dialog opens at once, so that no keystroke reaches the message box.
 * @param {import('../app/app.js').App} app
 * @param {Event} event - of the button that asks
 * @param {(emoji: string) => void} chosen - after the picker has closed
 */
export async function pickEmoji({ client }, event, chosen) {
    if (document.querySelector('dialog[open]')) return;
    const input = h('input', {
        type: 'search',
        role: 'combobox',
        'aria-label': t('Search emoji'),
        'aria-controls': 'emoji',
        'aria-autocomplete': 'list',
        'aria-expanded': 'true',
        placeholder: t('Search emoji'),
        autocomplete: 'off',
        spellcheck: 'false',
    });
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const list = h('div.emoji-list', {
        id: 'emoji',
        role: 'listbox',
        'aria-label': t('Emoji'),
        tabindex: '-1',
        autofocus: !matchMedia('(hover: hover)').matches, // A phone's keyboard would cover the list.
    });
    const head = h('div.emoji-head', {}, input);
    const dialog = h('dialog.menu.emoji-picker', { 'aria-label': t('Emoji') }, head, note, list);
    openAt(dialog, event);
    try {
        const { Picker } = await loadChoices();
        await new Picker(client.store, { dialog, input, note, list }, chosen).load();
    } catch {
        setText(note, t('Could not load emoji. Try again in a minute.'));
    }
}

/**
 * @param {import('../app/app.js').App} app
 * @returns {import('../composer/autocomplete.js').Source}
 */
export const emojiSource = ({ client }) => ({
    optional: true, // As in "meet at :30" and "the column :name".
    // As in a message, no emoji follows the signs in /users/:id and [:x:].
    pattern:
        /(?<=^|[^!-~\p{L}\p{N}\u2060]|[(*_~!?,])[:\uff1a]([\p{L}\p{N}+][\p{L}\p{M}\p{N}_+-]*[:\uff1a]?|-1:)$/u,
    find: (wanted, show) =>
        loadChoices().then(
            ({ suggest }) => suggest(client.store, wanted, show),
            () => {}, // The next key tries again.
        ),
});
