/* text_document.js -- shows text, source code and tables in the file viewer. */

import { html, nothing } from 'lit-html';
import { live } from 'lit-html/directives/live.js';

import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';
import { searchBox } from '../ui/kit.js';

/** @import { Host, Reader } from './document_viewer.js' */
/** @import { Line, Response } from './text_worker.js' */

/**
 * Splits long text into boxes that are laid out separately, but copied as one line. Browsers take
 * quadratic time for some text, such as a run of combining accents.
 * @param {string} text
 */
function pieces(text) {
    const all = text.match(/.{1,1000}/gsu) ?? [];
    return all.length > 1 ? all.map((piece) => h('span.document-piece', {}, piece)) : all;
}

/** @param {Line[]} lines @param {number} first @param {number[]} [numbers] - of search results */
function linesNode(lines, first, numbers) {
    if (numbers?.length === 0) return h('p.empty-state', { role: 'status' }, t('No results'));
    const nodes = lines.map((line, index) => {
        const parts = line.flatMap(([text, classes]) =>
            classes ? h('span', { class: classes }, text) : pieces(text),
        );
        return h(
            'div',
            { 'data-line': numbers?.[index] ?? first + index },
            ...(parts.length > 0 ? parts : [h('br')]),
        );
    });
    const box = h('div.document-lines', {}, ...nodes);
    box.style.setProperty('--digits', String(numbers?.at(-1) ?? first + lines.length).length);
    return box;
}

/** A to Z, then AA. @param {number} index @returns {string} */
const columnName = (index) =>
    (index < 26 ? '' : columnName(Math.floor(index / 26) - 1)) +
    String.fromCharCode(65 + (index % 26));

/** The first row may be a title or data, so the headers are a spreadsheet's. @param {string[][]} rows @param {number} first */
function tableNode(rows, first) {
    const length = Math.max(...rows.map((row) => row.length));
    const headers = Array.from({ length }, (_, index) =>
        h('th', { scope: 'col' }, columnName(index)),
    );
    const body = rows.map((row, index) => {
        const cells = headers.map((_, column) => h('td', {}, ...pieces(row[column] ?? '')));
        return h('tr', {}, h('th', { scope: 'row' }, String(first + index)), ...cells);
    });
    const head = h('thead', {}, h('tr', {}, h('td'), ...headers));
    return h('table.document-table', {}, head, h('tbody', {}, ...body));
}

/** @param {ArrayBuffer} bytes @param {import('./media.js').Media} media @param {Host} host @returns {Reader} */
export function openText(bytes, { name, mime }, host) {
    const language = name.slice(name.lastIndexOf('.') + 1).toLowerCase();
    const isTable = /^(csv|tsv|tab|psv)$/.test(language) || /^text\/(csv|tab-sep)/.test(mime);
    /** @type {import('./text_pages.js').Format} */
    const format = { separator: isTable ? undefined : '' };
    /** @type {Response} */
    let shown = null;
    let isUtf8 = false; // Certainly, so there is no encoding to correct.
    const worker = host.worker(VIEWER_FILES.text);
    worker.postMessage(bytes, [bytes]);

    /** @param {string} label @param {'encoding' | 'separator'} key @param {string[][]} choices - values and labels */
    const select = (label, key, choices) => {
        /** @param {any} event */
        const change = ({ target }) => {
            format[key] = target.value;
            if (shown) shown[key] = target.value;
            host.refresh();
        };
        /** @param {string[]} choice */
        const option = ([value, text]) =>
            html`<option value=${value} .selected=${live(value === shown?.[key])}>${text}</option>`;
        return html`<select aria-label=${label} title=${label} @change=${change}>
            ${choices.map(option)}
        </select>`;
    };
    /** @param {string} text */
    const search = (text) => {
        format.search = text;
        host.showFirstPage();
    };
    const separators = [
        [',', t('Comma')],
        [';', t('Semicolon')],
        ['\t', t('Tab character')],
        ['|', t('Vertical bar')],
        ['', t('Plain text')],
    ];
    return {
        async page(page) {
            worker.postMessage({ format, page, language });
            shown = await new Promise(
                (resolve) => (worker.onmessage = ({ data }) => resolve(data)),
            );
            if (!shown) throw new Error('the file is not text');
            const { rows, lines, first, numbers, count, encoding } = shown;
            const node = rows ? tableNode(rows, first) : linesNode(lines, first, numbers);
            isUtf8 =
                !format.encoding && encoding === 'utf-8' && !node.textContent.includes('\ufffd');
            return { count, node };
        },
        tools: () => [
            shown && !shown.rows && (shown.count > 1 || format.search !== undefined)
                ? searchBox(t('Search this file'), format.search ?? '', search)
                : nothing,
            isTable || language === 'txt'
                ? select(t('Column separator'), 'separator', separators)
                : nothing,
            isUtf8
                ? nothing
                : select(
                      t('Text encoding'),
                      'encoding',
                      shown?.encodings.map((one) => [one, one.toUpperCase()]) ?? [],
                  ),
        ],
    };
}
