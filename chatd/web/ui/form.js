/* form.js -- a form of a few fields; why it was refused stands below it. */

import { busy } from './dialogs.js';
import { h } from './dom.js';

/** @param {string} label @param {Record<string, any>} attributes */
export function field(label, attributes) {
    return h('input', { type: 'text', 'aria-label': label, placeholder: label, ...attributes });
}

/**
 * act() is told the fields by name; it throws a refusal. look: the button's class.
 * @param {(Node | null)[]} inputs
 * @param {string} yes
 * @param {(fields: Record<string, string>) => Promise<unknown>} act
 */
export function form(inputs, yes, act, look = '.primary') {
    const button = h(`button${look}`, { type: 'submit' }, yes);
    const why = h('p.why', { role: 'alert' });
    /** @param {Event} event */
    const submit = (event) => {
        event.preventDefault();
        const fields = /** @type {Record<string, string>} */ (
            Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target)))
        );
        busy(
            button,
            async () => act(fields),
            (text) => (why.textContent = text),
        );
    };
    return h('form.link-form', { onsubmit: submit }, ...inputs, button, why);
}
