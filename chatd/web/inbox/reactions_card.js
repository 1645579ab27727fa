/* reactions_card.js -- the card with other people's reactions to the user's messages. They never
 * count in a badge. */

import { html, render } from 'lit-html';

import { messageEntry } from '../chat/message_entry.js';
import { emojiNode } from '../emoji/custom.js';
import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';
import { glyph } from '../ui/kit.js';
import { cardAction } from './card.js';
import { itemText } from './item_text.js';
import { pageOfMessage, readPages } from './read_pages.js';

/** @typedef {import('../../js/chats/message_lists.js').Item & {u: string}} Item */

const ITEMS_MAX = 20;
const RECENT_MS = 14 * 24 * 3600_000; // Older reactions are no longer news.
const RELOAD_MS = 30000; // The server looks at all of the user's chats.

/** @param {Item} item @returns {[string, number, boolean][]} */
const byOthers = ({ message }) =>
    (message?.r ?? []).filter((/** @type {any[]} */ [, count, mine]) => count > Number(mine));

export class ReactionsCard {
    /** @type {Item[]} */
    loaded = [];
    loadedAt = 0; // By the server's clock.
    isReady = true;

    /** @param {import('./inbox_view.js').InboxView} view */
    constructor(view) {
        this.view = view;
        this.client = view.app.client;
        this.label = t('Reactions to your messages');
        this.root = h('article.inbox-card.quiet', { tabindex: '-1', 'aria-label': this.label });
    }

    get items() {
        const { prefs, inbox } = this.client;
        return this.loaded.filter(
            (item) =>
                item.ts > prefs.reactions_read &&
                inbox.rows.has(item.c) &&
                byOthers(item).length > 0,
        );
    }

    /** Loads the reactions when the page opens, and later if a chat has had a new one. */
    async refresh() {
        const { client, loadedAt } = this;
        const now = client.now();
        const isAble = client.session.online && client.feat.has('activity.reactions');
        if (!isAble || now - loadedAt < RELOAD_MS) return;
        const isNew = (/** @type {any} */ { last }) => last?.k === 'react' && last.ts > loadedAt;
        if (loadedAt > 0 && ![...client.inbox.rows.values()].some(isNew)) return;
        this.loadedAt = now;
        const since = Math.max(client.prefs.reactions_read, Math.round(now - RECENT_MS));
        const fields = { kinds: ['reaction'], since, limit: ITEMS_MAX };
        /** @type {{items: Item[]}} */
        const { items } = await client.session
            .request('activity', fields)
            .catch(() => ({ items: this.loaded }));
        const requests = items.map(({ c, s }) => pageOfMessage(c, s));
        const pages = await Promise.all(
            readPages(client, requests).map((page) => page.catch(() => null)),
        );
        this.loaded = items.map((item, at) => ({ ...item, message: pages[at]?.ev[0] }));
        this.view.app.schedule();
    }

    async dismiss() {
        const { prefs } = this.client;
        const before = prefs.reactions_read;
        await prefs.set({ reactions_read: Math.max(before, ...this.items.map(({ ts }) => ts)) });
        return () => prefs.set({ reactions_read: before });
    }

    draw() {
        const { view, client } = this;
        /** @param {Item} item */
        const entry = (item) => {
            const emoji = byOthers(item).map(
                ([name, count]) =>
                    html`<span class="inbox-emoji">${emojiNode(name)} ${count}</span>`,
            );
            return messageEntry(view.app, item, emoji, { note: itemText(client, item) });
        };
        render(
            html`<header class="inbox-head">
                    <h3>${glyph('smile')}${this.label}</h3>
                    ${cardAction('one', t('Done'), 'E', () => view.done(this))}
                </header>
                <ul class="entries">
                    ${this.items.map(entry)}
                </ul>`,
            this.root,
        );
    }
}
