/* lock_mark.js -- the shield that marks an encrypted chat. A padlock marks a private channel. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';

export function lockMark() {
    const label = t('End-to-end encrypted');
    return html`<span class="lock-mark" role="img" aria-label=${label} title=${label}
        >${glyph('shield')}</span
    >`;
}
