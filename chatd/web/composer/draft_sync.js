/* draft_sync.js -- connects the synchronization of drafts (chatd/js/storage/draft_sync.js) to the
 * page. It is loaded after the chat list. */

import { html, nothing } from 'lit-html';

import { DraftSync } from '../../js/storage/draft_sync.js';
import { t } from '../i18n/i18n.js';

/** @import { Composer } from './composer.js' */

export class PageDraftSync extends DraftSync {
    /** @param {import('../../js/client.js').Client} client */
    constructor(client) {
        super(client);
        document.addEventListener('visibilitychange', () => document.hidden && this.flush());
        window.addEventListener('pagehide', () => this.flush());
    }

    /** Shows the text from another device, unless that would interrupt an input method. @param {Composer} composer */
    refresh(composer) {
        const { area, draft } = composer;
        if (!draft.isOutdated || area.composing || area.editor?.view.composing) return;
        const { value, selectionStart, selectionEnd } = area;
        composer.takeDraft();
        if (value && area.value.startsWith(value))
            area.setSelectionRange(selectionStart, selectionEnd);
    }

    /** Renders the line above the message box. @param {Composer} composer */
    notice({ draft: { c, th, edit } }) {
        const status = edit ? '' : this.status(c, th);
        const text =
            status === 'merged'
                ? t('This draft was also changed on another device. Both versions are here.')
                : status === 'files' &&
                  t('This draft has files on another device. They are not sent from here.');
        return html`<div role="status">
            ${text ? html`<div class="editing">${text}</div>` : nothing}
        </div>`;
    }
}
