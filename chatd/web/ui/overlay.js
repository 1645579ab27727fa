/* overlay.js -- what lies over the page and has a history entry of its own, so that Back closes it.
 *
 * That is the viewers, and on a touch screen also dialogs, menus and the sheet of a message.
 * app/navigation.js keeps the entries. */

import { openDialog } from './dialogs.js';

/** Whether a finger is the main pointer. */
export const isTouch = () => matchMedia('(pointer: coarse)').matches;

/** Returns the open overlays, the topmost last. @returns {HTMLElement[]} */
export function overlays() {
    const selector = isTouch() ? 'dialog[open], .msg:focus-within > .tools' : '.viewer[open]';
    const found = /** @type {HTMLElement[]} */ ([...document.querySelectorAll(selector)]);
    // A message's toolbar is a sheet only where it is fixed, and it may be hidden.
    return found.filter(
        (one) => one.offsetHeight > 0 && getComputedStyle(one).position === 'fixed',
    );
}

/** Closes an overlay, unless a listener of its `back` event prevents that. @param {HTMLElement} overlay */
export function dismiss(overlay) {
    if (!overlay.dispatchEvent(new Event('back', { cancelable: true }))) return;
    if (overlay instanceof HTMLDialogElement) overlay.close();
    else /** @type {HTMLElement} */ (document.activeElement).blur();
}

/** Opens a viewer, and returns the function that closes it. @param {HTMLDialogElement} dialog */
export function openOverlay(dialog) {
    let leaving = false;
    // The dialog stays until the browser has gone back, so no other navigation can start meanwhile.
    const close = () => {
        if (!leaving && dialog.open && history.state?.overlays) history.back();
        else dialog.close();
        leaving = true;
    };
    dialog.addEventListener('cancel', (event) => {
        event.preventDefault();
        close();
    });
    openDialog(dialog);
    return close;
}
