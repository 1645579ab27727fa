/* invite.js -- links that let people in who have no account: making, copying and ending them. */

import { t, tn } from '../i18n/i18n.js';
import { busy, sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { form } from '../ui/form.js';
import { untilTime } from '../ui/time.js';

const PEOPLE_MAX = 1000; // As the server takes them.
const DAYS_MAX = 365;

/** @param {import('../../js/client.js').Client} client */
export const mayInvite = ({ rank, feat }) => rank === 'admin' && feat.has('invite.new');

/**
 * @typedef {object} Invite - as `invites` tells it
 * @property {string} id
 * @property {string} [by] - missing: an operator
 * @property {string} [c]
 * @property {string} [rank]
 * @property {string} [note]
 * @property {number} left
 * @property {number} made
 * @property {number} until
 */

/** @param {import('../../js/client.js').Client} client @param {string | null} c - a group that they enter */
export async function inviteDialog(client, c = null, show = sheet) {
    const made = madeLink();
    const list = h('ul.members', { 'aria-label': t('Active invitations') });
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const load = async () => {
        try {
            /** @type {{invites: Invite[]}} */
            const { invites } = await client.session.request('invites', {});
            const shown = invites.filter((one) => c === null || one.c === c);
            shown.sort((a, b) => b.made - a.made);
            list.replaceChildren(...shown.map((one) => line(client, one, c)));
            note.textContent = shown.length > 0 ? t('Active invitations') : '';
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
    };
    const amounts = h(
        'div.amounts',
        {},
        amount(t('Number of people'), { name: 'uses', value: 10, max: PEOPLE_MAX }),
        amount(t('Days until it expires'), { name: 'days', value: 7, max: DAYS_MAX }),
    );
    const inputs = [amounts, client.feat.has('guests') ? guestSwitch() : null];
    const body = form(inputs, t('Create link'), async ({ uses, days, rank }) => {
        const fields = { uses: Number(uses), days: Number(days), ...(c === null ? {} : { c }) };
        const { code } = await client.session.request('invite.new', { ...fields, rank });
        made.show(`${location.origin}/#join=${code}`);
        await load();
    });
    const group = c === null ? null : client.title(c);
    const title = group === null ? t('Invite people') : t('Invite people to {group}', { group });
    show(title, localLinkWarning(), body, made.root, note, list);
    await load();
}

/* Who tries Parley on their own computer sends links that open there, and nowhere else. */
export function localLinkWarning() {
    const here = /^(localhost|127\..*|\[::1\])$/.test(location.hostname);
    return here ? h('p.quiet-text', {}, t('These links work only on this computer.')) : null;
}

function guestSwitch() {
    const input = h('input', { type: 'checkbox', role: 'switch', name: 'rank', value: 'guest' });
    const about = t('Guests see only the channels they are added to and the people in them.');
    const label = h('label.check', {}, input, h('span', {}, t('Invite as guests')));
    return h('div', {}, label, h('p.quiet-text', {}, about));
}

/** @param {string} label @param {Record<string, any>} attributes */
function amount(label, attributes) {
    const input = h('input', { type: 'number', min: 1, required: true, ...attributes });
    return h('label.field', {}, h('span', {}, label), input);
}

/* A link that was made, with a button that copies it; hidden until show(url). */
export function madeLink(label = t('Link')) {
    const link = h('input', { type: 'text', readonly: true, dir: 'ltr', 'aria-label': label });
    const copy = h('button.primary', { type: 'button', onclick: () => copyFrom(link, copy) });
    const root = h('div.made-link', { hidden: true }, link, copy);
    /** @param {string} url */
    const show = (url) => {
        link.value = url;
        copy.textContent = t('Copy');
        root.hidden = false;
        copy.focus();
    };
    return { root, show };
}

/**
 * Pages without TLS have no navigator.clipboard.
 * @param {HTMLInputElement} input
 * @param {HTMLElement} button
 */
function copyFrom(input, button) {
    input.select();
    button.textContent = document.execCommand('copy') ? t('Copied') : t('Copy it manually');
}

/** @param {import('../../js/client.js').Client} client @param {Invite} invite @param {string | null} here */
function line(client, invite, here) {
    const { id, by, c, rank, note, left, until } = invite;
    const end = async () => {
        await client.session.request('invite.end', { id });
        root.remove();
    };
    const time = untilTime(until, client.now());
    const text = tn('For {n} person, expires {time}', 'For {n} people, expires {time}', left, {
        time,
    });
    const maker = by ? t('by {who}', { who: client.people.name(by) }) : t('by an operator');
    const about = [
        by === client.me ? '' : maker,
        c && c !== here ? t('to {group}', { group: client.title(c) ?? t('Channel') }) : '',
        rank === 'admin' ? t('as administrators') : '',
        rank === 'guest' ? t('as guests') : '',
        note,
    ];
    const button = h(
        'button.link',
        { type: 'button', onclick: () => busy(button, end) },
        t('Revoke'),
    );
    const root = h(
        'li.member',
        {},
        h(
            'span.member-text',
            {},
            h('span', {}, text),
            h('span.quiet-text', { dir: 'auto' }, about.filter(Boolean).join(' \u00b7 ')),
        ),
        button,
    );
    return root;
}
