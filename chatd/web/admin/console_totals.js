/* console_totals.js -- how many people the organization has, by role. */

import { html, nothing, t } from './console_kit.js';

/** @typedef {'admins' | 'members' | 'guests' | 'deactivated'} Group */
/** @typedef {Record<Group, number>} Totals */

/** @type {Group[]} */
const GROUPS = ['admins', 'members', 'guests', 'deactivated'];

/** @param {import('../app/app.js').App} app @returns {Promise<Totals>} */
export async function countUsers({ client }) {
    const totals = { admins: 0, members: 0, guests: 0, deactivated: 0 };
    /** @type {string | undefined} */
    let from;
    do {
        const page = await client.session.request('admin.users.count', { from });
        for (const group of GROUPS) totals[group] += page[group];
        from = page.next;
    } while (from);
    return totals;
}

/** @param {Totals | undefined} totals */
export function totalsLine(totals) {
    if (!totals) return nothing;
    const { admins, members, guests, deactivated } = totals;
    const parts = [
        [t('Everyone'), admins + members + guests + deactivated],
        [t('Administrators'), admins],
        [t('Members'), members],
        [t('Guests'), guests],
        [t('Deactivated'), deactivated],
    ];
    return html`<p class="toolbar quiet-text">
        ${parts.map(([label, n]) => html`<span>${label} <b>${n.toLocaleString()}</b></span>`)}
    </p>`;
}
