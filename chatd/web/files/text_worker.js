/* text_worker.js -- decodes, parses and highlights one text file for text_document.js. */

import dockerfile from 'highlight.js/lib/languages/dockerfile';
import { common, createLowlight } from 'lowlight';

import { ENCODINGS } from './text_encoding.js';
import { readText } from './text_pages.js';

const LINE_CHARS_MAX = 1000; // Some grammars take quadratic time in the length of a line.
const SPANS_MAX = 25_000; // A page with more is shown without colors.
const lowlight = createLowlight({ ...common, dockerfile });

/** @typedef {[text: string, classes: string][]} Line */

/** @param {string} text @param {string} language @returns {Line[]} */
function linesOf(text, language) {
    /** @type {Line[]} */
    const lines = [[]];
    /** @param {import('hast').RootContent} node @param {string} classes */
    const add = (node, classes) => {
        if (node.type === 'element') {
            const own = /** @type {string[]} */ (node.properties.className)[0];
            for (const child of node.children) add(child, own.startsWith('hljs-') ? own : classes);
        } else if (node.type === 'text') {
            node.value.split('\n').forEach((part, index) => {
                if (index > 0) lines.push([]);
                if (part) lines[lines.length - 1].push([part, classes]);
            });
        }
    };
    if (
        lowlight.registered(language) &&
        text.split('\n').every((line) => line.length <= LINE_CHARS_MAX)
    )
        for (const node of lowlight.highlight(language, text).children) add(node, '');
    else add({ type: 'text', value: text }, '');
    return lines.flat().length > SPANS_MAX ? linesOf(text, '') : lines;
}

let bytes = new Uint8Array();
let knownFormat = '';
/** @type {ReturnType<typeof readText>} */
let file = null;

/** @param {{format: import('./text_pages.js').Format, page: number, language: string}} request */
function respond({ format, page, language }) {
    if (JSON.stringify(format) !== knownFormat) file = readText(bytes, format);
    knownFormat = JSON.stringify(format);
    if (!file) return null;
    const { pages, ...used } = file;
    const { first, numbers, rows, text = '' } = pages[Math.min(page, pages.length) - 1];
    return {
        ...used,
        encodings: ENCODINGS,
        count: pages.length,
        first,
        numbers,
        rows,
        lines: linesOf(text, language),
    };
}

/** @typedef {ReturnType<typeof respond>} Response */

self.onmessage = ({ data }) => {
    if (data instanceof ArrayBuffer) bytes = new Uint8Array(data);
    else self.postMessage(respond(data));
};
