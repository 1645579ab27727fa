/* picker.js -- a dialog in which the user types to narrow a list, and picks one option. */

import { html, nothing, render } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { openDialog } from '../ui/dialogs.js';
import { composes } from '../ui/keyboard.js';
import { glyph, iconAction } from '../ui/kit.js';

/**
 * @typedef {object} Option
 * @property {string} key - of two options with one key, the first is shown
 * @property {unknown} icon
 * @property {string} label
 * @property {string} [note]
 * @property {boolean} [weak] - a local option that comes after those from the server
 * @property {() => unknown} choose
 */

/**
 * @typedef {object} Source - each function gets the text that was typed
 * @property {(text: string) => Option[]} local - what is known without asking the server
 * @property {(text: string) => Promise<Option[]>} [remote]
 * @property {(text: string) => Option} [last] - ends the list, unless the text is empty
 */

const PAUSE_MS = 150; // After the last key.

export class Picker {
    text = '';
    chosen = ''; // The key of the option that the arrow keys selected.
    /** @type {Option[]} */
    found = [];
    /** @type {Option[]} */
    options = [];
    /** @type {Promise<void> | null} Resolves when the server's options for `text` have come. */
    pending = null;

    /** Opens the dialog. @param {string} label @param {Source} source */
    constructor(label, source) {
        this.label = label;
        this.source = source;
        this.dialog = document.createElement('dialog');
        this.dialog.className = 'picker';
        this.dialog.setAttribute('aria-label', label);
        this.draw();
        openDialog(this.dialog);
    }

    /** @param {string} value */
    typed(value) {
        const text = value.trim();
        if (text === this.text) return;
        this.text = text;
        this.chosen = '';
        this.found = [];
        this.pending = text && this.source.remote ? this.ask(text) : null;
        this.draw();
    }

    /** @param {string} text */
    async ask(text) {
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
        if (text !== this.text || !this.dialog.open) return;
        const found = await this.source.remote?.(text).catch(() => []); // The next key asks again.
        if (text !== this.text) return;
        this.found = found ?? [];
        this.pending = null;
        this.draw();
    }

    get at() {
        const at = this.options.findIndex(({ key }) => key === this.chosen);
        return Math.max(0, at);
    }

    /** @param {KeyboardEvent} event */
    async key(event) {
        const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
        if (composes(event) || (!step && event.key !== 'Enter')) return;
        event.preventDefault();
        if (step) {
            this.chosen = this.options.at((this.at + step) % this.options.length)?.key ?? '';
            this.draw();
            this.dialog.querySelector('[aria-selected=true]')?.scrollIntoView({ block: 'nearest' });
            return;
        }
        // A fast typist presses Enter before the server has found the person.
        if (!this.chosen && this.source.local(this.text).every(({ weak }) => weak))
            await this.pending;
        if (this.dialog.open && this.options.length > 0) this.choose(this.options[this.at]);
    }

    /** @param {Option} option */
    choose(option) {
        this.dialog.close();
        option.choose();
    }

    draw() {
        const { text, label, source } = this;
        const last = text && source.last ? [source.last(text)] : [];
        const local = source.local(text);
        const all = [...local.filter(({ weak }) => !weak), ...this.found, ...local, ...last];
        this.options = all.filter(({ key }, at) => all.findIndex((one) => one.key === key) === at);
        const { at, options } = this;
        const none = options.length === 0 && text !== '' && this.pending === null;
        render(
            html`<div class="picker-head">
                    ${glyph('search')}
                    <input
                        type="text"
                        role="combobox"
                        autocomplete="off"
                        autocapitalize="off"
                        spellcheck="false"
                        aria-label=${label}
                        placeholder=${label}
                        aria-autocomplete="list"
                        aria-controls="picker-options"
                        aria-expanded=${options.length > 0}
                        aria-activedescendant=${options.length > 0 ? `picker-${at}` : nothing}
                        @input=${(/** @type {any} */ event) => this.typed(event.target.value)}
                        @keydown=${(/** @type {KeyboardEvent} */ event) => this.key(event)}
                    />
                    ${iconAction('close', t('Close'), () => this.dialog.close())}
                </div>
                <ul
                    id="picker-options"
                    role="listbox"
                    aria-label=${t('Suggestions')}
                    ?hidden=${options.length === 0}
                >
                    ${options.map((option, i) => this.line(option, i, i === at))}
                </ul>
                <div role="status">
                    ${none ? html`<p class="list-note">${t('No results')}</p>` : nothing}
                </div>`,
            this.dialog,
        );
    }

    /** @param {Option} option @param {number} at @param {boolean} selected */
    line(option, at, selected) {
        return html`<li
            id="picker-${at}"
            role="option"
            aria-selected=${selected}
            @click=${() => this.choose(option)}
        >
            <span class="face">${option.icon}</span>
            <span class="chat-title" dir="auto">${option.label}</span>
            <span class="quiet-text" dir="auto">${option.note}</span>
        </li>`;
    }
}
