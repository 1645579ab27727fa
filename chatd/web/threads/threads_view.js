/* threads_view.js -- the page that lists the threads that the user follows, in all chats. */

import { html } from 'lit-html';

import { inReplyTo, rootText } from '../activity/item_text.js';
import { messageEntry, replyAction } from '../chat/message_entry.js';
import { t } from '../i18n/i18n.js';
import { contentOf, excerpt } from '../messages/excerpt.js';
import { emptyState } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';

/** @typedef {import('../../js/chats/threads.js').Followed & {s: number}} Followed */
/** @typedef {Followed & {about: unknown, reply: unknown}} Item */

const REFRESH_MS = 500; // The server updates its list shortly after the inbox.

export class ThreadsView {
    title = t('Threads');

    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.unread = app.client.threads.unread;
        /** @type {Pager<Item>} */
        this.pager = new Pager(
            (from) => this.load(from),
            () => app.schedule(),
        );
        this.pager.reload();
    }

    close() {
        this.pager.stop();
    }

    /** @param {string} [from] */
    async load(from = '') {
        const page = await this.app.client.threads.list(from);
        const items = await Promise.all(
            page.threads.map((/** @type {Followed} */ thread) => this.describe(thread)),
        );
        return { items, next: page.more ? page.next : undefined };
    }

    /** Adds the text of the first message and of the latest reply. @param {Followed} thread */
    async describe(thread) {
        const { c, th, root } = thread;
        const about = rootText(this.app.client, thread);
        const fields = { c, th, back: true, fold: true, limit: 1 };
        const page = await this.app.client.session.request('hist', fields).catch(() => null);
        const last = page?.ev.findLast((/** @type {{s: number}} */ { s }) => s > th);
        if (!last) return { ...thread, u: root?.u ?? thread.u, about, reply: '' };
        const reply = excerpt(contentOf(this.app.client, c, last.x ? {} : last));
        return { ...thread, u: last.u, about, reply };
    }

    render() {
        const { unread } = this.app.client.threads;
        if (unread !== this.unread) this.pager.reload(REFRESH_MS);
        this.unread = unread;
        const help = t('You follow the threads that you post in or are mentioned in.');
        return html`<ul class="entries" aria-label=${this.title}>
                ${this.pager.items.map((item) => this.line(item))}
            </ul>
            ${this.pager.footer(emptyState('thread', t('No threads yet'), help))}`;
    }

    /** @param {Item} item */
    line(item) {
        const { c, th, about, reply, isNew, mentions = 0 } = item;
        const draft = this.app.client.drafts.get(c, th);
        return messageEntry(this.app, item, reply || about, {
            unread: isNew,
            note: draft ? t('Draft: {text}', { text: draft }) : reply && inReplyTo(about),
            tag: mentions > 0 ? t('Mentions you') : '',
            action: replyAction(this.app, item),
            open: () => this.app.goTo({ c, th, s: 0 }),
        });
    }
}
