/* browse_view.js -- the channel browser: a page that lists the public channels. */

import { html, nothing } from 'lit-html';
import { repeat } from 'lit-html/directives/repeat.js';

import { join } from '../chat/placeholders.js';
import { t, tn } from '../i18n/i18n.js';
import { emptyState, glyph, searchBox } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';

/** @import { OpenGroup } from '../../js/chats/groups.js' */
/** @import { App } from '../app/app.js' */

const PAGE = 50;
const PAUSE_MS = 200; // After the last key.
const COUNT_MAX = 100; // The server stops counting members there.

/** @param {number} count */
const countText = (count) =>
    count >= COUNT_MAX
        ? t('{n}+ members', { n: COUNT_MAX })
        : tn('{n} member', '{n} members', count);

export class BrowseView {
    title = t('Browse channels');

    /** @param {App} app @param {Record<string, string>} params */
    constructor(app, { q = '', archived = '' }) {
        this.app = app;
        this.params = { q, archived };
        /** @type {Pager<OpenGroup>} */
        this.pager = new Pager(
            (from) => this.load(from),
            () => app.schedule(),
        );
        this.pager.reload();
    }

    close() {
        this.pager.stop();
    }

    /** @param {string | undefined} from */
    async load(from) {
        const { q, archived } = this.params;
        const options = { from, limit: PAGE, archived: Boolean(archived) || undefined };
        const page = await this.app.client.groups.browse(q.trim(), options);
        return { items: page.groups, next: page.more ? page.next : undefined };
    }

    /** @param {{q?: string, archived?: string}} changes */
    set(changes) {
        Object.assign(this.params, changes);
        this.app.setPageParams({ ...this.params });
        this.pager.reload(PAUSE_MS);
    }

    actions() {
        return html`<button
            type="button"
            class="secondary"
            @click=${() => this.app.newChat('channel')}
        >
            ${glyph('plus')}${t('Create a channel')}
        </button>`;
    }

    render() {
        const { q, archived } = this.params;
        const toggle = () => this.set({ archived: archived ? '' : '1' });
        const filter = html`<label class="check">
            <input
                type="checkbox"
                .checked=${Boolean(archived)}
                @change=${toggle}
            />${t('Include archived')}
        </label>`;
        return html`<div class="toolbar">
                ${searchBox(t('Search channels'), q, (value) => this.set({ q: value }))} ${filter}
            </div>
            <ul class="entries" aria-label=${t('Channels')}>
                ${repeat(
                    this.pager.items,
                    ({ c }) => c,
                    (group) => this.line(group),
                )}
            </ul>
            ${this.pager.footer(emptyState('hash', q ? t('No results') : t('No public channels yet')))}`;
    }

    /** @param {OpenGroup} group */
    line({ c, title, topic, count, preview, archived }) {
        const { app } = this;
        const member = app.client.inbox.rows.has(c);
        const about = [count !== undefined && countText(count), topic]
            .filter(Boolean)
            .join(' \u00b7 ');
        const text = html`<span class="channel-icon">${glyph(archived ? 'archive' : 'hash')}</span>
            <span class="entry-text">
                <strong dir="auto">${title}</strong>
                <bdi class="quiet-text">${about}</bdi>
            </span>
            ${archived ? html`<span class="tag">${t('Archived')}</span>` : nothing}
            ${member && !archived ? html`<span class="joined">${glyph('one')}${t('Joined')}</span>` : nothing}`;
        const button = html`<button
            type="button"
            class="secondary"
            aria-label=${t('Join {group}', { group: title })}
            @click=${(/** @type {Event} */ event) => join(app, c, event.currentTarget)}
        >
            ${t('Join')}
        </button>`;
        return html`<li class="channel-entry">
            ${
                member || preview
                    ? html`<button type="button" class="entry" @click=${() => app.go(c)}>
                          ${text}
                      </button>`
                    : html`<div class="entry">${text}</div>`
            }
            ${member || archived ? nothing : button}
        </li>`;
    }
}
