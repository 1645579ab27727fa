/* wizard.js -- a dialog that shows one step at a time, and the parts that steps are made of. */

import { failureText, glyph, html, showDialog, t, whyNot, working } from './kit.js';

/** @import { Client } from '../../js/client.js' */

/** @param {any} error - from the engine, the server or a screen */
export function explain(error) {
    switch (error.reason) {
        case 'malformed-key':
        case 'wrong-key':
            return t('This recovery key is incorrect. Check it for typos, or use your newest key.');
        case 'bad-secrets':
            return t('The stored keys do not match your account, so they were not used.');
        case 'offline':
            return whyNot({ code: 0 });
        case 'storage-blocked':
        case 'storage-full':
        case 'unavailable':
            return failureText(error.reason);
    }
    if (error.code !== undefined || error.msg) return whyNot(error);
    return t('Something went wrong: {why}', { why: error.message });
}

/** @param {() => unknown} work */
async function explained(work) {
    try {
        await work();
    } catch (error) {
        throw { msg: explain(error) };
    }
}

/**
 * Returns a listener that disables its button while the work runs, and shows a failure in the
 * `.why` of the step.
 * @param {(fields: Record<string, string>) => unknown} work - gets a form's fields
 */
export const action = (work) => (/** @type {any} */ event) => {
    const why = event.currentTarget.closest('.key-screen').querySelector('.why');
    working(
        (fields) => explained(() => work(fields)),
        (text) => why.replaceChildren(text),
    )(event);
};

/** @param {string} label @param {() => unknown} work @param {string} [look] - the class */
export const button = (label, work, look = '') =>
    html`<button type="button" class=${look} @click=${action(work)}>${label}</button>`;

/** The text of a step. It takes the focus, so that screen readers read it. @param {string} text */
export const lead = (text) => html`<p class="key-lead" tabindex="-1">${text}</p>`;

/** A step without any choice. @param {string} text */
export const waiting = (text) => html`<span class="key-spinner"></span>${lead(text)}`;

/** Returns the function that stops listening. @param {Client} client @param {(detail: any) => void} listener */
export function onEncryption(client, listener) {
    /** @param {string} what @param {any} detail */
    const filtered = (what, detail) => what === 'encryption' && listener(detail);
    client.subscribe(filtered);
    return () => client.listeners.delete(filtered);
}

export class Wizard {
    succeeded = false;
    /** @type {unknown} */
    step = '';

    /** @param {string} title */
    constructor(title) {
        const body = () =>
            html`<div class="key-screen">
                <div class="key-step">${this.step}</div>
                <p class="why" role="alert"></p>
            </div>`;
        const { element, draw } = showDialog(title, body);
        this.dialog = element;
        this.draw = draw;
        this.steps = /** @type {HTMLElement} */ (element.querySelector('.key-step'));
        this.why = /** @type {HTMLElement} */ (element.querySelector('.why'));
        /** @type {Promise<boolean>} Whether it succeeded, once the dialog has closed. */
        this.closed = new Promise((resolve) =>
            this.dialog.addEventListener('close', () => resolve(this.succeeded)),
        );
    }

    /** @param {unknown} step - a template */
    show(step) {
        const before = this.steps.textContent;
        this.step = step;
        this.draw();
        if (this.steps.textContent === before) return;
        this.why.textContent = '';
        const first = this.steps.querySelector('input') ?? this.steps.querySelector('.key-lead');
        /** @type {HTMLElement | null} */ (first)?.focus();
    }

    /** Shows the last step. @param {string} text @param {unknown} [more] - a template below the text */
    succeed(text, more = '') {
        this.succeeded = true;
        this.show(html`
            <span class="key-result good">${glyph('shield')}</span>${lead(text)} ${more}
            <div class="buttons">${button(t('Done'), () => this.dialog.close(), 'primary')}</div>
        `);
    }

    /** @param {string} text @param {string} [label] @param {() => unknown} [remedy] */
    fail(text, label, remedy) {
        this.show(html`
            <span class="key-result bad">${glyph('warning')}</span>${lead(text)}
            <div class="buttons">
                ${button(t('OK'), () => this.dialog.close())}
                ${label && remedy ? button(label, remedy, 'primary') : ''}
            </div>
        `);
    }

    finish() {
        this.succeeded = true;
        this.dialog.close();
    }
}
