/* banner.js -- announces a message from another chat or thread on a phone, which has no sidebar. */

import { html, nothing, render } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { contentOf, excerpt, inSentence, SLOT } from '../messages/excerpt.js';
import { h } from '../ui/dom.js';
import { iconAction, portrait } from '../ui/kit.js';

/** @typedef {{c: string, s: number, th?: number, u: string}} Message */

const SHOWN_MS = 6000;

export class Banner {
    /** @type {HTMLElement} */
    root = h('div.banner-slot', { 'aria-live': 'polite' });
    /** @type {Message | null} */
    message = null;
    until = 0;

    /** @param {import('./app.js').App} app */
    constructor(app) {
        this.app = app;
        document.addEventListener('keydown', (event) => {
            if (!this.message || event.defaultPrevented) return;
            if (event.key === 'F6') this.root.querySelector('button')?.focus();
            else if (event.key === 'Escape' && this.focused) this.dismiss();
            else return;
            event.preventDefault();
        });
    }

    get focused() {
        return this.root.contains(document.activeElement);
    }

    /** A banner that has the focus is not replaced, and does not expire. @param {Message} message */
    show(message) {
        if (this.focused) return;
        this.message = message;
        this.until = performance.now() + SHOWN_MS;
    }

    dismiss() {
        const { page, replies, thread } = this.app;
        this.message = null;
        this.draw();
        (page.view ? page : replies.replies ? replies : thread).focus();
    }

    draw() {
        const { app, root, message } = this;
        const expired = performance.now() > this.until && !this.focused;
        // banner.css decides which layouts have a banner.
        if (message && (expired || app.shows(message) || !root.offsetParent)) this.message = null;
        render(this.message ? this.template(this.message) : nothing, root);
    }

    /** @param {Message} message */
    template(message) {
        const { app } = this;
        const { name, text } = app.describe(message, SLOT);
        const content = excerpt(contentOf(app.client, message.c, message));
        const open = () => {
            this.message = null;
            app.goTo(message);
            if (app.shows(message)) return;
            app.showPanel(0, null); // A panel covers the chat.
            app.navigation?.replace(app.route);
        };
        return html`<aside class="message-banner" aria-label=${t('New messages')}>
            <button type="button" class="entry" @click=${open}>
                ${portrait(app.client.people.face(message.u))}
                <span class="bar-text">
                    <strong class="bar-sub" dir="auto">${name}</strong>
                    <span class="bar-sub" dir="auto">${inSentence(text, content)}</span>
                </span>
            </button>
            ${iconAction('close', t('Dismiss'), () => this.dismiss())}
        </aside>`;
    }
}
