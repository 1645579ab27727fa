/* tests/web/lib/cluster.mjs -- a cluster of real processes, on ports and in a folder of its own.
 *
 * PARLEY names the command (default: the release build's). Front-end j serves on P + 1000 + j. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

import { freePort, releasePort } from './ports.mjs';

export { freePort };

export const PARLEY = process.env.PARLEY ?? new URL('../../../build/parley', import.meta.url).pathname;
const READY_MS = 60000;
const STOP_MS = 40000; // `parley dev` gives the front-ends 15 s, then the nodes.
const FRONTS = 2;

export class Cluster {
    again = []; // Processes that were started again.

    /* One node is enough for tests that kill none, and costs less CPU. So does leaving
     * encryption off: otherwise each first sign-in makes keys. */
    static async start({ nodes = 1, encryption = false, restore = '', partitions = 0 } = {}) {
        const cluster = new Cluster();
        cluster.nodes = Array.from({ length: nodes }, (_, i) => `logd-${i + 1}`);
        cluster.dir = await mkdtemp(path.join(tmpdir(), 'parley-web-'));
        cluster.port = await freePort();
        const args = [
            'dev',
            '--dir',
            cluster.dir,
            '--port',
            cluster.port,
            '--nodes',
            nodes,
            '--fronts',
            FRONTS,
            ...(encryption ? [] : ['--no-e2ee']),
            ...(restore ? ['--restore', restore] : []),
            ...(partitions ? ['--partitions', partitions] : []),
        ];
        cluster.output = '';
        cluster.process = spawn(PARLEY, args.map(String), { stdio: ['ignore', 'pipe', 'pipe'] });
        for (const stream of ['stdout', 'stderr']) {
            cluster.process[stream].on('data', (data) => (cluster.output += data));
        }
        cluster.process.on('error', (error) => (cluster.output += error.message));
        try {
            for (let j = 1; j <= FRONTS; j++) await cluster.ready(j);
        } catch (error) {
            await cluster.stop();
            throw error;
        }
        return cluster;
    }

    url(j) {
        return `http://127.0.0.1:${this.port + 1000 + j}/`;
    }

    /* Where links to it lead, which name no number: a browser has other cookies there. */
    page(j) {
        return this.url(j).replace('127.0.0.1', 'localhost');
    }

    /* What a command says about this cluster. */
    async parley(...args) {
        return (await promisify(execFile)(PARLEY, [...args, '--dir', this.dir])).stdout;
    }

    async link(j, user) {
        return `${this.url(j)}#token=${(await this.parley('token', user)).trim()}`;
    }

    async ready(j) {
        for (const end = Date.now() + READY_MS; ; await sleep(100)) {
            const reply = await fetch(`${this.url(j)}readyz`).catch(() => null);
            if (reply?.ok) return;
            if (Date.now() > end) throw new Error(`front-end ${j} is not ready: ${this.output}`);
        }
    }

    /* SIGKILL; startFront(j) starts the same program again, with more options. */
    async killFront(j) {
        this.command = await this.commandOf(`chatd-${j}`);
        await this.kill(`chatd-${j}`);
    }

    /* Like killFront, but with SIGTERM: LeakSanitizer only runs when a process exits normally. */
    async stopFront(j) {
        this.command = await this.commandOf(`chatd-${j}`);
        const pid = await this.kill(`chatd-${j}`, 'SIGTERM');
        for (const end = Date.now() + STOP_MS; existsSync(`/proc/${pid}`); await sleep(20)) {
            if (Date.now() > end) throw new Error(`front-end ${j} does not stop`);
        }
    }

    async startFront(j, ...more) {
        await this.spawnAs(`chatd-${j}`, [...this.command, ...more]);
        await this.ready(j);
    }

    async spawnAs(name, [program, ...args]) {
        const log = openSync(path.join(this.dir, `${name}.log`), 'a');
        const started = spawn(program, args, { stdio: ['ignore', log, log] });
        closeSync(log);
        this.again.push(started);
        await writeFile(path.join(this.dir, `${name}.pid`), `${started.pid}\n`);
    }

    async commandOf(name) {
        const pid = (await readFile(path.join(this.dir, `${name}.pid`), 'utf8')).trim();
        const text = await readFile(`/proc/${pid}/cmdline`, 'utf8');
        return text.split('\0').slice(0, -1);
    }

    /* The node that leads the partition with the most changes: where the test's chat is. */
    async killLeader() {
        const partitions = JSON.parse(await this.parley('partitions', '--json'));
        const busiest = partitions.reduce((a, b) => (b.commit > a.commit ? b : a));
        await this.kill(`logd-${busiest.leader}`);
    }

    /* Without its file `parley dev` does not start it again. */
    async kill(name, signal = 'SIGKILL') {
        const file = path.join(this.dir, `${name}.pid`);
        const pid = Number(await readFile(file, 'utf8'));
        if (!['SIGSTOP', 'SIGCONT'].includes(signal)) await rm(file);
        process.kill(pid, signal);
        return pid;
    }

    /* SIGSTOP or SIGCONT to all nodes that live. */
    async signalNodes(signal) {
        for (const node of this.nodes) await this.kill(node, signal).catch(() => {});
    }

    /* Stops all processes, and throws if one of them reported a bug. */
    async stop() {
        // `parley dev` also stops the front-ends that startFront started: they have pid files.
        if (this.process.kill('SIGINT')) {
            await Promise.race([once(this.process, 'exit'), sleep(STOP_MS, null, { ref: false })]);
        }
        for (const front of this.again) front.kill('SIGKILL');
        const logs = new Map([['parley dev', this.output]]);
        for (const name of await readdir(this.dir)) {
            const read = () => readFile(path.join(this.dir, name), 'utf8');
            if (name.endsWith('.log')) logs.set(name, await read());
            if (!name.endsWith('.pid')) continue;
            const pid = Number(await read());
            try {
                process.kill(pid, 'SIGKILL');
            } catch {
                // It ended by itself, as it should.
            }
        }
        await rm(this.dir, { recursive: true, force: true, maxRetries: 10 }); // They still end.
        releasePort(this.port);
        for (const [name, log] of logs) assertClean(name, log);
    }
}

/* Throws if a daemon's output has a sanitizer report or a failed CHECK. */
export function assertClean(name, log) {
    const at = log.search(/^.*(Sanitizer|runtime error: |CHECK\(.*\) failed)/m);
    if (at >= 0) throw new Error(`${name} reported a bug:\n${log.slice(at, at + 8000)}`);
}
