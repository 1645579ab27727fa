/* shortcuts_dialog.js -- the dialog that lists all keyboard shortcuts. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { MAC } from '../ui/keyboard.js';
import { showDialog } from '../ui/kit.js';

const shortcuts = () => [
    [MAC ? '\u2318 K' : 'Ctrl K', t('Search channels, people and messages')],
    [MAC ? '\u2325 \u2191 \u2193' : 'Alt \u2191 \u2193', t('Previous or next chat')],
    [
        MAC ? '\u2325 \u21e7 \u2191 \u2193' : 'Alt Shift \u2191 \u2193',
        t('Previous or next unread chat'),
    ],
    ['\u2191', t('Edit your last message (when the message box is empty)')],
    ['Enter', t('Send')],
    ['Shift Enter', t('New line')],
    [MAC ? '\u2318 B' : 'Ctrl B', t('Bold')],
    [MAC ? '\u2318 I' : 'Ctrl I', t('Italic')],
    [MAC ? '\u21e7 \u2318 X' : 'Ctrl Shift X', t('Strikethrough')],
    [MAC ? '\u2318 E' : 'Ctrl E', t('Code')],
    ['@', t('Mention someone')],
    [':', t('Insert an emoji by name')],
    ['J K', t('In the Inbox: next or previous conversation')],
    ['R', t('In the Inbox: reply')],
    ['+', t('In the Inbox: react')],
    ['M', t('In the Inbox: show earlier messages')],
    ['O', t('In the Inbox: open the conversation')],
    ['E', t('In the Inbox: done')],
    ['Z', t('In the Inbox: undo')],
    ['F6', t('Go to an incoming call')],
    ['Esc', t('Close the current dialog or panel, or mark the chat as read')],
    ['Shift Esc', t('Mark all as read')],
    ['?', t('Show keyboard shortcuts')],
];

/** @param {import('../ui/kit.js').Show} show */
export function keysDialog(show = showDialog) {
    /** @param {string[]} shortcut */
    const row = ([keys, text]) =>
        html`<div>
            <dt dir="ltr">${keys.split(' ').map((key) => html`<kbd>${key}</kbd>`)}</dt>
            <dd>${text}</dd>
        </div>`;
    show(t('Keyboard shortcuts'), () => html`<dl class="keys">${shortcuts().map(row)}</dl>`);
}
