/* verify.mjs FOLDER|URL [HASH] -- checks every file of a built web client, and prints the client's hash.
 *
 * Exits with 1 if a file differs from its checksum or the hash is not HASH, and with 2 if the check
 * could not be done. It needs only Node.js. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';

import { CHECKSUMS, sha256 } from './checksums.mjs';

const USAGE = `usage: node chatd/web/verify.mjs FOLDER|URL [HASH]
Check the files of the web client in FOLDER or on the server at URL, and print the client's hash.
With HASH, also compare the result with that hash of a release.`;
const TIMEOUT_MS = 120_000;

const [place = '', expected] = process.argv.slice(2);
const isServer = /^https?:\/\//.test(place);
/* A server keeps a copy of each file in each encoding, and browsers get a compressed one. */
const ENCODINGS = isServer ? ['br', 'gzip', 'identity'] : ['identity'];

/** @param {string} name @param {string} encoding @returns {Promise<Buffer | null>} null if it is missing */
async function load(name, encoding) {
    if (!isServer) return readFile(path.join(place, name)).catch(() => null);
    const reply = await fetch(new URL(`/${name}`, place), {
        headers: { 'accept-encoding': encoding },
        redirect: 'manual',
        signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const body = Buffer.from(await reply.arrayBuffer());
    return reply.ok ? body : null;
}

/** @param {string} name @param {string} checksum @returns {Promise<string | null>} what is wrong */
async function check(name, checksum) {
    for (const encoding of ENCODINGS) {
        const body = await load(name, encoding);
        if (body === null) return `/${name} is missing`;
        if (sha256(body) !== checksum) return `/${name} differs from its checksum`;
    }
    return null;
}

/** @returns {Promise<string[]>} the problems */
async function verify() {
    const list = await load(CHECKSUMS, 'identity');
    if (list === null)
        throw new Error(`it has no ${CHECKSUMS}; expected a built web client of 0.3 or later`);
    const hash = sha256(list);
    if (expected !== undefined && hash !== expected.toLowerCase())
        return [`the hash is ${hash}, not ${expected}`];
    const checksums = JSON.parse(list.toString());
    if (!Object.keys(checksums).every((name) => /^\w[\w.-]*$/.test(name)))
        return [`${CHECKSUMS} has an invalid file name`];
    if (isServer) checksums[''] = checksums['index.html'];
    const problems = [];
    for (const [name, checksum] of Object.entries(checksums)) {
        const problem = await check(name, checksum);
        if (problem) problems.push(problem);
    }
    if (problems.length === 0) console.log(hash);
    return problems;
}

if (place === '' || place.startsWith('-')) {
    console.error(USAGE);
    process.exit(place === '--help' ? 0 : 2);
}
try {
    for (const problem of await verify()) {
        console.error(`${place}: ${problem}`);
        process.exitCode = 1;
    }
} catch (/** @type {any} */ error) {
    console.error(`cannot check ${place}: ${error.cause?.message ?? error.message}`);
    process.exitCode = 2;
}
