/* avatar.js -- pictures of people and groups: their own, or initials on a colour. */

import { h } from './dom.js';

/**
 * The colour is always the same for the same id, whatever the name becomes.
 * @param {import('../../js/users/people.js').Face} face
 * @returns {HTMLElement}
 */
export function avatar({ name, id = name, picture = '', group = false }) {
    const letters = group ? name.replace(/[^\p{L}\p{N} ]/gu, '') : name;
    const words = letters.split(/[\s._@+=|:~-]+/).filter(Boolean);
    const [first, second] = words.map((word) => [...word][0]);
    const initials = (first ?? '?') + (second ?? '');
    // Not as text: it is copied with a message.
    const element = h('span.avatar', {
        'aria-hidden': 'true',
        'data-initials': initials.toUpperCase(),
    });
    element.style.setProperty('--hue', String(hueOf(id)));
    if (picture) element.append(photo(picture));
    return element;
}

/** Over the initials, which stay when it cannot be had. @param {string} src */
function photo(src) {
    const image = h('img', {
        alt: '',
        decoding: 'async',
        referrerpolicy: 'no-referrer',
        onerror: () => image.remove(),
    });
    image.src = src;
    return image;
}

/**
 * FNV-1a over the id, spread over twelve hues that are easily told apart.
 * @param {string} id
 */
function hueOf(id) {
    let hash = 2166136261;
    for (const char of id) hash = Math.imul(hash ^ (char.codePointAt(0) ?? 0), 16777619) >>> 0;
    return (hash % 12) * 30 + 8;
}
