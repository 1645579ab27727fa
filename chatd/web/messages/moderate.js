/* moderate.js -- reporting and deleting events other than messages: calls, reactions and pins. */

import { randomId } from '../../js/base/ids.js';
import { notTaken } from '../composer/not_taken.js';
import { t } from '../i18n/i18n.js';
import { confirmDialog, loaded, toast } from '../ui/dialogs.js';
import { showMenu } from '../ui/menu.js';

/** @import { Item } from '../ui/menu.js' */

/** @typedef {import('../../js/chats/conversation.js').Conversation} Conversation */

/** Whether the user can still delete or report events in this chat. @param {Conversation} one */
export const mayModerate = (one) => one.phase !== 'gone';

/** Returns whether the deletion was queued. @param {Conversation} one @param {number} s */
export function remove(one, s) {
    const why = one.send(undefined, randomId(8), { k: 'del', re: s });
    if (why !== null) toast(notTaken(why));
    return why === null;
}

/**
 * Returns the handler that opens the menu of a call's row, or null if there is no menu.
 * @param {Conversation} one
 * @param {{s: number, mine: boolean}} row
 * @returns {((event: Event) => void) | null}
 */
export function callRowMenu(one, { s, mine }) {
    if (!mayModerate(one)) return null;
    const confirm = async () => {
        if (await confirmDialog(t('Delete this message for everyone?'), t('Delete')))
            remove(one, s);
    };
    /** @type {Item[]} */
    const items = [];
    if (!mine)
        items.push({
            label: t('Report\u2026'),
            act: () =>
                openReport(one.client, one.c, { s, unreadable: true } /* A call has no text. */),
        });
    if (mine || one.manages) items.push({ label: t('Delete'), act: confirm, danger: true });
    return (event) => showMenu(t('Call'), event, items);
}

/** @param {Parameters<typeof import('./report.js').reportDialog>} args */
export const openReport = async (...args) =>
    (await loaded(import('./report.js')))?.reportDialog(...args);
