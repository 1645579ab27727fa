export type Profile = {
    /**
     * - what to call them; their id when they gave no name
     */
    name: string;
    status: string;
    /**
     * - when the status expires
     */
    until?: number;
    /**
     * - their job title, or ''
     */
    title: string;
    /**
     * - the photo to show: `photo`, or else `avatar`
     */
    picture: string;
    /**
     * - the URL path of their uploaded photo, or ''
     */
    photo: string;
    /**
     * - the https URL of a photo on another server, or ''
     */
    avatar: string;
    deactivated?: boolean;
    guest?: boolean;
    /**
     * - a time zone, or ''
     */
    zone: string;
    /**
     * - do not disturb until then; 0: it was never said
     */
    quiet: number;
    /**
     * - its version; 0: nothing was ever told
     */
    ver: number;
    /**
     * - a bot or webhook whose creator has lost access
     */
    suspended?: boolean;
    /**
     * - one's own latest password reset; by is '' for an operator
     */
    reset?: {
        by: string;
        ts: number;
    };
    /**
     * - the same for a change of one's login
     */
    login_changed?: {
        by: string;
        ts: number;
    };
    /**
     * - when it was asked for; 0: never
     */
    at: number;
};
export type Face = {
    name: string;
    /**
     * - decides the colour; without it the name does
     */
    id?: string;
    picture?: string;
    group?: boolean;
    guest?: boolean;
};
/**
 * @typedef {object} Profile
 * @property {string} name - what to call them; their id when they gave no name
 * @property {string} status
 * @property {number} [until] - when the status expires
 * @property {string} title - their job title, or ''
 * @property {string} picture - the photo to show: `photo`, or else `avatar`
 * @property {string} photo - the URL path of their uploaded photo, or ''
 * @property {string} avatar - the https URL of a photo on another server, or ''
 * @property {boolean} [deactivated]
 * @property {boolean} [guest]
 * @property {string} zone - a time zone, or ''
 * @property {number} quiet - do not disturb until then; 0: it was never said
 * @property {number} ver - its version; 0: nothing was ever told
 * @property {boolean} [suspended] - a bot or webhook whose creator has lost access
 * @property {{by: string, ts: number}} [reset] - one's own latest password reset; by is '' for an operator
 * @property {{by: string, ts: number}} [login_changed] - the same for a change of one's login
 * @property {number} at - when it was asked for; 0: never
 */
/**
 * What an avatar is drawn from.
 * @typedef {object} Face
 * @property {string} name
 * @property {string} [id] - decides the colour; without it the name does
 * @property {string} [picture]
 * @property {boolean} [group]
 * @property {boolean} [guest]
 */
/**
 * Text that a person gave, for a line of its own or within one: without line breaks, and without
 * marks that would turn the text around it.
 * @param {unknown} text
 * @returns {string} '' when there is nothing to see
 */
export declare function oneLine(text: unknown): string;
export declare class People {
    client: {
        me: string;
        session: import('../connection/session.js').Session;
        feat: Set<string>;
        store: import('../storage/store.js').Store;
        emit(what: string): void;
        now(): number;
    };
    /** @type {Map<string, Profile>} In order of asking. */
    known: Map<string, Profile>;
    /** @type {Set<string>} */
    queue: Set<string>;
    /** @type {Map<string, number>} Open requests, with the version that was announced meanwhile. */
    asked: Map<string, number>;
    saveTimer: number;
    /**
     * @param {{me: string, session: import('../connection/session.js').Session, feat: Set<string>,
     *     store: import('../storage/store.js').Store, emit(what: string): void, now(): number}} client
     */
    constructor(client: {
        me: string;
        session: import('../connection/session.js').Session;
        feat: Set<string>;
        store: import('../storage/store.js').Store;
        emit(what: string): void;
        now(): number;
    });
    /** @param {string} user @returns {Profile} */
    of(user: string): Profile;
    /** @param {string} user @returns {string} */
    name(user: string): string;
    /** @param {string} user @returns {Face} */
    face(user: string): Face;
    /** Somebody looks at this very person. @param {string} user */
    look(user: string): void;
    /** The server told the version of somebody's profile. @param {string} user @param {number} ver */
    heard(user: string, ver: number): void;
    /** My profile changed, on some device. */
    changedMine(): void;
    /** @param {string} user */
    want(user: string): void;
    /** Ask for those who wait; called again when the client is online again. */
    ask(): void;
    /**
     * Have the names of those who are not known yet, for what is drawn once.
     * @param {(string | undefined)[]} users - a page of something
     */
    load(users: (string | undefined)[]): Promise<void>;
    /** @param {string} user */
    askOne(user: string): Promise<void>;
    /** @param {string} user @param {object} fields - as `user.get` answers them */
    learn(user: string, fields: object): void;
    /** @param {string} user @param {Profile} profile */
    keep(user: string, profile: Profile): void;
    save(): void;
    /**
     * People by words of their names.
     * @param {string} q
     * @param {number} limit
     * @returns {Promise<{user: string, name: string}[]>}
     */
    find(q: string, limit: number): Promise<{
        user: string;
        name: string;
    }[]>;
    /**
     * One page of the directory, sorted by name. Pass `next`, if there is one, to get the next page.
     * @param {string} q - words of the name; '' lists everybody
     * @param {string} [from]
     * @returns {Promise<{users: {user: string, name: string}[], next?: string}>}
     */
    page(q: string, from?: string, limit?: number): Promise<{
        users: {
            user: string;
            name: string;
        }[];
        next?: string;
    }>;
    /** Whether all of them told something of themselves, as everybody with an account did.
     * @param {string[]} users */
    areKnown(users: string[]): Promise<boolean>;
    /**
     * Tell others about me; what is not given stays.
     * @param {{name?: string, title?: string, status?: string, status_until?: number, avatar?: string, tz?: string, dnd?: number}} fields
     */
    setMine(fields: {
        name?: string;
        title?: string;
        status?: string;
        status_until?: number;
        avatar?: string;
        tz?: string;
        dnd?: number;
    }): Promise<void>;
    /** @param {string} data - a small PNG, JPEG or WebP image in base64; '' removes the photo */
    setPhoto(data: string): Promise<void>;
}
/** @param {unknown} path @returns {string} the path if it is that of an uploaded photo, or '' */
export declare const photoPath: (path: unknown) => string;
