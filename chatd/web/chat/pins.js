/* pins.js -- the pinned messages of a chat: a dialog that leads to each. */

import { t } from '../i18n/i18n.js';
import { textOf } from '../messages/rows.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { exactTime, listTime } from '../ui/time.js';

/** @param {import('../app/app.js').App} app @param {string} c */
export async function pinsDialog(app, c) {
    const { client } = app;
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const list = h('ul.members.messages-list', { 'aria-label': t('Pinned messages') });
    const dialog = sheet(t('Pinned messages'), note, list);
    /** @param {number} s */
    const open = (s) => () => {
        dialog.close();
        app.go(c);
        app.thread.goTo(s);
    };
    try {
        const { pins } = await client.session.request('pins', { c });
        for (const { s, ts, u } of pins) {
            const message = await client.threads.message(c, s);
            const said = { who: client.people.name(u), time: listTime(ts, client.now()) };
            const told =
                u === client.me
                    ? t('pinned by you, {time}', said)
                    : t('pinned by {who}, {time}', said);
            list.append(line(textOf(message?.b, message?.media), told, exactTime(ts), '', open(s)));
        }
        note.textContent = pins.length > 0 ? '' : t('No pinned messages.');
    } catch (refusal) {
        note.textContent = whyNot(refusal);
    }
}

/**
 * A message in a list: what it says, something about it, and perhaps a word at the end.
 * @param {string} text
 * @param {string} about
 * @param {string} title
 * @param {string} mark
 * @param {() => void} onclick
 */
export function line(text, about, title, mark, onclick) {
    const says = h('span.text', { dir: 'auto' }, text);
    const below = h('span.quiet-text', { dir: 'auto', title }, about);
    const parts = [h('span.member-text', {}, says, below), h('span.role', {}, mark)];
    return h('li', {}, h('button.member', { type: 'button', onclick }, ...parts));
}
