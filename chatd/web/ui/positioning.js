/* positioning.js -- places a menu beside its anchor. It is a file of its own, loaded for the first menu. */

import { autoUpdate, computePosition, flip, offset, shift } from '@floating-ui/dom';

const EDGE_PX = 8; // From the edges of the window.
const GAP_PX = 4; // From the anchor.

/**
 * Sets `--x` and `--y` of an element, and again whenever its size or the window's changes.
 * @param {HTMLElement} element
 * @param {DOMRect} box - the anchor's, which may be gone by now
 * @param {() => void} placed - called after each update
 * @returns {() => void} stops the updates
 */
export function keepBeside(element, box, placed) {
    const anchor = { getBoundingClientRect: () => box };
    const style = getComputedStyle(document.body);
    // The body's padding is the safe area. Floating UI itself avoids the keyboard.
    const hasKeyboard = document.documentElement.classList.contains('has-keyboard');
    const gap = (/** @type {string} */ inset) => EDGE_PX + parseFloat(inset);
    const padding = {
        top: hasKeyboard ? EDGE_PX : gap(style.paddingTop),
        right: gap(style.paddingRight),
        bottom: hasKeyboard ? EDGE_PX : gap(style.paddingBottom),
        left: gap(style.paddingLeft),
    };
    const middleware = [offset(GAP_PX), flip({ padding }), shift({ padding, crossAxis: true })];
    return autoUpdate(anchor, element, async () => {
        const { x, y } = await computePosition(anchor, element, {
            strategy: 'fixed',
            placement: 'bottom-start',
            middleware,
        });
        element.style.setProperty('--x', `${x}px`);
        element.style.setProperty('--y', `${y}px`);
        placed();
    });
}
