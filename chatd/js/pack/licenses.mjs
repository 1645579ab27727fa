/* licenses.mjs -- collects the licenses of the npm packages that a build has read. */
import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';

const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
const LICENSE_FILE = /^licen[sc]e/i;
// PDF.js keeps further licenses in these folders. The build leaves out the parts named here.
const SUBFOLDERS = ['cmaps', 'wasm', 'standard_fonts'];
const UNUSED_PARTS = /_(LIBERATION|QCMS|QUICKJS)$/;

/** @param {string} folder */
async function licenseTexts(folder) {
    const subfolders = (await readdir(folder)).filter((name) => SUBFOLDERS.includes(name));
    const texts = [];
    for (const place of ['.', ...subfolders.sort()]) {
        for (const name of (await readdir(path.join(folder, place))).sort()) {
            if (LICENSE_FILE.test(name) && !UNUSED_PARTS.test(name))
                texts.push(await readFile(path.join(folder, place, name), 'utf8'));
        }
    }
    return texts;
}

/**
 * Returns a section for each package that one of the files belongs to.
 * @param {Iterable<string>} files
 * @param {(text: string) => string} shorten - may replace a license with a reference to it
 */
export async function licensesOf(files, shorten = (text) => text) {
    const folders = new Set([...files].flatMap((file) => file.match(PACKAGE_FOLDER)?.[0] ?? []));
    const sections = [...folders].map(async (folder) => {
        const about = JSON.parse(await readFile(path.join(folder, 'package.json'), 'utf8'));
        const heading = `---- Includes ${about.name} ${about.version} (${about.license}) ----`;
        return `\n${heading}\n\n${(await licenseTexts(folder)).map(shorten).join('\n')}`;
    });
    return [...new Set(await Promise.all(sections))].sort().join('');
}
