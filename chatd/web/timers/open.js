/* open.js -- opens the forms and menus for reminders and scheduled messages, which are loaded on first use. */

import { t } from '../i18n/i18n.js';
import { loaded } from '../ui/dialogs.js';
import { status } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';

/** @import { Dialog } from '../ui/kit.js' */
/** @typedef {typeof import('./timer_forms.js')} Forms */

/**
 * Opens the dialog at once, so that no keystroke reaches the composer.
 * @param {string} title
 * @param {(forms: Forms, dialog: Dialog) => unknown} body - returns the template, once
 */
export async function timerDialog(title, body) {
    /** @type {unknown} */
    let template = status(t('Loading\u2026'));
    const dialog = showDialog(title, () => template);
    const forms = await import('./timer_forms.js').catch(() => null);
    template = forms ? body(forms, dialog) : status(t('The connection was lost.'));
    dialog.draw();
    /** @type {HTMLElement | null} */ (dialog.element.querySelector('textarea, select'))?.focus();
}

/** @type {Forms['snoozeMenu']} */
export async function snoozeMenu(client, reminder, event) {
    const under = event.currentTarget.getBoundingClientRect(); // The event loses its target meanwhile.
    (await loaded(import('./timer_forms.js')))?.snoozeMenu(client, reminder, { under });
}
