/* text_pages.js -- splits a text file or a table into pages that a browser can lay out quickly. Pure. */

// @ts-ignore The package has no types.
import Papa from 'papaparse';

import { encodingOf, isBinary } from './text_encoding.js';

const PAGE_CHARS = 100_000;
const PAGE_LINES = 2000;
const PAGE_CELLS = 5000;
// A larger table is shown as text.
const TABLE_CHARS_MAX = 10_000_000;
const ROWS_MAX = 200_000;
const COLUMNS_MAX = 1000;
const SEPARATOR_LINE = /^"?sep=([\t;,|])"?\n/i; // Excel reads this.
// eslint-disable-next-line no-control-regex
const TERMINAL_CODES = /\x1b\[[\d;?]{0,40}[A-Za-z]/g;

/**
 * @typedef {object} Page
 * @property {number} first - the number of its first line or row
 * @property {string} [text]
 * @property {number[]} [numbers] - of the lines, if they are search results
 * @property {string[][]} [rows]
 *
 * @typedef {object} Format - what is missing is detected
 * @property {string} [encoding]
 * @property {string} [separator] - empty for plain text
 * @property {string} [search] - plain text shows only the lines that contain this, in any case
 */

/** @param {string} text */
function textPages(text) {
    /** @type {Page[]} */
    const pages = [];
    for (let at = 0, first = 1; at < text.length || pages.length === 0;) {
        const chunk = text.slice(at, at + PAGE_CHARS).replace(/[\ud800-\udbff]$/, '');
        let [end, lines] = [0, 0];
        for (let next; lines < PAGE_LINES && (next = chunk.indexOf('\n', end) + 1); lines++)
            end = next;
        // A line that is longer than a page continues on the next one.
        if (lines === 0 || (lines < PAGE_LINES && at + chunk.length === text.length))
            end = chunk.length;
        pages.push({ first, text: chunk.slice(0, end).replace(/\n$/, '') });
        at += end;
        first += lines;
    }
    return pages;
}

/** @param {string} text @param {string} search @returns {Page[]} */
function matchingPages(text, search) {
    const wanted = search.toLowerCase();
    const lines = text.split('\n');
    const numbers = lines.flatMap((line, at) =>
        line.toLowerCase().includes(wanted) ? at + 1 : [],
    );
    return textPages(numbers.map((number) => lines[number - 1]).join('\n')).map((page) => ({
        ...page,
        numbers: numbers.slice(page.first - 1, page.first + PAGE_LINES),
    }));
}

/**
 * @param {string} text @param {string} delimiter @param {number} preview - the most rows to read
 * @returns {{data: string[][], errors: unknown[]}}
 */
const parse = (text, delimiter, preview) =>
    Papa.parse(text, { delimiter, preview, newline: '\n', fastMode: false });

/**
 * Returns the separator that gives the most rows of equal length. The library's own guess prefers
 * more columns, and so splits at decimal commas.
 * @param {string} text
 */
function separatorOf(text) {
    // The first wins a tie. Commas between digits may be part of numbers.
    const separators = [...(/\d,\d/.test(text.slice(0, PAGE_CHARS)) ? '\t;|,' : '\t,;|')];
    const scores = separators.map((separator) => {
        const lengths = parse(text.slice(0, PAGE_CHARS), separator, 100).data.map(
            (row) => row.length,
        );
        return Math.max(
            0,
            ...lengths.map((n) => (n > 1 ? lengths.filter((m) => m === n).length : 0)),
        );
    });
    // A heading and a single column of numbers such as 1,5 have no separator.
    if (/^[^,;\n]+(\n-?[\d.]+(,\d*)?)+\n?$/.test(text.slice(0, 1000))) return ';';
    return separators[scores.indexOf(Math.max(...scores))];
}

/** Returns null if the table is too large or its quotes are broken. @param {string} text @param {string} separator */
function tablePages(text, separator) {
    if (text.length > TABLE_CHARS_MAX) return null;
    const { data, errors } = parse(
        text.replace(SEPARATOR_LINE, '').replace(/\n$/, ''),
        separator,
        ROWS_MAX + 1,
    );
    if (errors.length > 0 || data.length === 0 || data.length > ROWS_MAX) return null;
    const pages = [{ first: 1, rows: /** @type {string[][]} */ ([]) }];
    let [chars, width] = [0, 0];
    for (const [index, row] of data.entries()) {
        const size = row.reduce((sum, cell) => sum + cell.length, 0);
        if (size > PAGE_CHARS || row.length > COLUMNS_MAX) return null;
        [chars, width] = [chars + size, Math.max(width, row.length)];
        const { rows } = pages[pages.length - 1];
        if (chars <= PAGE_CHARS && rows.length * (width + 1) < PAGE_CELLS) {
            rows.push(row);
        } else {
            pages.push({ first: index + 1, rows: [row] });
            [chars, width] = [size, row.length];
        }
    }
    return pages;
}

/**
 * Returns the pages and the format that was used, or null if the file is not text.
 * @param {Uint8Array} bytes
 * @param {Format} format
 * @returns {{encoding: string, separator: string, pages: Page[]} | null}
 */
export function readText(bytes, format) {
    const encoding = format.encoding ?? encodingOf(bytes);
    const decoded = new TextDecoder(encoding).decode(bytes);
    if (!format.encoding && isBinary(decoded)) return null;
    const text = decoded.replace(/\r\r\n|\r\n?/g, '\n').replace(TERMINAL_CODES, '');
    const separator = format.separator ?? SEPARATOR_LINE.exec(text)?.[1] ?? separatorOf(text);
    const table = separator ? tablePages(text, separator) : null;
    const pages = table ?? (format.search ? matchingPages(text, format.search) : textPages(text));
    return { encoding, separator: table ? separator : '', pages };
}
