/* actions.js -- clicks on a bot's buttons and menus (PROTOCOL.md, "Buttons and menus"). */

import { randomId } from './base/ids.js';

/** @import { Parley } from './parley.js' */

/** @param {string | object} what */
const bodyOf = (what) => (typeof what === 'string' ? { text: what } : what);

/** A click that this process has taken. No other process of the bot gets it. */
export class Action {
    /** @param {Parley} parley @param {any} click - the body of the `action` note */
    constructor(parley, click) {
        this.parley = parley;
        // The client holds the token, so it must not appear when a program logs the click.
        Object.defineProperty(this, 'parley', { enumerable: false });
        /** The chat. @type {string} */
        this.c = click.c;
        /** The clicked message. @type {number} */
        this.s = click.s;
        /** The root of that message's thread, if it is a reply. @type {number | undefined} */
        this.th = click.th;
        /** The user who clicked. @type {string} */
        this.u = click.u;
        /** The `id` of the button or menu. @type {string} */
        this.action = click.action;
        /** The `value` of the button or of the chosen option. @type {string} */
        this.value = click.value;
        /** @private */
        this.epoch = parley.epoch;
    }

    /**
     * Replaces the clicked message. Its buttons go away, unless the new body has them too.
     * @param {string | object} what - the text, or a complete message body
     */
    async update(what) {
        const fields = { c: this.c, key: randomId(), k: 'edit', re: this.s, b: bodyOf(what) };
        return this.parley.request(
            'send',
            /** @type {any} */ ({ ...fields, if_epoch: this.epoch }),
        );
    }

    /**
     * Shows a text only to the user who clicked. It is not stored.
     * @param {string | object} what - the text, or a complete message body
     */
    answerPrivately(what) {
        const fields = { c: this.c, k: 'command', to: { u: this.u }, b: bodyOf(what) };
        return this.parley.request('note', /** @type {any} */ (fields));
    }
}

/**
 * Takes a click, and passes it to the handler unless another process was first.
 * @param {Parley} parley
 * @param {any} click
 * @param {(action: Action) => unknown} handler
 */
export async function handleClick(parley, click, handler) {
    const action = new Action(parley, click);
    try {
        const { taken } = await parley.call('action.take', { id: click.id, key: randomId() });
        if (taken) await handler(action);
    } catch (error) {
        if (!parley.closed) console.warn(`parley: a click in ${click.c} was not handled:`, error);
    }
}
