/* elements.js -- helpers for the nodes of an HTML syntax tree (hast). Pure. */

/** @import { Element, ElementContent } from 'hast' */

const STYLE_CHARS_MAX = 4000; // This bounds the time for matching patterns in it.

/** @param {string} tagName @param {ElementContent[]} children @returns {Element} */
export const element = (tagName, children, properties = {}) => ({
    type: 'element',
    tagName,
    properties,
    children,
});

/** The style attribute, in lowercase and without spaces. @param {Element} node */
export const styleOf = ({ properties }) =>
    String(properties.style ?? '')
        .slice(0, STYLE_CHARS_MAX)
        .replace(/\s/g, '')
        .toLowerCase();

/** @param {ElementContent} node @returns {string} */
export function textOf(node) {
    if (node.type === 'element') return node.children.map(textOf).join('');
    return node.type === 'text' ? node.value : '';
}

/** Replaces the white space that a page shows with noncharacters, which no library collapses. @param {string} text */
export const withKeptSpaces = (text) =>
    text.replace(/^[ \t]+|[ \t]{2,}|\t/g, (run) =>
        run.replaceAll(' ', '\ufdd2').replaceAll('\t', '\ufdd3'),
    );

/** The reverse. @param {string} text */
export const withSpaces = (text) => text.replaceAll('\ufdd2', ' ').replaceAll('\ufdd3', '\t');
