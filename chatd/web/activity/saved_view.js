/* saved_view.js -- the Saved page: the messages that the user has saved for later. */

import { html, nothing } from 'lit-html';

import { messageEntry } from '../chat/message_entry.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { emptyState, glyph, iconAction } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';
import { itemText } from './item_text.js';

/** @import { Item } from '../../js/chats/message_lists.js' */

export class SavedView {
    title = t('Saved');
    /** Whether more than one page is shown. A reload would then lose the user's place. */
    paged = false;

    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        const { saved } = app.client;
        this.app = app;
        this.version = saved.version;
        /** @type {Pager<Item>} */
        this.pager = new Pager(
            (from) => {
                this.paged = from !== undefined;
                return saved.list(from);
            },
            () => app.schedule(),
        );
        this.pager.reload();
    }

    actions() {
        const open = () => this.app.openPage('scheduled');
        if (!this.app.client.feat.has('timers')) return nothing;
        return html`<button type="button" class="secondary" @click=${open}>
            ${glyph('clock')}${t('Scheduled')}
        </button>`;
    }

    close() {
        this.pager.stop();
    }

    /** @param {Item} item @param {MouseEvent} event */
    async remove({ c, s }, event) {
        const page = /** @type {HTMLElement} */ (event.target).closest('main');
        try {
            await this.app.client.saved.set(c, s, false);
            this.pager.items = this.pager.items.filter((item) => item.c !== c || item.s !== s);
            page?.querySelector('h1')?.focus(); // The button that had the focus goes away.
            this.app.schedule();
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    }

    render() {
        const { version } = this.app.client.saved;
        if (version !== this.version && !this.paged) {
            this.version = version;
            this.pager.reload();
        }
        const hint = t(
            'Save a message from its menu to come back to it later. Only you see this list.',
        );
        return html`<ul class="entries">
                ${this.pager.items.map((item) => this.entry(item))}
            </ul>
            ${this.pager.footer(emptyState('bookmark', t('No saved messages'), hint))}`;
    }

    /** @param {Item} item */
    entry(item) {
        const { message } = item;
        const action = iconAction('close', t('Remove from saved'), (event) =>
            this.remove(item, event),
        );
        if (!message)
            return html`<li class="message-entry">
                <span class="entry quiet-text">${itemText(this.app.client, item)}</span>${action}
            </li>`;
        const { u, ts, at = ts } = message;
        return messageEntry(this.app, { ...item, u, ts: at }, itemText(this.app.client, item), {
            action,
        });
    }
}
