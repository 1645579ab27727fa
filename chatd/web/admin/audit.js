/* audit.js -- who did what: the acts of administrators and operators, for administrators of the
 * organisation. */

import { t } from '../i18n/i18n.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { exactTime } from '../ui/time.js';
import { nameAndId } from '../users/names.js';
import { actText } from './audit_text.js';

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
export async function auditDialog(client, show = sheet) {
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const list = h('ul.members', { 'aria-label': t('Acts') });
    const more = h('button.link', { type: 'button', hidden: true }, t('Show older ones'));
    show(t('Who did what'), note, list, more);
    let before;
    const load = async () => {
        try {
            const reply = await client.session.request('audit', { limit: PAGE, before });
            await client.people.load(reply.acts.flatMap((act) => [act.by, userOn(act)]));
            list.append(...reply.acts.map((act) => line(client, act)));
            before = reply.before;
            more.hidden = !reply.more;
            note.textContent = list.children.length > 0 ? '' : t('Nobody did anything yet.');
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
    };
    more.addEventListener('click', load);
    await load();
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
    const ended = end === 'done' ? '' : (end ?? t('no end is known'));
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
