/* reactions_card.js -- the card with other people's reactions to the user's messages. They never
 * count in a badge. */

import { html, nothing, render } from 'lit-html';

import { BOUNDARY } from '../../js/base/escapes.js';
import { KEYCAPS, pollOf } from '../../js/chats/polls.js';
import { messageEntry } from '../chat/message_entry.js';
import { emojiNode } from '../emoji/custom.js';
import { t, tn } from '../i18n/i18n.js';
import { contentOf, excerpt } from '../messages/excerpt.js';
import { h } from '../ui/dom.js';
import { glyph } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';
import { cardAction } from './card.js';
import { itemText } from '../chat/item_text.js';

/** @typedef {import('../../js/chats/message_lists.js').Item & {u: string}} Item */

const PAGE_ITEMS = 20;
const RECENT_MS = 14 * 24 * 3600_000; // Older reactions are no longer news.
// The server looks at all of the user's chats, so it is not asked often. An inbox row shows a
// reaction only if that is the chat's last event.
const RELOAD_MS = 30_000;
const POLL_MS = 300_000;

/** @param {any} message @returns {[string, number, boolean][]} */
const byOthers = (message) =>
    (message?.r ?? []).filter((/** @type {any[]} */ [, count, mine]) => count > Number(mine));

export class ReactionsCard {
    loadedAt = 0; // By the server's clock.
    hasNews = false;
    mayDismiss = true;

    /** @param {import('./inbox_view.js').InboxView} view */
    constructor(view) {
        this.view = view;
        this.client = view.app.client;
        /** @type {Pager<Item>} */
        this.pager = new Pager(
            (from) => this.load(from),
            () => view.app.schedule(),
        );
        this.label = t('Reactions to your messages');
        this.root = h('article.inbox-card.quiet', { tabindex: '-1', 'aria-label': this.label });
    }

    get items() {
        const { prefs, inbox, messages } = this.client;
        return this.pager.items.filter(({ c, s, ts }) => {
            if (ts <= prefs.reactions_read || !inbox.rows.has(c)) return false;
            const { message, cold } = messages.get(c, s);
            return cold || byOthers(message).length > 0;
        });
    }

    /** Loads the reactions when the page opens, and later if a chat has had a new one. */
    refresh() {
        const { client, loadedAt, pager } = this;
        if (!client.session.online) return;
        const isNew = (/** @type {any} */ { last }) => last?.k === 'react' && last.ts > loadedAt;
        this.hasNews ||= [...client.inbox.rows.values()].some(isNew);
        if (client.now() - loadedAt < (this.hasNews || pager.error ? RELOAD_MS : POLL_MS)) return;
        this.loadedAt = client.now();
        this.hasNews = false;
        pager.reload();
    }

    /** @param {string} [from] */
    async load(from) {
        const { client } = this;
        const since = Math.max(client.prefs.reactions_read, Math.round(client.now() - RECENT_MS));
        const fields = { kinds: ['reaction'], since, from, limit: PAGE_ITEMS };
        /** @type {{items: Item[], next?: string, more: boolean}} */
        const { items, next, more } = await client.session.request('activity', fields);
        return { items, next: more ? next : undefined };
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
            const { message } = client.messages.get(item.c, item.s);
            const content = message?.b?.poll && contentOf(client, item.c, message);
            const poll = content && pollOf(content.b, content.text);
            /** The boundary keeps it from starting a list or a quote. @param {string} source */
            const label = (source) => excerpt({ ...content, text: BOUNDARY + source });
            const reactions = byOthers(message).map(([name, count]) => {
                const option = poll?.options[KEYCAPS.indexOf(name)];
                const text = option
                    ? html`<bdi>${label(option)}</bdi>: ${tn('{n} vote', '{n} votes', count)}`
                    : html`${emojiNode(name)} ${count}`;
                return html`<span class="inbox-emoji">${text}</span>`;
            });
            const note = poll ? label(poll.question) : itemText(client, item);
            return messageEntry(view.app, item, reactions, { note });
        };
        render(
            html`<header class="inbox-head">
                    <h3>${glyph('smile')}${this.label}</h3>
                    ${cardAction('one', t('Done'), 'E', () => view.done(this))}
                </header>
                <ul class="entries">
                    ${this.items.map(entry)}
                </ul>
                ${this.pager.next === undefined ? nothing : this.pager.footer(nothing)}`,
            this.root,
        );
    }
}
