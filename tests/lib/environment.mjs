/* tests/lib/environment.mjs -- what a test gets from outside: programs, ports and its mode. */
import { execFile, spawn } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const here = (name) => fileURLToPath(new URL(name, import.meta.url));

/* SOAKING may make a case run longer. A case that runs only then must otherwise report a skip. */
export const SOAKING = process.env.PARLEY_SOAK === '1';
export const SEED = Number(process.env.PARLEY_SEED ?? 1);

export const PARLEY = path.resolve(process.env.PARLEY ?? here('../../build/parley'));
export const BUILD = path.dirname(PARLEY);
export const program = (name) => path.join(BUILD, name);
export const run = promisify(execFile);

/* The library for LD_PRELOAD. Avoid the `faketime` command: it fails if a killed process with the
 * same pid has left its semaphore behind. */
export const FAKETIME = readdirSync('/usr/lib')
    .map((folder) => `/usr/lib/${folder}/faketime/libfaketimeMT.so.1`)
    .find(existsSync);

/* The environment for a release program whose wall clock is off by `offset`, such as '+6h'. */
export function shiftedClock(offset) {
    if (!FAKETIME) throw new Error('libfaketime is missing: install the package faketime');
    return { LD_PRELOAD: FAKETIME, FAKETIME: offset, FAKETIME_DONT_FAKE_MONOTONIC: '1' };
}

/* The build folder of the previous release, for tests that require the fixture release_0_5. */
export const PREVIOUS_RELEASE = here('../../build/b90fab4');
export const PREVIOUS_RELEASE_MISSING =
    !existsSync(`${PREVIOUS_RELEASE}/complete`) &&
    'release 0.5 is not built; it needs the git history';

/* Reserves a range of ports until release() or the end of this process. See ./reserve_ports. */
export async function reservePorts() {
    const holder = spawn(here('reserve_ports'), { stdio: ['ignore', 'pipe', 'inherit'] });
    for await (const line of createInterface(holder.stdout)) {
        holder.unref();
        holder.stdout.unref();
        return { base: Number(line), release: () => holder.stdout.destroy() };
    }
    throw new Error('cannot reserve a range of ports');
}
