/* message_menu.js -- the menu of a message. It repeats the actions that a narrow toolbar leaves out. */

import { linkTo } from '../../js/base/ids.js';
import { copyText } from '../composer/text_editing.js';
import { t } from '../i18n/i18n.js';
import { timerDialog } from '../timers/open.js';
import { loaded, toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';
import { mayModerate } from './moderate.js';
import { reportDialog } from './report.js';

/** @param {unknown} refusal */
const refused = (refusal) => toast(whyNot(refusal));

/** Copy a text, or show it where the browser does not let us. @param {string} text */
export function copySaid(text) {
    toast(copyText(text) ? t('Copied') : text);
}

/**
 * @param {import('../app/app.js').App} app
 * @param {import('../../js/chats/conversation.js').Conversation} one
 * @param {any} row - as rows.js makes it
 * @param {Omit<import('./actions.js').Actions, 'more'>} actions
 * @param {Event} event
 */
export function messageMenu(app, one, row, { reply, quote, edit, pin, save, remove }, event) {
    const { client } = app;
    /** @type {import('../ui/menu.js').Item[]} */
    const items = [];
    if (reply) items.push({ label: t('Reply in thread'), act: reply });
    if (quote) items.push({ label: t('Quote message'), act: quote });
    if (edit) items.push({ label: t('Edit'), act: edit });
    if (pin) items.push({ label: row.pinned ? t('Unpin') : t('Pin'), act: () => pin(!row.pinned) });
    if (save) {
        const saved = client.saved.has(one.c, row.s);
        const label = saved ? t('Remove from saved') : t('Save for later');
        items.push({ label, act: () => save(!saved) });
    }
    if (client.feat.has('timer.remind')) {
        const about = { c: one.c, s: row.s, th: row.th };
        const act = () =>
            timerDialog(t('New reminder'), (screens, dialog) =>
                screens.reminderForm(client, dialog, { about }),
            );
        items.push({ label: t('Remind me\u2026'), act });
    }
    if (row.th === undefined && client.feat.has('chat.mine') && client.inbox.rows.has(one.c)) {
        const done = () => app.thread.showUnreadFrom(one, row.s);
        const act = () => client.markUnread(one.c, row.s).then(done, refused);
        items.push({ label: t('Mark unread'), act });
    }
    if (row.th && client.feat.has('mention.mark') && client.inbox.rows.has(one.c)) {
        const act = () => app.replies.markUnread(one, row).catch(refused);
        items.push({ label: t('Mark unread'), act });
    }
    if (row.written) items.push({ label: t('Copy text'), act: () => copySaid(row.text) });
    const link = () => linkTo(location.href, { c: one.c, s: row.s, th: row.th });
    items.push({ label: t('Copy link'), act: () => copySaid(link()) });
    if (!one.direct && client.feat.has('seen'))
        items.push({ label: t('Read receipts'), act: () => showReceipts(client, one.c, row) });
    if (client.feat.has('fwd') && !row.unreadable)
        items.push({
            label: t('Forward\u2026'),
            act: async () => (await loaded(import('./forward.js')))?.forwardDialog(app, one.c, row),
        });
    if (!row.mine && client.feat.has('report'))
        items.push({ label: t('Report\u2026'), act: () => reportDialog(client, one.c, row) });
    if (one.manages && mayModerate(one) && (row.pinned || row.reactions?.length > 0))
        items.push({
            label: t('Reactions and pins'),
            act: async () =>
                (await loaded(import('./reactions_dialog.js')))?.reactionsDialog(one, row.s),
        });
    if (remove) items.push({ label: t('Delete'), act: remove, danger: true });
    showMenu(t('Message'), event, items);
}

/** @type {typeof import('./read_receipts.js').seenDialog} */
export const showReceipts = async (client, c, row) =>
    (await loaded(import('./read_receipts.js')))?.seenDialog(client, c, row);
