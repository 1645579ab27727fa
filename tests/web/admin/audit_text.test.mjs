/* tests/web/admin/audit_text.test.mjs -- the console has a sentence for each audit action. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

function actionsIn(path, pattern) {
    const source = readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
    return [...new Set([...source.matchAll(pattern)].map((match) => match[1]))].sort();
}

test('the console describes exactly the actions in the table', () => {
    const table = actionsIn('chatd/proto/audit_text.c', /^ {4}\{"([\w.]+)",/gm);
    assert.ok(table.includes('hold.add'));
    assert.deepEqual(actionsIn('chatd/web/admin/audit_text.js', /^ {4}\[\s*'([\w.]+)',/gm), table);
});
