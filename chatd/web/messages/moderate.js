/* moderate.js -- reporting and deleting events other than messages: calls, reactions and pins. */

import { randomId } from '../../js/base/ids.js';
import { notTaken } from '../composer/composer.js';
import { t } from '../i18n/i18n.js';
import { confirmDialog, sheet, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';
import { distinctName } from '../users/names.js';
import { reportDialog } from './report.js';

/** @import { WireEvent } from '../../js/base/types.js' */
/** @import { Item } from '../ui/menu.js' */

const PAGE = 500;
const PAGES_MAX = 10; // Read for one click.

/** @typedef {import('../../js/chats/conversation.js').Conversation} Conversation */

/** Whether the server deletes and reports events of these kinds. @param {Conversation} one */
export const mayModerate = (one) => one.client.feat.has('del.any') && one.phase !== 'gone';

/** Returns whether the deletion was queued. @param {Conversation} one @param {number} s */
function remove(one, s) {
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
        items.push({ label: t('Report\u2026'), act: () => reportDialog(one.client, one.c, s) });
    if (mine || one.manages) items.push({ label: t('Delete'), act: confirm, danger: true });
    return (event) => showMenu(t('Call'), event, items);
}

/**
 * Lists the reactions and pins of message s, each with a button that deletes it. Folded history
 * has no seqs for them, so this reads the events that follow the message.
 * @param {Conversation} one
 * @param {number} s
 */
export async function reactionsDialog(one, s) {
    const { client, c } = one;
    const title = t('Reactions and pins');
    const note = h('p.quiet-text', { role: 'status' });
    const list = h('ul.members', { 'aria-label': title });
    const more = h('button.link', { type: 'button', onclick: () => load() }, t('Show more'));
    sheet(title, list, note, more);
    /** @param {WireEvent} event */
    const isListed = ({ k, re, b }) =>
        (k === 'react' || k === 'pin') && re === s && b !== undefined && b.on !== false;
    /** @type {{ev: WireEvent[], next: number, more: boolean}} */
    let page = { ev: [], next: s + 1, more: true };
    const load = async () => {
        more.hidden = true;
        note.textContent = t('Loading\u2026');
        try {
            for (let pages = 0; pages < PAGES_MAX && page.more; pages++) {
                page = await client.session.request('hist', { c, from: page.next, limit: PAGE });
                const events = page.ev.filter(isListed);
                await client.people.load(events.map(({ u }) => u));
                list.append(...events.map((ev) => line(one, ev)));
            }
            note.textContent = list.children.length > 0 || page.more ? '' : t('Nothing here yet.');
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
        more.hidden = !page.more;
    };
    await load();
}

/** @param {Conversation} one @param {WireEvent} event */
function line(one, { s, u, k, b }) {
    const onclick = () => remove(one, s) && root.remove();
    const root = h(
        'li.member',
        {},
        h('span.member-text', { dir: 'auto' }, distinctName(one.client, u)),
        h('span', { dir: 'auto' }, k === 'pin' ? t('pinned') : b.e),
        h('button.link', { type: 'button', onclick }, t('Delete')),
    );
    return root;
}
