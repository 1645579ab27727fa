export type Account = {
    u: string;
    name?: string;
    login?: string;
    rank: 'admin' | 'member' | 'guest';
    active: boolean;
    /**
     * - the account is linked to the company directory
     */
    ldap?: boolean;
    joined?: number;
    seen?: number;
    /**
     * - until when the user is silenced
     */
    silent?: number;
};
export type Integration = {
    /**
     * - its bot
     */
    u: string;
    name: string;
    /**
     * - missing if an operator owns it
     */
    owner?: string;
    since: number;
    suspended: boolean;
    c?: string;
    title?: string;
    host?: string;
    help?: string;
};
export type Act = {
    ts: number;
    by?: string;
    operator?: string;
    from?: string;
    what: string;
    on?: string;
    how?: string;
    end?: string;
};
export type Search = {
    q?: string;
    from?: string;
    limit?: number;
};
/**
 * @typedef {object} Account
 * @property {string} u
 * @property {string} [name]
 * @property {string} [login]
 * @property {'admin' | 'member' | 'guest'} rank
 * @property {boolean} active
 * @property {boolean} [ldap] - the account is linked to the company directory
 * @property {number} [joined]
 * @property {number} [seen]
 * @property {number} [silent] - until when the user is silenced
 */
/**
 * @typedef {object} Integration
 * @property {string} u - its bot
 * @property {string} name
 * @property {string} [owner] - missing if an operator owns it
 * @property {number} since
 * @property {boolean} suspended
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
 * @property {string} [how]
 * @property {string} [end]
 */
/** @typedef {{q?: string, from?: string, limit?: number}} Search - from: `next` of the previous page */
export declare class Admin {
    client: import("../client.js").Client;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /**
     * @param {Search & {filter?: string}} [search] - filter: all, admins, guests or deactivated
     * @returns {Promise<{users: Account[], next?: string}>}
     */
    users(search?: Search & {
        filter?: string;
    }): Promise<{
        users: Account[];
        next?: string;
    }>;
    /** @param {string} user @param {Account['rank']} rank */
    setRole(user: string, rank: Account['rank']): Promise<void>;
    /** @param {string} user @param {boolean} active */
    setActive(user: string, active: boolean): Promise<void>;
    /** @returns {Promise<Record<string, string>>} */
    settings(): Promise<Record<string, string>>;
    /** @param {string} setting @param {string} value */
    set(setting: string, value: string): Promise<void>;
    /**
     * Returns periods in days, where 0 means forever.
     * @param {string} [c] - a group, whose own policy is `days`
     * @returns {Promise<{groups: number, direct: number, days?: number, partial: boolean}>}
     */
    retention(c?: string): Promise<{
        groups: number;
        direct: number;
        days?: number;
        partial: boolean;
    }>;
    /**
     * Permanently deletes older messages.
     * @param {{kind: 'groups' | 'direct'} | {c: string}} target
     * @param {number} [days] - without it, the group follows the default
     */
    setRetention(target: {
        kind: 'groups' | 'direct';
    } | {
        c: string;
    }, days?: number): Promise<void>;
    /**
     * @param {Search & {kind: 'bot' | 'incoming' | 'outgoing' | 'command'}} search
     * @returns {Promise<{integrations: Integration[], next?: string}>}
     */
    integrations(search: Search & {
        kind: 'bot' | 'incoming' | 'outgoing' | 'command';
    }): Promise<{
        integrations: Integration[];
        next?: string;
    }>;
    /**
     * @param {{user?: string, action?: string, before?: number}} [filter]
     * @returns {Promise<{acts: Act[], before?: number}>}
     */
    audit(filter?: {
        user?: string;
        action?: string;
        before?: number;
    }): Promise<{
        acts: Act[];
        before?: number;
    }>;
}
