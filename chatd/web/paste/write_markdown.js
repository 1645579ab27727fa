/* write_markdown.js -- writes a Markdown syntax tree (mdast) as message text. Pure.
 *
 * The usual serializers escape with backslashes and entities, which messages show as they are. */

import { BOUNDARY } from '../../js/base/escapes.js';
import { MAYBE_SIGNED } from '../markdown/block_rules.js';
import { escapeBlocks, escapeInline, escapeLabel, shownText } from '../markdown/escape.js';
import { isLanguage } from '../markdown/fences.js';
import { parser } from '../markdown/markdown.js';
import { isAmount } from '../markdown/typed.js';
import { withSpaces } from './elements.js';

/** @import { List, Nodes } from 'mdast' */

/** @type {Record<string, string>} */
const DELIMITERS = { strong: '**', emphasis: '*', delete: '~~' };
/** @type {Record<string, string>} */
const RULERS = { center: ':-:', right: '--:' };
const OTHER_ADDRESS = /^(?!javascript|vbscript|data|blob|about)[a-z][a-z\d+.-]*:/i;
const SEPARATE = ['paragraph', 'heading', 'code']; // In a table cell, a space follows these.

/** More backticks than the code has in a row. @param {string} code @param {number} least */
const ticksFor = (code, least) =>
    '`'.repeat(
        [...code.matchAll(/`+/g)].reduce((most, [run]) => Math.max(most, run.length + 1), least),
    );

/** @param {string} code */
export function codeBlock(code, language = '') {
    const fence = ticksFor(code, 3);
    return `${fence}${isLanguage(language) ? language : ''}\n${withSpaces(code).replaceAll('\u00a0', ' ')}\n${fence}`;
}

/** @param {string[][]} rows - the Markdown of each cell @param {(string | null)[]} align */
export function table([head, ...body], align = []) {
    /** @param {string} cell */
    const oneLine = (cell) => cell.trim().replaceAll('\n', ' ').replaceAll('|', '\\|');
    const ruler = head.map((_, at) => RULERS[String(align[at])] ?? '---');
    return [head, ruler, ...body].map((row) => `| ${row.map(oneLine).join(' | ')} |`).join('\n');
}

/** @param {Nodes} node @returns {string} */
function textOf(node) {
    if ('children' in node) return node.children.map(textOf).join('');
    return 'value' in node ? withSpaces(node.value) : '';
}

/** A URL as it is written in the parentheses of a link. @param {string} url */
export const linkTarget = (url) => parser.normalizeLink(url).replace(/[()]|&(?=#?\w+;)/g, '\\$&');

/** Puts marks around each line, inside of its outer spaces. @param {string} text @param {string} open @param {string} close */
const wrapped = (text, open, close) => text.replace(/\S(.*\S)?/g, (core) => open + core + close);

/**
 * @param {Nodes} node
 * @param {string[]} without - the types of nodes that get no marks
 * @param {string} gap - what separates marks from the text around them
 * @returns {string}
 */
function inline(node, without, gap) {
    const { type } = node;
    const end = SEPARATE.includes(type) ? ' ' : '';
    if (type === 'break') return '\n';
    if (type === 'text')
        return (without.includes('link') ? escapeLabel : escapeInline)(withSpaces(node.value));
    if (type === 'inlineCode' || type === 'code') {
        const ticks = ticksFor(node.value, 1);
        const space = ticks.length > 1 ? ' ' : '';
        const code = withSpaces(node.value).replaceAll('\u00a0', ' ');
        return wrapped(code, gap + ticks + space, space + ticks) + end;
    }
    if (!('children' in node)) return '';
    const marked = !without.includes(type) && (type !== 'link' || parser.validateLink(node.url));
    const inner = node.children
        .map((child) => inline(child, marked ? [...without, type] : without, gap))
        .join('');
    if (marked && type === 'link') return wrapped(inner, `${gap}[`, `](${linkTarget(node.url)})`);
    // A message cannot link to a file, but its reader needs the address.
    if (type === 'link' && OTHER_ADDRESS.test(node.url) && !parser.validateLink(node.url))
        return node.url.endsWith(textOf(node)) && textOf(node).length > node.url.length / 2
            ? inner
            : `${inner} (${escapeInline(node.url)})`;
    const mark = marked && DELIMITERS[type];
    return mark ? wrapped(inner, gap + mark, mark + gap) : inner + end;
}

/** Marks do not work everywhere, so this returns the first form that shows none of them. @param {Nodes} node */
function paragraph(node) {
    /** @param {string} text */
    const visible = (text) => text.replace(/[\s\u2060]/g, '');
    /** @param {string[]} without @param {string} gap */
    const write = (without, gap) =>
        escapeBlocks(
            inline(node, without, gap)
                .replace(/^\s*\n/, '')
                .trimEnd(),
        );
    const unstyled = write(Object.keys(DELIMITERS), BOUNDARY);
    const expected = visible(shownText(unstyled));
    for (const gap of ['', BOUNDARY]) {
        const markdown = write([], gap);
        if (visible(shownText(markdown)) === expected) return markdown;
    }
    return unstyled;
}

/** @param {List} node */
function list({ children, ordered, start }) {
    // Before a number, a dash could be read as a minus sign.
    const signed = children.length === 1 && MAYBE_SIGNED.test(`- ${textOf(children[0])}`);
    const bullet =
        signed ||
        children.map(textOf).some((text) => /^\s*([\d\p{Sc}]|$)/u.test(text) || isAmount(text))
            ? '\u2022 '
            : '- ';
    const items = children.map((item, at) => {
        const marker = ordered ? `${(start ?? 1) + at}. ` : bullet;
        const box = typeof item.checked === 'boolean' ? `[${item.checked ? 'x' : ' '}] ` : '';
        // A quote, heading or table cannot start on the line of a marker.
        const first = item.children[0]?.type === 'paragraph' ? '' : '\n';
        const text = (first + writeBlocks(item.children, '\n')).trimEnd();
        return marker + box + text.replaceAll('\n', `\n${' '.repeat(marker.length)}`);
    });
    return items.join('\n');
}

/** @param {Nodes} node @returns {string} */
function block(node) {
    switch (node.type) {
        case 'heading': {
            const title = paragraph(node)
                .trim()
                .replaceAll('\n', ' ')
                .replace(/(?<!\S)#/g, '\u2060#');
            return title && `${'#'.repeat(node.depth)} ${title}`;
        }
        case 'blockquote':
            return writeBlocks(node.children).replace(/^/gm, '> ');
        case 'list':
            return list(node);
        case 'listItem':
            return writeBlocks(node.children);
        case 'code':
            return codeBlock(node.value, node.lang ?? '');
        case 'table':
            return table(
                node.children.map((row) => row.children.map(paragraph)),
                node.align ?? [],
            );
        default:
            return paragraph(node);
    }
}

/** @param {Nodes[]} nodes */
export const writeBlocks = (nodes, separator = '\n\n') =>
    nodes.map(block).filter(Boolean).join(separator);
