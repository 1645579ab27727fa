/* admin.js -- what administrators of the organization can read and change. REFERENCE.md describes
 * the operations. */

const EMPTY_PAGES_MAX = 100; // The server examines 1,000 users for each.

/**
 * @typedef {object} Account
 * @property {string} u
 * @property {string} [name]
 * @property {string} [login]
 * @property {'admin' | 'member' | 'guest'} rank
 * @property {boolean} [oidc] - the account is linked to single sign-on
 * @property {boolean} [unconfirmed] - the identity provider no longer confirms their access
 * @property {number} [guest_until] - when a guest's access ends
 * @property {boolean} active
 * @property {boolean} [ldap] - the account is linked to the company directory
 * @property {number} [joined]
 * @property {number} [seen]
 * @property {boolean} [no_address] - the account has no verified email address
 * @property {number} [welcomed] - when a welcome email was sent to its address
 * @property {number} [silent] - until when the user is silenced
 */

/**
 * @typedef {object} Integration
 * @property {string} u - its bot
 * @property {string} name
 * @property {string} [owner] - missing if an operator owns it
 * @property {number} since
 * @property {boolean} suspended
 * @property {boolean} [adoptable] - the caller may take it over
 * @property {'markdown' | 'github'} [format] - of an incoming webhook, unless it is Slack's
 * @property {number} [failing] - since when the deliveries of an outgoing webhook have failed
 * @property {'post'} [scope] - its token is limited to posting
 * @property {number} [until] - when its token expires
 * @property {string} [c]
 * @property {string} [title]
 * @property {string} [host]
 * @property {string} [help]
 */

/**
 * @typedef {object} Act - an entry of the audit log
 * @property {number} ts
 * @property {string} [by]
 * @property {string} [operator]
 * @property {string} [from]
 * @property {string} what
 * @property {string} [on]
 * @property {string[]} [targets]
 * @property {string} [how]
 * @property {string} [end]
 */

/** @typedef {{q?: string, from?: string, limit?: number}} Search - from: `next` of the previous page */

export class Admin {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
    }

    /**
     * @param {Search & {filter?: string, no_factor?: boolean}} [search] - filter: all, admins, guests,
     *     deactivated, never_logged_in or no_address
     * @returns {Promise<{users: Account[], next?: string}>}
     */
    async users(search = {}) {
        // A filter that few users match gives empty pages in a large organization.
        for (let from = search.from, pages = 1; ; pages++) {
            const page = await this.client.session.request('admin.users', { ...search, from });
            if (page.users.length > 0 || !page.next || pages === EMPTY_PAGES_MAX) return page;
            from = page.next;
        }
    }

    /**
     * @param {string} user
     * @param {Account['rank']} rank
     * @param {number} [guestUntil] - when a guest's access ends, or 0 for never
     */
    async setRole(user, rank, guestUntil) {
        await this.client.session.request('user.role', { user, rank, guest_until: guestUntil });
    }

    /** @param {string} user @param {boolean} active */
    async setActive(user, active) {
        await this.client.session.request(active ? 'user.activate' : 'user.deactivate', { user });
    }

    /**
     * Permanently erases a deactivated user.
     * @param {string} user
     * @param {string} [old] - the administrator's password, unless their login is recent
     */
    async erase(user, old) {
        await this.client.session.request('user.erase', { user, old });
    }

    /** @returns {Promise<Record<string, string>>} */
    settings() {
        return this.client.session.request('admin.settings', {});
    }

    /** @param {string} setting @param {string} value */
    async set(setting, value) {
        await this.client.session.request('admin.set', { setting, value });
    }

    /**
     * Returns periods in days, where 0 means forever.
     * @param {string} [c] - a group, whose own policy is `days`
     * @returns {Promise<{groups: number, direct: number, days?: number, partial: boolean}
     *     & Partial<Record<'undo' | 'undo_groups' | 'undo_direct', {days?: number, until: number}>>>}
     */
    retention(c) {
        return this.client.session.request('retention', { c });
    }

    /**
     * Permanently deletes older messages.
     * @param {{kind: 'groups' | 'direct'} | {c: string}} target
     * @param {number} [days] - without it, the group follows the default
     */
    async setRetention(target, days) {
        await this.client.session.request('retention.set', { ...target, days });
    }

    /**
     * @param {Search & {kind: 'bot' | 'incoming' | 'outgoing' | 'command', owners?: string[]}} search
     * @returns {Promise<{integrations: Integration[], next?: string}>}
     */
    integrations(search) {
        return this.client.session.request('integrations', search);
    }

    /**
     * @param {{user?: string, action?: string, before?: number}} [filter]
     * @returns {Promise<{acts: Act[], before?: number}>}
     */
    audit(filter = {}) {
        return this.client.session.request('audit', { limit: 50, ...filter });
    }
}
