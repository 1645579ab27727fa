/* open.js -- opens the forms and menus for reminders and scheduled messages, which are loaded on first use. */

import { loaded } from '../ui/dialogs.js';
import { lazyDialog } from '../ui/forms.js';

/** @import { Dialog } from '../ui/kit.js' */
/** @typedef {typeof import('./timer_forms.js')} Forms */

/** @param {string} title @param {(forms: Forms, dialog: Dialog) => unknown} body */
export const timerDialog = (title, body) => lazyDialog(title, import('./timer_forms.js'), body);

/** @type {Forms['snoozeMenu']} */
export async function snoozeMenu(client, reminder, event) {
    const under = event.currentTarget.getBoundingClientRect(); // The event loses its target meanwhile.
    (await loaded(import('./timer_forms.js')))?.snoozeMenu(client, reminder, { under });
}
