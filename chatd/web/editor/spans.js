/* spans.js -- finds the formatting of a draft by its offsets. Pure.
 *
 * The reader's parser decides what is formatted. Its tokens have line numbers but no offsets, so
 * this follows them through the text. */

import { BOUNDARY } from '../../js/base/escapes.js';
import {
    blockTokens,
    inline,
    isClosed,
    languageOf,
    MARKS_DEPTH_MAX,
    parser,
    read,
    TAGS,
    TASK,
    unescaped,
    withClosedFence,
} from '../markdown/markdown.js';
import { asSent } from '../markdown/typed.js';

/**
 * @typedef {{from: number, to: number}} Range
 *
 * @typedef {object} Span
 * @property {string} kind - a tag of markdown.js, `syntax` for what readers do not see, `escape`, `rule` for
 *     a table's row of dashes, `block` for lines with one direction, or `prose` for text that may hold a `reference`
 * @property {number} from
 * @property {number} to
 * @property {Range} [owner] - the syntax is hidden unless the cursor is in this range
 * @property {string} [label] - what readers see instead of the syntax, such as a bullet
 * @property {string} [code] - an emoji's shortcode
 * @property {string} [href]
 * @property {number} [value] - a heading's level, or the number of columns in a cell's table
 *
 * @typedef {ReturnType<typeof blockTokens>[number]} Token
 */

export const MAY_REFER = /[@\uff20#\uff03]\S|:[\w+-]+:/;

/** Returns where the next match ends. @param {RegExp} pattern - global or sticky @param {string} text @param {number} from */
function endOf(pattern, text, from) {
    pattern.lastIndex = from;
    return pattern.test(text) ? pattern.lastIndex : from;
}

/** @param {string} text @param {number} at */
const isEscape = (text, at) =>
    text[at] === '\u2060' && unescaped(text.slice(at, at + 2)) === text[at + 1];

/** Returns the end of a link's `](URL "title")`. @param {string} text @param {number} from */
function linkEnd(text, from) {
    let at = from + 2;
    for (const parse of [parser.helpers.parseLinkDestination, parser.helpers.parseLinkTitle]) {
        at = endOf(/[ \t\n]*/y, text, at);
        const part = parse(text, at, text.length);
        if (part.ok) at = part.pos;
    }
    return endOf(/\)/g, text, at);
}

/** @param {string} text - without blocks @returns {Span[]} */
function inlineSpans(text) {
    /** @type {Span[]} */
    const spans = [];
    /** @type {(Span & {size: number})[]} */
    const open = [];
    /** @param {Span} span @param {number} opener @param {number} closer - their lengths */
    const addMarks = ({ from, to }, opener, closer) =>
        spans.push(
            { kind: 'syntax', from, to: from + opener, owner: { from, to } },
            { kind: 'syntax', from: to - closer, to, owner: { from, to } },
        );
    let at = 0;
    for (const token of parser.parseInline(text, {})[0].children ?? []) {
        const { type, tag, markup, content, nesting } = token;
        while (text[at] === BOUNDARY) at++;
        const from = at;
        if (nesting > 0) {
            const size = tag === 'a' ? Number(text[at] === '[') : markup.length;
            const href = token.attrGet('href')?.toString();
            open.push({ kind: TAGS[tag], from, to: from, href, size });
            at += size;
        } else if (nesting < 0) {
            const [span] = open.splice(-1);
            span.to = at = tag === 'a' && span.size > 0 ? linkEnd(text, at) : at + span.size;
            if (open.length < MARKS_DEPTH_MAX) spans.push(span);
            // A link without a label stays visible.
            if (from === span.from + span.size)
                spans.push({ kind: 'syntax', from: span.from, to: at });
            else addMarks(span, span.size, at - from);
        } else if (type === 'code_inline') {
            at = endOf(new RegExp(`[^\`]${markup}(?!\`)`, 'g'), text, at);
            const span = { kind: 'code', from, to: at };
            const size = (at - from - content.length) / 2;
            spans.push(span);
            addMarks(span, size, size);
        } else {
            for (let left = content.length; left > 0; left--) {
                while (text[at] === BOUNDARY) at++;
                at += isEscape(text, at) ? 2 : 1;
            }
            if (MAY_REFER.test(content) && !open.some(({ kind }) => kind === 'a'))
                spans.push({ kind: 'prose', from, to: at });
        }
    }
    return spans;
}

/** Returns how many of the ascending numbers are at most `limit`. @param {number[]} numbers @param {number} limit */
function countUpTo(numbers, limit) {
    let [low, high] = [0, numbers.length];
    while (low < high) {
        const middle = (low + high) >> 1;
        if (numbers[middle] <= limit) low = middle + 1;
        else high = middle;
    }
    return low;
}

/** @param {Span} span @param {(range: Range) => Range} move @returns {Span} */
const moved = (span, move) => ({ ...span, ...move(span), owner: span.owner && move(span.owner) });

class Locator {
    /** @type {Span[]} */
    spans = [];
    /** @type {Range[]} Each `from` advances past the markers that have been located. */
    lines = [];
    /** @type {Range[]} The parts of the text since the last block, line breaks included. */
    run = [];
    lastLine = 0; // The line on which the run ends.
    startsItem = false; // The run is the first content of a list item.
    /** @type {Span[][]} The markers of each open list. */
    lists = [];

    /** @param {string} text @param {Range} visible */
    constructor(text, visible) {
        this.text = text;
        this.visible = visible;
        let from = 0;
        for (const { length } of text.split('\n')) {
            this.lines.push({ from, to: from + length });
            from += length + 1;
        }
    }

    /** @param {string} kind @param {number} from @param {number} to @param {Partial<Span>} [more] */
    add(kind, from, to, more) {
        const span = { kind, from, to, ...more };
        this.spans.push(span);
        return span;
    }

    locate() {
        const tokens = blockTokens(this.text);
        tokens.forEach((token, at) => {
            const { type, map, content, nesting } = token;
            const [first, end] = map ?? [0, 0];
            const next = tokens[at + 1];
            if (type === 'line') return this.line(first, content, next);
            this.endRun();
            if (/(list|quote|table)_open/.test(type))
                this.add('block', this.lines[first].from, this.lines[end - 1].to);
            if (type === 'fence') this.fence(token, first, end);
            else if (type === 'blockquote_open') this.quote(first, end);
            else if (type === 'heading_open') this.heading(first, token.markup, next.content);
            else if (type === 'table_open') this.table(first, end);
            else if (type === 'list_item_open') this.item(first, token.info, next);
            else if (type.includes('_list_') && nesting > 0) this.lists.push([]);
            else if (type.includes('_list_')) this.endList();
        });
        this.endRun();
        return this.spans;
    }

    /** @param {number} line @param {string} content @param {Token} [next] */
    line(line, content, next) {
        for (let before = this.lastLine; this.run.length > 0 && before < line; before++)
            this.run.push({ from: this.lines[before].to, to: this.lines[before].to + 1 });
        const opener = next?.map?.[0] === line ? String(next.meta?.opener ?? '') : '';
        const to = this.lines[line].to - opener.length;
        this.run.push({ from: Math.max(this.lines[line].from, to - content.length), to });
        this.lastLine = line;
    }

    endRun() {
        const [first] = this.run;
        const task = first && this.startsItem && TASK.exec(this.text.slice(first.from, first.to));
        if (task) {
            this.marker(first.from, first.from + 3, task[1] === ' ' ? '\u2610' : '\u2611');
            first.from += task[0].length;
        }
        this.startsItem = false;
        if (first) this.inline(this.run.splice(0));
    }

    /** @param {Range[]} parts - they are parsed as one text */
    inline(parts) {
        if (parts[0].from > this.visible.to || parts[parts.length - 1].to < this.visible.from)
            return;
        let text = '';
        /** @type {number[]} */
        const starts = [];
        for (const { from, to } of parts) {
            starts.push(text.length);
            text += this.text.slice(from, to);
        }
        /** @param {number} at */
        const offset = (at) => {
            const part = countUpTo(starts, at) - 1;
            return parts[part].from + at - starts[part];
        };
        /** @param {Range} range */
        const move = ({ from, to }) => ({ from: offset(from), to: offset(to - 1) + 1 });
        for (const span of inlineSpans(text))
            if (span.from < span.to && overlaps(move(span), this.visible))
                this.spans.push(moved(span, move));
    }

    /** @param {number} from @param {number} to @param {string} label */
    marker(from, to, label) {
        return this.add('syntax', from, to, { label, owner: { from, to } });
    }

    /** @param {number} first @param {string} number @param {Token} next */
    item(first, number, next) {
        const line = this.lines[first];
        const from = endOf(/[ \t]*/y, this.text, line.from);
        line.from = from + number.length + 1;
        const label = number ? `${Number(number)}.` : '\u2022';
        this.lists[this.lists.length - 1].push(this.marker(from, line.from, label));
        this.startsItem = next.type === 'line';
    }

    endList() {
        const [markers] = this.lists.splice(-1);
        if (markers.every(({ label }) => label === '1.'))
            markers.forEach((marker, at) => (marker.label = `${at + 1}.`));
    }

    /** @param {number} first @param {number} end */
    quote(first, end) {
        for (const line of this.lines.slice(first, end)) {
            const owner = { ...line };
            line.from = endOf(/[ \t]*> ?/y, this.text, line.from);
            this.add('blockquote', owner.from, line.to);
            this.add('syntax', owner.from, line.from, { owner });
        }
    }

    /** @param {number} line @param {string} markup @param {string} content */
    heading(line, markup, content) {
        const owner = this.lines[line];
        const from = endOf(/#+[ \t]*/g, this.text, owner.from);
        const to = from + content.length;
        this.add('heading', owner.from, owner.to, { value: markup.length });
        this.add('syntax', owner.from, from, { owner });
        this.add('syntax', to, owner.to, { owner });
        this.inline([{ from, to }]);
    }

    /** @param {Token} token @param {number} first @param {number} end */
    fence(token, first, end) {
        const { text, lines } = this;
        const info = lines[first].to - token.info.length;
        const from = info - token.markup.length;
        this.add('syntax', from, languageOf(token) ? lines[first].to : info);
        let { to } = lines[end - 1];
        const line = isClosed(token) && lines[Number(token.meta?.last ?? end - 1)];
        const closer = line ? text.slice(0, line.to).indexOf(token.markup, line.from) : -1;
        if (line && closer >= 0) {
            line.from = to = endOf(/`+/y, text, closer);
            this.add('syntax', closer, to);
        }
        this.add('pre', from, to);
    }

    /** @param {number} first @param {number} end */
    table(first, end) {
        const [head, rule, ...body] = this.lines.slice(first, end);
        const columns = this.text.slice(rule.from, rule.to).match(/-+/g)?.length;
        this.add('rule', rule.from, rule.to);
        this.add('syntax', rule.from, rule.to, { owner: rule });
        for (const row of [head, ...body])
            if (overlaps(row, this.visible)) this.row(row, row === head ? 'th' : 'td', columns);
    }

    /** A cell includes the bar before it. @param {Range} line @param {string} kind @param {number} [columns] */
    row(line, kind, columns) {
        const text = this.text.slice(line.from, line.to);
        for (const match of text.matchAll(/(^\s*\||^|\|)((?:\\\||[^|])*)(\|\s*$)?/g)) {
            const [cell, bar, content] = match;
            const start = line.from + match.index;
            const owner = { from: start, to: start + cell.length };
            this.add(kind, owner.from, owner.to, { value: columns });
            let from = start + bar.length;
            this.add('syntax', start, from, content ? { owner: line } : {}); // An empty cell would collapse.
            this.add('syntax', from + content.length, owner.to, { owner: line });
            const parts = content.split(/\\(?=\|)/).map(({ length }, at) => {
                if (at > 0) this.add('syntax', from, ++from, { owner });
                return { from, to: (from += length) };
            });
            this.inline(parts);
        }
    }
}

/** Whether two ranges overlap or touch. @param {Range} a @param {Range} b */
export const overlaps = (a, b) => a.from <= b.to && b.from <= a.to;

/** @type {Map<string, ReturnType<typeof inline>>} The last draft's paragraphs, items and cells. */
let parsed = new Map();

/** Returns a read() that parses inline text only if it has changed since the last draft. */
function cachingReader() {
    const previous = parsed;
    parsed = new Map();
    /** @param {string} text */
    const readInline = (text) => {
        const pieces = previous.get(text) ?? inline(text);
        parsed.set(text, pieces);
        return pieces;
    };
    return (/** @type {string} */ text) => {
        blockTokens(text, true); // Caches the blocks for both read() and the Locator.
        return read(text, readInline);
    };
}

/**
 * Returns the formatting that readers will see if a draft is sent.
 * @param {string} draft
 * @param {Range} visible - spans outside this range may be left out
 * @param {string} [stored] - the source that the draft is an edit of
 */
export function spansOf(draft, visible = { from: 0, to: draft.length }, stored = '') {
    const trimmed = draft.trimEnd();
    const typed = withClosedFence(trimmed);
    const sent = asSent(typed, cachingReader(), stored);
    /** @type {number[]} The end of each character that sending adds. */
    const added = [];
    for (let at = 0; added.length < sent.length - typed.length; at++)
        if (typed[at - added.length] !== sent[at]) added.push(at + 1);
    /** @param {Range} range */
    const move = ({ from, to }) => ({
        from: from - countUpTo(added, from),
        to: Math.min(to - countUpTo(added, to), trimmed.length),
    });
    const origins = added.map((end, count) => end - count - 1); // Their offsets in the draft.
    const wanted = {
        from: visible.from + countUpTo(origins, visible.from - 1),
        to: visible.to + countUpTo(origins, visible.to),
    };
    const spans = new Locator(sent, wanted)
        .locate()
        .filter((span) => overlaps(span, wanted))
        .map((span) => moved(span, move));
    for (let at = visible.from; at < visible.to; at++) {
        // A boundary goes with the mark or URL after it, or else with the sign before it.
        const leads =
            draft[at] === BOUNDARY && /^(?:[*_~`[]|http)/.test(draft.slice(at + 1, at + 5));
        const trails = draft[at + 1] === BOUNDARY && /[!-/:-@[-`{-~]/.test(draft[at]);
        if (isEscape(draft, at) || leads || trails)
            spans.push({ kind: 'escape', from: at, to: at + 1 });
    }
    return spans.filter(({ from, to }) => from < to);
}
