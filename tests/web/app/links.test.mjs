/* tests/web/app/links.test.mjs -- the modules of the page find in each other what they import: a browser
 * that misses one name shows nothing at all. Its styles fit to them, too.
 *
 * Method: node links them as a browser does. What they do afterwards needs a page, and fails here. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import { sourceFiles } from '../lib/sources.mjs';

test('each module is there, with the names that others import', async () => {
    for (const file of sourceFiles('.js')) {
        const error = await import(file).then(
            () => null,
            (why) => why,
        );
        assert.ok(!(error instanceof SyntaxError), `${file}: ${error?.message}`);
        assert.notEqual(error?.code, 'ERR_MODULE_NOT_FOUND', file);
    }
});

test('the style sheets name no class and no size that nothing uses', async () => {
    const read = (ending) => Promise.all(sourceFiles(ending).map((file) => readFile(file, 'utf8')));
    const code = (await read('.js')).join('\n');
    const styles = (await read('.css')).join('\n').replace(/\/\*.*?\*\//gs, '');
    const selectors = styles.replace(/\{[^{}]*\}/g, '\n').replace(/@import .*/g, '');
    const classes = selectors.match(/(?<=\.)[a-z][\w-]*/g) ?? [];
    const made = (name) => new RegExp(`(?<![\\w-])${name}(?![\\w-])`).test(code);
    const composed = (name) => {
        const [, prefix, rest] = name.match(/^(\w+-)(.+)/) ?? [];
        return prefix !== undefined && code.includes(`${prefix}\${`) && made(rest);
    };
    const highlighted = (name) => name.startsWith('hljs-'); // highlight.js adds these.
    assert.deepEqual(
        [...new Set(classes)].filter(
            (name) => !made(name) && !composed(name) && !highlighted(name),
        ),
        [],
    );
    const sizes = styles.match(/(?<=[\s{])--[\w-]+(?=:)/g) ?? [];
    const used = (name) => styles.includes(`var(${name}`) || code.includes(name);
    assert.deepEqual(
        [...new Set(sizes)].filter((name) => !used(name)),
        [],
    );
});
