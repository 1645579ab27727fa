/* threads_dialog.js -- the threads that I follow, in all chats: a dialog that leads to each. */

import { line } from '../chat/pins.js';
import { t } from '../i18n/i18n.js';
import { textOf } from '../messages/rows.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { exactTime, listTime } from '../ui/time.js';

/** @param {import('../app/app.js').App} app */
export async function threadsDialog(app) {
    const { threads } = app.client;
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const list = h('ul.members.messages-list', { 'aria-label': t('Threads') });
    const more = h('button.link', { type: 'button', hidden: true }, t('Show older'));
    const dialog = sheet(t('Followed threads'), note, list, more);
    let from = '';
    const load = async () => {
        try {
            const page = await threads.list(from);
            list.append(
                ...page.threads.map(
                    (/** @type {import('../../js/chats/threads.js').Followed} */ thread) =>
                        threadLine(app, thread, dialog),
                ),
            );
            from = page.next ?? '';
            more.hidden = !page.more;
            const none = t(
                'No threads yet. You automatically follow threads that you post in or are mentioned in.',
            );
            note.textContent = list.children.length > 0 || page.more ? '' : none;
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
    };
    more.addEventListener('click', load);
    await load();
}

/**
 * @param {import('../app/app.js').App} app
 * @param {import('../../js/chats/threads.js').Followed} thread
 * @param {HTMLDialogElement} dialog
 */
function threadLine(app, { c, th, ts, u, isNew, mentions = 0, root, cold }, dialog) {
    const { client } = app;
    const who = u === client.me ? t('You') : client.people.name(u);
    const told = `${client.title(c) ?? ''} \u00b7 ${who}, ${listTime(ts, client.now())}`;
    const missing = cold
        ? t('This message is temporarily unavailable.')
        : t('A message from before you joined');
    const text = root ? textOf(root.b, root.media) : missing;
    const open = () => {
        dialog.close();
        app.go(c);
        app.openThread(th);
    };
    const mark = mentions > 0 ? t('Mentions you') : isNew ? t('new') : '';
    return line(text, told, exactTime(ts), mark, open);
}
