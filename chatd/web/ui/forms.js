/* forms.js -- the templates that dialogs are made of: forms, fields, and rows with an action. */

import { html, nothing } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';

import { t } from '../i18n/i18n.js';
import { busy, toast } from './dialogs.js';
import { showDialog } from './kit.js';

/** @typedef {(fields: Record<string, string>) => unknown} Work - throws a refusal or {msg} */

/**
 * Returns a listener for a form or a button. It disables the button while the work runs.
 * @param {Work} work - gets a form's fields
 * @param {(why: string) => void} [tell] - shows a failure; by default in a toast
 */
export const working = (work, tell) => (/** @type {any} */ event) => {
    event.preventDefault();
    const target = event.currentTarget;
    const isForm = target instanceof HTMLFormElement;
    const fields = /** @type {any} */ (isForm ? Object.fromEntries(new FormData(target)) : {});
    tell?.('');
    return busy(
        isForm ? target.querySelector('[type=submit]') : target,
        async () => work(fields),
        tell,
    );
};

/** @param {unknown} fields @param {string} yes - the submit button's label @param {Work} work */
export function form(fields, yes, work) {
    /** @param {any} event */
    const submit = (event) => {
        const why = event.currentTarget.querySelector('.why');
        // The user may have left the form while it was waiting for the server.
        working(work, (text) => (why.isConnected ? why.replaceChildren(text) : toast(text)))(event);
    };
    return html`<form class="fields" @submit=${submit}>
        ${fields}
        <p class="why" role="alert"></p>
        <div class="buttons"><button type="submit" class="primary">${yes}</button></div>
    </form>`;
}

/** @param {string} label @param {unknown} input */
export const labeled = (label, input) =>
    html`<label class="field"><span>${label}</span>${input}</label>`;

/** @param {string} text */
export const hint = (text) => html`<p class="quiet-text">${text}</p>`;

/** A line that screen readers announce when it changes. @param {string} text */
export const status = (text) => html`<p class="quiet-text" role="status">${text || nothing}</p>`;

/**
 * A button that looks like a link, and is disabled while its work runs.
 * @param {string} text
 * @param {Work} work
 * @param {string} [label] - for screen readers, if the text needs its row to make sense
 */
export const linkAction = (text, work, label) =>
    html`<button type="button" class="link" aria-label=${label ?? nothing} @click=${working(work)}>
        ${text}
    </button>`;

/**
 * A row of a `ul.members`.
 * @param {unknown} picture
 * @param {unknown} title
 * @param {unknown[]} details - a line each; empty ones are left out
 * @param {unknown} [action]
 */
export const memberRow = (picture, title, details = [], action = nothing) =>
    html`<li class="member">
        ${picture}
        <span class="member-text">
            <span dir="auto">${title}</span>
            ${details.filter(Boolean).map((line) => html`<span class="quiet-text" dir="auto">${line}</span>`)}
        </span>
        ${action}
    </li>`;

/** A link or a secret, with a button that copies it. @param {string} label @param {string} value */
export function copyField(label, value) {
    /** Pages without TLS have no navigator.clipboard. @param {any} event */
    const copy = ({ currentTarget }) => {
        currentTarget.previousElementSibling.select();
        currentTarget.textContent = document.execCommand('copy')
            ? t('Copied')
            : t('Copy it manually');
    };
    const field = html`<div class="made-link">
        <input type="text" readonly dir="ltr" aria-label=${label} .value=${value} />
        <button type="button" class="primary" @click=${copy} .textContent=${t('Copy')}></button>
    </div>`;
    return keyed(value, field); // A new value has not been copied yet.
}

/** Redraws a dialog that now has a copyField(), and focuses its button. @param {import('./kit.js').Dialog} dialog */
export function offerCopy(dialog) {
    dialog.draw();
    /** @type {HTMLElement | null} */ (dialog.element.querySelector('.made-link button'))?.focus();
}

/**
 * Opens a dialog at once, so that no keystroke reaches the composer, and fills it when its script
 * has loaded.
 * @template T
 * @param {string} title
 * @param {Promise<T>} loading
 * @param {(script: T, dialog: import('./kit.js').Dialog) => unknown} body - returns the template, once
 */
export async function lazyDialog(title, loading, body) {
    /** @type {unknown} */
    let template = status(t('Loading\u2026'));
    const dialog = showDialog(title, () => template);
    const script = await loading.catch(() => null);
    template = script ? body(script, dialog) : status(t('The connection was lost.'));
    dialog.draw();
    /** @type {HTMLElement | null} */ (
        dialog.element.querySelector('textarea, select, [autofocus]')
    )?.focus();
}
