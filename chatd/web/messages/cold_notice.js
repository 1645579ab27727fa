/* cold_notice.js -- the notice above a list of messages whose cold history is unavailable. */

import { html, nothing, render } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';
import { coldText } from '../ui/errors.js';

export class ColdNotice {
    root = h('div.cold-notice', { role: 'status' });

    /** @param {() => void} retry */
    constructor(retry) {
        this.retry = retry;
    }

    /** @param {{around?: number, back?: boolean} | null | undefined} page - the one that failed */
    draw(page) {
        // Only a user who was scrolling up is at the top of the list.
        this.root.classList.toggle('stays', Boolean(page && !page.back));
        const text = page?.around ? t('This message is temporarily unavailable.') : coldText();
        const notice = html`<p>
            ${text}
            <button type="button" class="link" @click=${this.retry}>${t('Try again')}</button>
        </p>`;
        render(page ? notice : nothing, this.root);
    }
}
