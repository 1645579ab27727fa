/* menu.js -- a menu at a place on the page, by mouse, finger and keyboard. */

import { html, nothing, render } from 'lit-html';

import { openDialog } from './dialogs.js';
import { glyph } from './kit.js';

const EDGE_PX = 8; // From the edges of the window.
const GAP_PX = 4; // From the button that opened it.
const PRESS_MS = 500; // As long as phones take for it.

/**
 * @typedef {object} Item
 * @property {string} label
 * @property {(event?: any) => void} act - its event opens a next menu under the chosen item, where a
 *     double click does not meet it
 * @property {boolean} [danger]
 * @property {boolean} [checked] - set for the items of a choice
 */

/**
 * Shows items beside the button that was clicked, or at the pointer for a context menu.
 * @param {string} label
 * @param {Event} event
 * @param {(Item | false | null | undefined)[]} entries - only the items are shown
 */
export function showMenu(label, event, entries) {
    const items = /** @type {Item[]} */ (entries.filter(Boolean));
    if (items.length === 0 || document.querySelector('dialog[open]')) return;
    /** @param {Item['act']} act */
    const choose =
        (act) =>
        (/** @type {{currentTarget: HTMLElement}} */ { currentTarget }) => {
            const under = currentTarget.getBoundingClientRect();
            dialog.close();
            act({ under });
        };
    /** @param {Item} item */
    const button = ({ label: text, act, danger, checked }) =>
        html`<button
            type="button"
            class=${danger ? 'bad' : nothing}
            role=${checked === undefined ? 'menuitem' : 'menuitemradio'}
            aria-checked=${checked ?? nothing}
            @click=${choose(act)}
        >
            ${text}${checked ? glyph('one') : nothing}
        </button>`;
    /** @param {KeyboardEvent} key */
    const walk = (key) => {
        const buttons = [...dialog.querySelectorAll('button')];
        const at = buttons.findIndex((one) => one === document.activeElement);
        const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[key.key];
        if (next === undefined) return;
        key.preventDefault();
        buttons.at(next % buttons.length)?.focus();
    };
    const dialog = document.createElement('dialog');
    dialog.className = 'menu';
    dialog.setAttribute('aria-label', label);
    render(
        html`<div class="menu-body" role="menu" aria-label=${label} @keydown=${walk}>
            ${items.map(button)}
        </div>`,
        dialog,
    );
    // The second half of a double click on what opened the menu chooses nothing, nor ends it.
    dialog.addEventListener(
        'click',
        (/** @type {MouseEvent} */ click) => click.detail > 1 && click.stopPropagation(),
        true,
    );
    openAt(dialog, event);
}

/**
 * Open a dialog where it was asked for, within the window.
 * @param {HTMLDialogElement} dialog - of class menu
 * @param {Event} event
 */
export function openAt(dialog, event) {
    const { x, y: below, above = 0 } = placeOf(event);
    openDialog(dialog);
    const { width, height } = dialog.getBoundingClientRect();
    const y = above > height && below + height > innerHeight - EDGE_PX ? above - height : below;
    /** @param {number} want @param {number} size @param {number} room */
    const fit = (want, size, room) => Math.max(EDGE_PX, Math.min(want, room - size - EDGE_PX));
    dialog.style.setProperty('--x', `${fit(x, width, innerWidth)}px`);
    dialog.style.setProperty('--y', `${fit(y, height, innerHeight)}px`);
}

/** @param {any} event */
function placeOf({ type, clientX = 0, clientY = 0, currentTarget, target, under }) {
    const isButton = type === 'click' && currentTarget instanceof HTMLButtonElement;
    const box = under ?? (isButton ? currentTarget.getBoundingClientRect() : null);
    if (box) return { x: box.left, y: box.bottom + GAP_PX, above: box.top - GAP_PX };
    if (clientX > 0 || clientY > 0) return { x: clientX, y: clientY };
    const { left, bottom } = (target ?? currentTarget).getBoundingClientRect();
    return { x: left, y: bottom };
}

/**
 * Call open(event) for a right click, the menu key, or a finger that stays. Some phones know no
 * `contextmenu`, so the finger is timed here; showMenu() takes the first of the two.
 * @param {HTMLElement} element
 * @param {(event: Event) => void} open
 * @param {string} selector - only the descendants that match have a menu
 */
export function onMenuAsked(element, open, selector = '*') {
    const hasMenu = (/** @type {any} */ { target }) => target.closest(selector) !== null;
    let timer = 0;
    let opened = false;
    /** @param {PointerEvent} event */
    const begin = (event) => {
        opened = false;
        if (event.pointerType !== 'touch' || !hasMenu(event)) return;
        const { clientX, clientY, target } = event;
        timer = setTimeout(() => {
            opened = true;
            open(/** @type {any} */ ({ clientX, clientY, target, currentTarget: element }));
        }, PRESS_MS);
    };
    const end = () => clearTimeout(timer);
    element.addEventListener('pointerdown', begin);
    element.addEventListener('pointerup', end);
    element.addEventListener('pointercancel', end); // The finger scrolls.
    // Lifting the finger would be a click, outside of the menu.
    element.addEventListener('touchend', (event) => opened && event.preventDefault());
    element.addEventListener('contextmenu', (event) => {
        if (!hasMenu(event)) return;
        event.preventDefault();
        open(event);
    });
}
