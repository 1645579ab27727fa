/* filters.js -- a long list shows only what is unread, only people or only groups. */

import { isDirect } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';

const CHATS_MIN = 8; // A shorter list is seen whole.

/** @typedef {{c: string, unread?: number, unseen?: boolean, threads?: number}} Row */

/** @type {Record<string, (row: Row) => boolean>} */
const LETS = {
    all: () => true,
    unread: ({ unread = 0, unseen = false, threads = 0 }) => unread > 0 || unseen || threads > 0,
    people: ({ c }) => isDirect(c),
    groups: ({ c }) => !isDirect(c),
};

export class Filters {
    /** @param {() => void} changed */
    constructor(changed) {
        this.chosen = 'all';
        const labels = {
            all: t('All'),
            unread: t('Unread'),
            people: t('People'),
            groups: t('Groups'),
        };
        /** @param {HTMLElement} button @param {boolean} on */
        const press = (button, on) => button.setAttribute('aria-pressed', String(on));
        const buttons = Object.entries(labels).map(([name, label]) => {
            const choose = () => {
                this.chosen = name;
                for (const one of buttons) press(one, one === button);
                changed();
            };
            const button = h('button.filter', { type: 'button', onclick: choose }, label);
            press(button, name === this.chosen);
            return button;
        });
        this.root = h(
            'div.filters',
            { role: 'group', 'aria-label': t('Filter chats') },
            ...buttons,
        );
    }

    /** @param {number} count - of chats */
    draw(count) {
        this.root.hidden = count < CHATS_MIN && this.chosen === 'all';
    }

    /** @param {{c: string, unread?: number, unseen?: boolean}} row */
    lets(row) {
        return LETS[this.chosen](row);
    }
}
