/* tests/lib/cluster.mjs -- real daemons, on their own ports and in their own folder.
 *
 * Ports and files are laid out as `parley dev` does it. The daemons are named logd-1, chatd-1 and so
 * on, and each has NAME.log and, while it should run, NAME.pid. So the same methods work whether this
 * process or `parley dev` started a daemon. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

import { signToken, User } from './client.mjs';
import { BUILD, reservePorts, run } from './environment.mjs';
import { notYet, until } from './until.mjs';

const DEV = 'parley-1';
const BUG = /^.*(Sanitizer|runtime error: |CHECK\(.*\) failed|\(killed by signal (?!9\)))/m;
const EXIT_UNHEALTHY = 10;

const numbers = (count) => Array.from({ length: count }, (_, i) => i + 1);
const hasExited = (child) => child.exitCode !== null || child.signalCode !== null;

/* libfaketime's shared memory outlives a killed process, and would break another with that pid. */
function removeFakeClock(pid) {
    for (const file of [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`])
        fs.rmSync(`/dev/shm/${file}`, { force: true });
}

export class Cluster {
    nodes = [1];
    #children = new Map(); // By name, as are the next two.
    #devArguments = new Map();
    #lastOptions = new Map();
    #ports;
    #killAll = () => {
        for (const name of this.running()) {
            this.signal(name, 'SIGKILL');
            removeFakeClock(this.pid(name)); // No exit event may follow.
        }
    };

    /* Only a folder and ports, and whatever setUp(cluster) adds. `build` is the programs' folder. */
    static async create({ build = BUILD } = {}, setUp = () => {}) {
        const cluster = new Cluster();
        cluster.#ports = await reservePorts();
        cluster.port = cluster.#ports.base;
        cluster.build = build;
        cluster.dir = fs.mkdtempSync(path.join(tmpdir(), 'parley-test-'));
        cluster.secret = randomBytes(32).toString('hex');
        await cluster.file('secret', cluster.secret);
        process.on('exit', cluster.#killAll);
        try {
            await setUp(cluster);
        } catch (error) {
            await cluster.stop().catch(console.error);
            throw error;
        }
        return cluster;
    }

    /* Only the log store, so that front-ends have the test's options from their first start.
     * The defaults save CPU: with encryption, each first login creates keys. */
    static start({ nodes = 1, partitions = 4, encryption = false, build } = {}) {
        return Cluster.create({ build }, async (cluster) => {
            await cluster.replaceNodes(nodes);
            await cluster.parley('cluster', 'init', '--partitions', partitions);
            if (!encryption) await cluster.parley('org', 'encrypt', 'off');
        });
    }

    /* `parley dev`, whose front-ends serve the web client and search. `output` is what it prints.
     * `settings` are lines for chatd.ini. */
    static dev({
        nodes = 1,
        fronts = 2,
        partitions,
        encryption = false,
        options = [],
        settings,
        build,
    } = {}) {
        return Cluster.create({ build }, async (cluster) => {
            cluster.nodes = numbers(nodes);
            if (settings) await cluster.file('chatd.ini', ['[chatd]', ...settings, ''].join('\n'));
            await cluster.#startDev([
                ...['--nodes', nodes, '--frontends', fronts, ...options],
                ...(partitions ? ['--partitions', partitions] : []),
                ...(encryption ? [] : ['--no-e2ee']),
            ]);
            for (const j of numbers(fronts)) await cluster.ready(j);
        });
    }

    async #startDev(options) {
        const args = ['dev', '--dir', this.dir, '--port', this.port, ...options];
        const dev = spawn(path.join(this.build, 'parley'), args);
        this.#children.set(DEV, dev);
        this.output = '';
        for (const pipe of [dev.stdout, dev.stderr])
            pipe.on('data', (data) => (this.output += data));
        await this.#untilUp(DEV, () => this.output.includes('Ctrl-C'));
        for (const name of this.running()) {
            const command = fs.readFileSync(`/proc/${this.pid(name)}/cmdline`, 'utf8');
            this.#devArguments.set(name, command.split('\0').slice(1, -1));
        }
    }

    /* Stops all daemons. Throws if one of them did not exit cleanly, or has reported a bug. */
    async stop() {
        try {
            const codes = await this.endAll('SIGTERM');
            const { log } = this;
            const at = log.search(BUG);
            assert.ok(at < 0, `a daemon reported a bug:\n${log.slice(at, at + 8000)}`);
            assert.ok(!codes.some(Boolean), `daemons exited with ${codes}:\n${log.slice(-8000)}`);
        } finally {
            this.#killAll();
            process.off('exit', this.#killAll);
            fs.rmSync(this.dir, { recursive: true, force: true, maxRetries: 10 });
            this.#ports.release();
        }
    }

    /* ---- addresses and files ---- */

    address(offset) {
        return `127.0.0.1:${this.port + offset}`;
    }

    get nodeAddresses() {
        return this.nodes.map((i) => this.address(i)).join();
    }

    origin(j = 1) {
        return `http://${this.address(1000 + j)}`;
    }

    url(j) {
        return `${this.origin(j)}/`;
    }

    /* The same page by host name, as in invitations. A browser has separate cookies for it. */
    page(j) {
        return this.url(j).replace('127.0.0.1', 'localhost');
    }

    socketUrl(j = 1) {
        return `ws://${this.address(1000 + j)}/ws`;
    }

    path(name) {
        return path.join(this.dir, name);
    }

    /* Writes a file, and returns its path. */
    async file(name, content = '') {
        await fs.promises.writeFile(this.path(name), content);
        return this.path(name);
    }

    /* The output of all daemons so far. */
    get log() {
        const files = fs.readdirSync(this.dir).filter((name) => /-\d\.log$/.test(name));
        return [this.output, ...files.map((name) => fs.readFileSync(this.path(name)))].join('\n');
    }

    /* ---- operators and users ---- */

    /* Runs a command against this cluster, and returns its output. */
    async parley(...args) {
        const where = this.output ? ['--dir', this.dir] : ['--nodes', this.nodeAddresses];
        const command = path.join(this.build, 'parley');
        return (await run(command, [...args, ...where], { maxBuffer: Infinity })).stdout;
    }

    /* The value of a series, or the sum over all labels of a metric. NaN if there is none. */
    async metric(series, name = 'chatd-1') {
        return (await this.metrics([series], name))[0];
    }

    /* Like metric(), for several series. Each scrape takes up to 250 ms, so they share one. */
    async metrics(list, name = 'chatd-1') {
        const lines = (await (await this.#fetchOps(name, '/metrics')).text()).split('\n');
        return list.map((series) => {
            const values = lines
                .filter((line) => line.startsWith(`${series} `) || line.startsWith(`${series}{`))
                .map((line) => Number(line.split(' ').at(-1)));
            return values.length > 0 ? values.reduce((a, b) => a + b) : NaN;
        });
    }

    #fetchOps(name, route) {
        const args = this.argumentsOf(name);
        return fetch(`http://${args[args.indexOf('--ops') + 1]}${route}`);
    }

    /* Returns the code of a new invitation. */
    async invite(...options) {
        return /#join=(\S+)/.exec(
            await this.parley('invite', '--url', this.origin(), ...options),
        )[1];
    }

    token(id, claims) {
        return signToken(this.secret, id, claims);
    }

    /* A login link for a browser. */
    async link(j, id) {
        const token = await this.parley('token', id, '--secret', this.path('secret'));
        return `${this.url(j)}#token=${token.trim()}`;
    }

    /* A user who has a token. */
    user(id, { front = 1, ...more } = {}) {
        return new User(this.origin(front), { id, token: this.token(id), device: 'desk', ...more });
    }

    /* A user who has only opened the page. signIn() gives them a cookie. */
    visitor() {
        return new User(this.origin(), { page: this.origin(), device: 'desk' });
    }

    /* ---- starting daemons ---- */

    /* The arguments that a daemon always gets. */
    argumentsOf(name) {
        if (this.#devArguments.has(name)) return this.#devArguments.get(name);
        const n = Number(name.split('-')[1]);
        if (name.startsWith('logd'))
            return [
                ...['--node', n, '--dir', this.path(name), '--client', this.address(n)],
                ...['--peer', this.address(100 + n), '--ops', this.address(200 + n)],
            ];
        return [
            ...['--listen', this.address(1000 + n), '--ops', this.address(1100 + n)],
            ...['--nodes', this.nodeAddresses, '--key', `HS256::${this.path('secret')}`],
            ...['--allow-network', '127.0.0.0/8', '--origin', this.origin(1), '--workers', 1],
        ];
    }

    /* Starts a daemon without waiting for it. By default it has the options of its last start. */
    spawn(name, options = this.#lastOptions.get(name) ?? [], { env, build = this.build } = {}) {
        assert.ok(!this.running().includes(name), `${name} is already running`);
        const log = fs.openSync(this.path(`${name}.log`), 'a');
        const args = [...this.argumentsOf(name), ...options];
        // These are variables because the previous release would refuse them as flags.
        const chatd = { CHATD_ALLOW_USER_NETWORK: '127.0.0.0/8', CHATD_UNRESTRICTED_KEY: '*' };
        const settings = { stdio: ['ignore', log, log], env: { ...process.env, ...chatd, ...env } };
        const child = spawn(path.join(build, name.split('-')[0]), args, settings);
        fs.closeSync(log);
        assert.ok(child.pid, `cannot start ${child.spawnfile}`);
        if (settings.env.LD_PRELOAD) child.once('exit', () => removeFakeClock(child.pid));
        fs.writeFileSync(this.path(`${name}.pid`), `${child.pid}\n`);
        this.#children.set(name, child);
        this.#lastOptions.set(name, options);
    }

    #untilUp(name, check) {
        return until(`${name} is up`, () => {
            if (this.crashed.includes(name)) throw new Error(`${name} exited:\n${this.log}`);
            return check();
        });
    }

    /* Waits until the node responds, which may be before there are leaders. */
    async startNode(i, options, how) {
        this.spawn(`logd-${i}`, options, how);
        await this.#untilUp(`logd-${i}`, () =>
            run(path.join(this.build, 'parley'), ['status', '--nodes', this.address(i)]).catch(
                (error) => error.code === EXIT_UNHEALTHY || notYet(error),
            ),
        );
    }

    /* Kills all daemons, and starts empty nodes that belong to no cluster. */
    async replaceNodes(count) {
        await this.endAll('SIGKILL');
        this.nodes = numbers(count);
        for (const i of this.nodes) {
            fs.rmSync(this.path(`logd-${i}`), { recursive: true, force: true });
            await this.startNode(i);
        }
    }

    async startFront(j, options, how) {
        this.spawn(`chatd-${j}`, options, how);
        await this.ready(j);
    }

    /* Without nodes a front-end never becomes ready; wait for /healthz then. */
    ready(j, route = '/readyz') {
        const name = `chatd-${j}`;
        const isTls = this.argumentsOf(name).includes('--tls-cert');
        const get = () => (isTls ? this.#fetchOps(name, route) : fetch(this.origin(j) + route));
        return this.#untilUp(name, () => get().then(({ ok }) => ok, notYet));
    }

    /* ---- ending daemons ---- */

    /* The names of the daemons that were started and not ended. */
    running(prefix = '') {
        const names = fs.readdirSync(this.dir).map((file) => /^(\w+-\d)\.pid$/.exec(file)?.[1]);
        return names.filter((name) => name?.startsWith(prefix));
    }

    /* The names of the daemons that have exited by themselves. */
    get crashed() {
        return [...this.#children].filter(([, child]) => hasExited(child)).map(([name]) => name);
    }

    pid(name) {
        return parseInt(fs.readFileSync(this.path(`${name}.pid`), 'utf8'));
    }

    signal(name, signal, pid = this.pid(name)) {
        if (this.#children.has(name)) this.#children.get(name).kill(signal);
        else if (fs.existsSync(`/proc/${pid}`)) process.kill(pid, signal);
    }

    signalNodes(signal) {
        for (const name of this.running('logd')) this.signal(name, signal);
    }

    /* Waits for every thread to stop, since they can still reply just after the signal. */
    async pauseNodes() {
        this.signalNodes('SIGSTOP');
        for (const name of this.running('logd')) {
            const tasks = `/proc/${this.pid(name)}/task`;
            const isStopped = (id) =>
                fs.readFileSync(`${tasks}/${id}/status`, 'utf8').includes('\nState:\tT');
            await until(`${name} stops`, () => fs.readdirSync(tasks).every(isStopped));
        }
    }

    /* Returns the exit code or the fatal signal. For a child of `parley dev` it always returns 0. */
    async end(name, signal) {
        const [pid, child] = [this.pid(name), this.#children.get(name)];
        const isGone = () => (child ? hasExited(child) : !fs.existsSync(`/proc/${pid}`));
        fs.rmSync(this.path(`${name}.pid`)); // Otherwise `parley dev` would restart it.
        this.signal(name, signal, pid);
        this.#children.delete(name);
        await until(`${name} has exited`, isGone).catch((error) => {
            process.kill(pid, 'SIGKILL');
            throw error;
        });
        return child ? (child.exitCode ?? child.signalCode) : 0;
    }

    /* Front-ends go first, because they need the nodes to finish their work. */
    async endAll(signal) {
        const codes = [];
        for (const kind of ['chatd', 'logd', 'parley'])
            codes.push(await Promise.all(this.running(kind).map((name) => this.end(name, signal))));
        return codes.flat();
    }

    /* LeakSanitizer checks a front-end that is stopped, but not one that is killed. */
    async stopFront(j) {
        assert.equal(await this.end(`chatd-${j}`, 'SIGTERM'), 0, this.log);
    }

    killFront(j) {
        return this.end(`chatd-${j}`, 'SIGKILL');
    }

    /* Kills the leader of the partition with the most changes, where the test's chat is. */
    async killLeader() {
        const partitions = await until('every partition has a leader', () =>
            this.parley('partitions', '--json').then(JSON.parse, notYet),
        );
        const busiest = partitions.reduce((a, b) => (b.commit > a.commit ? b : a));
        await this.end(`logd-${busiest.leader}`, 'SIGKILL');
    }
}
