/* tests/web/layers.test.mjs -- imports in the SDK and the web client point one way.
 *
 * The order of the folders comes from the tables in their READMEs, and the imports from esbuild. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { test } from 'node:test';

import { CHATD, sourceFiles } from './lib/sources.mjs';

const { buildSync } = createRequire(path.join(CHATD, 'web/'))('esbuild');

/* From the lowest up. The files directly in js/ and web/ are above their subfolders. */
const LAYERS = ['js', 'web'].flatMap((top) => {
    const readme = readFileSync(path.join(CHATD, top, 'README.md'), 'utf8');
    const folders = [...readme.matchAll(/^\| `([\w/]+)\/` \|/gm)].map(
        ([, name]) => `${top}/${name}`,
    );
    return [...folders, top];
});
const layerOf = (file) => LAYERS.indexOf(path.dirname(file));

const { metafile } = buildSync({
    absWorkingDir: CHATD,
    entryPoints: [...sourceFiles('.js'), ...sourceFiles('.mjs')],
    outdir: 'unused',
    bundle: true,
    external: ['*'], // Each file is parsed once, and none is bundled.
    format: 'esm',
    metafile: true,
    write: false,
});
const imports = new Map(
    Object.entries(metafile.inputs).map(([file, input]) => [
        file,
        input.imports
            .filter((one) => one.path.startsWith('.'))
            .map((one) => path.join(path.dirname(file), one.path)),
    ]),
);

test('the READMEs list exactly the folders that exist', () => {
    const folders = new Set([...imports.keys()].map((file) => path.dirname(file)));
    assert.deepEqual([...folders].sort(), [...LAYERS].sort());
});

test('a file imports only from its own folder and from those listed before it', () => {
    assert.ok(imports.get('web/main.js').includes('js/client.js'));
    const violations = [...imports].flatMap(([file, targets]) =>
        targets
            .filter((target) => !imports.has(target) || layerOf(target) > layerOf(file))
            .map((target) => `${file} must not import ${target}`),
    );
    assert.deepEqual(violations, []);
});

test('there are no import cycles', () => {
    const checked = new Set();
    const visit = (file, trail) => {
        assert.ok(!trail.includes(file), `import cycle: ${[...trail, file].join(' -> ')}`);
        if (checked.has(file)) return;
        for (const target of imports.get(file) ?? []) visit(target, [...trail, file]);
        checked.add(file);
    };
    for (const file of imports.keys()) visit(file, []);
});
