/* view_host.js -- the frame around a full page or a side panel: a title bar above a scrolling body. */

import { html, nothing, render } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';

import { t } from '../i18n/i18n.js';
import { iconAction } from './kit.js';

/**
 * @typedef {object} View
 * @property {string} title
 * @property {() => unknown} render - returns the body's template
 * @property {() => unknown} [actions] - returns buttons for the title bar
 * @property {boolean} [wide] - a page that uses the whole width, as for a table
 * @property {import('../../js/chats/conversation.js').Conversation | null} [one] - the chat of its composer
 * @property {() => void} [close] - called once when the view is taken off the screen
 */

export class ViewHost {
    /** @type {View | null} */
    view = null;

    /** @param {'page' | 'panel'} kind @param {() => void} leave - for the Back or Close button */
    constructor(kind, leave) {
        this.isPage = kind === 'page';
        this.leave = leave;
        this.root = document.createElement(this.isPage ? 'main' : 'aside');
        this.root.className = this.isPage ? 'page' : 'details panel';
        this.root.hidden = true;
    }

    /** @param {View | null} view */
    show(view) {
        if (view !== this.view) this.view?.close?.();
        this.view = view;
    }

    /** Focuses the body's search box or `autofocus` element, or else the title. */
    focus() {
        const first = this.root.querySelector('[autofocus], input[type=search]');
        const typesEasily = matchMedia('(hover: hover)').matches; // No keyboard covers the page.
        const target = (typesEasily && first) || this.root.querySelector('.bar-title');
        /** @type {HTMLElement | null} */ (target)?.focus();
    }

    draw() {
        const { view, root } = this;
        root.hidden = view === null;
        if (view) root.setAttribute('aria-label', view.title);
        render(view ? keyed(view, this.#frame(view)) : nothing, root);
    }

    /** @param {View} view */
    #frame(view) {
        const title = this.isPage
            ? html`<h1 class="bar-title" dir="auto" tabindex="-1">${view.title}</h1>`
            : html`<h2 class="bar-title" dir="auto" tabindex="-1">${view.title}</h2>`;
        return html`<header class="bar">
                ${this.isPage ? iconAction('back', t('Back to chats'), this.leave, 'back') : nothing}
                <div class="bar-text">${title}</div>
                ${view.actions?.()}
                ${this.isPage ? nothing : iconAction('close', t('Close'), this.leave)}
            </header>
            <div class="scroll">
                <div class="view-body ${view.wide ? 'wide' : ''}">${view.render()}</div>
            </div>`;
    }
}
