/* later_row.js -- a row of the Later page that is not somebody's message. */

import { html, nothing } from 'lit-html';

import { glyph } from '../ui/kit.js';

/**
 * @typedef {object} Row
 * @property {string} icon
 * @property {string} title
 * @property {string} [time]
 * @property {unknown} [text]
 * @property {unknown} [note] - a quiet line below the text
 * @property {string} [error]
 * @property {(event: MouseEvent) => unknown} open
 * @property {unknown} actions - buttons
 */

/** @param {Row} row */
export const laterRow = ({ icon, title, time, text, note, error, open, actions }) =>
    html`<li class="message-entry">
        <button type="button" class="entry" @click=${open}>
            <span class="entry-icon ${error ? 'bad' : ''}">${glyph(icon)}</span>
            <span class="entry-text">
                <span class="entry-head"
                    ><strong dir="auto">${title}</strong> <time>${time}</time></span
                >
                ${text ? html`<span class="text" dir="auto">${text}</span>` : nothing}
                ${note ? html`<span class="quote-text quiet-text" dir="auto">${note}</span>` : nothing}
                ${error ? html`<span class="why">${error}</span>` : nothing}
            </span>
        </button>
        <span class="entry-actions">${actions}</span>
    </li>`;
