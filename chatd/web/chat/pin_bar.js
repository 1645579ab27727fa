/* pin_bar.js -- above the messages: what was pinned last, and the way to it. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { contentOf, excerpt } from '../messages/excerpt.js';
import { glyph, iconAction } from '../ui/kit.js';

/** @import { Conversation } from '../../js/chats/conversation.js' */

const COLD_PAUSE_MS = 30000; // Or every new message would ask the bucket again.

/** Returns the last event that may have changed the pins. @param {Conversation} one */
export const pinsVersion = ({ chat }) =>
    chat.events.findLast((/** @type {{k: string}} */ { k }) => ['pin', 'del', 'edit'].includes(k))
        ?.s ?? 0;

export class PinBar {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        /** @type {import('../../js/chats/conversation.js').Conversation | null} */
        this.one = null;
        this.asOf = -1; // The event that may have changed the pins last; -1: they were not asked for.
        /** @type {{c: string, s: number, th?: number, message: any, more: boolean} | null} */
        this.latest = null;
    }

    render() {
        const { app, latest } = this;
        if (latest === null) return nothing;
        const all = () => app.withScreens(({ PinsView }) => app.openPanel(new PinsView(app)));
        const text = excerpt(contentOf(app.client, latest.c, latest.message));
        return html`<div class="pin-bar">
            <button
                type="button"
                title=${t('Go to pinned message')}
                @click=${() => (latest.th ? app.goTo(latest) : app.thread.goTo(latest.s))}
            >
                ${glyph('pin')}<span class="pin-text" dir="auto">${text}</span>
            </button>
            ${latest.more ? iconAction('more', t('Pinned messages'), all) : nothing}
        </div>`;
    }

    /** @param {import('../../js/chats/conversation.js').Conversation | null} one */
    show(one) {
        this.one = one;
        this.asOf = -1;
        this.latest = null;
    }

    /* Ask again when a message was pinned, edited or deleted. */
    draw() {
        const { one, app } = this;
        if (one?.phase !== 'open' || !app.client.session.online) return;
        const asOf = pinsVersion(one);
        if (asOf !== this.asOf) this.load(one, asOf);
        this.asOf = asOf;
    }

    /** @param {Conversation} one @param {number} asOf */
    async load(one, asOf) {
        const { client } = this.app;
        try {
            const { pins } = await client.session.request('pins', { c: one.c });
            const [pin] = pins;
            const message = pin ? await client.threads.message(one.c, pin.s) : null;
            if (this.one !== one || this.asOf !== asOf) return;
            this.latest = message
                ? { c: one.c, s: pin.s, th: message.th, message, more: pins.length > 1 }
                : null;
            this.app.schedule();
        } catch (/** @type {any} */ refusal) {
            if (refusal.t === 'COLD') await new Promise((go) => setTimeout(go, COLD_PAUSE_MS));
            if (this.asOf === asOf) this.asOf = -1; // The next drawing asks again.
        }
    }
}
