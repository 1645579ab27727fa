/* reports.js -- what members reported: a dialog for administrators of the organisation. */

import { t } from '../i18n/i18n.js';
import { textOf } from '../messages/rows.js';
import { busy, sheet } from '../ui/dialogs.js';
import { h, icon } from '../ui/dom.js';
import { exactTime } from '../ui/time.js';
import { nameAndId } from '../users/names.js';
import { showPagedList } from './paged_list.js';

/**
 * @typedef {object} Report - as `reports` tells it
 * @property {number} id
 * @property {number} ts
 * @property {string} by
 * @property {string} u - who wrote the message
 * @property {string} [why]
 * @property {{b?: object, media?: object[]}} [ev]
 * @property {string} [unverified_text] - what the reporter says that an encrypted message says
 * @property {number} [closes] - it only says that another one was closed
 */

/** @param {import('../../js/client.js').Client} client */
export function reportsDialog(client, show = sheet) {
    const list = h('ul.members.reports', { 'aria-label': t('Reports') });
    return showPagedList(show, t('Reported messages'), list, async (before) => {
        /** @type {{reports: Report[], before: number, more: boolean}} */
        const reply = await client.reports.page(before);
        await client.people.load(reply.reports.flatMap(({ by, u }) => [by, u]));
        const rows = reply.reports.map((report) => line(client, report));
        return { ...reply, rows, emptyText: reply.more ? '' : t('No open reports.') };
    });
}

/** @param {import('../../js/client.js').Client} client @param {Report} report */
function line(client, { id, ts, by, u, why, ev, unverified_text: quoted }) {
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
            h('span.text', { dir: 'auto' }, quoted ?? textOf(ev?.b, ev?.media)),
            quoted === undefined
                ? null
                : h(
                      'span.trust-warning',
                      {},
                      icon('warning'),
                      t(
                          'The message is encrypted. This text comes from the reporter and cannot be verified.',
                      ),
                  ),
            h('span.quiet-text', { dir: 'auto' }, told),
        ),
        button,
    );
    return root;
}
