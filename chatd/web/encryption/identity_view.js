/* identity_view.js -- whether another user's identity is verified or has changed, in their profile. */

import { html, nothing, render } from 'lit-html';

import { isBot } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { busy } from '../ui/dialogs.js';
import { h, icon } from '../ui/dom.js';
import { verifyUser } from './keys.js';

const REFRESH_MS = 10_000; // The server does not push changes of other users' keys.

/** @typedef {{known: boolean, verified: boolean, changed: boolean}} Identity */

export class IdentityView {
    root = h('div.identity', { hidden: true });
    user = '';
    loadedAt = -Infinity;

    /** @param {{client: import('../../js/client.js').Client}} app */
    constructor(app) {
        this.app = app;
        app.client.subscribe((/** @type {string} */ kind, /** @type {any} */ detail) => {
            if (kind === 'encryption' && ['identity', 'status'].includes(detail.what))
                this.loadedAt = -Infinity;
        });
    }

    /** @param {string} user */
    draw(user) {
        if (user === this.user && performance.now() - this.loadedAt < REFRESH_MS) return;
        if (user !== this.user) this.root.hidden = true;
        this.user = user;
        this.loadedAt = performance.now();
        this.load(user);
    }

    /** @param {string} user */
    async load(user) {
        const { encryption, me } = this.app.client;
        const usable = user !== me && encryption.status.state === 'ready';
        /** @type {Identity | null} */
        const identity = usable ? await encryption.call('identity', user).catch(() => null) : null;
        if (user !== this.user) return;
        // A bot cannot compare emoji, so only a change of its identity is worth showing.
        this.root.hidden = !identity?.known || (isBot(user) && !identity.changed);
        if (identity?.known) render(this.view(user, identity), this.root);
    }

    /** @param {string} user @param {Identity} identity */
    view(user, { verified, changed }) {
        const { client } = this.app;
        if (verified && !changed)
            return html`<p class="identity-state good">${icon('shield')}${t('Verified')}</p>`;
        const name = client.people.name(user);
        const accept = (/** @type {Event} */ event) =>
            busy(event.currentTarget, () => client.encryption.call('acceptIdentity', user));
        const verify = () => verifyUser(this.app, user);
        const state = changed
            ? html`<p class="identity-state bad">${icon('warning')}${t('Identity changed')}</p>`
            : html`<p class="identity-state">${icon('lock')}${t('Not verified')}</p>`;
        const text = changed
            ? t(
                  '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.',
                  { name },
              )
            : t('Verify {name} to be sure that nobody is impersonating them in encrypted chats.', {
                  name,
              });
        /** @param {string} label @param {(event: Event) => unknown} click */
        const button = (label, click) =>
            html`<button type="button" @click=${click}>${label}</button>`;
        return html`
            ${state}
            <p class="quiet-text">${text}</p>
            <div class="buttons beside">
                ${isBot(user) ? nothing : button(t('Verify'), verify)}
                ${changed ? button(t('Accept new identity'), accept) : nothing}
            </div>
        `;
    }
}
