/* message_menu.js -- what else there is to do with a message, beside what its toolbar offers. */

import { linkTo } from '../../js/base/ids.js';
import { copyText } from '../composer/text_editing.js';
import { t } from '../i18n/i18n.js';
import { unescaped } from '../markdown/markdown.js';
import { toast } from '../ui/dialogs.js';
import { showMenu } from '../ui/menu.js';
import { forwardDialog } from './forward.js';
import { mayModerate, reactionsDialog } from './moderate.js';
import { seenDialog } from './read_receipts.js';
import { reportDialog } from './report.js';

/** Copy a text, or show it where the browser does not let us. @param {string} text */
export function copySaid(text) {
    toast(copyText(unescaped(text)) ? t('Copied') : text);
}

/**
 * @param {import('../app/app.js').App} app
 * @param {import('../../js/chats/conversation.js').Conversation} one
 * @param {any} row - as rows.js makes it
 * @returns {(event: Event) => void}
 */
export function messageMenu(app, one, row) {
    const { client } = app;
    /** @type {import('../ui/menu.js').Item[]} */
    const items = [];
    if (row.written) items.push({ label: t('Copy text'), act: () => copySaid(row.text) });
    const link = () => linkTo(location.href, { c: one.c, s: row.s, th: row.th });
    items.push({ label: t('Copy link'), act: () => copySaid(link()) });
    if (!one.direct && client.feat.has('seen'))
        items.push({ label: t('Read receipts'), act: () => seenDialog(client, one.c, row) });
    if (client.feat.has('fwd') && !row.unreadable)
        items.push({ label: t('Forward\u2026'), act: () => forwardDialog(app, one.c, row.s) });
    if (!row.mine && client.feat.has('report'))
        items.push({ label: t('Report\u2026'), act: () => reportDialog(client, one.c, row) });
    if (one.manages && mayModerate(one) && (row.pinned || row.reactions?.length > 0))
        items.push({ label: t('Reactions and pins'), act: () => reactionsDialog(one, row.s) });
    return (event) => showMenu(t('Message'), event, items);
}
