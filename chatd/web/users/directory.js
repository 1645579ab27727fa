/* directory.js -- the page that lists everybody in the organization, and finds its user groups. */

import { html, nothing } from 'lit-html';
import { repeat } from 'lit-html/directives/repeat.js';

import { namedLike } from '../../js/base/words.js';
import { t, tn } from '../i18n/i18n.js';
import { emptyState, glyph, portrait, searchBox } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';
import { groupDialog } from './group_dialog.js';
import { showProfile } from './profile_card.js';
import { statusMark, userTag } from './user_tag.js';

/** @typedef {{user: string, name: string}} Person */
/** @typedef {{handle: string, about: string, count: number}} UserGroup */

const SEARCH_DELAY_MS = 200;

export class Directory {
    title = t('People');
    /** @type {UserGroup[] | undefined} They are loaded with the first search. */
    groups;

    /**
     * @param {import('../app/app.js').App} app
     * @param {string} query
     * @param {(() => unknown) | null} invite - null if the user may not invite people
     */
    constructor(app, query, invite) {
        this.app = app;
        this.query = query;
        this.invite = invite;
        /** @type {Pager<Person>} */
        this.pager = new Pager(
            async (from) => {
                const [{ users, next }] = await Promise.all([
                    app.client.people.page(this.query, from),
                    this.loadGroups().catch(() => {}), // People can be found without them.
                ]);
                return { items: users, next };
            },
            () => app.schedule(),
        );
        this.pager.reload();
    }

    async loadGroups() {
        const { session } = this.app.client;
        if (this.query) this.groups ??= (await session.request('usergroups', {})).groups;
    }

    close() {
        this.pager.stop();
    }

    /** @param {string} query */
    search(query) {
        this.query = query;
        this.app.setPageParams(query ? { q: query } : {});
        this.pager.reload(SEARCH_DELAY_MS);
    }

    render() {
        const invite = html`<button type="button" class="secondary" @click=${this.invite}>
            ${glyph('invite')}${t('Invite people')}
        </button>`;
        const wanted = this.query.trim().replace(/^[@\uff20]/, '');
        const groups =
            (this.query && this.groups?.filter(({ handle }) => namedLike(handle, wanted))) || [];
        const empty = groups.length > 0 ? nothing : emptyState('people', t('No people found.'));
        return html`<div class="toolbar">
                ${searchBox(t('Search people'), this.query, (query) => this.search(query))}
                ${this.invite ? invite : nothing}
            </div>
            <ul class="directory" aria-label=${this.title}>
                ${groups.map((group) => this.groupEntry(group))}
                ${repeat(
                    this.pager.items,
                    ({ user }) => user,
                    (person) => this.entry(person),
                )}
            </ul>
            ${this.pager.footer(empty)}`;
    }

    /** @param {UserGroup} group */
    groupEntry({ handle, about, count }) {
        const details = [tn('{n} member', '{n} members', count), about].filter(Boolean);
        const open = () => groupDialog(this.app.client, handle);
        return html`<li>
            <button type="button" class="entry" aria-haspopup="dialog" @click=${open}>
                ${portrait({ name: handle, group: true })}
                <span class="entry-text">
                    <strong><bdi>@${handle}</bdi></strong>
                    <bdi class="quiet-text">${details.join(' \u00b7 ')}</bdi>
                </span>
            </button>
        </li>`;
    }

    /** @param {Person} person */
    entry({ user, name }) {
        const { me, people } = this.app.client;
        const { title, picture } = people.of(user);
        const open = (/** @type {Event} */ event) => showProfile(this.app, user, event);
        return html`<li>
            <button type="button" class="entry" aria-haspopup="dialog" @click=${open}>
                ${portrait({ id: user, name, picture })}
                <span class="entry-text">
                    <strong><bdi>${name}</bdi></strong>
                    ${title ? html`<bdi class="quiet-text">${title}</bdi>` : nothing}
                </span>
                ${user === me ? html`<span class="tag">${t('You')}</span>` : nothing}
                ${userTag(this.app.client, user)} ${statusMark(people.face(user))}
            </button>
        </li>`;
    }
}
