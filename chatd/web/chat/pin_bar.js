/* pin_bar.js -- above the messages: what was pinned last, and the way to it. */

import { t } from '../i18n/i18n.js';
import { excerptOf, textOf } from '../messages/rows.js';
import { h, icon, iconButton, setText } from '../ui/dom.js';
import { pinsVersion, PinsView } from './pins.js';

/** @import { Conversation } from '../../js/chats/conversation.js' */

const TEXT_MAX = 200;
const COLD_PAUSE_MS = 30000; // Or every new message would ask the bucket again.

export class PinBar {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        /** @type {import('../../js/chats/conversation.js').Conversation | null} */
        this.one = null;
        this.asOf = -1; // The event that may have changed the pins last; -1: they were not asked for.
        this.text = h('span.pin-text', { dir: 'auto' });
        const go = () => this.app.thread.goTo(this.s);
        const label = { type: 'button', title: t('Go to pinned message'), onclick: go };
        const all = () => app.openPanel(new PinsView(app));
        this.all = iconButton('more', t('Pinned messages'), all);
        this.root = h('div.pin-bar', { hidden: true }, h('button', label, icon('pin'), this.text));
        this.root.append(this.all);
    }

    /** @param {import('../../js/chats/conversation.js').Conversation | null} one */
    show(one) {
        this.one = one;
        this.asOf = -1;
        this.root.hidden = true;
    }

    /* Ask again when a message was pinned, edited or deleted. */
    draw() {
        const { one, app } = this;
        if (one?.phase !== 'open' || !app.client.session.online || !app.client.feat.has('pins'))
            return;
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
            this.s = pin?.s;
            const text = message ? textOf(message.b, message.media) : '';
            setText(this.text, excerptOf(text, TEXT_MAX));
            this.all.hidden = pins.length < 2;
            this.root.hidden = message === null;
        } catch (/** @type {any} */ refusal) {
            if (refusal.t === 'COLD') await new Promise((go) => setTimeout(go, COLD_PAUSE_MS));
            if (this.asOf === asOf) this.asOf = -1; // The next drawing asks again.
        }
    }
}
