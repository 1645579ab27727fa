/* build.mjs FOLDER -- packs the client library for npm: FOLDER/parley-client-VERSION.tgz.
 *
 * A script for Node and one for browsers, each with all it needs, and their types. The encryption engine
 * has scripts of its own, because only they import the optional peer dependencies. */
import { execFile } from 'node:child_process';
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import openapiTS, { astToString } from 'openapi-typescript';

import { licensesOf } from './licenses.mjs';

const run = promisify(execFile);
const folder = path.resolve(process.argv[2]);
const packed = path.join(folder, 'package');
process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const { devDependencies, scripts, ...about } = JSON.parse(await readFile('package.json', 'utf8'));
about.version = (await run('../../admin/version')).stdout.split('+')[0].trim();
const BROWSERS = ['chrome110', 'firefox115', 'safari16.4'];
const PEERS = ['@matrix-org/matrix-sdk-crypto-wasm', 'fake-indexeddb'];
about.peerDependencies = Object.fromEntries(PEERS.map((name) => [name, devDependencies[name]]));
about.peerDependenciesMeta = Object.fromEntries(PEERS.map((name) => [name, { optional: true }]));

/** @type {string[]} */
const bundled = [];

/** @param {string} entry @param {string} name @param {import('esbuild').BuildOptions} options */
async function bundle(entry, name, options) {
    const { metafile } = await build({
        absWorkingDir: process.cwd(),
        entryPoints: [entry],
        outfile: path.join(packed, name),
        bundle: true,
        charset: 'utf8',
        format: 'esm',
        legalComments: 'inline',
        logLevel: 'warning',
        ...options,
        metafile: true,
    });
    bundled.push(...Object.keys(metafile.inputs));
}

/** The package has no dependencies: types of others are left out. @param {string} types */
async function writeTypes(types) {
    await run('pack/node_modules/typescript-7/bin/tsc', ['--project', '.', '--outDir', types]);
    for (const name of await readdir(types, { recursive: true })) {
        if (!name.endsWith('.d.ts')) continue;
        const file = path.join(types, name);
        const text = await readFile(file, 'utf8');
        await writeFile(file, text.replace(/import\(['"]idb['"]\)\.\w+(<\w+>)?/g, 'any'));
    }
    const api = astToString(await openapiTS(await readFile('../openapi.json', 'utf8')));
    // Programs read free-form objects, such as a message's body, without casts.
    const loose = api.replaceAll('[key: string]: unknown', '[key: string]: any');
    await writeFile(path.join(types, 'base/openapi.d.ts'), loose);
    await copyFile('base/operations.d.ts', path.join(types, 'base/operations.d.ts'));
}

await rm(folder, { recursive: true, force: true });
await mkdir(packed, { recursive: true });
await bundle('index.js', 'browser.js', { target: BROWSERS });
await bundle('node.js', 'node.js', {
    platform: 'node',
    target: 'node26',
    inject: ['connection/socket.js'],
    // ws is CommonJS: it asks for parts of Node by require().
    banner: {
        js: "import { createRequire } from 'node:module';\nconst require = createRequire(import.meta.url);",
    },
});
await bundle('encryption/engine/engine.js', 'engine.js', { target: BROWSERS, external: PEERS });
await bundle('encryption/node_engine.js', 'encryption/node_engine.js', {
    platform: 'node',
    target: 'node26',
    external: PEERS,
});
await writeTypes(path.join(packed, 'types'));
await writeFile(path.join(packed, 'package.json'), `${JSON.stringify(about, null, 2)}\n`);
await copyFile('README.md', path.join(packed, 'README.md'));
const license = (await readFile('../../LICENSE', 'utf8')) + (await licensesOf(bundled));
await writeFile(path.join(packed, 'LICENSE'), license);
await run('npm', ['pack', '--silent', '--pack-destination', folder], { cwd: packed });
