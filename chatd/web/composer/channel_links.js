/* channel_links.js -- suggests channels for `#ge`, and finds those that a message names.
 *
 * The message lists them in `b.channels`, so the link also works for a reader who is not a member. */

import { html } from 'lit-html';

import { isDirect } from '../../js/base/ids.js';
import { byName, referencesIn } from '../../js/base/mentions.js';
import { namedLike, plain } from '../../js/base/words.js';
import { proseOf, read } from '../markdown/markdown.js';
import { glyph } from '../ui/kit.js';

const PAUSE_MS = 200; // After the last key.
const SUGGESTED_MAX = 8;
const LINKED_MAX = 20;

/** @typedef {{c: string, name: string}} Channel */

export class ChannelLinks {
    /** @type {Channel[]} The latest results of searching the public channels. */
    found = [];
    /** @type {Channel[]} The latest suggestions that were picked. They win among equal names. */
    picked = [];
    timer = 0;

    /** @param {import('./composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
        this.client = composer.app.client;
        /** @type {import('./autocomplete.js').Source} */
        this.source = {
            pattern: /(?<![\w&/#])[#\uff03](\p{L}[^\s#\uff03]*)$/u,
            find: (wanted, show) => this.suggest(wanted, show),
        };
    }

    /** @returns {Channel[]} */
    get known() {
        const { inbox, titles } = this.client;
        const mine = [...inbox.rows.keys()].filter((c) => !isDirect(c));
        const named = mine.map((c) => ({ c, name: titles.seen(c) })).filter(({ name }) => name);
        return [...named, ...this.found.filter(({ c }) => !inbox.rows.has(c))];
    }

    /** @param {string} text @returns {Channel[]} */
    read(text) {
        if (!/[#\uff03]/.test(text)) return [];
        const all = [...this.known.reverse(), ...this.picked];
        const names = byName(all.map((channel, at) => [channel.name, channel, -at]));
        const references = referencesIn(proseOf(read(text)).join('\n'), '#', names);
        return [...new Set(references.flatMap(({ target }) => target ?? []))].slice(0, LINKED_MAX);
    }

    /** @param {string} wanted @param {import('./autocomplete.js').Show} show */
    suggest(wanted, show) {
        const update = () => {
            const matches = this.known.filter(({ name }) => namedLike(name, wanted));
            const complete = matches.some(({ name }) => plain(name) === plain(wanted));
            show(complete ? [] : matches.slice(0, SUGGESTED_MAX).map((one) => this.proposal(one)));
        };
        update();
        clearTimeout(this.timer);
        // The server must not learn what is typed into an encrypted chat.
        if (this.composer.confidential) return;
        this.timer = setTimeout(async () => {
            /** @type {{c: string, title: string}[]} */
            const groups = await this.client.groups.find(wanted, SUGGESTED_MAX).catch(() => []);
            const fresh = groups.map(({ c, title }) => ({ c, name: title }));
            const older = this.found.filter(({ c }) => !groups.some((group) => group.c === c));
            this.found = [...fresh, ...older].slice(0, LINKED_MAX * SUGGESTED_MAX);
            update();
        }, PAUSE_MS);
    }

    /** @param {Channel} channel @returns {import('./autocomplete.js').Proposal} */
    proposal(channel) {
        const { name } = channel;
        return {
            text: `#${name}`,
            label: html`<span class="emoji-sign">${glyph('hash')}</span
                ><span dir="auto">${name}</span>`,
            chosen: () => (this.picked = [...this.picked, channel].slice(-LINKED_MAX)),
        };
    }
}
