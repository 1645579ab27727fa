/* read_receipts.js -- who has received and read a message of a group: a dialog. */

import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { distinctName } from '../users/names.js';

/** @import { Client } from '../../js/client.js' */

const PAGE = 500; // The most that the server looks at.
const MEMBERS_MAX = 1000; // As in the details of a group.

/** @typedef {{u: string, recv: boolean, read: boolean}} Receipt - as `seen` tells it */

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} c
 * @param {{s: number, user: string}} row - the message
 */
export async function seenDialog(client, c, { s, user }) {
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const lists = h('div.scroll.seen', { tabindex: '0' });
    sheet(t('Read receipts'), note, lists);
    try {
        const { receipts, more } = await load(client, c, s);
        const others = receipts.filter(({ u }) => u !== user);
        const read = others.filter((one) => one.read);
        const received = others.filter((one) => one.recv && !one.read);
        const missing = others.filter((one) => !one.recv);
        note.textContent = more
            ? t('Read by {n} of the first {all} members.', { n: read.length, all: receipts.length })
            : t('Read by {n} of {all}.', { n: read.length, all: others.length });
        lists.append(
            ...part(client, t('Read'), read),
            ...part(client, t('Delivered, not read yet'), received),
            ...part(client, t('Not delivered yet'), missing),
        );
    } catch (refusal) {
        note.textContent = whyNot(refusal);
    }
}

/**
 * @param {Client} client
 * @param {string} c
 * @param {number} s
 * @returns {Promise<{receipts: Receipt[], more: boolean}>}
 */
async function load(client, c, s) {
    const receipts = [];
    let page = {};
    for (let seen = 0; seen < MEMBERS_MAX; seen += PAGE) {
        const reply = await client.session.request('seen', { c, s, limit: PAGE, ...page });
        receipts.push(...reply.users);
        if (!reply.more) return { receipts, more: false };
        page = { from: reply.next };
    }
    return { receipts, more: true };
}

/** @param {Client} client @param {string} title @param {Receipt[]} receipts */
function part(client, title, receipts) {
    if (receipts.length === 0) return [];
    /** @param {Receipt} receipt */
    const line = ({ u }) =>
        h(
            'li.member',
            {},
            avatar(client.people.face(u)),
            h(
                'span.member-text',
                { dir: 'auto' },
                u === client.me ? t('You') : distinctName(client, u),
            ),
        );
    return [
        h('h3.list-title', {}, `${title} \u00b7 ${receipts.length}`),
        h('ul.members', { 'aria-label': title }, ...receipts.map(line)),
    ];
}
