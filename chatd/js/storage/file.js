/* file.js -- a file as a program's memory, in place of a browser's localStorage.
 *
 * Each change is a line at its end, there when setItem() returns: a killed program finds it again.
 * It is written anew, beside the old one, when most of its lines are out of date. A last line that a
 * full disk or a power cut left incomplete is dropped. One program at a time. */
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

import { Memory } from './store.js';

const LINES_MIN = 1000; // Shorter files are left as they are.

class File extends Memory {
    /** @param {string} path */
    constructor(path) {
        super();
        this.path = path;
        this.lines = Infinity; // What was read is written anew with the first change.
        for (const line of readLines(path)) {
            try {
                const [key, value] = JSON.parse(line);
                if (value === undefined) this.delete(key);
                else this.set(key, value);
            } catch {
                // Cut off.
            }
        }
    }

    /** @param {string} key @param {string} value */
    setItem(key, value) {
        super.setItem(key, value);
        this.write([key, value]);
    }

    /** @param {string} key */
    removeItem(key) {
        if (this.delete(key)) this.write([key]);
    }

    /** @param {string[]} change */
    write(change) {
        if (this.lines > LINES_MIN + 2 * this.size) {
            const all = [...this].map((item) => `${JSON.stringify(item)}\n`);
            writeFileSync(`${this.path}.new`, all.join(''), { mode: 0o600 });
            renameSync(`${this.path}.new`, this.path);
            this.lines = this.size;
        } else {
            appendFileSync(this.path, `${JSON.stringify(change)}\n`);
            this.lines++;
        }
    }
}

/** @param {string} path */
function readLines(path) {
    try {
        return readFileSync(path, 'utf8').split('\n');
    } catch (/** @type {any} */ error) {
        if (error.code !== 'ENOENT') throw error;
        return [];
    }
}

/**
 * Returns a store that is backed by a file. The file is created if it does not exist.
 * @param {string} path
 * @returns {Memory}
 */
export function file(path) {
    return new File(path);
}
