/* link_preview_card.js -- the preview of a link, below the text of its message. All of it is text. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { iconAction } from '../ui/kit.js';

/** @param {string} url */
function hostOf(url) {
    try {
        return new URL(url).host;
    } catch {
        return url;
    }
}

/**
 * Shows the host of the link itself, whatever name the site claims.
 * @param {import('./link_previews.js').Link} link
 * @param {(() => void) | null | undefined} remove
 */
export function previewCard({ url, title, text, site, image }, remove) {
    const source = [hostOf(url), site].filter(Boolean).join(' \u00b7 ');
    return html`<div class="preview">
        <a href=${url} target="_blank" rel="noopener noreferrer">
            ${image ? html`<img alt="" src=${image} />` : nothing}
            <span class="preview-text">
                <span dir="auto">${source}</span>
                <b dir="auto">${title}</b>
                ${text ? html`<span dir="auto">${text}</span>` : nothing}
            </span>
        </a>
        ${remove ? iconAction('close', t('Remove preview'), remove) : nothing}
    </div>`;
}
