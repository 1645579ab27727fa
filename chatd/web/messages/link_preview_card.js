/* link_preview_card.js -- the preview of a link, below the text of its message. All of it is text. */

import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';

import { t } from '../i18n/i18n.js';
import { icon } from '../ui/dom.js';

/** @param {string} url */
function hostOf(url) {
    try {
        return new URL(url).host;
    } catch {
        return url;
    }
}

/**
 * The host is the link's own, whatever the page says of itself.
 * @param {import('./link_previews.js').Link} link
 * @param {(() => void) | null | undefined} remove
 */
export function previewCard({ url, title, text, site, image }, remove) {
    const label = t('Remove the preview');
    return html`<span class="preview"
        ><a href=${url} target="_blank" rel="noopener noreferrer"
            >${image ? html`<img alt="" src=${image} />` : nothing}<span class="preview-text"
                ><span dir="auto">${[hostOf(url), site].filter(Boolean).join(' \u00b7 ')}</span
                ><b dir="auto">${title}</b>${text ? html`<span dir="auto">${text}</span>` : nothing}</span
            ></a
        >${
            remove
                ? html`<button type="button" class="round" aria-label=${label} title=${label}
                      @click=${remove}>${guard([], () => icon('close'))}</button>`
                : nothing
        }</span
    >`;
}
