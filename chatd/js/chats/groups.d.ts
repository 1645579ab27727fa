export type Settings = {
    join?: 'added' | 'open';
    send?: 'members' | 'admins';
    history?: 'joined' | 'all';
    /**
     * - seconds
     */
    pace?: number;
};
/**
 * @typedef {object} Settings
 * @property {'added' | 'open'} [join]
 * @property {'members' | 'admins'} [send]
 * @property {'joined' | 'all'} [history]
 * @property {number} [pace] - seconds
 */
export declare class Groups {
    client: import("../client.js").Client;
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    /** Change group c, and look at it again. @param {string} op @param {string} c @param {object} fields */
    change(op: string, c: string, fields: object): Promise<void>;
    /**
     * @param {string} key - asking twice with one key makes one group
     * @param {string} title
     * @param {string[]} users
     * @param {{encrypt?: boolean}} [options] - by default, the organization's policy decides
     * @returns {Promise<string>} its id
     */
    make(key: string, title: string, users: string[], { encrypt }?: {
        encrypt?: boolean;
    }): Promise<string>;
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
    /** @param {string} c @param {string} title */
    rename(c: string, title: string): Promise<void>;
    /**
     * Change one setting. The server takes all at once, so somebody else's change between our reading
     * and writing makes us begin anew.
     * @param {string} c
     * @param {keyof Settings} name
     * @param {string | number | undefined} value - undefined: as if it was never set
     */
    set(c: string, name: keyof Settings, value: string | number | undefined): Promise<void>;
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
