/* formatting.test.mjs -- the editor shows a draft as its readers will see it. The test compares
 * CodeMirror's decorations with the reader's tree, character by character, except for white space.
 * SEED and DRAFTS choose other random drafts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { decorate } from '../../../chatd/web/editor/formatting.js';
import { overlaps, spansOf } from '../../../chatd/web/editor/spans.js';
import { parser, read } from '../../../chatd/web/markdown/markdown.js';
import { asSent } from '../../../chatd/web/markdown/typed.js';
import { Text } from '../../../chatd/web/node_modules/@codemirror/state/dist/index.js';
import { randomDrafts } from './random_drafts.mjs';

const drafts = randomDrafts(Number(process.env.SEED ?? 1), Number(process.env.DRAFTS ?? 2000));

const describe = (text, styles) =>
    (text.match(/[^\s\u2060\u2063]/g) ?? []).map((one) => `${one} ${[...new Set(styles)].sort()}`);

function seenByReader(pieces, styles = []) {
    return pieces.flatMap((piece) => {
        if (typeof piece === 'string') return describe(piece, styles);
        const { tag, href, value, done } = piece;
        if (['ul', 'ol', 'table', 'tr'].includes(tag)) return seenByReader(piece.pieces, styles);
        if (tag !== 'li')
            return seenByReader(piece.pieces, [...styles, tag + (href ?? value ?? '')]);
        const box = done === undefined ? [] : [done ? '☑' : '☐'];
        return [
            value === undefined ? '•' : `${value}.`,
            ...box,
            ...seenByReader(piece.pieces, styles),
        ];
    });
}

/* Leaves out what is hidden or dimmed while the cursor is elsewhere. */
function seenByWriter(draft) {
    const doc = Text.of(draft.split('\n'));
    const state = { doc, selection: { main: { from: -1, to: -1 } } };
    const { text, cells } = decorate(state, spansOf(draft), { from: 0, to: draft.length });
    const styles = draft.split('').map(() => []);
    const labels = [];
    for (const set of [text, cells])
        set.between(0, draft.length, (from, to, { spec }) => {
            const { class: name = 'md-syntax', attributes = {}, widget } = spec;
            if (widget) labels[from] = widget.label;
            const style = name.slice(3) + (attributes.title ?? attributes['data-level'] ?? '');
            const end = style === 'blockquote' ? doc.lineAt(from).to : to;
            for (let at = from; at < end; at++) styles[at].push(style);
        });
    return styles.flatMap(
        (own, at) => labels[at] ?? (own.includes('syntax') ? [] : describe(draft[at], own)),
    );
}

test('the writer and the reader see the same characters in the same styles', () => {
    for (const draft of drafts) {
        if (/```[^\p{L}\n]*>/u.test(draft)) continue; // A quote's bar cannot start in the middle of a line.
        const sent = asSent(draft.trimEnd());
        assert.deepEqual(
            { draft, seen: seenByWriter(draft) },
            { draft, seen: seenByReader(read(sent)) },
        );
    }
    const kinds = new Set(drafts.flatMap((draft) => spansOf(draft).map(({ kind }) => kind)));
    assert.equal(
        [...kinds].sort().join(' '),
        'a b block blockquote code escape heading i pre prose rule s syntax td th',
    );
});

test('a keystroke does not parse the marks of other items again, despite single tildes', (t) => {
    const items = Array.from({ length: 300 }, (_, n) => `- ~item ${n}~`).join('\n');
    const visible = { from: 0, to: 5 };
    spansOf(`- ~a~\n${items}`, visible);
    const { mock } = t.mock.method(parser, 'parseInline');
    const struck = spansOf(`- ~ab~\n${items}`, visible).find(({ kind }) => kind === 's');
    assert.deepEqual([struck.from, struck.to], [2, 6]);
    assert.ok(mock.callCount() < 10, `${mock.callCount()} parses`);
});

test('the formatting of a line does not depend on which lines are visible', () => {
    for (const draft of drafts.slice(0, 500)) {
        const line = Text.of(draft.split('\n')).lineAt(draft.length >> 1);
        const inLine = (spans) => spans.filter((span) => overlaps(span, line));
        assert.deepEqual(inLine(spansOf(draft, line)), inLine(spansOf(draft)));
    }
});
