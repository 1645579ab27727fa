/* console_selection.js -- the people who are selected in the console, and an action on all of them.
 *
 * Each person gets a request of their own, so each change is checked and audited like a single one. */

import { html, live, nothing, t, tn, toast, whyNot } from './console_kit.js';

/** @import { Account } from '../../js/users/admin.js' */

const NAMES_MAX = 3;
// Any other error would hit the remaining people too. A lasting 429 can be one person's full mailbox.
const REFUSED = [403, 422, 429];
const TRIES_MAX = 5;

export class Selection {
    /** By id. They stay selected across searches. @type {Map<string, Account>} */
    users = new Map();
    running = false;
    #stopped = false;
    #failure = '';
    /** Ends a wait early. @type {(value?: unknown) => void} */
    #wake = () => {};

    /** @param {() => void} changed - redraws the view */
    constructor(changed) {
        this.changed = changed;
    }

    /** Their names, or their number if they are many. */
    get who() {
        const { size } = this.users;
        if (size > NAMES_MAX) return tn('{n} person', '{n} people', size);
        return [...this.users.values()]
            .map(({ u, name = u, rank }) => (rank === 'guest' ? `${name} (${t('Guest')})` : name))
            .join(', ');
    }

    /** @param {Account[]} users @param {boolean} selected */
    set(users, selected) {
        for (const user of users) {
            if (selected) this.users.set(user.u, user);
            else this.users.delete(user.u);
        }
        this.#failure = '';
        this.changed();
    }

    /** @param {string} label @param {Account[]} users */
    checkbox(label, users) {
        const count = users.filter(({ u }) => this.users.has(u)).length;
        return html`<label class="check"
            ><input
                type="checkbox"
                aria-label=${label}
                ?disabled=${this.running || users.length === 0}
                .checked=${live(count > 0 && count === users.length)}
                .indeterminate=${live(count > 0 && count < users.length)}
                @change=${() => this.set(users, count < users.length)}
        /></label>`;
    }

    /** Waits and tries again while the server asks to slow down. @param {() => Promise<unknown>} work */
    async #paced(work) {
        for (let tries = 1; ; tries++) {
            try {
                return await work();
            } catch (/** @type {any} */ error) {
                if (error.t !== 'RATE' || tries === TRIES_MAX) throw error;
                await new Promise((resolve) => {
                    this.#wake = resolve;
                    setTimeout(resolve, error.after_ms ?? 0);
                });
                if (this.#stopped) throw error;
            }
        }
    }

    /** Those for whom it fails stay selected. @param {Account[]} users @param {(user: Account) => Promise<unknown>} work */
    async run(users, work) {
        this.running = true;
        this.#stopped = false;
        this.#failure = '';
        for (const user of users) {
            if (this.#stopped) break;
            this.changed();
            try {
                await this.#paced(() => work(user));
                this.users.delete(user.u);
            } catch (error) {
                this.#failure = `${user.name ?? user.u}: ${whyNot(error)}`;
                if (!REFUSED.includes(/** @type {{code: number}} */ (error).code)) break;
            }
        }
        this.running = false;
        // The administrator may have left the page by now.
        const { size } = this.users;
        toast(size === 0 ? t('Done') : t('Not changed: {who}', { who: this.who }));
        this.changed();
    }

    /** @param {(event: Event) => void} showActions */
    render(showActions) {
        if (this.users.size === 0) return nothing;
        const cancel = () => {
            this.#wake();
            if (this.running) this.#stopped = true;
            else this.set([...this.users.values()], false);
        };
        return html`<div class="toolbar console-selection">
            <span role="status"
                >${t('Selected: {n}', { n: this.users.size.toLocaleString() })}</span
            >
            <button type="button" class="secondary" ?disabled=${this.running} @click=${showActions}>
                ${t('Actions')}
            </button>
            <button type="button" class="secondary" @click=${cancel}>${t('Cancel')}</button>
            <span class="why" role="alert">${this.#failure}</span>
        </div>`;
    }
}
