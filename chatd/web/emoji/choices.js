/* choices.js -- the contents of the emoji picker, and the suggestions for a typed name. picker.js loads it.
 *
 * The focus stays in the search field, and the arrow keys move through the emoji below it. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { h, setText } from '../ui/dom.js';
import { composes } from '../ui/keyboard.js';
import { customEmoji, emojiNode } from './custom.js';
import { foldName, loadEmoji, TONES_COUNT, withTone } from './emoji.js';
import { findEmoji } from './search.js';

/** @import { Emoji } from './emoji.js' */

const COLUMNS = 8; // Those of a phone have the size of a thumb.
const FOUND_MAX = 80;
const PROPOSED_MAX = 8;
const RECENT_MAX = 24; // Three lines of the picker.
const HAND = { emoji: '\u270b', toned: true };

/** @param {Emoji[][]} groups */
const withCustom = (groups) => [[...customEmoji.values()], ...groups];

/* The standard groups are in the order of build_emoji.mjs. */
const groupNames = () => [
    t('Custom emoji'),
    t('Smileys and emotion'),
    t('People and gestures'),
    t('Animals and nature'),
    t('Food and drink'),
    t('Travel and places'),
    t('Activities'),
    t('Objects'),
    t('Symbols'),
    t('Flags'),
];

/** Which emoji a person uses in this browser. */
class EmojiUse {
    /** @param {import('../../js/storage/store.js').Store} store - the user's */
    constructor(store) {
        this.store = store;
    }

    /** The latest first. @returns {string[]} */
    get recent() {
        const recent = this.store.get('emoji');
        /** @param {unknown} one */
        const isText = (one) => typeof one === 'string';
        return Array.isArray(recent) ? recent.filter(isText).slice(0, RECENT_MAX) : [];
    }

    /** @param {string} emoji */
    add(emoji) {
        const others = this.recent.filter((one) => one !== emoji);
        this.store.set('emoji', [emoji, ...others].slice(0, RECENT_MAX));
    }

    /** 0: none; 1 to 5, from light to dark. */
    get tone() {
        const tone = this.store.get('tone');
        return tone > 0 && tone < TONES_COUNT ? Math.floor(tone) : 0;
    }

    set tone(tone) {
        this.store.set('tone', tone);
    }
}

/**
 * Suggests emoji for `:smi`, and replaces `:smile:` with its emoji.
 * @param {import('../../js/storage/store.js').Store} store
 * @param {string} wanted
 * @param {import('../composer/autocomplete.js').Show} show
 */
export async function suggest(store, wanted, show) {
    const use = new EmojiUse(store);
    /** @param {Emoji} one */
    const proposal = (one) => {
        const emoji = withTone(one, use.tone);
        const label = html`<span class="emoji-sign">${emojiNode(emoji)}</span
            ><span>${one.name}</span>
            <span class="quiet-text" dir="ltr">:${one.codes[0] || one.name}:</span>`;
        return { text: emoji, label, chosen: () => use.add(emoji) };
    };
    const groups = await loadEmoji().catch(() => []); // The next letter asks again.
    // A Japanese or Chinese keyboard types full-width colons and letters, which no message would show as an emoji.
    const isWide = wanted.endsWith('\uff1a');
    const code = isWide ? foldName(wanted.slice(0, -1)) : wanted.replace(/:$/, '');
    const isShort = wanted.length < 2 && !/[\u3040-\ud7a3]/.test(wanted); // There, one character is a word.
    if (isShort || (!isWide && customEmoji.has(`:${foldName(wanted)}`))) {
        show([]); // It may be a face, :D. A custom emoji stays as it is typed.
        return;
    }
    const found = findEmoji(withCustom(groups), code, PROPOSED_MAX);
    if (code === wanted) show(found.map(proposal));
    else show(found.filter(({ codes }) => codes.includes(code)).map(proposal), true);
}

export class Picker {
    /**
     * @param {import('../../js/storage/store.js').Store} store
     * @param {{dialog: HTMLDialogElement, input: HTMLInputElement, note: HTMLElement, list: HTMLElement}} parts
     * @param {(emoji: string) => void} chosen
     */
    constructor(store, { dialog, input, note, list }, chosen) {
        this.use = new EmojiUse(store);
        this.dialog = dialog;
        this.input = input;
        this.note = note;
        this.list = list;
        this.chosen = chosen;
        /** @type {import('./emoji.js').Emoji[][]} */
        this.groups = [];
        /** @type {HTMLElement[][]} Those shown, by line. */
        this.lines = [];
        /** @type {HTMLElement | undefined} */
        this.marked = undefined;
        input.oninput = () => this.draw();
        input.onkeydown = (key) => this.key(key);
        /** @param {number} at */
        const tone = (at) => h('option', { value: at }, withTone(HAND, at));
        this.tone = h(
            'select',
            { 'aria-label': t('Skin tone'), title: t('Skin tone'), onchange: () => this.retone() },
            ...Array.from({ length: TONES_COUNT }, (_, at) => tone(at)),
        );
        this.tone.value = String(this.use.tone);
        input.after(this.tone);
        list.onclick = (/** @type {any} */ { target }) =>
            this.choose(target.closest('[role=option]'));
        list.style.setProperty('--columns', String(COLUMNS));
        this.draw();
    }

    async load() {
        this.groups = await loadEmoji();
        this.draw();
    }

    draw() {
        const wanted = this.input.value.trim();
        this.lines = [];
        const parts =
            wanted === ''
                ? this.all()
                : [this.group('', findEmoji(withCustom(this.groups), wanted, FOUND_MAX))];
        this.list.replaceChildren(...parts);
        this.list.scrollTop = 0;
        if (this.groups.length > 0)
            setText(this.note, this.lines.length === 0 ? t('No results') : '');
        this.mark(wanted === '' ? undefined : this.lines[0]?.[0]);
    }

    all() {
        const names = groupNames();
        const recent = this.use.recent.filter((one) => one[0] !== ':' || customEmoji.has(one));
        const known = new Map(
            withCustom(this.groups)
                .flat()
                .map((one) => [one.emoji, one.name]),
        );
        const used = recent.map((emoji) => {
            return { emoji, name: known.get(emoji) ?? emoji, toned: false };
        });
        const groups = withCustom(this.groups).map((group, at) =>
            group[0] ? this.group(names[at], group) : '',
        );
        return used.length > 0 ? [this.group(t('Recently used'), used), ...groups] : groups;
    }

    /** @param {string} name @param {{emoji: string, name: string, toned: boolean}[]} all */
    group(name, all) {
        const { tone } = this.use;
        const options = all.map((one, at) => {
            const id = `emoji-${this.lines.length}-${at % COLUMNS}`;
            const attributes = { role: 'option', id, 'aria-label': one.name, title: one.name };
            const option = h('span', attributes, emojiNode(withTone(one, tone)));
            if (at % COLUMNS === 0) this.lines.push([]);
            this.lines.at(-1)?.push(option);
            return option;
        });
        const title = name ? h('h3', { 'aria-hidden': 'true' }, name) : null;
        return h(
            'div.emoji-group',
            { role: 'group', 'aria-label': name || t('Emoji') },
            title,
            ...options,
        );
    }

    retone() {
        this.use.tone = Number(this.tone.value);
        this.draw();
    }

    /** @param {HTMLElement | undefined} option - undefined: none */
    mark(option) {
        this.marked?.removeAttribute('aria-selected');
        this.marked = option;
        option?.setAttribute('aria-selected', 'true');
        option?.scrollIntoView({ block: 'nearest' });
        this.input.setAttribute('aria-activedescendant', option?.id ?? '');
    }

    /** @param {KeyboardEvent} event */
    key(event) {
        if (composes(event)) return;
        const { lines, marked } = this;
        const line = lines.findIndex((one) => marked && one.includes(marked));
        const at = marked && line >= 0 ? lines[line].indexOf(marked) : 0;
        /** @param {number} to */
        const near = (to) => lines[to]?.[Math.min(at, lines[to].length - 1)] ?? marked;
        const all = lines.flat();
        const step = getComputedStyle(this.list).direction === 'rtl' ? -1 : 1;
        /** @param {number} by */
        const beside = (by) => all[all.findIndex((one) => one === marked) + by * step] ?? marked;
        if (event.key === 'ArrowDown') this.mark(near(line + 1));
        else if (event.key === 'ArrowUp') this.mark(near(line - 1));
        else if (event.key === 'ArrowRight' && marked) this.mark(beside(1));
        else if (event.key === 'ArrowLeft' && marked) this.mark(beside(-1));
        else if (event.key === 'Enter') this.choose(marked);
        else return;
        event.preventDefault();
    }

    /** @param {HTMLElement | null | undefined} option */
    choose(option) {
        if (!option) return;
        const emoji = option.querySelector('img')?.alt ?? option.textContent;
        this.use.add(emoji);
        this.dialog.close();
        this.chosen(emoji);
    }
}
