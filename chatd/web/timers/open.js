/* open.js -- opens the forms and menus for reminders and scheduled messages, which are loaded on first use. */

import { t } from '../i18n/i18n.js';
import { loaded } from '../ui/dialogs.js';
import { lazyDialog } from '../ui/forms.js';

/** @import { Dialog } from '../ui/kit.js' */
/** @typedef {typeof import('./timer_forms.js')} Forms */

/** @param {string} title @param {(forms: Forms, dialog: Dialog) => unknown} body */
export const timerDialog = (title, body) => lazyDialog(title, import('./timer_forms.js'), body);

/**
 * Opens the form for /remind. Only this form needs the date parser.
 * @param {import('../composer/composer.js').Composer} composer
 * @param {Parameters<Forms['remindCommand']>[2]} command
 */
export const remindDialog = (composer, command) =>
    lazyDialog(
        t('New reminder'),
        Promise.all([import('./timer_forms.js'), import('./reminder_text.js')]),
        ([forms, { readReminder }], dialog) =>
            forms.remindCommand(composer, dialog, command, readReminder),
    );

/** @type {Forms['remindAction']} */
export const remindAction = async (...args) =>
    (await loaded(import('./timer_forms.js')))?.remindAction(...args);

/** @type {Forms['snoozeMenu']} */
export async function snoozeMenu(client, reminder, event) {
    const under = event.currentTarget.getBoundingClientRect(); // The event loses its target meanwhile.
    (await loaded(import('./timer_forms.js')))?.snoozeMenu(client, reminder, { under });
}
