/* reports.js -- what members reported: a dialog for administrators of the organisation. */

import { t } from '../i18n/i18n.js';
import { textOf } from '../messages/rows.js';
import { busy, sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { exactTime } from '../ui/time.js';
import { nameAndId } from '../users/names.js';

/**
 * @typedef {object} Report - as `reports` tells it
 * @property {number} id
 * @property {number} ts
 * @property {string} by
 * @property {string} u - who wrote the message
 * @property {string} [why]
 * @property {{b?: object, media?: object[]}} [ev]
 * @property {number} [closes] - it only says that another one was closed
 */

/** @param {import('../../js/client.js').Client} client */
export async function reportsDialog(client, show = sheet) {
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const list = h('ul.members.reports', { 'aria-label': t('Reports') });
    const more = h('button.link', { type: 'button', hidden: true }, t('Show older ones'));
    show(t('Reported messages'), note, list, more);
    let before;
    const load = async () => {
        try {
            const reply = await client.reports.page(before);
            await client.people.load(reply.reports.flatMap(({ by, u }) => [by, u]));
            list.append(...reply.reports.map((report) => line(client, report)));
            before = reply.before;
            more.hidden = !reply.more;
            note.textContent = list.children.length > 0 || reply.more ? '' : t('Nothing is open.');
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
    };
    more.addEventListener('click', load);
    await load();
}

/** @param {import('../../js/client.js').Client} client @param {Report} report */
function line(client, { id, ts, by, u, why, ev }) {
    const close = async () => {
        await client.session.request('report.close', { id });
        root.remove();
    };
    const label = t('Close the report about {who}', { who: client.people.name(u) });
    const attributes = { type: 'button', 'aria-label': label, onclick: () => busy(button, close) };
    const button = h('button.link', attributes, t('Close'));
    const said = { time: exactTime(ts), who: nameAndId(client, by), why: why ?? '' };
    const told = why ? t('{time}, by {who}: {why}', said) : t('{time}, by {who}', said);
    const root = h(
        'li.member',
        {},
        h(
            'span.member-text',
            {},
            h('strong', { dir: 'auto' }, nameAndId(client, u)),
            h('span.text', { dir: 'auto' }, textOf(ev?.b, ev?.media)),
            h('span.quiet-text', { dir: 'auto' }, told),
        ),
        button,
    );
    return root;
}
