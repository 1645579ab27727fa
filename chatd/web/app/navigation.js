/* navigation.js -- keeps the address and the browser's history in step with what is on the screen.
 *
 * Each entry that the app writes holds its route in `history.state`. An entry without one is a link
 * that came from outside, which main.js handles first because it may carry a token.
 *
 * Each open overlay (ui/overlay.js) has one more entry above the route's. Going back takes the browser
 * a moment, so changes wait in a queue until it has arrived. */

import { isNarrow } from '../ui/kit.js';
import { dismiss, isTouch, overlays } from '../ui/overlay.js';

const WAITING_MAX = 30;
const DEPTH_MAX = 20; // Browsers forget all but the latest 50 entries.

/**
 * An empty route is the chat list on a phone, and the welcome screen elsewhere.
 * @typedef {object} Route
 * @property {string} [c] - the open chat
 * @property {number} [th] - the open thread
 * @property {string} [page] - a key of PAGES
 * @property {Record<string, string>} [params] - the page's
 */

/** @param {Route} route */
export function fragmentOf({ c, th, page, params }) {
    /** @type {Record<string, string>} */
    const fields = page ? { page, ...params } : { chat: c ?? '', th: th ? String(th) : '' };
    const query = new URLSearchParams(Object.entries(fields).filter(([, value]) => value));
    return `#${query}`.replaceAll('%2F', '/').replace(/^#$/, '');
}

/** Differs between neighboring entries, except for those of overlays. */
const entryKey = () => JSON.stringify({ ...history.state, overlays: 0, url: location.href });

export class Navigation {
    /** @type {(() => void)[]} Changes that wait until the browser has gone back. */
    #waiting = [];
    #goingBack = false;
    #key = '';

    /** @param {string} user @param {(route: Route) => void} restore - called for Back and Forward */
    constructor(user, restore) {
        this.user = user;
        window.addEventListener('popstate', () => {
            const { route } = this;
            const moved = this.#key !== entryKey();
            const kept = history.state?.overlays ?? 0;
            if (!this.#goingBack) overlays().slice(kept).forEach(dismiss);
            this.#goingBack = false;
            if (moved && route && this.#waiting.length === 0) restore(route);
            this.#settle();
        });
        // Dialogs are children of the body, and the focus opens the sheet of a message.
        new MutationObserver(() => this.#settle()).observe(document.body, { childList: true });
        for (const type of isTouch() ? ['focusin', 'focusout'] : [])
            document.addEventListener(type, () => setTimeout(() => this.#settle()));
    }

    /** The route of the current entry, or null if it has none. @returns {Route | null} */
    get route() {
        const { state } = history;
        // Somebody else may have logged in since the entry was written.
        if (state?.route) return state.user === this.user ? state.route : {};
        const { page, ...params } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
        return page ? { page, params } : null;
    }

    /** Records the first route. On a phone, a link gets the chat list below it. @param {Route} route */
    start(route) {
        const isLink = isNarrow() && !history.state?.route && fragmentOf(route) !== '';
        this.replace(isLink ? {} : route);
        if (isLink) this.push(route);
    }

    /** Adds an entry, unless the current one came from outside. @param {Route} route */
    push(route) {
        for (const overlay of overlays()) if (overlay.matches('.viewer, .tools')) dismiss(overlay);
        const { c, th } = route;
        // On a phone, Back leads from a thread to its chat and from there to the list, or to a page.
        const entersChat = () => c && isNarrow() && !this.route?.page && this.route?.c !== c;
        this.#change(() => entersChat() && this.#backToList());
        this.#change(() => th && entersChat() && this.#add({ c }));
        this.#change(() => this.#add(route));
    }

    /** @param {Route} route */
    replace(route) {
        this.#change(() => this.#write('replaceState', route, history.state));
    }

    /** Goes up to a route: by Back if the user came from there, so that the history does not grow. @param {Route} route */
    up(route) {
        const fragment = fragmentOf(route);
        this.#change(() => {
            if (history.state?.from === fragment) this.#back(1);
            else if (fragment || !this.#backToList())
                this.#write('replaceState', route, history.state);
        });
    }

    /** Goes back if the previous entry is a page, and returns whether it is. */
    backToPage() {
        const isPage = Boolean(history.state?.from?.startsWith('#page='));
        if (isPage && !this.#goingBack) this.#change(() => this.#back(1));
        return isPage;
    }

    /** Runs a change once the current entry is a route's own. @param {() => void} change */
    #change(change) {
        this.#waiting = [...this.#waiting.slice(1 - WAITING_MAX), change];
        this.#settle();
    }

    /** Makes the waiting changes, and then gives each open overlay an entry above the route's. */
    #settle() {
        while (!this.#goingBack) {
            const { state } = history;
            const entries = state?.overlays ?? 0;
            const wanted = this.#waiting.length > 0 || !state?.route ? 0 : overlays().length;
            this.#key = entryKey();
            if (entries > wanted) this.#back(entries - wanted);
            else if (this.#waiting.length > 0) this.#waiting.shift()?.();
            else if (
                entries === wanted ||
                !this.#write('pushState', state.route, state, entries + 1)
            )
                return;
        }
    }

    /** @param {number} steps */
    #back(steps) {
        this.#goingBack = true;
        history.go(-steps);
    }

    /** Returns whether the chat list has an entry that is near enough. */
    #backToList() {
        const depth = history.state?.depth;
        const isNear = depth > 0 && depth < DEPTH_MAX;
        if (isNear) this.#back(depth);
        return isNear;
    }

    /** @param {Route} route */
    #add(route) {
        const { state } = history;
        const below = state?.route && { from: fragmentOf(state.route), depth: state.depth + 1 };
        this.#write(below ? 'pushState' : 'replaceState', route, below);
    }

    /**
     * Returns whether the browser took the entry.
     * @param {'pushState' | 'replaceState'} method @param {Route} route
     * @param {{from?: string, depth?: number} | null} below - the previous route's fragment, and the
     *     number of steps back to the chat list
     * @param {number} overlays - how many of them lie over the route
     */
    #write(method, route, below, overlays = 0) {
        const fragment = fragmentOf(route);
        const depth = fragment ? below?.depth || undefined : 0; // A chat may replace the list's entry.
        const state = { user: this.user, route, from: below?.from, depth, overlays };
        try {
            history[method](state, '', location.pathname + location.search + fragment);
            return history.state?.overlays === overlays;
        } catch {
            return false; // Safari limits how often a page may do this. The address catches up next time.
        }
    }
}
