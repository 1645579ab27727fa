/* search.js -- messages found by their words: below the chats that a search found, and of one chat
 * in a dialog. Each leads to where it was said. */

import { t, tn } from '../i18n/i18n.js';
import { unmarkedPieces } from '../markdown/markdown.js';
import { sheet } from '../ui/dialogs.js';
import { arrange, h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { composes } from '../ui/keyboard.js';
import { exactTime, listTime } from '../ui/time.js';
import { encryptedChats, searchOnDevice } from './device_search.js';
import { searchTipsDialog } from './search_tips.js';

/**
 * @typedef {object} Hit - a message, as the operation `find` tells it
 * @property {string} c
 * @property {number} s
 * @property {number} ts
 * @property {string} u
 * @property {number} [th] - the thread that it was said in
 * @property {string[]} text - every second piece is what was looked for
 */

const PAUSE_MS = 250; // After the last key.
// Words, and phrases in any of the quotes that the server accepts.
const PIECES = /[^\s"“-‟«»＂]*["“-‟«»＂][^"“-‟«»＂]*["“-‟«»＂]?|\S+/g;
const WORD = /^[\p{L}\p{M}\p{N}]{2,}$/u;

/** @param {string} piece */
const isWord = (piece) =>
    WORD.test(piece.replace(/\p{Cf}/gu, '')) && piece.normalize('NFKC') !== 'OR';

/** A user who types "picnic" also wants to find picnics. @param {string} text */
const begun = (text) => text.replaceAll(PIECES, (piece) => (isWord(piece) ? `${piece}*` : piece));

export class SearchView {
    /**
     * @param {import('../app/app.js').App} app
     * @param {string} [c] - only in this chat
     */
    constructor(app, c) {
        this.app = app;
        this.c = c;
        this.wanted = '';
        this.timer = 0;
        this.next = '';
        this.opened = () => {}; // Called when one was chosen.
        const label = t('Messages');
        this.title = h('h2.list-title', { 'aria-hidden': 'true' }, label);
        this.items = h('ul.members.messages-list', { 'aria-label': label });
        this.more = h(
            'button.link',
            { type: 'button', onclick: () => this.ask(this.wanted, this.next) },
            t('Show older'),
        );
        this.note = h('p.list-note', { role: 'status' });
        const tips = h(
            'button.link',
            { type: 'button', onclick: searchTipsDialog },
            t('Search tips'),
        );
        this.onDevice = new AbortController(); // Ends the search of encrypted chats.
        this.withEncrypted = false; // Once chosen, it lasts until the search box is emptied.
        this.encrypted = h(
            'button.link',
            { type: 'button', onclick: () => this.askEncrypted() },
            t('Search encrypted chats too'),
        );
        // The tips are about the server's search.
        const links = this.isLocal ? [] : [this.encrypted, tips];
        this.root = h('section.found', {}, this.title, this.items, this.more, this.note, ...links);
        this.clear();
    }

    /** Whether it searches one encrypted chat. */
    get isLocal() {
        return this.c !== undefined && this.app.client.encryption.isEncrypted(this.c);
    }

    /** Any message was found. */
    get any() {
        return this.items.children.length > 0;
    }

    /** @param {string} wanted - the text of the search; '' for none */
    search(wanted) {
        if (wanted === this.wanted || !(this.isLocal || this.app.client.feat.has('find'))) return;
        this.onDevice.abort();
        this.wanted = wanted;
        clearTimeout(this.timer);
        this.withEncrypted &&= wanted !== '';
        if (wanted === '') this.clear();
        else this.timer = setTimeout(() => this.ask(wanted), PAUSE_MS);
    }

    /** Open the first one, as soon as it is known. False: there is none. */
    async enter() {
        const { wanted } = this;
        if (wanted === '') return false;
        clearTimeout(this.timer);
        await this.ask(wanted);
        if (wanted === this.wanted && !this.any && !this.encrypted.hidden)
            await this.askEncrypted();
        const first = wanted === this.wanted ? this.items.querySelector('button') : null;
        first?.click();
        return first !== null;
    }

    /** @param {string} wanted @param {string} [next] - of the page before */
    async ask(wanted, next) {
        const { session } = this.app.client;
        const zone = -new Date().getTimezoneOffset();
        const { c } = this;
        if (c && this.isLocal) {
            this.clear();
            await this.askDevice([c]);
            return;
        }
        try {
            const page = await session.request('find', { q: begun(wanted), c, zone, next });
            if (wanted !== this.wanted) return;
            this.show(page, next !== undefined);
            if (!this.withEncrypted || next !== undefined) return;
            const firstHit = this.askEncrypted();
            if (!this.any) await firstHit;
        } catch (/** @type {any} */ refusal) {
            if (wanted !== this.wanted) return;
            this.clear();
            // Nothing to look for yet, as in a quote that begins, is no mistake.
            if (refusal.t !== 'FIELD') this.tell(whyNot(refusal));
        }
    }

    askEncrypted() {
        this.withEncrypted = true;
        return this.askDevice(encryptedChats(this.app.client));
    }

    /**
     * Adds the hits in encrypted chats as they are found. Resolves with the first, or at the end.
     * @param {string[]} chats
     * @returns {Promise<void>}
     */
    askDevice(chats) {
        this.onDevice.abort();
        const { signal } = (this.onDevice = new AbortController());
        // The server has found those from before a chat was encrypted.
        const shown = new Set([...this.items.children].map(({ dataset }) => dataset.hit));
        const searching = t('Searching on this device\u2026');
        if (document.activeElement === this.encrypted) this.root.lastChild.focus();
        this.encrypted.hidden = true;
        this.tell(searching);
        return new Promise((resolve) => {
            /** @param {Hit} hit */
            const found = (hit) => {
                if (!shown.has(`${hit.c} ${hit.s}`)) this.items.append(this.line(hit));
                this.tell(searching);
                resolve();
            };
            /** @param {boolean} all */
            const count = (all) =>
                all
                    ? tn('{n} message found', '{n} messages found', this.items.children.length)
                    : t('There are more results. Add words to narrow your search.');
            searchOnDevice(this.app.client, { chats, query: this.wanted, signal }, found)
                .then(count, whyNot)
                .then((text) => signal.aborted || this.tell(text))
                .then(() => resolve());
        });
    }

    clear() {
        this.show({ hits: [], more: false, whole: true }, false);
        this.tell('');
    }

    /** @param {{hits: Hit[], next?: string, more: boolean, whole: boolean}} page @param {boolean} older */
    show({ hits, next, more, whole }, older) {
        const lines = hits.map((hit) => this.line(hit));
        const before = older ? /** @type {HTMLElement[]} */ ([...this.items.children]) : [];
        arrange(this.items, [...before, ...lines]);
        this.next = next ?? '';
        this.more.hidden = !more;
        if (!older) {
            this.onDevice.abort();
            this.encrypted.hidden =
                this.c !== undefined || encryptedChats(this.app.client).length === 0;
        }
        const count = this.items.children.length;
        const found = tn('{n} message found', '{n} messages found', count);
        const notes = [
            whole ? found : t('Some messages may be missing because indexing is not complete yet.'),
        ];
        if (!this.encrypted.hidden) notes.push(t('Encrypted chats were not searched.'));
        this.tell(notes.join('\n'));
        if (older) lines[0]?.querySelector('button')?.focus();
        this.app.schedule();
    }

    /** @param {string} text */
    tell(text) {
        this.note.textContent = text;
        this.root.hidden = text === '';
        this.title.hidden = !this.any;
    }

    /** @param {Hit} hit */
    line({ c, s, ts, u, th, text }) {
        const { app } = this;
        const { client } = app;
        const pieces = unmarkedPieces(text).map((piece, at) =>
            at % 2 === 1 ? h('mark', {}, piece) : piece,
        );
        const who = u === client.me ? t('You') : client.people.name(u);
        const where = this.c ? '' : `${client.title(c) ?? ''} \u00b7 `;
        const about = `${where}${who}, ${listTime(ts, client.now())}`;
        const open = () => {
            this.opened();
            app.go(c);
            if (th) app.openThread(th);
            else app.thread.goTo(s);
        };
        const says = h('span.text', { dir: 'auto' }, ...pieces);
        const below = h('span.quiet-text', { dir: 'auto', title: exactTime(ts) }, about);
        const parts = h('span.member-text', {}, says, below);
        return h(
            'li',
            { 'data-hit': `${c} ${s}` },
            h('button.member', { type: 'button', onclick: open }, parts),
        );
    }
}

/** @param {import('../app/app.js').App} app @param {string} c */
export function searchDialog(app, c) {
    const view = new SearchView(app, c);
    const label = t('Search in this chat');
    const input = h('input', {
        type: 'search',
        'aria-label': label,
        autocomplete: 'off',
        spellcheck: 'false',
        oninput: () => view.search(input.value.trim()),
        onkeydown: (/** @type {KeyboardEvent} */ event) => {
            if (event.key !== 'Enter' || composes(event)) return;
            event.preventDefault();
            view.enter();
        },
    });
    const dialog = sheet(label, input, view.root);
    dialog.addEventListener('close', () => view.search(''));
    view.opened = () => dialog.close();
    input.focus();
}
