/* drafts.js -- the rows for what the user has started to write. They need no connection. */

import { OpenDraft } from '../composer/open_draft.js';
import { copyText } from '../composer/text_editing.js';
import { t } from '../i18n/i18n.js';
import { asSent } from '../markdown/typed.js';
import { contentOf, excerpt } from '../messages/excerpt.js';
import { confirmDialog, toast } from '../ui/dialogs.js';
import { iconAction } from '../ui/kit.js';
import { listTime } from '../ui/time.js';
import { chatLabel } from '../users/chat_label.js';
import { laterRow } from './later_row.js';

/** @import { App } from '../app/app.js' */
/** @typedef {import('../../js/storage/drafts.js').Draft & {c: string, th: number}} Listed */

/** @param {App} app @param {Listed} draft @returns {import('./later_view.js').Keyed} */
function draftRow(app, { c, th, at, text, files, edit }) {
    const { client } = app;
    const chat = chatLabel(client, c);
    // The chat may have no composer anymore, so the text can also be copied from here.
    const copy = () => toast(copyText(text) ? t('Copied') : text);
    const remove = async () => {
        if (!(await confirmDialog(t('Delete this draft?'), t('Delete')))) return;
        const draft = new OpenDraft(client, c, th);
        if (edit) draft.endEdit();
        else draft.clear();
        app.schedule();
    };
    const names = files.map(({ media }) => media.name).join(', ');
    const isLocal = client.drafts.sync?.status(c, th) === 'local';
    const note = isLocal
        ? [t('Only on this device'), names].filter(Boolean).join(' \u00b7 ')
        : names && t('{files} (only on this device)', { files: names });
    const row = laterRow({
        icon: 'pen',
        title: th ? t('Reply in {chat}', { chat }) : t('Message to {chat}', { chat }),
        time: listTime(at, client.now()),
        text: excerpt(contentOf(client, c, { b: { text: asSent(text) } })),
        note: edit ? t('Editing message') : note,
        open: () => app.goTo({ c, th, s: 0 }),
        actions: [
            text && iconAction('copy', t('Copy text'), copy),
            iconAction('bin', t('Delete'), remove),
        ],
    });
    return [`${c} ${th} ${Boolean(edit)}`, row];
}

/** A chat can have both an unfinished edit and a new message. @param {App} app */
export function draftRows(app) {
    /** @type {Listed[]} */
    const drafts = app.client.drafts.list();
    return drafts
        .flatMap(({ edit, ...draft }) => [
            ...(edit ? [{ ...draft, edit, text: edit.text, files: [] }] : []),
            ...(draft.text || draft.files.length > 0 || draft.quote ? [draft] : []),
        ])
        .map((draft) => draftRow(app, draft));
}
