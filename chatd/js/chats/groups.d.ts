export type Settings = {
    join?: 'added' | 'open';
    send?: 'members' | 'admins';
    history?: 'joined' | 'all';
    add?: 'admins' | 'members';
    topic?: 'admins' | 'members';
    preview?: 'members' | 'open';
    /**
     * - seconds
     */
    pace?: number;
};
export type OpenGroup = {
    c: string;
    title: string;
    member: boolean;
    topic?: string;
    /**
     * - of members; 100 means 100 or more
     */
    count?: number;
    /**
     * - the user may read it without joining
     */
    preview?: boolean;
    archived?: boolean;
};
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
export declare class Groups {
    client: import("../client.js").Client;
    startedKey: string;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** Change group c, and look at it again. @param {string} op @param {string} c @param {object} fields */
    change(op: string, c: string, fields: object): Promise<void>;
    /**
     * @param {string} key - asking twice with one key makes one group
     * @param {string} title
     * @param {string[]} users
     * @param {{encrypt?: boolean, settings?: Settings, topic?: string, unique?: boolean, direct?: boolean}} [options] -
     *     encrypt: by default the organization's policy decides, unless the group is open; unique:
     *     reject with TAKEN if the group is open, and another open group has this title; direct: return the
     *     group direct message of these users if they have one
     * @returns {Promise<string>} its id
     */
    make(key: string, title: string, users: string[], { encrypt, settings, topic, unique, direct }?: {
        encrypt?: boolean;
        settings?: Settings;
        topic?: string;
        unique?: boolean;
        direct?: boolean;
    }): Promise<string>;
    /**
     * The settings of a public or a private channel, as far as the server has them.
     * @param {boolean} open
     * @returns {Settings}
     */
    channelSettings(open: boolean): Settings;
    /** @param {string} c @param {string} user @param {{shareHistory?: boolean}} [options] - if it is encrypted */
    add(c: string, user: string, options?: {
        shareHistory?: boolean;
    }): Promise<void>;
    /** @param {string} c @param {string} user */
    remove(c: string, user: string): Promise<void>;
    /** @param {string} c @param {string} user */
    ban(c: string, user: string): Promise<void>;
    /** @param {string} c @param {string} user */
    unban(c: string, user: string): Promise<void>;
    /** Who may not come back. @param {string} c @returns {Promise<string[]>} */
    bans(c: string): Promise<string[]>;
    /** @param {string} c @param {string} user @param {'admin' | 'member' | 'reader'} role */
    setRole(c: string, user: string, role: 'admin' | 'member' | 'reader'): Promise<void>;
    /** @param {string} c @param {string} user */
    handOver(c: string, user: string): Promise<void>;
    /** @param {string} c @param {string} title @param {{unique?: boolean}} [options] - as for make */
    rename(c: string, title: string, { unique }?: {
        unique?: boolean;
    }): Promise<void>;
    /** @param {string} c @param {string} topic - empty: remove it */
    setTopic(c: string, topic: string): Promise<void>;
    /** Make a group read-only, and hide it from `find`. @param {string} c */
    archive(c: string): Promise<void>;
    /** @param {string} c */
    unarchive(c: string): Promise<void>;
    /** Delete a group with all its messages, for good. @param {string} c */
    delete(c: string): Promise<void>;
    /**
     * Change one setting.
     * @param {string} c
     * @param {keyof Settings} name
     * @param {string | number | undefined} value - undefined: as if it was never set
     */
    set(c: string, name: keyof Settings, value: string | number | undefined): Promise<void>;
    /**
     * Change some settings. The server replaces all of them at once, so this starts again if somebody
     * else changes the group in between.
     * @param {string} c
     * @param {Settings} changes
     * @param {{unique?: boolean}} [options] - as for make
     */
    update(c: string, changes: Settings, { unique }?: {
        unique?: boolean;
    }): Promise<void>;
    /** @param {string} c */
    leave(c: string): Promise<void>;
    /**
     * Open groups by words of their titles.
     * @param {string} q
     * @param {number} limit
     * @returns {Promise<{c: string, title: string, member: boolean}[]>}
     */
    find(q: string, limit: number): Promise<{
        c: string;
        title: string;
        member: boolean;
    }[]>;
    /**
     * A page of the open groups, with their details.
     * @param {string} q - words of their titles; empty: all of them
     * @param {{from?: string, limit?: number, archived?: boolean}} [options] - from: the `next` of
     *     the previous page; archived: include archived groups
     * @returns {Promise<{groups: OpenGroup[], next?: string, more: boolean}>}
     */
    browse(q: string, options?: {
        from?: string;
        limit?: number;
        archived?: boolean;
    }): Promise<{
        groups: OpenGroup[];
        next?: string;
        more: boolean;
    }>;
    /** What one can write behind a slash there. @param {string} c @returns {Promise<{name: string, help: string}[]>} */
    commands(c: string): Promise<{
        name: string;
        help: string;
    }[]>;
    /** @param {string} c @param {string} name @param {string} text @returns {Promise<{text?: string}>} */
    command(c: string, name: string, text: string): Promise<{
        text?: string;
    }>;
    /** @param {string} c */
    join(c: string): Promise<void>;
}
