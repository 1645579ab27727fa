/* people.js -- what users tell of themselves: names, status, pictures; asked for when they are shown.
 *
 * An id stays the key; a name is for people, and two may have the same. Of people who are watched the
 * server tells when they change theirs; of others it is asked for again after OLD_MS.
 * What was known is kept in the store, so that a reload begins with it. */

import { isAccount, isVisible } from '../base/ids.js';
import { t } from '../base/translate.js';

const OP = 'user.get';
const AT_ONCE = 8; // Questions without an answer.
const KEPT_MAX = 4000; // More than a page shows; beyond that people have no name.
const SAVED_MAX = 300;
const OLD_MS = 60 * 60000;
const FRESH_MS = 60000; // Who is looked at closely is asked for again after this time.
const ERASE_MS = 30000; // An erasure removes a user from the chats, and their profile within this time.
const SAVE_MS = 2000;
const PAGE = 50;
const PAGES_MAX = 5; // Of one search: where people see few others, pages may be short.

/**
 * @typedef {object} Profile
 * @property {string} name - what to call them; without a name, the id that their application chose
 * @property {boolean} [unnamed] - `name` is a placeholder, because their id is random
 * @property {string} status
 * @property {number} [until] - when the status expires
 * @property {string} title - their job title, or ''
 * @property {string} picture - the URL path of the photo to show: `photo`, or else the front-end's copy of `avatar`
 * @property {string} photo - the URL path of their uploaded photo, or ''
 * @property {string} avatar - the https URL of a photo on another server, or ''
 * @property {boolean} [deactivated]
 * @property {boolean} [guest]
 * @property {string} zone - a time zone, or ''
 * @property {number} quiet - do not disturb until then; 0: it was never said
 * @property {number} ver - its version; 0: nothing was ever told
 * @property {boolean} [suspended] - a bot whose owner has lost access
 * @property {boolean} [webhook] - the bot of an incoming webhook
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
 * @property {string} [status]
 * @property {boolean} [group]
 * @property {boolean} [guest]
 */

/**
 * Text that a person gave, for a line of its own or within one: without line breaks, and without
 * marks that would turn the text around it.
 * @param {unknown} text
 * @returns {string} '' when there is nothing to see
 */
export function oneLine(text) {
    if (typeof text !== 'string' || !isVisible(text)) return '';
    const marks = /[\p{Cc}\u2028\u2029\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]+/gu;
    return text.replace(marks, ' ').replace(/\s+/g, ' ').trim();
}

export class People {
    /**
     * @param {{me: string, session: import('../connection/session.js').Session,
     *     store: import('../storage/store.js').Store, emit(what: string): void, now(): number}} client
     */
    constructor(client) {
        this.client = client;
        /** @type {Map<string, Profile>} In order of asking. */
        this.known = new Map();
        /** @type {Set<string>} */
        this.queue = new Set();
        /** @type {Map<string, number>} Open requests, with the version that was announced meanwhile. */
        this.asked = new Map();
        /** @type {Map<string, number>} Those who may have been erased, and when to ask again. */
        this.doubted = new Map();
        this.saveTimer = 0;
        const saved = client.store.get('people', []);
        for (const [user, fields, at] of Array.isArray(saved) ? saved : [])
            this.known.set(user, profileOf(user, fields ?? {}, Number(at) || 0));
    }

    /** Whether the profile is unknown, or should be requested again. @param {string} user */
    isOld(user) {
        return Date.now() - (this.known.get(user)?.at ?? -Infinity) > OLD_MS;
    }

    /** @param {string} user @returns {Profile} */
    of(user) {
        const profile = this.known.get(user);
        if (this.isOld(user)) this.want(user);
        if (profile?.until && profile.until <= this.client.now()) return { ...profile, status: '' };
        return profile ?? profileOf(user, {}, 0);
    }

    /** Like name(), but it sends no request. @param {string} user */
    knownName(user) {
        return this.known.get(user)?.name ?? (hasRandomId(user) ? t('Unknown user') : user);
    }

    /** @param {string} user @returns {string} */
    name(user) {
        return this.of(user).name;
    }

    /** @param {string} user @returns {Face} */
    face(user) {
        const { name, picture, guest, status } = this.of(user);
        return { id: user, name, picture, ...(guest && { guest }), ...(status && { status }) };
    }

    /** Somebody looks at this very person. @param {string} user */
    look(user) {
        if (Date.now() - this.of(user).at > FRESH_MS) this.want(user);
    }

    /**
     * Returns the user's verified email address, or '' if it is hidden or unknown. It is not cached,
     * because the organization can hide addresses at any time.
     * @param {string} user
     */
    async email(user) {
        const request = this.client.session.request(OP, { user, email: true });
        return oneLine((await request.catch(() => null))?.email);
    }

    /** The server told the version of somebody's profile. @param {string} user @param {number} ver */
    heard(user, ver) {
        const known = this.known.get(user);
        if (ver > (this.asked.get(user) ?? ver)) this.asked.set(user, ver);
        else if (known && ver > known.ver) this.want(user);
    }

    /**
     * A user has left a chat, which is the only sign of an erasure.
     * @param {string} user @param {number} agoMs - how long ago
     */
    left(user, agoMs = 0) {
        const at = this.known.get(user)?.at ?? Infinity;
        const leftAt = Date.now() - agoMs;
        if (at >= leftAt + ERASE_MS) return;
        // All members hear of it at once, so their requests are spread out.
        this.doubted.set(user, leftAt + ERASE_MS * (1 + Math.random() / 2));
    }

    /** Call this regularly while names are shown. */
    recheck() {
        for (const [user, due] of this.doubted)
            if (Date.now() >= due && this.doubted.delete(user)) this.want(user);
    }

    /** My profile changed, on some device. */
    changedMine() {
        this.heard(this.client.me, Infinity);
        this.want(this.client.me);
    }

    /** @param {string} user */
    want(user) {
        if (this.queue.has(user) || this.asked.has(user)) return;
        if (!this.known.has(user) && this.known.size >= KEPT_MAX) {
            const [[oldest, { at }]] = this.known;
            if (Date.now() - at < OLD_MS) return;
            this.known.delete(oldest);
        }
        this.queue.add(user);
        this.ask();
    }

    /** Ask for those who wait; called again when the client is online again. */
    ask() {
        if (!this.client.session.online) return;
        for (const user of this.queue) {
            if (this.asked.size >= AT_ONCE) return;
            this.queue.delete(user);
            this.askOne(user);
        }
    }

    /**
     * Have the names of those who are not known yet, for what is drawn once.
     * @param {(string | undefined)[]} users - a page of something
     */
    async load(users) {
        const wanted = /** @type {string[]} */ (
            [...new Set(users)].filter((user) => user && !this.known.has(user))
        );
        while (wanted.length > 0 && this.known.size < KEPT_MAX)
            await Promise.all(wanted.splice(0, AT_ONCE).map((user) => this.askOne(user)));
    }

    /** @param {string} user */
    async askOne(user) {
        this.asked.set(user, 0);
        try {
            const before = this.known.get(user);
            const fields = await this.client.session.request(OP, { user });
            const now = this.known.get(user); // A change on this device may have overtaken the reply.
            if (now !== before && now && now.ver > fields.ver) this.queue.add(user);
            else this.learn(user, fields);
            if (fields.ver < (this.asked.get(user) ?? 0)) this.queue.add(user);
        } catch (/** @type {any} */ refusal) {
            if (refusal.lost) this.queue.add(user);
            else this.keep(user, { ...this.of(user), at: Date.now() - OLD_MS + FRESH_MS });
        }
        this.asked.delete(user);
        this.ask();
    }

    /** @param {string} user @param {object} fields - as `user.get` answers them */
    learn(user, fields) {
        const before = this.known.get(user);
        const profile = profileOf(user, fields, Date.now());
        this.keep(user, profile);
        const same =
            before && JSON.stringify({ ...before, at: profile.at }) === JSON.stringify(profile);
        if (!same) this.client.emit('people');
        this.saveTimer ||= setTimeout(() => this.save(), SAVE_MS);
    }

    /** @param {string} user @param {Profile} profile */
    keep(user, profile) {
        this.known.delete(user);
        this.known.set(user, profile);
    }

    save() {
        this.saveTimer = 0;
        const told = [...this.known].filter(
            ([user, { name, unnamed, picture }]) => (name !== user && !unnamed) || picture,
        );
        const rows = told
            .slice(-SAVED_MAX)
            .map(([user, profile]) => [user, fieldsOf(profile), profile.at]);
        this.client.store.set('people', rows);
    }

    /**
     * People by words of their names.
     * @param {string} q
     * @param {number} limit
     * @returns {Promise<{user: string, name: string}[]>}
     */
    async find(q, limit) {
        return (await this.page(q, undefined, limit)).users;
    }

    /**
     * One page of the directory, sorted by name. Pass `next`, if there is one, to get the next page.
     * @param {string} q - words of the name; '' lists everybody
     * @param {string} [from]
     * @returns {Promise<{users: {user: string, name: string}[], next?: string}>}
     */
    async page(q, from = undefined, limit = PAGE) {
        /** @type {{user: string, name: string}[]} */
        const found = [];
        for (let pages = 0; pages < PAGES_MAX; pages++) {
            const fields = { q, from, limit: limit - found.length };
            const { users, next, more } = await this.client.session.request('user.find', fields);
            found.push(
                ...users.map((/** @type {{u: string, name: string}} */ { u, name }) => ({
                    user: u,
                    name: oneLine(name) || this.knownName(u),
                })),
            );
            from = more ? next : undefined;
            if (!more || found.length === limit) break;
        }
        return { users: found, next: from };
    }

    /** Whether all of them told something of themselves, as everybody with an account did.
     * @param {string[]} users */
    async areKnown(users) {
        for (const user of users)
            if ((await this.client.session.request(OP, { user })).ver === 0) return false;
        return true;
    }

    /**
     * Tell others about me; what is not given stays.
     * @param {{name?: string, title?: string, status?: string, status_until?: number, avatar?: string, tz?: string, dnd?: number}} fields
     */
    async setMine(fields) {
        const { me, session } = this.client;
        const { ver } = await session.request('me.set', fields);
        const before = this.of(me);
        const expiry = 'status' in fields && { status_until: 0 };
        this.learn(me, { ...fieldsOf(before), dnd: before.quiet, ...expiry, ...fields, ver });
    }

    /** @param {string} data - a small PNG, JPEG or WebP image in base64; '' removes the photo */
    async setPhoto(data) {
        const { me, session } = this.client;
        const { photo, ver } = await session.request('me.photo', { data });
        const before = this.of(me);
        this.learn(me, { ...fieldsOf(before), dnd: before.quiet, photo, ver });
    }
}

/** @param {unknown} path @returns {string} the path if it is that of an uploaded photo, or '' */
export const photoPath = (path) =>
    typeof path === 'string' && /^\/v1\/photo\/[\w-]+$/.test(path) ? path : '';

/** The inverse of profileOf, for the fields that are worth saving. @param {Profile} profile */
function fieldsOf(profile) {
    const { name, title, status, until, photo, avatar, zone, ver, deactivated, guest } = profile;
    return {
        name: profile.unnamed ? undefined : name,
        title,
        status,
        status_until: until,
        photo,
        avatar,
        tz: zone,
        ver,
        deactivated,
        guest,
    };
}

/** The server draws the ids of accounts, bots and webhooks, so they tell a reader nothing. @param {string} user */
const hasRandomId = (user) => isAccount(user.replace(/^bot:/, 'u'));

/** @param {string} user @param {any} fields @param {number} at @returns {Profile} */
function profileOf(user, fields, at) {
    const { name, title, status, tz, dnd, ver, suspended, deactivated, reset } = fields;
    const login = fields.login_changed;
    const photo = photoPath(fields.photo);
    const linked = typeof fields.avatar === 'string' && fields.avatar.startsWith('https://');
    const avatar = linked ? fields.avatar : '';
    const zone = typeof tz === 'string' ? tz : '';
    const unnamed = !oneLine(name) && hasRandomId(user);
    const placeholder = () =>
        !at ? '\u2026' : deactivated ? t('Deleted user') : t('Unknown user');
    return {
        name: unnamed ? placeholder() : oneLine(name) || user,
        ...(unnamed && { unnamed }),
        status: oneLine(status),
        ...(fields.status_until ? { until: Number(fields.status_until) } : {}),
        title: oneLine(title),
        picture: photo || (avatar && `/v1/avatar?${new URLSearchParams({ user, url: avatar })}`),
        photo,
        avatar,
        zone,
        quiet: Number(dnd) || 0,
        ver: Number(ver) || 0,
        ...(suspended ? { suspended } : {}),
        ...(fields.webhook ? { webhook: true } : {}),
        ...(deactivated ? { deactivated } : {}),
        ...(fields.guest ? { guest: true } : {}),
        ...(reset ? { reset: { by: oneLine(reset.by), ts: Number(reset.ts) || 0 } } : {}),
        ...(login ? { login_changed: { by: oneLine(login.by), ts: Number(login.ts) || 0 } } : {}),
        at,
    };
}
