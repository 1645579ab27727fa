/* forward.js -- sending a message on to another chat: a dialog that asks which. */

import { isDirect, peerOf, randomId } from '../../js/base/ids.js';
import { plain } from '../../js/base/words.js';
import { lockMark } from '../encryption/lock_mark.js';
import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { chooseDialog, sheet, toast } from '../ui/dialogs.js';
import { arrange, h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';

/** @import { InboxRow } from '../../js/base/types.js' */

const SHOWN_MAX = 50; // The latest; typing finds the others.

/**
 * @param {import('../app/app.js').App} app
 * @param {string} c
 * @param {number} s - the message
 */
export function forwardDialog(app, c, s) {
    const { client } = app;
    const key = randomId(); // Trying again sends it once.
    const why = h('p.why', { role: 'alert' });
    const list = h('ul.chats.scroll', { 'aria-label': t('Chats') });
    const input = h('input', {
        type: 'search',
        'aria-label': t('Search chats'),
        placeholder: t('Search chats'),
        oninput: () => draw(),
    });
    /** @param {string} to */
    const send = async (to) => {
        why.textContent = '';
        try {
            const [source, target] = [c, to].map((chat) => client.encryption.isEncrypted(chat));
            const exposed = t(
                '{chat} is not encrypted, so the server can read the copy. Forward it anyway?',
                { chat: client.title(to) ?? '' },
            );
            if (source && !target && !(await chooseDialog(exposed, t('Forward'), t('Cancel'))))
                return;
            if (source || target) await client.encryption.forward(c, s, to, key);
            else await client.session.request('send', { c: to, key, k: 'msg', fwd: { c, s } });
            dialog.close();
            toast(t('Forwarded to {chat}.', { chat: client.title(to) ?? '' }));
        } catch (refusal) {
            why.textContent = whyNot(refusal);
        }
    };
    /** @param {InboxRow} row */
    const line = ({ c: to }) => {
        const attributes = { type: 'button', onclick: () => send(to) };
        const name = h('span.chat-title', { dir: 'auto' }, client.title(to) ?? '\u2026');
        return h(
            'li',
            {},
            h(
                'button.chat',
                attributes,
                avatar(app.face(to)),
                name,
                lockMark(client.encryption.isEncrypted(to)),
            ),
        );
    };
    const draw = () => {
        const wanted = plain(input.value.trim());
        /** @param {string} to */
        const words = (to) =>
            plain(`${client.title(to) ?? ''} ${isDirect(to) ? peerOf(to, client.me) : ''}`);
        const found = client.inbox
            .list(wanted !== '')
            .filter((/** @type {InboxRow} */ { c: to }) => words(to).includes(wanted));
        arrange(list, found.slice(0, SHOWN_MAX).map(line));
    };
    const dialog = sheet(t('Forward to'), h('label.field', {}, input), why, list);
    draw();
    input.focus();
}
