/* console_totals.js -- how many people the organization has, by role. */

import { html, nothing, t } from './console_kit.js';

/** @import { Account } from '../../js/users/admin.js' */
/** @typedef {'admins' | 'members' | 'guests' | 'deactivated'} Group */

/** @type {Group[]} */
const GROUPS = ['admins', 'members', 'guests', 'deactivated'];

/** @param {Account} user @returns {Group} */
const groupOf = ({ active, rank }) => (active ? `${rank}s` : 'deactivated');

export class Totals {
    /** @type {Record<Group, number> | null} */
    #counts = null;
    #stopped = false;

    /** @param {import('../app/app.js').App} app */
    async load(app) {
        const { session } = app.client;
        const counts = { admins: 0, members: 0, guests: 0, deactivated: 0 };
        /** @type {string | undefined} */
        let from;
        do {
            // The list works without its totals, and reports a lost connection itself.
            const page = await session.request('admin.users.count', { from }).catch(() => null);
            if (!page || this.#stopped) return;
            for (const group of GROUPS) counts[group] += page[group];
            from = page.next;
        } while (from);
        this.#counts = counts;
        app.schedule();
    }

    stop() {
        this.#stopped = true;
    }

    /** Updates a user and the totals, without counting again. @param {Account} user @param {Partial<Account>} change */
    apply(user, change) {
        if (this.#counts) this.#counts[groupOf(user)]--;
        Object.assign(user, change);
        if (this.#counts) this.#counts[groupOf(user)]++;
    }

    render() {
        if (!this.#counts) return nothing;
        const { admins, members, guests, deactivated } = this.#counts;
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
}
