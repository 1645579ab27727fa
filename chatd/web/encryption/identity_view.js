/* identity_view.js -- whether another user's identity is verified or has changed, in their profile. */

import { html, nothing } from 'lit-html';

import { isBot } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { busy } from '../ui/dialogs.js';
import { glyph } from '../ui/kit.js';
import { labeledName } from '../users/names.js';
import { verifyUser } from './keys.js';

const REFRESH_MS = 10_000; // The server does not push changes of other users' keys.

/** @typedef {{known: boolean, verified: boolean, changed: boolean}} Identity */

export class IdentityView {
    /** @type {Identity | null} */
    identity = null;
    loadedAt = -Infinity;

    /** @param {import('../app/app.js').App} app @param {string} user */
    constructor(app, user) {
        this.app = app;
        this.user = user;
        this.close = app.client.subscribe(
            (/** @type {string} */ kind, /** @type {any} */ detail) => {
                if (kind === 'encryption' && ['identity', 'status'].includes(detail.what))
                    this.loadedAt = -Infinity;
            },
        );
    }

    render() {
        const { user, identity } = this;
        if (performance.now() - this.loadedAt >= REFRESH_MS) this.load();
        // A bot cannot compare emoji, so only a change of its identity is worth showing.
        if (!identity?.known || (isBot(user) && !identity.changed)) return nothing;
        return html`<div class="identity">${this.view(user, identity)}</div>`;
    }

    async load() {
        const { encryption, me } = this.app.client;
        this.loadedAt = performance.now();
        const usable = this.user !== me && encryption.status.state === 'ready';
        this.identity = usable
            ? await encryption.call('identity', this.user).catch(() => null)
            : null;
        this.app.schedule();
    }

    /** @param {string} user @param {Identity} identity */
    view(user, { verified, changed }) {
        const { client } = this.app;
        if (verified && !changed)
            return html`<p class="identity-state good">${glyph('shield')}${t('Verified')}</p>`;
        const name = labeledName(client, user);
        const accept = (/** @type {Event} */ event) =>
            busy(event.currentTarget, () => client.encryption.call('acceptIdentity', user));
        const verify = () => verifyUser(this.app, user);
        const state = changed
            ? html`<p class="identity-state bad">${glyph('warning')}${t('Identity changed')}</p>`
            : html`<p class="identity-state">${glyph('info')}${t('Not verified')}</p>`;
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
