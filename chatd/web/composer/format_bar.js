/* format_bar.js -- the buttons that insert Markdown into the message box. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';
import { item, showMenu } from '../ui/menu.js';
import { codeBlock, link, mark, markLines } from './text_editing.js';

const ALWAYS_SHOWN = 4;

/** The toolbar is one tab stop, and the arrow keys move within it. @param {KeyboardEvent} event */
function moveFocus(event) {
    const bar = /** @type {HTMLElement} */ (event.currentTarget);
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const buttons = [...bar.querySelectorAll('button')].filter((button) => button.offsetParent);
    const at = buttons.findIndex((button) => button === event.target);
    buttons.at((at + (document.dir === 'rtl' ? -step : step)) % buttons.length)?.focus();
}

/** @param {import('./message_box.js').MessageBox} area */
export function formatBar(area) {
    /** @type {[icon: string, label: string, apply: (event?: any) => void][]} */
    const formats = [
        ['bold', t('Bold'), () => mark(area, '**')],
        ['italic', t('Italic'), () => mark(area, '_')],
        ['link', t('Add link'), () => link(area)],
        ['code', t('Code'), () => mark(area, '`')],
        ['codeblock', t('Code block'), () => codeBlock(area)],
        ['bullets', t('Bulleted list'), () => markLines(area, 'bullets')],
        ['numbers', t('Numbered list'), () => markLines(area, 'numbers')],
        ['quote', t('Blockquote'), () => markLines(area, 'quote')],
        ['strike', t('Strikethrough'), () => mark(area, '~~')],
    ];
    // In a narrow box, such as a thread's, composer.css shows this menu instead of those buttons.
    const rest = formats.slice(ALWAYS_SHOWN).map((format) => item(true, ...format));
    formats.push(['more', t('Formatting'), (event) => showMenu(t('Formatting'), event, rest)]);
    const buttons = formats.map(
        ([icon, label, apply], at) =>
            html`<button
                type="button"
                class="round"
                tabindex=${at === 0 ? 0 : -1}
                aria-label=${label}
                title=${label}
                @click=${apply}
            >
                ${glyph(icon)}
            </button>`,
    );
    // A click leaves the focus and the selection in the message box.
    return html`<div
        class="format-bar"
        role="toolbar"
        aria-label=${t('Formatting')}
        @keydown=${moveFocus}
        @mousedown=${(/** @type {Event} */ event) => event.preventDefault()}
    >
        ${buttons}
    </div>`;
}
