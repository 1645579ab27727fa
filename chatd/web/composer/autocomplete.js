/* autocomplete.js -- proposals for the word at the cursor, while one writes: people after an @, emoji
 * after a colon.
 *
 * What is asked for may come late, and in parts: only what fits to the word that stands there now is
 * shown. The focus stays where one writes. */

import { html, render } from 'lit-html';

import { randomId } from '../../js/base/ids.js';
import { h } from '../ui/dom.js';
import { composes } from '../ui/keyboard.js';

const BEFORE_MAX = 80; // Letters before the cursor that may belong to the word.

/**
 * @typedef {object} Proposal
 * @property {string} text - what stands there when it is chosen
 * @property {unknown} label - a template
 * @property {() => void} [chosen]
 *
 * @typedef {object} Source
 * @property {RegExp} pattern - of the word up to the cursor; its first group is what one looks for
 * @property {(wanted: string, show: Show) => void} find
 * @property {boolean} [optional] - the word may be meant as it is, so nothing is selected at first
 *
 * @typedef {(found: Proposal[], certain?: boolean) => void} Show - as often as there is more; certain:
 *     the first one is what was typed, and takes its place
 */

export class Completion {
    /**
     * @param {import('./message_box.js').MessageBox} area
     * @param {string} label
     * @param {Source[]} sources
     */
    constructor(area, label, sources) {
        this.area = area;
        this.sources = sources;
        /** @type {{from: number, to: number} | null} The word for which something was asked. */
        this.word = null;
        /** @type {Proposal[]} */
        this.found = [];
        this.at = 0; // The selected one, or -1.
        this.optional = false;
        const id = `completion-${randomId(4)}`;
        this.root = h('ul.names.completion', {
            id,
            role: 'listbox',
            'aria-label': label,
            hidden: true,
            onpointerdown: (/** @type {Event} */ event) => event.preventDefault(), // The focus stays.
        });
        area.setAttributes({ 'aria-autocomplete': 'list', 'aria-controls': id });
        area.addEventListener('blur', () => this.close());
        this.composing = false; // An input method is writing the word, so it must not be replaced yet.
        area.addEventListener('compositionstart', () => (this.composing = true));
        area.addEventListener('compositionend', () => {
            this.composing = false;
            requestAnimationFrame(() => this.word && this.update());
        });
        for (const what of ['keyup', 'pointerup'])
            area.addEventListener(what, () => this.word && this.moved() && this.update());
    }

    /* The cursor went away from the word. */
    moved() {
        const { selectionStart, selectionEnd } = this.area;
        return selectionStart !== this.word?.to || selectionEnd !== this.word.to;
    }

    /** The text has changed, or the cursor has moved. */
    update() {
        const { value, selectionStart: to, selectionEnd } = this.area;
        const before = value.slice(Math.max(0, to - BEFORE_MAX), to);
        const matches = this.sources.flatMap(({ pattern, find, optional = false }) => {
            const match = pattern.exec(before);
            return match ? [{ find, match, optional }] : [];
        });
        const code = value.slice(0, to).split('`').length % 2 === 0; // An @ is something else there.
        // Of '@Bob is here :smi' the emoji: it is nearer.
        const [near] = matches.sort((a, b) => b.match.index - a.match.index);
        if (!near || to !== selectionEnd || code) {
            this.close();
            return;
        }
        const word = { from: to - near.match[0].length, to };
        if (this.word?.from !== word.from) this.close();
        this.word = word;
        this.optional = near.optional;
        near.find(near.match[1], (found, certain) => {
            if (this.word === word) this.show(found, certain);
        });
    }

    close() {
        this.word = null;
        this.show([]);
    }

    /** @param {Proposal[]} found */
    show(found, certain = false) {
        const before = this.found[this.at]?.text;
        this.found = found;
        if (certain && found.length > 0 && !this.composing) {
            this.choose(found[0], '');
            return;
        }
        /** @param {Proposal} one @param {number} at */
        const line = (one, at) =>
            html`<li role="option" id="${this.root.id}-${at}" @click=${() => this.choose(one)}>
                ${one.label}${this.optional && at === 0 ? html`<kbd>Tab</kbd>` : ''}
            </li>`;
        render(found.map(line), this.root);
        this.root.hidden = found.length === 0;
        const first = this.optional ? -1 : 0;
        const same = this.at > first ? found.findIndex(({ text }) => text === before) : first;
        this.mark(Math.max(first, same));
    }

    /** @param {number} at */
    mark(at) {
        this.at = at;
        const lines = [...this.root.children];
        lines.forEach((line, i) => line.setAttribute('aria-selected', String(i === at)));
        lines[at]?.scrollIntoView({ block: 'nearest' });
        this.area.setAttributes({ 'aria-activedescendant': lines[at]?.id ?? null });
    }

    /** @param {KeyboardEvent} event @returns {boolean} whether it was for the proposals */
    key(event) {
        const { at, found } = this;
        const { key, shiftKey, altKey, ctrlKey, metaKey } = event;
        if (found.length === 0 || composes(event) || shiftKey || altKey || ctrlKey || metaKey)
            return false;
        if (key === 'ArrowDown') this.mark((at + 1) % found.length);
        else if (key === 'ArrowUp') this.mark((at > 0 ? at : found.length) - 1);
        else if (key === 'Tab' || (key === 'Enter' && at >= 0)) this.choose(found[Math.max(0, at)]);
        else if (key === 'Escape') this.close();
        else return false;
        event.preventDefault();
        return true;
    }

    /** @param {Proposal} one @param {string} behind - it, unless a space is there */
    choose({ text, chosen }, behind = ' ') {
        if (!this.word) return;
        const { from, to } = this.word;
        const apart = /^\s/.test(this.area.value.slice(to));
        this.close();
        chosen?.();
        this.area.replace(from, to, apart ? text : text + behind);
    }
}
