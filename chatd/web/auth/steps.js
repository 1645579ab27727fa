/* steps.js -- a form that is shown one step at a time, and the card that covers the page. */

import { html, render } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';

import { working } from '../ui/forms.js';
import { glyph } from '../ui/kit.js';

/** @import { Work } from '../ui/forms.js' */

export class Steps {
    root = document.createElement('div');
    count = 0;

    /** @param {string} [className] */
    constructor(className = 'steps') {
        this.root.className = className;
    }

    /** Replaces the current step, and focuses the new one. @param {unknown} template */
    show(template) {
        render(keyed(++this.count, template), this.root);
        this.focus();
    }

    /** A step without an input starts at its text, so that screen readers read it. */
    focus() {
        const first = this.root.querySelector('input:not([readonly])');
        const target = this.root.querySelector('[data-start]') ?? first;
        /** @type {HTMLElement | null} */ (target ?? this.root.querySelector('button'))?.focus();
    }

    /** Returns a listener that disables its button while it works, and shows a failure. @param {Work} work */
    action(work) {
        return working(work, (text) => this.root.querySelector('.why')?.replaceChildren(text));
    }

    /** @param {string} label @param {Work} work @param {string} [look] - the class */
    button(label, work, look = '') {
        return html`<button type="button" class=${look} @click=${this.action(work)}>
            ${label}
        </button>`;
    }

    /** @param {unknown} fields @param {string} label - of the submit button @param {Work} work */
    form(fields, label, work, look = 'primary') {
        return html`<form class="fields" @submit=${this.action(work)}>
            ${fields} ${failure}
            <button type="submit" class=${look}>${label}</button>
        </form>`;
    }
}

/** Where a step without a form shows its failures. */
export const failure = html`<p class="why" role="alert"></p>`;

/** @param {string} text */
export const lead = (text) => html`<p class="step-lead" tabindex="-1" data-start>${text}</p>`;

/** @param {string} title @param {string} [text] */
export const heading = (title, text) =>
    html`<span class="logo">${glyph('bubble')}</span>
        <h1>${title}</h1>
        ${text ? html`<p>${text}</p>` : ''}`;

/** @param {string} label @param {unknown} content */
function cover(label, content) {
    const element = document.createElement('div');
    element.className = 'cover';
    render(html`<section class="card" aria-label=${label}>${content}</section>`, element);
    return element;
}

/** @param {string} title @param {string} text @param {...unknown} rest - elements or templates */
export const card = (title, text, ...rest) => cover(title, [heading(title, text), rest]);

/** A card whose steps each start with a heading. @param {string} label */
export function stepsCard(label) {
    const steps = new Steps('steps whole');
    return { steps, element: cover(label, steps.root) };
}
