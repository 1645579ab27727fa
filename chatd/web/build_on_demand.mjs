/* build_on_demand.mjs -- turns each `import('./file.js')` into a script that is loaded on first use.
 *
 * esbuild's code splitting would move the code that such a script shares with the page into further
 * files, which the first load would need too. Here the page stays one script. A script that uses
 * modules of the page exports a function instead, and the importer passes it those modules' exports.
 * The values are copied then, so a later assignment to an `export let` does not reach the script. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';

import { build } from 'esbuild';

/** @import { BuildOptions, Plugin } from 'esbuild' */
/** @typedef {{file: string, name: string, local: string}} Shared - an export of one of the page's modules */

const DYNAMIC_IMPORT = /\/\*\*[^]*?\*\/|\bimport\('(\.[\w./]+\.js)'\)(?!\.[A-Z])/g; // Skips JSDoc types.
const SHARED_IMPORT = /import(?:\{([^}]*)\}from)?"page:([^"]+)";/g;
const EXPORTS = /export\{([^}]*)\};\n/;
const COPIED = /\/thumbhash\.js$/; // It has no state, and the page needs only its other half.
const NESTED = Symbol('resolved by esbuild');

/** Returns the files that a script imports statically. @param {string} entry */
async function modulesOf(entry) {
    /** @type {Plugin} */
    const staticOnly = {
        name: 'static only',
        setup: ({ onResolve }) =>
            onResolve({ filter: /^\./ }, ({ kind }) =>
                kind === 'dynamic-import' ? { external: true } : undefined,
            ),
    };
    const { metafile } = await build({
        absWorkingDir: process.cwd(),
        entryPoints: [entry],
        preserveSymlinks: true,
        bundle: true,
        format: 'esm',
        metafile: true,
        write: false,
        plugins: [staticOnly],
    });
    return new Set(Object.keys(metafile.inputs).filter((file) => !COPIED.test(file)));
}

/** Leaves the page's modules out of a script. @param {Set<string>} modules @returns {Plugin} */
const without = (modules) => ({
    name: 'without',
    setup({ onResolve, resolve }) {
        onResolve({ filter: /./ }, async ({ path: from, kind, resolveDir, pluginData }) => {
            if (kind !== 'import-statement' || pluginData === NESTED) return undefined;
            const found = await resolve(from, { kind, resolveDir, pluginData: NESTED });
            const file = path.relative('.', found.path);
            return modules.has(file) ? { path: `page:${file}`, external: true } : undefined;
        });
    },
});

/** Parses `a as b,c` into [a, b] and [c, c]. @param {string} [list] */
const pairsOf = (list) =>
    (list ? list.split(',') : []).map((item) => item.split(' as ')).map(([a, b = a]) => [a, b]);

/** Wraps minified code in a function whose parameters replace its imports. @param {string} code */
function asFunction(code) {
    /** @type {Shared[]} */
    const shared = [];
    const aliases = /** @type {string[]} */ ([]);
    const body = code.replace(SHARED_IMPORT, (_, list, file) => {
        for (const [name, local] of pairsOf(list)) {
            const first = shared.find((one) => one.file === file && one.name === name);
            if (first) aliases.push(`var ${local}=${first.local};`);
            else shared.push({ file, name, local });
        }
        return '';
    });
    if (body.includes('"page:')) throw new Error("import the page's modules only by named imports");
    if (shared.length === 0) return { code: body, shared };
    const returning = body.replace(EXPORTS, (_, list) => {
        return `return{${pairsOf(list).map(([local, name]) => `${name}:${local}`)}}\n`;
    });
    const parameters = shared.map(({ local }) => local);
    return { code: `export default(${parameters})=>{${aliases.join('')}${returning}}\n`, shared };
}

/**
 * Returns the source of the function `id`, which loads a script once. Browsers remember a failed
 * import, so each further attempt has another URL.
 * @param {string} id @param {string} script @param {Shared[]} shared @param {string} folder - the importer's
 */
function loader(id, script, shared, folder) {
    const imports = shared.map(
        ({ file, name }, i) =>
            `import { ${name} as ${id}_${i} } from './${path.relative(folder, file)}';`,
    );
    return `${imports.join('\n')}
        var ${id}_exports, ${id}_url = './${script}';
        function ${id}() {
            return (${id}_exports ??= import(${id}_url).then(
                (script) => script.default(${shared.map((_, i) => `${id}_${i}`)}),
                (error) => { ${id}_exports = null; ${id}_url += '#'; throw error; },
            ));
        }\n`;
}

/**
 * Returns the plugin for the page's script, and for other bundles of its modules.
 * @param {string} entry - of the page's script
 * @param {object} tools
 * @param {(code: string) => string} tools.prepare - transforms each source file
 * @param {(options: BuildOptions) => Promise<string>} tools.compile - returns a minified ES module
 * @param {(source: string, code: string) => Promise<string>} tools.save - returns the built file's name
 */
export async function onDemand(entry, { prepare, compile, save }) {
    const pageModules = without(await modulesOf(entry));
    /** @type {Map<string, ReturnType<typeof buildScript>>} */
    const scripts = new Map();

    /** @param {string} file */
    async function buildScript(file) {
        const compiled = await compile({ entryPoints: [file], plugins: [pageModules, plugin] });
        const { code, shared } = asFunction(compiled);
        return { script: await save(file, code), shared };
    }

    /** @param {string} code @param {string} folder */
    async function rewrite(code, folder) {
        /** @type {Map<string, string>} */
        const calls = new Map();
        let loaders = '';
        for (const [, from] of code.matchAll(DYNAMIC_IMPORT)) {
            if (!from || calls.has(from)) continue;
            const file = path.join(folder, from);
            const building = scripts.get(file) ?? buildScript(file);
            scripts.set(file, building);
            const { script, shared } = await building;
            const id = `onDemand${calls.size}`;
            calls.set(from, shared.length > 0 ? `${id}()` : `import('./${script}')`);
            if (shared.length > 0) loaders += loader(id, script, shared, folder);
        }
        return code.replace(DYNAMIC_IMPORT, (all, from) => calls.get(from) ?? all) + loaders;
    }

    /** @type {Plugin} */
    const plugin = {
        name: 'on demand',
        setup({ onLoad, onResolve }) {
            onResolve({ filter: /^\.\/\w+-[A-Z2-7]{8}\.js$/ }, () => ({ external: true }));
            onLoad({ filter: /\.js$/, namespace: 'file' }, async ({ path: file }) => {
                if (path.relative('.', file).includes('node_modules/')) return undefined;
                const code = prepare(await readFile(file, 'utf8'));
                return { contents: await rewrite(code, path.dirname(file)) };
            });
        },
    };
    return plugin;
}
