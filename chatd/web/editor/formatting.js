/* formatting.js -- a CodeMirror extension that shows Markdown as readers will see it. The marks of a
 * span appear while the cursor is in it. */

import { Decoration, EditorView, ViewPlugin, WidgetType } from '@codemirror/view';

import { paint, shortcodeNode } from '../emoji/custom.js';
import { RTL_LETTER } from '../i18n/i18n.js';
import { MAY_REFER, overlaps, spansOf } from './spans.js';

/** @import { EditorState, Text } from '@codemirror/state' */
/** @import { Range, Span } from './spans.js' */

const FORMATTED_MAX = 100_000; // Characters. A longer draft cannot be sent, and would be slow to parse.
const DIRECTION_SCAN_MAX = 200; // Characters.

/** A bullet, a number, a checkbox or an emoji. */
class Marker extends WidgetType {
    /** @param {string} label @param {string} [code] */
    constructor(label, code) {
        super();
        this.label = label;
        this.code = code;
    }

    /** @param {Marker} other */
    eq(other) {
        return other.label === this.label && other.code === this.code;
    }

    toDOM() {
        if (!this.code)
            return Object.assign(document.createElement('span'), { textContent: this.label });
        const node = shortcodeNode(this.code);
        node.dataset.text = this.label;
        return paint(node);
    }

    ignoreEvent() {
        return false;
    }
}

/** Yields the visible lines of a range. @param {Text} doc @param {Range} range @param {Range} visible */
function* linesOf(doc, range, visible) {
    for (let at = Math.max(range.from, visible.from); at <= Math.min(range.to, visible.to);) {
        const line = doc.lineAt(at);
        yield line;
        at = line.to + 1;
    }
}

/** @param {Span} span */
function markOf({ kind, href, value }) {
    /** @type {Record<string, string>} */
    const attributes = {};
    if (kind === 'reference') attributes.dir = 'auto';
    if (href) attributes.title = href;
    if (kind === 'heading') attributes['data-level'] = String(value);
    if (kind === 'code' || kind === 'pre' || kind === 'syntax') attributes.spellcheck = 'false';
    const isCell = kind === 'th' || kind === 'td';
    // CodeMirror sets this through the CSSOM, which the Content Security Policy allows.
    if (isCell) attributes.style = `--columns: ${value}`;
    return Decoration.mark({ class: `md-${kind}`, attributes, inclusiveStart: isCell });
}

/**
 * As in a message, the first letter of a line or of its block sets the direction. Names and marks do not count.
 * @param {Text} doc @param {Span[]} spans @param {Range} line
 */
function directionOf(doc, spans, line) {
    const { from, to } =
        spans.findLast((span) => span.kind === 'block' && overlaps(span, line)) ?? line;
    const start = { from, to: Math.min(to, from + DIRECTION_SCAN_MAX) };
    const skipped = spans.filter(
        (span) => overlaps(span, start) && ['syntax', 'reference'].includes(span.kind),
    );
    for (const { 0: letter, index } of doc.sliceString(from, start.to).matchAll(/\p{L}/gu))
        if (!skipped.some((span) => span.from <= from + index && from + index < span.to))
            return RTL_LETTER.test(letter) ? 'rtl' : 'ltr';
    return 'auto';
}

/**
 * @param {EditorState} state @param {Span[]} spans @param {Range} visible
 * @returns the table cells separately, because no other decoration may split them
 */
export function decorate({ doc, selection }, spans, visible) {
    /** @type {import('@codemirror/state').Range<Decoration>[][]} */
    const [text, cells, escapes] = [[], [], []];
    const code = new Set();
    for (const span of spans) {
        const { kind, from, to, owner, label } = span;
        if (kind === 'prose' || kind === 'block') continue;
        if (kind === 'rule') {
            const line = doc.lineAt(from);
            if (!overlaps(line, selection.main))
                text.push(Decoration.line({ class: 'md-rule' }).range(line.from));
        } else if (kind === 'escape') {
            escapes.push(markOf(span).range(from, to + 1));
        } else if (kind === 'blockquote') {
            text.push(Decoration.line({ class: 'md-blockquote' }).range(doc.lineAt(from).from));
        } else if (owner && !overlaps(owner, selection.main) && to <= doc.lineAt(from).to) {
            const widget = label ? new Marker(label, span.code) : undefined;
            text.push(Decoration.replace({ widget }).range(from, to));
        } else {
            (kind === 'th' || kind === 'td' ? cells : text).push(markOf(span).range(from, to));
        }
        if (kind === 'pre') for (const line of linesOf(doc, span, visible)) code.add(line.from);
    }
    const hasRtl = RTL_LETTER.test(doc.sliceString(visible.from, visible.to));
    for (const { from, to, length } of linesOf(doc, visible, visible)) {
        const dir = hasRtl ? directionOf(doc, spans, { from, to }) : 'auto';
        if (code.has(from))
            text.push(
                Decoration.line({ class: 'md-block', attributes: { dir: 'ltr' } }).range(from),
            );
        else if (length > 0) text.push(Decoration.line({ attributes: { dir } }).range(from));
    }
    return {
        text: Decoration.set(text, true),
        cells: Decoration.set(cells, true),
        escapes: Decoration.set(escapes, true),
        names: Decoration.set(
            text.filter(({ value }) => value.spec.class === 'md-reference'),
            true,
        ),
    };
}

/** @param {EditorView} view @param {import('./references.js').References} references */
const visibleSpans = ({ state: { doc }, viewport }, { composer }) =>
    doc.length > FORMATTED_MAX ? [] : spansOf(doc.toString(), viewport, composer.edited?.original);

/** Yields the visible text that may have mentions or emoji, by line. @param {EditorView} view @param {Span[]} spans */
function* proseLines({ state: { doc }, viewport }, spans) {
    const quotes = spans.filter(({ kind }) => kind === 'blockquote');
    for (const span of spans.filter(({ kind }) => kind === 'prose')) {
        for (const line of linesOf(doc, span, viewport)) {
            const from = Math.max(line.from, span.from);
            const text = doc.sliceString(from, Math.min(line.to, span.to));
            if (MAY_REFER.test(text))
                yield { from, text, quoted: quotes.some((quote) => overlaps(quote, line)) };
        }
    }
}

class Formatting {
    /** @type {Span[]} Mentions, channel links and emoji. */
    found = [];
    stale = false; // The decorations do not match `found`.

    /** @param {EditorView} view @param {import('./references.js').References} references */
    constructor(view, references) {
        this.references = references;
        this.spans = visibleSpans(view, references);
        this.sets = decorate(view.state, this.spans, view.viewport);
    }

    /** Returns whether the view needs an update. @param {EditorView} view */
    findReferences(view) {
        const found = this.references.find([...proseLines(view, this.spans)]);
        this.stale ||= JSON.stringify(found) !== JSON.stringify(this.found);
        this.found = found;
        return this.stale;
    }

    /** @param {import('@codemirror/view').ViewUpdate} update */
    update({ view, docChanged, viewportChanged, selectionSet }) {
        if (docChanged || viewportChanged) {
            this.spans = visibleSpans(view, this.references);
            this.findReferences(view);
        } else if (!selectionSet && !this.stale) {
            return;
        }
        this.stale = false;
        this.sets = decorate(view.state, [...this.spans, ...this.found], view.viewport);
    }
}

export const formatting = ViewPlugin.fromClass(Formatting, {
    decorations: ({ sets }) => sets.text,
    provide: (plugin) => [
        EditorView.outerDecorations.of(
            (view) => view.plugin(plugin)?.sets.cells ?? Decoration.none,
        ),
        // For the cursor and for Backspace, an invisible escape and its character are one.
        EditorView.atomicRanges.of((view) => view.plugin(plugin)?.sets.escapes ?? Decoration.none),
        EditorView.bidiIsolatedRanges.of(
            (view) => view.plugin(plugin)?.sets.names ?? Decoration.none,
        ),
        EditorView.perLineTextDirection.of(true),
    ],
});
