/* tests/web/lib/sources.mjs -- lists the source files of the SDK and the web client. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export const CHATD = fileURLToPath(new URL('../../../chatd', import.meta.url));

function filesIn(folder) {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
        const file = path.join(folder, entry.name);
        if (entry.name === 'node_modules') return [];
        return entry.isDirectory() ? filesIn(file) : [file];
    });
}

/** Returns the absolute paths of the files in chatd/js and chatd/web with this extension. */
export const sourceFiles = (extension) =>
    ['js', 'web']
        .flatMap((folder) => filesIn(path.join(CHATD, folder)))
        .filter((file) => file.endsWith(extension));
