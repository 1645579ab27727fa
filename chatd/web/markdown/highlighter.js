/* highlighter.js -- syntax highlighting. It is a file of its own, loaded for the first code block
 * that names a language. lowlight returns a tree instead of HTML, as Trusted Types require. */

import dockerfile from 'highlight.js/lib/languages/dockerfile';
import { common, createLowlight } from 'lowlight';

const lowlight = createLowlight({ ...common, dockerfile });

/** @param {import('hast').RootContent} node @returns {Node | string} */
function nodeOf(node) {
    if (node.type !== 'element') return node.type === 'text' ? node.value : '';
    const span = document.createElement('span');
    span.className = /** @type {string[]} */ (node.properties.className).join(' ');
    span.append(...node.children.map(nodeOf));
    return span;
}

/** Colors an element's text, unless the language is unknown. @param {HTMLElement} code @param {string} language */
export function highlight(code, language) {
    if (!lowlight.registered(language)) return;
    const { children } = lowlight.highlight(language, code.textContent);
    code.replaceChildren(...children.map(nodeOf));
}
