/* link_preview_card.js -- the preview of a link, below the text of its message. All of it is text. */

import { t } from '../i18n/i18n.js';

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
 * @param {import('../ui/keyed.js').Keyed} ui
 * @param {import('./link_previews.js').Link} link
 * @param {(() => void) | null | undefined} remove
 */
export function previewCard(ui, { url, title, text, site, image }, remove) {
    const source = [hostOf(url), site].filter(Boolean).join(' \u00b7 ');
    const link = ui.h(
        'a',
        { href: url, target: '_blank', rel: 'noopener noreferrer' },
        image && ui.h('img', { alt: '', src: image }),
        ui.h(
            'span.preview-text',
            {},
            ui.h('span', { key: 'source', dir: 'auto' }, source),
            ui.h('b', { dir: 'auto' }, title),
            text && ui.h('span', { key: 'description', dir: 'auto' }, text),
        ),
    );
    const label = t('Remove preview');
    const button = { type: 'button', 'aria-label': label, title: label, onclick: remove };
    return ui.h('span.preview', {}, link, remove && ui.h('button.round', button, ui.icon('close')));
}
