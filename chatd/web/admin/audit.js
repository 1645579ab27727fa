/* audit.js -- who did what: the acts of administrators and operators, for administrators of the
 * organisation. */

import { t } from '../i18n/i18n.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { exactTime } from '../ui/time.js';
import { nameAndId } from '../users/names.js';
import { actText } from './audit_text.js';
import { showPagedList } from './paged_list.js';

const PAGE = 50;

/**
 * @typedef {object} Act - as `audit` tells it
 * @property {number} ts
 * @property {string} [by]
 * @property {string} [operator]
 * @property {string} [from]
 * @property {string} what
 * @property {string} [on]
 * @property {string} [how]
 * @property {string} [end]
 */

/** @param {import('../../js/client.js').Client} client */
export const mayAudit = ({ rank, feat }) => rank === 'admin' && feat.has('audit');

/** @param {import('../../js/client.js').Client} client */
export function auditDialog(client, show = sheet) {
    const list = h('ul.members', { 'aria-label': t('Audit events') });
    return showPagedList(show, t('Audit log'), list, async (before) => {
        /** @type {{acts: Act[], before: number, more: boolean}} */
        const reply = await client.session.request('audit', { limit: PAGE, before });
        await client.people.load(reply.acts.flatMap((act) => [act.by, userOn(act)]));
        const rows = reply.acts.map((act) => line(client, act));
        return { ...reply, rows, emptyText: t('No events yet.') };
    });
}

/** Whom it was done to. @param {Act} act */
const userOn = ({ what, on }) => (what.startsWith('user.') ? on : undefined);

/** By their certificate; "operator" has none. @param {string} [name] */
const operatorText = (name = 'operator') =>
    name === 'operator' ? t('an operator') : t('operator {who}', { who: name });

/** @param {import('../../js/client.js').Client} client @param {Act} act */
function line(client, act) {
    const { ts, by, operator, from, what, on = '', how = '', end } = act;
    const who = by ? nameAndId(client, by) : operatorText(operator);
    const whom = userOn(act) ? nameAndId(client, on) : on;
    const ended = end === 'done' ? '' : (end ?? t('outcome unknown'));
    const told = [exactTime(ts), who, from, ended].filter(Boolean).join(', ');
    return h(
        'li.member',
        {},
        h(
            'span.member-text',
            {},
            h('strong', { dir: 'auto' }, actText(what, whom, how)),
            h('span.quiet-text', { dir: 'auto' }, told),
        ),
    );
}
