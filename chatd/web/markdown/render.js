/* render.js -- what a message says, as elements: its marks and links; code can be copied. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { h, iconButton } from '../ui/dom.js';
import { read } from './markdown.js';

/* One to three emoji and nothing else. */
const EMOJI =
    /^(?:(?:\p{Regional_Indicator}{2}|[\d#*]\ufe0f?\u20e3|\p{Extended_Pictographic}(?:\ufe0f|\p{Emoji_Modifier}|\u200d\p{Extended_Pictographic}|[\u{e0020}-\u{e007f}])*)\s*){1,3}$/u;

/** @param {string} text */
export function isEmoji(text) {
    return text.length < 100 && EMOJI.test(text);
}

/** @param {string} text @returns {Node | string} */
export function textNodes(text) {
    const pieces = read(text);
    if (pieces.length === 1 && typeof pieces[0] === 'string') return text;
    const fragment = document.createDocumentFragment();
    fragment.append(...pieces.map(nodeOf));
    return fragment;
}

/**
 * Mark where a text calls somebody by one of the names; not in code and links.
 * @param {Node | string} said - of textNodes()
 * @param {string[]} names
 */
export function markNames(said, names) {
    const box = h('span', {}, said);
    const escaped = names.map((name) => name.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'));
    const any = escaped.sort((a, b) => b.length - a.length).join('|');
    const call = new RegExp(`(@(?:${any}))(?![\\p{L}\\p{N}_])`, 'iu');
    const walker = document.createTreeWalker(box, NodeFilter.SHOW_TEXT);
    /** @type {Text[]} */
    const texts = [];
    while (walker.nextNode()) texts.push(/** @type {Text} */ (walker.currentNode));
    for (const text of texts.filter(({ parentElement }) => !parentElement?.closest('code, a')))
        text.replaceWith(
            ...text.data.split(call).map((part, at) => (at % 2 ? h('mark', {}, part) : part)),
        );
    return box;
}

/** @param {import('./markdown.js').Piece} piece @returns {Node | string} */
function nodeOf(piece) {
    if (typeof piece === 'string') return piece;
    const { tag, pieces, href, value } = piece;
    const inner = pieces.map(nodeOf);
    if (tag === 'pre') return code(String(pieces[0]));
    if (tag === 'a') {
        const shown = inner.length === 1 && inner[0] === href;
        const here = href?.startsWith(`${location.origin}${location.pathname}#chat=`);
        const attributes = here ? { href } : { href, target: '_blank', rel: 'noopener noreferrer' };
        return h('a', shown ? attributes : { ...attributes, title: href }, ...inner);
    }
    const isBlock = tag === 'li' || tag === 'blockquote';
    return h(tag, { value, dir: isBlock ? 'auto' : null }, ...inner);
}

/** @param {string} text */
function code(text) {
    const pre = h('pre', { tabindex: '0' }, h('code', {}, text));
    const copy = () => {
        getSelection()?.selectAllChildren(pre); // Pages without TLS have no navigator.clipboard.
        if (document.execCommand('copy')) toast(t('Copied'));
    };
    return h('div.code', { dir: 'ltr' }, pre, iconButton('copy', t('Copy code'), copy));
}
