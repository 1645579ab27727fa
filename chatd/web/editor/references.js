/* references.js -- finds the mentions, channel links and emoji in a draft. It sends no names to the server. */

import { byName, referencesIn } from '../../js/base/mentions.js';
import { customEmoji } from '../emoji/custom.js';
import { expandShortcodes, foldName, loadEmoji, SHORTCODE } from '../emoji/emoji.js';

/** @import { Span } from './spans.js' */

export class References {
    /** @type {import('../emoji/emoji.js').Emoji[][]} */
    emoji = [];
    /** @type {Map<string, Span[]>} The results for the last draft's lines, because matching names is slow. */
    cache = new Map();
    /** @type {unknown[]} What those results depend on. */
    inputs = [];
    /** @type {ReturnType<References['composer']['mentions']['namesIn']> | undefined} */
    users;
    /** @type {import('../../js/base/mentions.js').Lookup<string[]> | undefined} */
    channels;

    /** @param {import('../composer/composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
    }

    /** @param {{from: number, text: string, quoted?: boolean}[]} lines - text outside code and links @returns {Span[]} */
    find(lines) {
        if (lines.length === 0 || !this.composer.one) return [];
        this.dropStaleResults();
        const previous = this.cache;
        this.cache = new Map();
        return lines.flatMap(({ from, text, quoted = false }) => {
            const key = `${quoted} ${text}`;
            const spans = previous.get(key) ?? [
                ...this.namesIn(text, quoted),
                ...this.emojiIn(text),
            ];
            this.cache.set(key, spans);
            return spans.map((span) => {
                const range = { from: from + span.from, to: from + span.to };
                return { ...span, ...range, owner: span.code ? range : undefined };
            });
        });
    }

    dropStaleResults() {
        const { app, one, mentions, channels } = this.composer;
        const named = [...app.client.people.known.values(), ...channels.known];
        const inputs = [
            one,
            one.members,
            mentions.mayAll(one),
            mentions.groups?.list,
            mentions.chosenIn(one).size,
            named.map(({ name }) => name).join(),
            this.emoji,
            customEmoji.size,
        ];
        if (inputs.every((input, at) => input === this.inputs[at])) return;
        this.inputs = inputs;
        this.users = this.channels = undefined;
        this.cache.clear();
    }

    /** Returns the mentions that notify somebody, and the channel links. @param {string} text @param {boolean} quoted @returns {Span[]} */
    namesIn(text, quoted) {
        const { one, mentions, channels } = this.composer;
        const { members, names } = (this.users ??= mentions.namesIn(one));
        this.channels ??= byName(channels.known.map(({ c, name }) => [name, c]));
        /** @param {string} target */
        const notifies = (target) =>
            target.startsWith('@')
                ? !quoted && !one.direct && (target.startsWith('@group:') || mentions.mayAll(one))
                : members.has(target);
        return [
            ...referencesIn(text, '@', names).filter(({ target }) => target?.some(notifies)),
            ...referencesIn(text, '#', this.channels).filter(({ target }) => target),
        ].map(({ from, to }) => ({ kind: 'reference', from, to }));
    }

    /** @param {string} text @returns {Span[]} */
    emojiIn(text) {
        const matches = [...text.matchAll(SHORTCODE)];
        if (matches.length > 0 && this.emoji.length === 0) this.loadTable().catch(() => {}); // The next edit tries again.
        return matches.flatMap(({ 0: code, 1: name, index: from }) => {
            const label = expandShortcodes(this.emoji, code);
            if (label === code && !customEmoji.has(`:${foldName(name)}:`)) return [];
            return { kind: 'syntax', from, to: from + code.length, label, code };
        });
    }

    async loadTable() {
        this.emoji = await loadEmoji();
        this.composer.app.schedule();
    }
}
