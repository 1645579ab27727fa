/* markdown.js -- parses message text into a tree, with markdown-it. Pure.
 *
 * admin/docs/formatting.md lists the differences from CommonMark. Stored messages rely on them, and
 * so do escape.js and the server's converter for Slack messages (chatd/slack/escape.c).
 *
 * It reads a source, which may have invisible escapes and boundaries. body.js makes the source of a
 * message, and typed.js that of a draft. */

import MarkdownIt from 'markdown-it';

import { blockRules } from './block_rules.js';
import { FENCE, isLanguage } from './fences.js';
import { inlineRules, unescaped } from './inline_rules.js';
import { stateOf } from './lines.js';

export { unescaped };

/**
 * @typedef {string | Mark} Piece
 * @typedef {object} Mark
 * @property {'b' | 'i' | 's' | 'code' | 'pre' | 'a' | 'ul' | 'ol' | 'li' | 'blockquote' | 'heading' |
 *     'table' | 'tr' | 'th' | 'td'} tag
 * @property {Piece[]} pieces
 * @property {string} [href] - of a: http, https or mailto
 * @property {number} [value] - the number of a list item, or the level of a heading
 * @property {boolean} [done] - whether a task is checked; undefined for other list items
 * @property {string} [language] - the language of a code block
 * @property {'center' | 'end'} [align] - the alignment of a table cell
 */

/** @typedef {ReturnType<typeof parser.parse>[number]} Token */

export const MARKS_DEPTH_MAX = 16; // Thousands of nested elements overflow the stack, or crash the tab.
const PIECE_SEPARATOR = '\ufdd0'; // A noncharacter, which the parser treats as a letter.
export const TASK = /^\[([ xX])\] +(?=\S)/;
const BLOCKS = ['pre', 'li', 'blockquote', 'heading', 'th', 'td'];
const FENCE_ESCAPE = /^\u2060(?=\s*```)/gm;
/** @type {Record<string, Mark['tag']>} */
export const TAGS = { strong: 'b', em: 'i', s: 's', a: 'a' };
/** @type {Record<string, Mark['align']>} */
const ALIGNS = { 'text-align:center': 'center', 'text-align:right': 'end' };

export const parser = new MarkdownIt('zero').use(inlineRules).use(blockRules);

/** @param {string} text @returns {Piece[]} */
export function inline(text) {
    if (!/[*_~`[\u2060\u2063]|\S@|:\/\/|www\./i.test(text)) return text === '' ? [] : [text];
    /** @type {Piece[][]} */
    const lists = [[]]; // Of pieces: the marks that are open, each within the one before.
    for (const token of parser.parseInline(text, {})[0].children ?? []) {
        const pieces = lists[lists.length - 1];
        if (token.nesting < 0) {
            lists.pop();
        } else if (token.nesting > 0) {
            /** @type {Mark} */
            const mark = { tag: TAGS[token.tag], pieces: [] };
            if (mark.tag === 'a') mark.href = String(token.attrGet('href'));
            const tooDeep = lists.length > MARKS_DEPTH_MAX;
            if (!tooDeep) pieces.push(mark);
            lists.push(tooDeep ? pieces : mark.pieces);
        } else if (token.type === 'code_inline') {
            pieces.push({ tag: 'code', pieces: [unescaped(token.content)] });
        } else if (token.content !== '') {
            pieces.push(token.content);
        }
    }
    return lists[0];
}

/** Each keystroke asks for the same draft's blocks several times. */
let lastDraft = { text: '', tokens: /** @type {Token[]} */ ([]) };

/** @param {string} text */
export function blockTokens(text, isDraft = false) {
    // A draft differs from a message only in its unclosed fences.
    const { tokens } = lastDraft;
    if (text === lastDraft.text && (isDraft || tokens.every(({ meta }) => meta?.closed !== false)))
        return tokens;
    const state = stateOf(parser, text, isDraft);
    parser.block.tokenize(state, 0, state.lineMax);
    if (isDraft) lastDraft = { text, tokens: state.tokens };
    return state.tokens;
}

/** Whether a code block has its closing fence. @param {Token} token */
export function isClosed({ meta, map, content }) {
    const [from, to] = /** @type {number[]} */ (map);
    return meta?.closed ?? to - from === (content.match(/[^\n]*\n|[^\n]+/g)?.length ?? 0) + 2;
}

/** Any other text after an opening fence is code. @param {Token} token */
export const languageOf = ({ info, content, markup }) =>
    markup !== FENCE || (content && isLanguage(info)) ? info.trim() : '';

/** Escapes are dropped, because pasted text may have been made code afterward. @param {Token} token @returns {Mark} */
function codeBlock(token) {
    const { info, content } = token;
    const language = languageOf(token);
    const code = language || !info.trim() ? content : `${info}\n${content}`;
    return {
        tag: 'pre',
        language,
        pieces: [unescaped(code.replace(FENCE_ESCAPE, '').replace(/\n$/, ''))],
    };
}

/** @param {Token} token - one that opens a block @returns {Mark} */
function markOf(token) {
    const { type, tag, markup, info } = token;
    if (type === 'heading_open') return { tag: 'heading', value: markup.length, pieces: [] };
    const align = ALIGNS[String(token.attrGet('style'))];
    return {
        tag: /** @type {Mark['tag']} */ (tag),
        value: info ? Number(info) : undefined,
        align,
        pieces: [],
    };
}

/** Adds lines of text to a block. @param {Mark} mark @param {string[]} lines @param {typeof inline} readInline */
function addText(mark, lines, readInline) {
    if (lines.length === 0) return;
    const text = lines.join('\n');
    const task = mark.tag === 'li' && mark.pieces.length === 0 && TASK.exec(text);
    if (task) mark.done = task[1] !== ' ';
    for (const piece of readInline(task ? text.replace(TASK, '') : text)) mark.pieces.push(piece);
}

/** Numbers stay as they were typed, unless all are 1. @param {Mark} list */
function renumber({ pieces }) {
    const items = /** @type {Mark[]} */ (pieces);
    if (items.every(({ value }) => value === 1)) items.forEach((item, at) => (item.value = at + 1));
}

/**
 * Parses a message.
 * @param {string} text
 * @returns {Piece[]}
 */
export function read(text, readInline = inline) {
    const source = text.split(/\r?\n/);
    /** @type {Mark[]} The blocks that are open, within one that stands for the message. */
    const open = [{ tag: 'blockquote', pieces: [] }];
    /** @type {string[]} The text since the last block. */
    const lines = [];
    const quoteEnds = [];
    let next = 0; // The first line that no token has covered. Blank lines have no tokens.
    /** @param {number} end */
    const addBlankLines = (end) => {
        for (; next < end; next++) lines.push(open.length > 1 ? '' : source[next]);
    };
    for (const token of blockTokens(source.join('\n'))) {
        const { type, tag, map, nesting, content } = token;
        const parent = open[open.length - 1];
        if (tag === 'thead' || tag === 'tbody') continue;
        if (map && tag !== 'li' && tag !== 'tr') addBlankLines(map[0]);
        if (map) next = Math.max(next, nesting > 0 && tag !== 'table' ? map[0] + 1 : map[1]);
        if (type === 'line' || type === 'inline') {
            lines.push(content);
        } else {
            addText(parent, lines.splice(0), readInline);
            if (nesting < 0) {
                if (tag === 'ol') renumber(parent);
                if (tag === 'blockquote') next = Math.max(next, Number(quoteEnds.pop()));
                open.pop();
                continue;
            }
            const mark = nesting > 0 ? markOf(token) : codeBlock(token);
            parent.pieces.push(mark);
            if (nesting > 0) open.push(mark);
            if (tag === 'blockquote') quoteEnds.push(map?.[1]);
        }
    }
    addBlankLines(source.length);
    addText(open[0], lines, readInline);
    return open[0].pieces;
}

/** Returns the code block that the end of a text is in. @param {string} text */
function openFence(text) {
    if (!text.includes(FENCE)) return undefined;
    const last = blockTokens(text, true).findLast(({ nesting }) => nesting === 0);
    return last?.type === 'fence' && !isClosed(last) ? last : undefined;
}

/** Whether a text ends inside a code block. @param {string} text */
export const insideFence = (text) => openFence(text) !== undefined;

/** Adds a missing closing fence. @param {string} text */
export function withClosedFence(text) {
    const fence = openFence(text);
    const closed = `${text}\n${fence?.markup}`;
    return fence?.content && !insideFence(closed) ? closed : text;
}

// The tilde comes first, so that the slow lookbehind does not run at every character.
const SLACK_STRIKE =
    /~(?<![\p{L}\p{N}\\/~\u2060]~)(?![\s/])[^~`\n]*[^\s~`\\\u2060]~(?![\p{L}\p{N}/~])/gu;

/**
 * Turns Slack's ~strikethrough~ into Markdown's. The composer does this, and not the parser, because
 * single tildes in stored messages must stay as they were written.
 * @param {string} text
 */
export function withDoubleTildes(text, parse = read) {
    // Each candidate gets a label, so that the parser shows which ones are outside code and links.
    let label = 0;
    const labeled = text.replace(
        SLACK_STRIKE,
        (all) => `~${PIECE_SEPARATOR}${label++}${PIECE_SEPARATOR}${all.slice(1)}`,
    );
    if (labeled === text) return text;
    const pieces = parse(labeled);
    const prose = proseOf(pieces).join();
    if (prose.includes('~~')) return text; // It could pair with the added tildes.
    const inProse = new Set(prose.split(PIECE_SEPARATOR));
    label = 0;
    const doubled = text.replace(SLACK_STRIKE, (all) =>
        inProse.has(String(label++)) ? `~${all}~` : all,
    );
    // A pair that cannot strike, such as one across two table cells, would show its added tildes.
    const hidden = countTildes(pieces) - countTildes(parse(doubled));
    return hidden === doubled.length - text.length ? doubled : text;
}

/** @param {Piece[]} pieces @returns {number} */
function countTildes(pieces) {
    let count = 0;
    for (const piece of pieces) {
        if (typeof piece !== 'string') count += countTildes(piece.pieces);
        else if (piece.includes('~')) count += piece.split('~').length - 1;
    }
    return count;
}

/** @param {Piece} piece @param {boolean} bullets @returns {string} */
function wordsOf(piece, bullets) {
    if (typeof piece === 'string') return piece;
    const words = piece.pieces.map((inner) => wordsOf(inner, bullets)).join('');
    if (piece.tag === 's') return `~~${words}~~`; // Without its marks, it would read as valid.
    if (piece.tag === 'li' && piece.value !== undefined) return ` ${piece.value}. ${words} `;
    if (piece.tag === 'li' && bullets) return ` ${piece.done ? '\u2611' : '\u2022'} ${words} `;
    return BLOCKS.includes(piece.tag) ? ` ${words} ` : words;
}

/**
 * Returns the start of a text as one line without Markdown. A longer text is cut between words, and
 * ends with an ellipsis.
 * @param {string} text
 * @param {number} most - characters, not counting the ellipsis
 * @param {boolean} bullets - whether list items keep theirs
 */
export function unmarked(text, most, bullets = false) {
    const words = read(text.slice(0, 4 * most)).map((piece) => wordsOf(piece, bullets));
    const line = words.join('').replace(/\s+/g, ' ').trim();
    if (line.length <= most) return text.length > 4 * most ? `${line}\u2026` : line;
    const space = line.lastIndexOf(' ', most);
    const start = line.slice(0, space > most / 2 ? space : most);
    return `${start.replace(/[\ud800-\udbff]$/, '')}\u2026`;
}

/**
 * Returns the parts of a text that may contain mentions: everything except code and links.
 * @param {Piece[]} pieces
 * @param {string} [without] - a further tag to leave out
 * @returns {string[]}
 */
export function proseOf(pieces, without) {
    /** @type {string[]} */
    const prose = [];
    /** @param {Piece} piece */
    const add = (piece) => {
        if (typeof piece === 'string') prose.push(piece);
        else if (!['code', 'pre', 'a', without].includes(piece.tag)) piece.pieces.forEach(add);
    };
    pieces.forEach(add);
    return prose;
}
