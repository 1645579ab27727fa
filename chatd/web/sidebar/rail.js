/* rail.js -- the links to the pages: a rail beside the chat list, or a tab bar below it on a phone. */

import { html, nothing } from 'lit-html';

import { t, tn } from '../i18n/i18n.js';
import { badge, glyph } from '../ui/kit.js';
import { showMenu } from '../ui/menu.js';
import { isChannel } from '../users/chat_label.js';
import { badgeOf, sumOver } from './sections.js';

/**
 * @typedef {object} Place
 * @property {string} [name] - of its page
 * @property {string} icon
 * @property {string} label
 * @property {number} [count]
 * @property {boolean} current
 * @property {boolean} [inMenu] - a phone lists it under More
 * @property {(event: Event) => void} act
 */

const PHONE_PAGES = 2; // With Home, DMs and More, a phone has five tabs.

/** @param {Place} place */
const content = ({ icon, label, count = 0 }) =>
    html`<span class="place-icon">${glyph(icon)}${badge(count)}</span>
        <span class="place-name">${label}</span>
        ${count > 0 ? html`<span class="unseen">${tn('{n} unread', '{n} unread', count)}</span>` : nothing}`;

/** @param {Place} place */
function link(place) {
    /** @param {MouseEvent} event */
    const onclick = (event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return; // The browser opens a tab.
        event.preventDefault();
        place.act(event);
    };
    return html`<a
        class="place ${place.inMenu ? 'in-menu' : ''}"
        href=${place.name ? `#page=${place.name}` : location.pathname}
        aria-current=${place.current ? 'page' : 'false'}
        @click=${onclick}
    >
        ${content(place)}
    </a>`;
}

/** A tab that only phones show. @param {Place} place */
const tab = (place, hasMenu = false) =>
    html`<button
        type="button"
        class="place"
        aria-haspopup=${hasMenu}
        aria-current=${place.current ? 'page' : 'false'}
        @click=${place.act}
    >
        ${content(place)}
    </button>`;

/** @param {import('../app/app.js').App} app */
export function rail(app) {
    const { client, list } = app;
    const page = app.pageRoute?.page;
    /** @param {boolean} directOnly */
    const chats = (directOnly) => ({
        current: !page && list.directOnly === directOnly,
        act() {
            list.directOnly = directOnly;
            if (page) app.close();
            else if (app.hasPanel)
                app.openPanel(null); // On a tablet, it hides the chat list.
            else list.draw();
        },
    });
    /** @type {Place[]} */
    const pages = [];
    const links = Object.entries(app.pages).map(([name, { link: entry, available }]) => {
        if (!entry || available?.(client) === false) return nothing;
        const [label, count] = [entry.label(), entry.count?.(client)];
        const act = () => app.openPage(name);
        const place = { name, icon: entry.icon, label, count, current: page === name, act };
        pages.push(place);
        return link({ ...place, inMenu: pages.length > PHONE_PAGES });
    });
    const rest = pages.slice(PHONE_PAGES);
    const count = sumOver(client, (row) => (isChannel(client, row.c) ? 0 : badgeOf(client, row)));
    /** @type {Place} */
    const more = {
        icon: 'more',
        label: t('More'),
        current: rest.some(({ current }) => current),
        act: (event) => showMenu(t('More'), event, rest),
    };
    return html`<nav class="places" aria-label=${t('Pages')}>
        ${link({ icon: 'home', label: t('Home'), ...chats(false) })}
        ${tab({ icon: 'bubble', label: t('DMs'), count, ...chats(true) })} ${links}
        ${rest.length > 0 ? tab(more, true) : nothing}
    </nav>`;
}
