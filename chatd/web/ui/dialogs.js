/* dialogs.js -- modal dialogs, confirmations and toasts. */

import { t } from '../i18n/i18n.js';
import { h, iconButton } from './dom.js';
import { whyNot } from './errors.js';
import { limited, TITLE_BYTES_MAX } from './length_limit.js';

const TOAST_MS = 5000;

/* A notice at the foot of the page, or of the dialog that covers it. */
export function toast(text) {
    document.querySelector('.toast')?.remove();
    const element = h('div.toast', { role: 'status' }, text);
    ([...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body).append(element);
    setTimeout(() => element.remove(), TOAST_MS);
}

/* Shows the error in a toast if the work fails. */
export const attempt = (work) => work.catch((refusal) => toast(whyNot(refusal)));

/**
 * Let a control do its work, once at a time; a refusal is told. The focus stays there, or goes to the
 * next row when the control's own is gone.
 * @param {any} control
 * @param {() => Promise<any>} work
 * @param {(why: string) => void} tell
 */
export async function busy(control, work, tell = toast) {
    const focused = document.activeElement === control;
    const row = control.closest('li');
    const near = row?.nextElementSibling ?? row?.previousElementSibling;
    control.disabled = true;
    try {
        await work();
    } catch (refusal) {
        tell(whyNot(refusal));
    }
    control.disabled = false;
    if (!focused || document.activeElement !== document.body) return;
    if (control.isConnected) control.focus();
    else (near?.querySelector('button') ?? document.querySelector('dialog[open] button'))?.focus();
}

/* Show a dialog; it leaves the page when closed. */
export function openDialog(dialog, closed = () => {}) {
    dialog.addEventListener('close', () => {
        dialog.remove();
        closed();
    });
    dialog.addEventListener('click', (event) => event.target === dialog && dialog.close());
    document.body.append(dialog);
    dialog.showModal();
    return dialog;
}

/**
 * Takes a dialog off the screen while other dialogs are shown, and brings it back as it was.
 * @template Result
 * @param {HTMLDialogElement} dialog - from openDialog(), without a `closed` callback
 * @param {() => Promise<Result>} work
 */
export async function inPlaceOf(dialog, work) {
    await new Promise((resolve) => {
        dialog.addEventListener('close', resolve, { once: true });
        dialog.close();
    });
    try {
        return await work();
    } finally {
        document.body.append(dialog);
        dialog.showModal();
    }
}

/** Returns the title bar of a dialog. @param {string} title @param {() => void} close */
export function dialogHead(title, close) {
    return h('div.dialog-head', {}, h('h2', {}, title), iconButton('close', t('Close'), close));
}

/**
 * Show a dialog with a title, and a way to close it.
 * @param {string} title
 * @param {...Node} children
 */
export function sheet(title, ...children) {
    const head = dialogHead(title, () => dialog.close());
    const dialog = h('dialog', { 'aria-label': title });
    dialog.append(h('div.dialog-body', {}, head, ...children));
    openDialog(dialog);
    dialog.querySelector('input[type=text]:not([readonly])')?.focus();
    return dialog;
}

/* Before what cannot be taken back: resolves to whether the person wants it. */
export function confirmDialog(text, yes) {
    return chooseDialog(text, yes, t('Cancel'), 'final');
}

/* Resolves to whether the person said yes. */
export function chooseDialog(text, yes, no, look = 'primary') {
    return new Promise((resolve) => {
        let agreed = false;
        const answer = (value) => () => {
            agreed = value;
            dialog.close();
        };
        const dialog = h(
            'dialog',
            { 'aria-label': text },
            h(
                'div.dialog-body',
                {},
                h('p', {}, text),
                h(
                    'div.buttons',
                    {},
                    h('button', { type: 'button', onclick: answer(false) }, no),
                    h(`button.${look}`, { type: 'button', onclick: answer(true) }, yes),
                ),
            ),
        );
        openDialog(dialog, () => resolve(agreed));
    });
}

/* Resolves to the text that the person gave for label, or to null. */
export function textDialog(label, value, yes, { bytes = TITLE_BYTES_MAX, required = true } = {}) {
    return new Promise((resolve) => {
        let answer = null;
        const input = h('input', { type: 'text', required, value });
        limited(input, bytes);
        const submit = (event) => {
            event.preventDefault();
            answer = input.value.trim() || (required ? null : '');
            dialog.close();
        };
        const dialog = h(
            'dialog',
            { 'aria-label': label },
            h(
                'form.dialog-body',
                { onsubmit: submit },
                h('label.field', {}, h('span', {}, label), input),
                h(
                    'div.buttons',
                    {},
                    h('button', { type: 'button', onclick: () => dialog.close() }, t('Cancel')),
                    h('button.primary', { type: 'submit' }, yes),
                ),
            ),
        );
        openDialog(dialog, () => resolve(answer));
        input.select();
    });
}
