/* open_groups.js -- below the chats that a search found: open groups that one may join. */

import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { busy, toast } from '../ui/dialogs.js';
import { arrange, h } from '../ui/dom.js';

const PAUSE_MS = 250; // After the last key.
const SHOWN = 20;

export class FindView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.wanted = '';
        this.timer = 0;
        this.items = h('ul.chats', { 'aria-label': t('Groups to join') });
        const title = h('h2.list-title', { 'aria-hidden': 'true' }, t('Groups to join'));
        this.root = h('section', { hidden: true }, title, this.items);
    }

    /** Anything found that is not among one's chats. */
    get any() {
        return !this.root.hidden;
    }

    /** @param {string} wanted - the text of the search; '' for none */
    search(wanted) {
        if (wanted === this.wanted) return;
        this.wanted = wanted;
        clearTimeout(this.timer);
        if (wanted === '') this.show([]);
        else this.timer = setTimeout(() => this.ask(wanted), PAUSE_MS);
    }

    /** @param {string} wanted */
    async ask(wanted) {
        const { client } = this.app;
        if (!client.feat.has('chat.find') || client.isGuest) return;
        try {
            /** @type {{c: string, title: string, member?: boolean}[]} */
            const groups = await client.groups.find(wanted, SHOWN);
            if (wanted === this.wanted) this.show(groups.filter(({ member }) => !member));
        } catch {
            if (wanted === this.wanted) this.show([]); // The next key asks again.
        }
    }

    /** @param {{c: string, title: string}[]} groups */
    show(groups) {
        arrange(
            this.items,
            groups.map((group) => this.line(group)),
        );
        this.root.hidden = groups.length === 0;
        this.app.schedule();
    }

    /** @param {{c: string, title: string}} group */
    line({ c, title }) {
        const enter = async () => {
            await this.app.client.groups.join(c);
            this.app.list.searchEnd();
            this.app.go(c);
        };
        const join = () => busy(button, enter, (why) => toast(t('Could not join: {why}', { why })));
        const button = h(
            'button.chat',
            { type: 'button', 'aria-label': t('Join {group}', { group: title }), onclick: join },
            avatar({ name: title, group: true }),
            h('span.chat-text', {}, h('span.chat-title', { dir: 'auto' }, title)),
            h('span.role', {}, t('Join')),
        );
        return h('li', {}, button);
    }
}
