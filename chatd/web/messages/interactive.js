/* interactive.js -- <message-controls>, which shows a poll, or a bot's message with buttons and menus.
 *
 * This script is loaded when the first such message is drawn. Until then, the message's text is shown. */

import { html, render } from 'lit-html';

import { pollOf } from '../../js/chats/polls.js';
import { BotButtons } from './bot_buttons.js';
import { PollView } from './poll_view.js';

/** @typedef {{row: any, context: import('./message.js').Context, text: (source: string) => unknown}} Shown */

class MessageControls extends HTMLElement {
    constructor() {
        super();
        const draw = () => this.draw();
        this.poll = new PollView(draw);
        this.buttons = new BotButtons(draw);
        // A property that was set before this class was defined hides the setter.
        /** @type {Shown | undefined} */
        this.latest = Object.getOwnPropertyDescriptor(this, 'shown')?.value;
        Reflect.deleteProperty(this, 'shown');
        // The list must keep its place when this replaces the text, or grows by itself later.
        let isKnown = !this.latest;
        this.resizes = new ResizeObserver(() => {
            if (!isKnown) this.dispatchEvent(new Event('reshaped', { bubbles: true }));
            isKnown = false;
        });
    }

    /** @param {Shown} shown */
    set shown(shown) {
        this.latest = shown;
        this.draw();
    }

    /** A vote need not change the message's row, so a poll also follows its chat. */
    connectedCallback() {
        this.draw();
        this.resizes.observe(this);
        const { row, context } = this.latest ?? {};
        let frame = 0;
        /** @param {string} what @param {unknown} c */
        const changed = (what, c) => {
            if (what !== 'chat' || c !== context?.one.c) return;
            cancelAnimationFrame(frame);
            frame = requestAnimationFrame(() => this.draw());
        };
        this.unsubscribe = row?.b.poll ? context?.one.client.subscribe(changed) : undefined;
    }

    disconnectedCallback() {
        this.resizes.disconnect();
        this.unsubscribe?.();
    }

    draw() {
        if (!this.latest || !this.isConnected) return;
        const { row, text } = this.latest;
        const poll = pollOf(row.b, row.text);
        if (poll) render(this.poll.render(poll, this.latest), this);
        else
            render(
                row.b.actions ? this.buttons.render(this.latest) : html`${text(row.text)}`,
                this,
            );
    }
}

const style = new CSSStyleSheet();
style.replaceSync(INTERACTIVE_STYLE);
document.adoptedStyleSheets.push(style);
customElements.define('message-controls', MessageControls);
