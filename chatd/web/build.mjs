/* build.mjs FOLDER [--dev | --no-compress | --quick] -- writes the web client as browsers load it: one
 * script and one style sheet for the first view, what is loaded when it is wanted, and what keeps all of
 * it without a network.
 *
 * The names of built files hold a hash of what is in them. Beside each stand the same bytes packed,
 * for front-ends to send. FOLDER.d tells ninja which files were read, and FOLDER.licenses has their
 * licenses, for the Debian package. Old files of FOLDER go last, so that a page always finds its own.
 *
 * The output depends only on the sources and the lock files, not on any folder's name: see verify.mjs.
 *
 * --dev is for watch.mjs: it skips compression, and the service worker leaves the page to the
 * network, so that a single reload shows a change. --no-compress skips only compression, which takes
 * most of the time. --quick compresses at a lower quality, for admin/quickstart and tests. */
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import { Resvg } from '@resvg/resvg-js';
import { build } from 'esbuild';

import { TICKER_SOURCE } from '../js/connection/network.js';
import { licensesOf } from '../js/pack/licenses.mjs';
import { emojiOf } from './build_emoji.mjs';
import { writeGuide } from './build_guide.mjs';
import { onDemand } from './build_on_demand.mjs';
import { writeViewer } from './build_viewer.mjs';
import { CHECKSUMS, sha256 } from './checksums.mjs';

const PACKERS = { br: promisify(brotliCompress), gz: promisify(gzip) };
const TARGET = ['chrome110', 'edge110', 'firefox115', 'safari16.4']; // app/boot.js says so.
const WASM =
    '../js/node_modules/@matrix-org/matrix-sdk-crypto-wasm/pkg/matrix_sdk_crypto_wasm_bg.wasm';
const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

const folder = path.resolve(process.argv[2]);
const dev = process.argv[3] === '--dev';
const compress = !dev && process.argv[3] !== '--no-compress';
process.chdir(fileURLToPath(new URL('.', import.meta.url)));
const read = new Set();
/** @type {Map<string, string | Uint8Array>} */
const written = new Map();

/** @param {string} name */
const source = (name) => readFile(name, 'utf8').finally(() => read.add(name));

/** @param {string} name @param {string | Uint8Array} body */
async function write(name, body) {
    written.set(name, body);
    // A running chatd may have mapped the old file.
    if (name.includes('.mjs')) await rm(path.join(folder, name), { force: true });
    await writeFile(path.join(folder, name), body);
}

/** @param {import('esbuild').BuildOptions} options */
async function compile(options) {
    const { metafile, outputFiles } = await build({
        absWorkingDir: process.cwd(), // esbuild's own is the one that it was imported in.
        outdir: '.', // Source maps, and with them the hashes, would depend on the real folder.
        preserveSymlinks: true,
        bundle: true,
        minify: true,
        charset: 'utf8',
        logLevel: 'warning',
        ...options,
        metafile: true,
        write: false,
    });
    for (const name of Object.keys(metafile.inputs))
        if (!/^(<define|replaced):/.test(name)) read.add(name); // Those are not files.
    return { metafile, outputFiles };
}

/** @param {import('esbuild').BuildOptions} options @returns what was written, by its source */
async function bundle(options) {
    const { metafile, outputFiles } = await compile(options);
    for (const file of outputFiles) await write(path.basename(file.path), file.contents);
    const outputs = Object.entries(metafile.outputs).map(([name, { entryPoint }]) => [
        entryPoint,
        path.basename(name),
    ]);
    return Object.fromEntries(outputs.filter(([entryPoint]) => entryPoint));
}

/** What app/boot.js says, in every language: it runs before a catalogue can come. */
async function textsOfBoot() {
    const { LANGUAGES } = await import('./i18n/i18n.js');
    const calls = (await source('app/boot.js')).matchAll(/\bt\(\s*'([^']+)'/g);
    const texts = [...calls].map(([, text]) => text);
    const translated = Object.entries(LANGUAGES).map(async ([code, { load }]) => {
        const { default: catalogue } = await load();
        return [code, Object.fromEntries(texts.map((text) => [text, catalogue[text]]))];
    });
    return Object.fromEntries(await Promise.all(translated));
}

/** A name that tells what is in a file. @param {string} name @param {string | Uint8Array} body */
function hashed(name, body) {
    const digits = [...createHash('sha256').update(body).digest().subarray(0, 8)];
    return name.replace(/\.\w+$/, (ending) => {
        return `-${digits.map((byte) => BASE32[byte % 32]).join('')}${ending}`;
    });
}

/** @returns {Promise<Record<string, string>>} addresses, by language */
async function writeEmoji() {
    const { LANGUAGES } = await import('./i18n/i18n.js');
    /** @type {Record<string, string>} */
    const files = {};
    for (const [code, groups] of await emojiOf(Object.keys(LANGUAGES), source)) {
        const body = JSON.stringify(groups);
        files[code] = hashed(`emoji_${code}.json`, body);
        await write(files[code], body);
    }
    return Object.fromEntries(Object.entries(files).map(([code, name]) => [code, `/${name}`]));
}

/**
 * Returns the name of the page that the service worker keeps: it has all files at hand, and needs
 * no app/boot.js.
 * @param {Record<string, string>} names
 */
async function writePages(names) {
    let page = await source('page.html');
    for (const [from, to] of Object.entries(names))
        page = page.replaceAll(`"/${from}"`, `"/${to}"`);
    await write('index.html', page);
    await write('frame.html', page.replace(/<link rel="(apple-touch-icon|manifest)".*\n/g, ''));
    // Chromium compiles all of a classic script when the service worker caches it, but not a module.
    const kept = page
        .replace(/<link rel="modulepreload".*\n/, '')
        .replace(/src="\/boot.js" data-main=/, 'src=');
    const name = hashed('page.html', kept);
    await write(name, kept);
    return name;
}

/** Phones crop a mask: the picture stands well inside. */
async function writeIcons() {
    const icon = await source('icon.svg');
    const { background_color: background } = JSON.parse(await source('manifest.webmanifest'));
    /** @param {string} svg @param {number} width @param {{background?: string}} [more] */
    const draw = (svg, width, more) =>
        new Resvg(svg, { fitTo: { mode: 'width', value: width }, ...more }).render().asPng();
    await write('icon.svg', icon);
    const dot = '<circle cx="48" cy="16" r="14" fill="#e5263f" stroke="#fff" stroke-width="4"/>';
    await write('icon-unread.svg', icon.replace('</svg>', `${dot}</svg>`));
    await write('icon-192.png', draw(icon, 192));
    await write('icon-512.png', draw(icon, 512));
    const inside = icon.replace('viewBox="0 0 64 64"', 'viewBox="-16 -16 96 96"');
    await write('icon-mask.png', draw(inside, 512, { background }));
}

/**
 * Maps are for engineers, who can wait; pictures are packed already.
 * @param {[string, string | Uint8Array]} file
 */
async function pack([name, content]) {
    if (/\.(map|png)$/.test(name)) return;
    const body = Buffer.from(content);
    // Brotli's best quality would take half a minute for the encryption library.
    const quick = process.argv[3] === '--quick' || name.startsWith('encryption_');
    const params = quick ? { [constants.BROTLI_PARAM_QUALITY]: 5 } : {};
    for (const [ending, packer] of Object.entries(PACKERS)) {
        // Quick Brotli gains little on these, and every front-end keeps each copy in memory.
        if (ending === 'br' && name.endsWith('.mjs')) continue;
        const packed = await packer(body, { params });
        if (packed.length < body.length) await write(`${name}.${ending}`, packed);
    }
}

/**
 * Replacements for four imports of markdown-it, which would be a tenth of the first load. Messages keep
 * HTML entities as typed, except for `&amp;` and the like in a link's URL, markdown.js finds links itself,
 * and browsers encode host names and know the Unicode categories.
 * @type {Record<string, string>}
 */
const REPLACED = {
    entities: "export { decodeXML as decodeHTMLStrict } from 'entities';",
    'linkify-it': 'export class LinkifyIt {}',
    'punycode.js': "export default { toASCII: (host) => new URL('http://' + host).hostname };",
    'uc.micro': String.raw`export const P = /\p{P}/u, S = /\p{S}/u;`,
};

/** The rules of markdown-it that markdown/markdown.js never enables. */
const UNUSED_RULES = [
    ...['linkify', 'replacements', 'smartquotes'],
    ...['code', 'hr', 'reference', 'html_block', 'lheading', 'paragraph'],
    ...['newline', 'escape', 'image', 'autolink', 'html_inline', 'entity'],
];

/**
 * markdown-it comes as one file whose tables refer to every rule. Removing those references, and the
 * one to its HTML renderer, lets esbuild drop the code.
 * @param {string} code
 */
function withoutUnusedRules(code) {
    const entries = UNUSED_RULES.map(
        (name) => new RegExp(`(?<=\\[\\s*"${name}",\\s*)[\\w$]+`, 'g'),
    );
    return [...entries, /new Renderer\(\)/g].reduce((rest, pattern) => {
        if (rest.search(pattern) < 0) throw new Error(`markdown-it no longer contains ${pattern}`);
        return rest.replace(pattern, 'null');
    }, code);
}

/**
 * markdown-it sets each class field through a helper function, which takes a third of the time of a
 * parse. This turns those calls into assignments.
 * @param {string} code
 */
const withPlainFields = (code) =>
    code.replace(/_defineProperty\(\s*(\w+),\s*(?:\/\*.*?\*\/\s*)?"(\w+)",/gs, '($1.$2 =');

/** @type {import('esbuild').Plugin} */
const replaced = {
    name: 'replaced',
    setup({ onResolve, onLoad }) {
        const namespace = 'replaced';
        onResolve(
            { filter: /^(entities|linkify-it|punycode\.js|uc\.micro)$/, namespace: 'file' },
            ({ path }) => ({
                path,
                namespace,
            }),
        );
        onLoad({ filter: /\/markdown-it\.mjs$/ }, async ({ path }) => ({
            contents: withPlainFields(withoutUnusedRules(await readFile(path, 'utf8'))),
        }));
        onLoad({ filter: /./, namespace }, ({ path }) => ({
            contents: REPLACED[path],
            resolveDir: '.',
        }));
    },
};

/**
 * esbuild keeps the indentation inside lit-html templates. This removes it from the lines that start
 * with a tag, an attribute or a value, and keeps the line breaks.
 * @param {string} code
 */
const unindented = (code) =>
    code.includes(" from 'lit-html';")
        ? code.replace(/^ +(?=[<>]|\/>|\$\{|[@?.]?[\w-]+=["$])/gm, '')
        : code;

/** @param {import('esbuild').BuildOptions} options */
const compileModule = async (options) =>
    (await compile({ ...options, format: 'esm', target: TARGET })).outputFiles[0].text;

/** Returns the built file's name. @param {string} name @param {string} body */
async function writeHashed(name, body) {
    const built = hashed(name, body);
    await write(built, body);
    return built;
}

await mkdir(folder, { recursive: true });
const viewerFiles = await writeViewer(
    (entry) => compileModule({ entryPoints: [entry] }),
    writeHashed,
    source,
);
const viewerStyle = await compileModule({ entryPoints: ['files/document_viewer.css'] });
const viewer = {
    VIEWER_FILES: JSON.stringify(viewerFiles),
    VIEWER_STYLE: JSON.stringify(`/${await writeHashed('document_viewer.css', viewerStyle)}`),
};

const screensStyle = await compileModule({ entryPoints: ['app/screens.css'] });
const interactiveStyle = await compileModule({ entryPoints: ['messages/interactive.css'] });
const TICKER = JSON.stringify(`/${await writeHashed('ticker.js', TICKER_SOURCE)}`);
const define = {
    ...viewer,
    TICKER,
    SCREENS_STYLE: JSON.stringify(screensStyle),
    INTERACTIVE_STYLE: JSON.stringify(interactiveStyle),
};

const apart = await onDemand('main.js', {
    prepare: unindented,
    compile: (options) => compileModule({ ...options, define }),
    async save(file, code) {
        const prefix = path.dirname(file).endsWith('i18n') ? 'lang_' : '';
        return writeHashed(prefix + path.basename(file), code);
    },
});

/** @type {Promise<Record<string, string>> | undefined} */
let emojiFiles; // They are written once, for all bundles.

/** Where the emoji are. @type {import('esbuild').Plugin} */
const emoji = {
    name: 'emoji',
    setup({ onLoad }) {
        onLoad({ filter: /\/emoji_files\.js$/ }, async () => {
            emojiFiles ??= writeEmoji();
            return { contents: `export const EMOJI_FILES = ${JSON.stringify(await emojiFiles)};` };
        });
    },
};

/**
 * Builds a script that runs the encryption library. Front-ends allow WebAssembly only in scripts
 * whose names start with `encryption_`.
 * @param {import('esbuild').BuildOptions} options
 */
async function bundleWithLibrary({ define, ...options }) {
    // The library looks for its .wasm file next to itself, even if it is given another URL.
    const defaults = { LIBRARY: JSON.stringify(`/${library}`), 'import.meta.url': 'location.href' };
    /** @type {import('esbuild').BuildOptions} */
    const script = { define: { ...defaults, ...define }, format: 'iife', target: TARGET };
    return Object.values(await bundle({ ...script, ...options }))[0];
}

const wasm = await readFile(WASM).finally(() => read.add(WASM));
const library = hashed('encryption_library.wasm', wasm);
await write(library, wasm);
const worker = await bundleWithLibrary({
    entryPoints: ['app/encryption_worker.js'],
    entryNames: '[name]-[hash]',
});
const names = await bundle({
    entryPoints: ['main.js', 'main.css'],
    entryNames: '[name]-[hash]',
    format: 'iife', // It runs both as a module and as a classic script: see writePages().
    banner: { js: "'use strict';" },
    define: { ENCRYPTION_WORKER: JSON.stringify(`/${worker}`), TICKER },
    plugins: [emoji, replaced, apart],
    sourcemap: true,
    sourcesContent: dev, // The sources would take a fifth of the 8 MiB that front-ends accept.
    target: TARGET,
});
// The service worker caches emoji, the highlighter and the large libraries only on first use.
const kept = [...written.keys()]
    .filter((name) => !/\.(map|json|mjs)$|^(encryption_|highlighter)/.test(name))
    .sort();
await bundle({
    entryPoints: ['app/boot.js'],
    define: { TEXTS: JSON.stringify(await textsOfBoot()) },
    format: 'iife',
    target: 'es5',
});
await bundle({
    entryPoints: { 'parley-chat': 'app/element.js' },
    format: 'iife',
    target: TARGET,
});
const page = await writePages(names);
const files = (dev ? ['index.html'] : [page, ...kept]).map((name) => `/${name}`);
await bundle({
    entryPoints: ['app/sw.js'],
    define: { FILES: JSON.stringify(files) },
    format: 'iife',
    target: TARGET,
});
await bundleWithLibrary({
    entryPoints: ['app/encryption_sw.js'],
    define: { FILES: JSON.stringify(files) },
});
await write('manifest.webmanifest', await source('manifest.webmanifest'));
await writeIcons();
await writeGuide((name) => readFile(name).finally(() => read.add(name)), write);
const checksums = [...written.keys()].sort().map((name) => [name, sha256(written.get(name) ?? '')]);
await write(CHECKSUMS, `${JSON.stringify(Object.fromEntries(checksums), null, 1)}\n`);
if (compress) await Promise.all([...written].map(pack));
for (const name of await readdir(folder)) {
    if (!written.has(name)) await rm(path.join(folder, name));
}

/** @param {string} name */
const escaped = (name) => path.resolve(name).replaceAll(' ', '\\ ');
const target = escaped(path.join(folder, 'index.html'));
await writeFile(`${folder}.d`, `${target}: ${[...read].map(escaped).join(' ')}\n`);

/** Debian packages refer to the system's copy of the Apache license. @param {string} text */
const withoutApache = (text) =>
    text.replace(
        /^\s*Apache License\s+Version 2\.0, January 2004.*/ms,
        'See /usr/share/common-licenses/Apache-2.0.\n',
    );
await writeFile(`${folder}.licenses`, await licensesOf(read, withoutApache));
