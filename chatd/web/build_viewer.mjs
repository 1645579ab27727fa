/* build_viewer.mjs -- the libraries of the file viewer, which browsers download on first use.
 *
 * Their names end in .mjs because front-ends map such files instead of loading them.
 * PDF.js is minified already, so it is copied instead of bundled. */
import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';

const PDFJS = 'node_modules/pdfjs-dist';
const FONTS = ['FoxitDingbats.pfb', 'FoxitSymbol.pfb']; // The system has the other standard fonts.

/** A module with the character maps and fonts that a PDF may use without embedding them. */
async function pdfData() {
    const maps = (await readdir(`${PDFJS}/cmaps`)).filter((name) => name.endsWith('.bcmap')).sort();
    const files = [
        ...maps.map((name) => `cmaps/${name}`),
        ...FONTS.map((name) => `standard_fonts/${name}`),
    ];
    const entries = files.map(async (file) => [
        path.basename(file),
        await readFile(`${PDFJS}/${file}`, 'base64'),
    ]);
    return `export default ${JSON.stringify(Object.fromEntries(await Promise.all(entries)))};\n`;
}

/**
 * Returns the URL of each library.
 * @param {(entry: string) => Promise<string>} compile
 * @param {(name: string, code: string) => Promise<string>} save - returns the built file's name
 * @param {(file: string) => Promise<string>} source - reads a file as an input of the build
 */
export async function writeViewer(compile, save, source) {
    /** @type {Record<string, string>} */
    const urls = {};
    /** @param {string} key @param {string} code */
    const add = async (key, code) => (urls[key] = `/${await save(`viewer_${key}.mjs`, code)}`);
    /** @param {string} file */
    const read = (file) => source(`${PDFJS}/${file}`);
    const polyfills = await compile('files/pdf_polyfills.js');

    // The Content Security Policy allows no WebAssembly here, so scans need these image decoders.
    let parser = await read('legacy/build/pdf.worker.min.mjs');
    for (const key of ['jbig2', 'openjpeg']) {
        const name = `${key}_nowasm_fallback.js`;
        if (!parser.includes(name)) throw new Error(`PDF.js no longer loads ${name}`);
        parser = parser.replaceAll(name, (await add(key, await read(`wasm/${name}`))).slice(1));
    }
    await add('parser', polyfills + parser);
    await add('renderer', polyfills + (await read('legacy/build/pdf.renderer.min.mjs')));
    await add('pdf', polyfills + (await read('legacy/build/pdf.min.mjs')));
    await add('data', await pdfData());
    await add('text', await compile('files/text_worker.js'));
    return urls;
}
