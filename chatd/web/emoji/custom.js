/* custom.js -- the organization's custom emoji, and the elements that show them. */

import { h } from '../ui/dom.js';
import { foldName } from './emoji.js';

/** @type {Map<string, import('./emoji.js').Emoji & {src: string, hash: string}>} By `:name:`. */
export const customEmoji = new Map();

/** Shows the image, or else the node's `data-text` or `:name:`. @param {HTMLElement} node */
export function paint(node) {
    const { emoji: alt = '', text = alt } = node.dataset;
    const src = customEmoji.get(alt)?.src;
    node.replaceChildren(src ? h('img', { src, alt, title: alt }) : text);
    return node;
}

/** Returns an element for `:name:`, which custom_sync.js keeps up to date. @param {string} code */
export const shortcodeNode = (code) =>
    paint(
        h('bdi', {
            'data-emoji': foldName(code).replace(/(?<=:):skin-tone-\d:$/, ''),
            'data-text': code,
        }),
    );

/** @param {string} emoji - a Unicode emoji, or `:name:` */
export const emojiNode = (emoji) => (emoji[0] === ':' ? shortcodeNode(emoji) : emoji);
