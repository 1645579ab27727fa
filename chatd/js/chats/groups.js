/* groups.js -- making and changing groups, for those who may; each call rejects with why not. */

const BANS_PAGE = 200;
const BANS_MAX = 1000; // Shown; a longer list ends there.

/**
 * @typedef {object} Settings
 * @property {'added' | 'open'} [join]
 * @property {'members' | 'admins'} [send]
 * @property {'joined' | 'all'} [history]
 * @property {'admins' | 'members'} [add]
 * @property {'admins' | 'members'} [topic]
 * @property {'members' | 'open'} [preview]
 * @property {number} [pace] - seconds
 */

/**
 * @typedef {object} OpenGroup
 * @property {string} c
 * @property {string} title
 * @property {boolean} member
 * @property {string} [topic]
 * @property {number} [count] - of members; 100 means 100 or more
 * @property {boolean} [preview] - the user may read it without joining
 * @property {boolean} [archived]
 */

export class Groups {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.startedKey = ''; // The key of the latest new group direct message, in case of a retry.
    }

    /** Change group c, and look at it again. @param {string} op @param {string} c @param {object} fields */
    async change(op, c, fields) {
        await this.client.session.request(op, { c, ...fields });
        const one = this.client.conversation(c);
        one.refreshInfo(one.phase !== 'open'); // Otherwise its events update the members.
    }

    /**
     * @param {string} key - asking twice with one key makes one group
     * @param {string} title
     * @param {string[]} users
     * @param {{encrypt?: boolean, settings?: Settings, topic?: string, unique?: boolean, direct?: boolean, onCreated?: () => void}} [options] -
     *     encrypt: by default the organization's policy decides, unless the group is open; unique:
     *     reject with TAKEN if the group is open, and another open group has this title; direct: return the
     *     group direct message of these users if they have one; onCreated: called once the group exists,
     *     before it is encrypted
     * @returns {Promise<string>} its id
     */
    async make(key, title, users, { encrypt, settings, topic, unique, direct, onCreated } = {}) {
        const fields = { key, title, users, settings, topic: topic || undefined, unique, direct };
        const { c, n } = await this.client.session.request('chat.new', fields);
        onCreated?.();
        this.client.conversation(c).outbox.floor(n ?? 0);
        const { encryption, me } = this.client;
        // The group may have existed, and the policy applies only to new ones.
        const info = direct ? await this.client.session.request('chat.get', { c }) : null;
        if (info?.head === 1) this.startedKey = key;
        const existed = info && this.startedKey !== key && info.role !== 'owner';
        if (info?.encrypted || (existed && !encrypt)) return c;
        if (encrypt) await encryption.enable(c);
        else if (encrypt === undefined && settings?.join !== 'open')
            await encryption.applyPolicy(c, new Set([me, ...users]).size);
        return c;
    }

    /**
     * The settings of a public or a private channel.
     * @param {boolean} open
     * @returns {Settings}
     */
    channelSettings(open) {
        return {
            history: 'all',
            add: 'members',
            topic: 'members',
            ...(open && { join: 'open', preview: 'open' }),
        };
    }

    /** @param {string} c @param {string} user @param {{shareHistory?: boolean}} [options] - if it is encrypted */
    add(c, user, options) {
        const { encryption } = this.client;
        if (encryption.isEncrypted(c)) return encryption.add(c, [user], options);
        return this.change('chat.add', c, { users: [user] });
    }

    /** @param {string} c @param {string} user */
    remove(c, user) {
        return this.change('chat.kick', c, { users: [user] });
    }

    /** @param {string} c @param {string} user */
    ban(c, user) {
        return this.change('chat.ban', c, { users: [user] });
    }

    /** @param {string} c @param {string} user */
    unban(c, user) {
        return this.change('chat.unban', c, { users: [user] });
    }

    /** Who may not come back. @param {string} c @returns {Promise<string[]>} */
    async bans(c) {
        const banned = [];
        for (let more = true; more && banned.length < BANS_MAX;) {
            const page = {
                c,
                limit: BANS_PAGE,
                ...(banned.length > 0 ? { from: banned.at(-1) } : {}),
            };
            const reply = await this.client.session.request('chat.bans', page);
            banned.push(...reply.users);
            more = reply.more && reply.users.length > 0;
        }
        return banned;
    }

    /** @param {string} c @param {string} user @param {'admin' | 'member' | 'reader'} role */
    setRole(c, user, role) {
        return this.change('chat.role', c, { users: [user], role });
    }

    /** @param {string} c @param {string} user */
    handOver(c, user) {
        return this.change('chat.owner', c, { user });
    }

    /** @param {string} c @param {string} title @param {{unique?: boolean}} [options] - as for make */
    rename(c, title, { unique } = {}) {
        return this.change('chat.set', c, { title, unique });
    }

    /** @param {string} c @param {string} topic - empty: remove it */
    setTopic(c, topic) {
        return this.change('chat.set', c, { topic });
    }

    /** Make a group read-only, and hide it from `find`. @param {string} c */
    archive(c) {
        return this.change('chat.archive', c, {});
    }

    /** @param {string} c */
    unarchive(c) {
        return this.change('chat.unarchive', c, {});
    }

    /** Whether `delete` can be undone, which is not so until an upgrade from 0.5 is complete. */
    async canUndelete() {
        return (await this.client.session.request('org.get', {})).undo_days > 0;
    }

    /** Bring back a group within 7 days of `delete`. @param {string} c */
    async undelete(c) {
        await this.client.session.request('chat.undelete', { c });
    }

    /** Delete a group with all its messages. @param {string} c */
    async delete(c) {
        await this.client.session.request('chat.delete', { c });
    }

    /**
     * Change one setting.
     * @param {string} c
     * @param {keyof Settings} name
     * @param {string | number | undefined} value - undefined: as if it was never set
     */
    set(c, name, value) {
        return this.update(c, { [name]: value });
    }

    /**
     * Change some settings. The server replaces all of them at once, so this starts again if somebody
     * else changes the group in between.
     * @param {string} c
     * @param {Settings} changes
     * @param {{unique?: boolean}} [options] - as for make
     */
    async update(c, changes, { unique } = {}) {
        for (let tries = 1; ; tries++) {
            const { settings, ver } = await this.client.session.request('chat.get', { c });
            const wanted = { ...settings, ...changes };
            try {
                return await this.change('chat.set', c, { settings: wanted, if_ver: ver, unique });
            } catch (/** @type {any} */ refusal) {
                if (refusal.t !== 'VER' || tries === 3) throw refusal;
            }
        }
    }

    /** @param {string} c */
    async leave(c) {
        await this.client.session.request('chat.leave', { c });
    }

    /**
     * Open groups by words of their titles.
     * @param {string} q
     * @param {number} limit
     * @returns {Promise<{c: string, title: string, member: boolean}[]>}
     */
    async find(q, limit) {
        return (await this.client.session.request('chat.find', { q, limit })).groups;
    }

    /**
     * A page of the open groups, with their details.
     * @param {string} q - words of their titles; empty: all of them
     * @param {{from?: string, limit?: number, archived?: boolean}} [options] - from: the `next` of
     *     the previous page; archived: include archived groups
     * @returns {Promise<{groups: OpenGroup[], next?: string, more: boolean}>}
     */
    browse(q, options) {
        return this.client.session.request('chat.find', { q, details: true, ...options });
    }

    /** What one can write behind a slash there. @param {string} c @returns {Promise<{name: string, help: string}[]>} */
    async commands(c) {
        return (await this.client.session.request('commands', { c })).commands;
    }

    /** @param {string} c @param {string} name @param {string} text @returns {Promise<{text?: string}>} */
    command(c, name, text) {
        return this.client.session.request('command', { c, name, text });
    }

    /** @param {string} c */
    join(c) {
        return this.change('chat.join', c, {});
    }
}
