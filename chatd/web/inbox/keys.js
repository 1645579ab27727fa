/* keys.js -- the Inbox's keyboard shortcuts. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { command, composes, isField } from '../ui/keyboard.js';

/** @typedef {'next' | 'previous' | 'done' | 'undo' | 'reply' | 'react' | 'showMore' | 'open' | 'close'} Action */

/** @type {Record<string, Action>} */
const KEYS = {
    j: 'next',
    k: 'previous',
    e: 'done',
    z: 'undo',
    r: 'reply',
    '+': 'react',
    m: 'showMore',
    o: 'open',
};
/** These have other meanings inside a card. @type {Record<string, Action>} */
const CARD_KEYS = { ArrowDown: 'next', ArrowUp: 'previous', Enter: 'open' };

/**
 * @param {KeyboardEvent} event
 * @param {boolean} isOnCard - the card itself has the focus
 * @returns {Action | undefined}
 */
export function actionOf(event, isOnCard) {
    const { key = '', code, repeat, target, altKey, ctrlKey, metaKey } = event;
    if (event.defaultPrevented || composes(event) || document.querySelector('dialog[open]'))
        return undefined;
    if (key === 'Escape') return event.shiftKey ? undefined : 'close';
    if (isField(target)) return undefined;
    if (command(event) === 'z') return repeat ? undefined : 'undo';
    if (altKey || ctrlKey || metaKey) return undefined;
    // On a keyboard without Latin letters, the place of the key counts.
    const name = /^[^\0-\u024f]$/.test(key) ? code.replace('Key', '') : key;
    const action = (isOnCard && CARD_KEYS[key]) || KEYS[name.toLowerCase()];
    // A key that is held down must not dismiss cards that the user has not seen.
    return repeat && action !== 'next' && action !== 'previous' ? undefined : action;
}

/** The line that teaches the keys. */
export function keyHints() {
    const hints = [
        ['J K', t('Move')],
        ['R', t('Reply')],
        ['+', t('React')],
        ['E', t('Done')],
        ['Z', t('Undo')],
        ['O', t('Open')],
    ];
    return html`<ul class="inbox-keys" aria-label=${t('Keyboard shortcuts')}>
        ${hints.map(
            ([keys, label]) =>
                html`<li>${keys.split(' ').map((key) => html`<kbd>${key}</kbd>`)} ${label}</li>`,
        )}
    </ul>`;
}
