/* tests/lib/opensearch.mjs -- real OpenSearch nodes on loopback, from conda-forge's package. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

import { reservePorts } from './environment.mjs';
import { notYet, until } from './until.mjs';

const TOOLS = fileURLToPath(new URL('../../build-tools', import.meta.url));
const HOME = 'libexec/opensearch';
const NOBODY = 65534;
const MODULES = ['transport-netty4', 'reindex', 'analysis-common', 'lang-painless'];
const FILES = [
    ...['jvm', 'libz.so.1', 'libstdc++.so.6', 'libgcc_s.so.1'].map((name) => `lib/${name}`),
    ...['agent', 'bin', 'lib'].map((name) => `${HOME}/${name}`),
    ...MODULES.map((name) => `${HOME}/modules/${name}`),
];
// A short run does not repay the optimizing compiler.
const CHEAP_JVM = ['-Xms512m', '-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const LOGGING = `appender.out.type = Console
appender.out.name = out
appender.out.layout.type = PatternLayout
appender.out.layout.pattern = %d{ABSOLUTE} %p %c{1} %m%n
rootLogger.level = info
rootLogger.appenderRef.out.ref = out
`;

export const NEEDS_OPENSEARCH = {
    skip:
        !fs.existsSync(path.join(TOOLS, HOME)) &&
        'OpenSearch is missing; admin/install needs micromamba to install it',
};

/* Makes a copy that every user can read. Hard links need no disk space. */
function publish(from, to) {
    const stat = fs.statSync(from, { throwIfNoEntry: false });
    if (stat?.isDirectory()) {
        for (const name of fs.readdirSync(from)) publish(`${from}/${name}`, `${to}/${name}`);
    } else if (stat) {
        fs.mkdirSync(path.dirname(to), { recursive: true });
        try {
            assert.ok(stat.mode & fs.constants.S_IROTH);
            fs.linkSync(fs.realpathSync(from), to);
        } catch {
            fs.copyFileSync(from, to);
            fs.chmodSync(to, 0o755);
        }
    }
}

export class OpenSearch {
    #children = new Map();
    #ports;
    #removeAll = () => {
        for (const child of this.#children.values()) child.kill('SIGKILL');
        fs.rmSync(this.dir, { recursive: true, force: true, maxRetries: 10 });
    };

    /* A client for nodes that are already running. */
    constructor(urls) {
        this.urls = urls;
    }

    static async start({ nodes = 1, jvm = CHEAP_JVM } = {}) {
        const ports = await reservePorts();
        const numbers = Array.from({ length: nodes }, (_, i) => i + 1);
        const server = new OpenSearch(numbers.map((i) => `http://127.0.0.1:${ports.base + i}`));
        server.#ports = ports;
        server.jvm = jvm;
        // OpenSearch does not run as root, and other users may not reach the checkout or TMPDIR.
        server.dir = fs.mkdtempSync('/var/tmp/parley-opensearch-');
        process.on('exit', server.#removeAll);
        for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
        try {
            server.#install(numbers);
            await Promise.all(numbers.map((i) => server.startNode(i)));
        } catch (error) {
            await server.stop();
            throw error;
        }
        return server;
    }

    #install(numbers) {
        const umask = process.umask(0o022);
        fs.chmodSync(this.dir, 0o755);
        for (const name of FILES) publish(path.join(TOOLS, name), path.join(this.dir, name));
        fs.mkdirSync(path.join(this.dir, HOME, 'plugins'));
        const transportPort = (i) => this.#ports.base + 100 + i;
        for (const i of numbers) {
            const folder = this.folder(i);
            const discovery = {
                'discovery.seed_hosts': numbers.map((k) => `127.0.0.1:${transportPort(k)}`),
                'cluster.initial_cluster_manager_nodes': numbers.map((k) => `node-${k}`),
            };
            const settings = {
                ...(numbers.length > 1 ? discovery : { 'discovery.type': 'single-node' }),
                'node.name': `node-${i}`,
                'network.host': '127.0.0.1',
                'http.port': this.#ports.base + i,
                'transport.port': transportPort(i),
                'path.data': `${folder}/data`,
                'path.logs': `${folder}/logs`,
                'path.repo': `${this.folder(1)}/tmp`, // For snapshots.
                // Otherwise, a disk that is 90% full gets no new index.
                'cluster.routing.allocation.disk.threshold_enabled': false,
                // Otherwise, garbage that awaits a full collection makes requests fail with 429.
                'indices.breaker.total.use_real_memory': false,
            };
            for (const one of [folder, `${folder}/config`, `${folder}/tmp`]) {
                fs.mkdirSync(one);
                if (process.getuid() === 0) fs.chownSync(one, NOBODY, NOBODY);
            }
            fs.writeFileSync(`${folder}/config/opensearch.yml`, JSON.stringify(settings, null, 1));
            fs.writeFileSync(`${folder}/config/log4j2.properties`, LOGGING);
        }
        process.umask(umask);
    }

    folder(i = 1) {
        return path.join(this.dir, `node-${i}`);
    }

    pid(i = 1) {
        return this.#children.get(i).pid;
    }

    /* Waits until all nodes have joined. bin/opensearch would first start three other JVMs. */
    async startNode(i) {
        const [home, folder] = [path.join(this.dir, HOME), this.folder(i)];
        const user = ['--reuid', NOBODY, '--regid', NOBODY, '--clear-groups'];
        const args = [
            ...(process.getuid() === 0 ? user : []),
            ...['--pdeathsig', 'KILL', `${this.dir}/lib/jvm/bin/java`, ...this.jvm],
            ...['-XX:-UsePerfData', '-javaagent:agent/opensearch-agent.jar'],
            ...['-Dlog4j2.disable.jmx=true', `-Djava.io.tmpdir=${folder}/tmp`],
            ...[`-Dopensearch.path.home=${home}`, `-Dopensearch.path.conf=${folder}/config`],
            ...['-cp', `${home}/lib/*`, 'org.opensearch.bootstrap.OpenSearch'],
        ];
        const log = fs.openSync(`${folder}.log`, 'a');
        const how = { cwd: home, env: { PATH: process.env.PATH }, stdio: ['ignore', log, log] };
        const child = spawn('setpriv', args, how).on('exit', () => this.#children.delete(i));
        fs.closeSync(log);
        this.#children.set(i, child);
        const output = () => fs.readFileSync(`${folder}.log`, 'utf8').slice(-8000);
        const query = `wait_for_nodes=${this.urls.length}&wait_for_status=yellow&timeout=1s`;
        await until(
            () => `OpenSearch has started:\n${output()}`,
            () => {
                if (!this.#children.has(i)) throw new Error(`OpenSearch exited:\n${output()}`);
                return this.ask('GET', `/_cluster/health?${query}`, undefined, i).catch(notYet);
            },
            { timeoutMs: 400000, pauseMs: 250 },
        );
    }

    async killNode(i) {
        const child = this.#children.get(i);
        if (child?.kill('SIGKILL')) await once(child, 'exit');
    }

    /* Resolves to the parsed response of node i, or throws if its status is an error. */
    async ask(method, route, body, i = 1) {
        const headers = { 'content-type': 'application/json' };
        const options = { method, headers, body: JSON.stringify(body) };
        const response = await fetch(this.urls[i - 1] + route, options);
        const text = await response.text();
        assert.ok(response.ok, `${method} ${route}: ${text}`);
        return JSON.parse(text);
    }

    async stop() {
        if (!this.dir) return;
        for (const i of this.#children.keys()) await this.killNode(i);
        this.#removeAll();
        process.off('exit', this.#removeAll);
        this.#ports.release();
    }
}
