/* parts.js -- the templates that the details of a channel and of a person share. */

import { html, nothing } from 'lit-html';

import { PinsView } from '../chat/pins.js';
import { FilesView } from '../files/files_view.js';
import { t } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';

/**
 * A row of a `div.commands`.
 * @param {unknown} shown - if falsy, nothing is rendered
 * @param {string} icon
 * @param {string} label
 * @param {(event: Event) => unknown} onclick
 */
export const command = (shown, icon, label, onclick, classes = '') =>
    shown
        ? html`<button type="button" class="command-row ${classes}" @click=${onclick}>
              ${glyph(icon)}${label}
          </button>`
        : nothing;

/** The ways to the open chat's pins and files. @param {import('../app/app.js').App} app */
export function contentLinks(app) {
    return html`<div class="commands">
        ${command(true, 'pin', t('Pinned messages'), () => app.openPanel(new PinsView(app)))}
        ${command(true, 'file', t('Photos and files'), () => app.openPanel(new FilesView(app)))}
    </div>`;
}
