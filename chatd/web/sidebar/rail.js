/* rail.js -- the links to the pages: a rail beside the chat list, or a tab bar below it on a phone. */

import { html, nothing } from 'lit-html';

import { t, tn } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';
import { badge } from './chat_row.js';

/** @param {{name: string, icon: string, label: string, count?: number, current: boolean, open(): void}} place */
function link({ name, icon, label, count = 0, current, open }) {
    /** @param {MouseEvent} event */
    const onclick = (event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return; // The browser opens a tab.
        event.preventDefault();
        open();
    };
    return html`<a
        class="place"
        href=${name ? `#page=${name}` : location.pathname}
        aria-current=${current ? 'page' : 'false'}
        @click=${onclick}
    >
        <span class="place-icon">${glyph(icon)}${badge(count)}</span>
        <span class="place-name">${label}</span>
        ${count > 0 ? html`<span class="unseen">${tn('{n} unread', '{n} unread', count)}</span>` : nothing}
    </a>`;
}

/** @param {import('../app/app.js').App} app */
export function rail(app) {
    const { client } = app;
    const page = app.pageRoute?.page;
    const home = () => page && app.close();
    const links = Object.entries(app.pages).map(([name, { link: entry, available }]) => {
        if (!entry || available?.(client) === false) return nothing;
        const [label, count] = [entry.label(), entry.count?.(client)];
        const open = () => app.openPage(name);
        return link({ name, icon: entry.icon, label, count, current: page === name, open });
    });
    return html`<nav class="places" aria-label=${t('Pages')}>
        ${link({ name: '', icon: 'home', label: t('Home'), current: !page, open: home })} ${links}
    </nav>`;
}
