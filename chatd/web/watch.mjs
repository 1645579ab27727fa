/* watch.mjs [OPTION...] -- runs `parley dev OPTION...` and rebuilds the web client on every save.
 *
 * A front-end reads the client into memory when it starts, so each build restarts the cluster, which
 * takes about a second and keeps its data. The build has a folder of its own, so that tests and
 * packages never pick up a development build. PARLEY names the command (default: build/parley). */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, watch } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const SETTLE_MS = 100; // An editor or `git checkout` writes several times in a row.
const SOURCE = /^[^.].*\.(m?js|css|html|svg|webmanifest)$/;

/** @param {string} name */
const here = (name) => fileURLToPath(new URL(name, import.meta.url));
const parley = process.env.PARLEY ?? here('../../build/parley');
const output = path.join(path.dirname(parley), 'web-watch');

let options = process.argv.slice(2);
/** @type {import('node:child_process').ChildProcess | undefined} */
let cluster;
let queue = Promise.resolve();
/** @type {NodeJS.Timeout | undefined} */
let timer;

async function stopCluster() {
    cluster?.removeAllListeners('exit');
    if (cluster?.kill()) await once(cluster, 'exit');
}

async function rebuild() {
    const build = [here('build.mjs'), output, '--dev'];
    if (spawnSync(process.execPath, build, { stdio: 'inherit' }).status !== 0) {
        console.error('The build failed. Fix the error above and save again.');
        return;
    }
    await stopCluster();
    cluster = spawn(parley, ['dev', '--web', output, ...options], { stdio: 'inherit' });
    cluster.on('exit', (code) => process.exit(code ?? 1));
    options = options.filter((option) => option !== '--fresh'); // Only the first start erases data.
}

/** @param {string} event @param {string | null} name */
function onChange(event, name) {
    if (!SOURCE.test(name ?? '')) return;
    clearTimeout(timer);
    timer = setTimeout(() => (queue = queue.then(rebuild)), SETTLE_MS);
}

// A recursive watch would also cover the thousands of files in node_modules.
for (const root of [here('.'), here('../js')]) {
    watch(root, onChange);
    for (const entry of readdirSync(root, { withFileTypes: true }))
        if (entry.isDirectory() && entry.name !== 'node_modules')
            watch(path.join(root, entry.name), onChange);
}
for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => queue.then(stopCluster).then(() => process.exit()));
queue = rebuild();
