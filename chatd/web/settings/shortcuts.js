/* shortcuts.js -- the keyboard shortcuts that work anywhere on the page.
 *
 * The chat list, the messages and the composer handle their own keys. */

import { command, composes, isField } from '../ui/keyboard.js';

/**
 * Do what a key asks for anywhere; true: it was one of these.
 * @param {import('../app/app.js').App} app
 * @param {KeyboardEvent} event
 */
export function pressed(app, event) {
    const { key, altKey, shiftKey, target } = event;
    if (event.defaultPrevented || composes(event) || document.querySelector('dialog[open]'))
        return false;
    if (command(event) === 'k') app.list.openSwitcher();
    else if (altKey && key === 'ArrowUp') app.list.step(-1, shiftKey);
    else if (altKey && key === 'ArrowDown') app.list.step(1, shiftKey);
    else if (shiftKey && key === 'Escape') app.list.markAllRead();
    else if (key === '?' && !isField(target)) app.withScreens(({ keysDialog }) => keysDialog());
    else return false;
    event.preventDefault();
    return true;
}
