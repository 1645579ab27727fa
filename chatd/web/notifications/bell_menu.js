/* bell_menu.js -- the choices that turn notifications on, pause them and resume them. */

import { t } from '../i18n/i18n.js';
import { attempt } from '../ui/dialogs.js';
import { form } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { showMenu } from '../ui/menu.js';
import { pauses } from '../ui/time.js';
import { chosenTime, dateField } from '../ui/time_field.js';
import { askPermission, permission } from './desktop.js';

/** @import { Bell } from './bell.js' */

/** Resolves when the dialog has closed. @param {Bell} bell */
function pauseDialog({ client }) {
    const { element } = showDialog(t('Do not disturb'), (dialog) =>
        form(dateField(t('Until'), client.now()), t('Save'), async ({ custom }) => {
            await client.people.setMine({ dnd: chosenTime({ when: '', custom }, client.now()) });
            dialog.close();
        }),
    );
    element.querySelector('input')?.focus();
    return new Promise((resolve) => element.addEventListener('close', resolve));
}

/** @param {Bell} bell @returns {import('../ui/menu.js').Item[]} */
export function bellItems(bell) {
    const { client } = bell;
    /** @param {number} dnd */
    const pause = (dnd) => () => attempt(client.people.setMine({ dnd }));
    const allow = async () => {
        await askPermission();
        await bell.push.begin();
    };
    const items =
        permission() === 'default'
            ? [{ label: t('Enable desktop notifications'), act: allow }]
            : [];
    if (bell.quiet) return [...items, { label: t('Resume notifications'), act: pause(0) }];
    const labels = [
        t('Do not disturb for 1 hour'),
        t('Do not disturb for 8 hours'),
        t('Do not disturb until tomorrow morning'),
    ];
    return [
        ...items,
        ...pauses(client.now(), labels).map(({ label, until }) => ({ label, act: pause(until) })),
        { label: t('Do not disturb until\u2026'), act: () => pauseDialog(bell) },
    ];
}

/** @param {Bell} bell @param {any} event */
export const bellMenu = (bell, event) => showMenu(t('Notifications'), event, bellItems(bell));
