/* tests/web/lib/push_site.mjs -- a cluster whose front-ends have a test's own options from their first
 * moment on, and people who use it over HTTP: that makes nobody appear online. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

import { assertClean, PARLEY } from './cluster.mjs';
import { freePort, releasePort } from './ports.mjs';

const PATIENCE_MS = 90000;

export const run = promisify(execFile);
export const program = (name) => path.resolve(path.dirname(PARLEY), name);

/* What check gives, once that is not false; an exception counts as false. */
export async function eventually(what, check) {
    for (const end = Date.now() + PATIENCE_MS; ; await sleep(50)) {
        const found = await check().catch((error) => assert.ok(Date.now() < end, error));
        if (found) return found;
        assert.ok(Date.now() < end, what);
    }
}

export class Site {
    running = new Map(); // By name.
    log = '';
    secret = randomBytes(32).toString('hex');

    /* The log store alone. Without encryption, a first sign-in makes no keys. */
    static async open({ nodes = 1, partitions = 4, encryption = false } = {}) {
        const site = new Site();
        site.dir = await mkdtemp(path.join(tmpdir(), 'parley-push-'));
        site.port = await freePort();
        await site.file('secret', site.secret);
        const all = Array.from({ length: nodes }, (_, i) => i + 1);
        site.nodes = all.map((i) => site.address(i)).join();
        for (const i of all) {
            const where = ['--client', site.address(i), '--peer', site.address(100 + i)];
            const dir = path.join(site.dir, `logd-${i}`);
            site.spawn(`logd-${i}`, 'logd', ['--node', `${i}`, '--dir', dir, ...where]);
        }
        const init = () => site.parley('cluster', 'init', '--partitions', `${partitions}`);
        await eventually('a cluster', init);
        if (!encryption) await site.parley('org', 'encrypt', 'off');
        return site;
    }

    address(offset) {
        return `127.0.0.1:${this.port + offset}`;
    }

    origin(j = 1) {
        return `http://${this.address(1000 + j)}`;
    }

    /* The path of a new file in its folder. */
    async file(name, content = '') {
        await writeFile(path.join(this.dir, name), content);
        return path.join(this.dir, name);
    }

    spawn(name, file, args, env = {}) {
        const stdio = ['ignore', 'ignore', 'pipe'];
        const child = spawn(program(file), args, { stdio, env: { ...process.env, ...env } });
        child.stderr.on('data', (data) => (this.log += data));
        this.running.set(name, { child, ended: once(child, 'close') });
    }

    /* What every front-end here is started with. */
    frontOptions(j) {
        return [
            ...['--listen', this.address(1000 + j), '--ops', this.address(1100 + j)],
            ...['--nodes', this.nodes, '--key', `HS256::${path.join(this.dir, 'secret')}`],
            ...['--reach', '127.0.0.0/8', '--origin', this.origin(1), '--workers', '1'],
        ];
    }

    async startFront(j, options, env, chatd = 'chatd') {
        this.spawn(`chatd-${j}`, chatd, [...this.frontOptions(j), ...options], env);
        await eventually('a front-end', async () => (await fetch(`${this.origin(j)}/readyz`)).ok);
    }

    /* Its exit code. */
    async end(name, signal) {
        const { child, ended } = this.running.get(name);
        this.running.delete(name);
        child.kill(signal);
        return (await ended)[0];
    }

    /* LeakSanitizer checks a front-end that stops like this, but not one that is killed. */
    async stopFront(j) {
        assert.equal(await this.end(`chatd-${j}`, 'SIGTERM'), 0, this.log);
    }

    killFront(j) {
        return this.end(`chatd-${j}`, 'SIGKILL');
    }

    async parley(...args) {
        return (await run(PARLEY, [...args, '--nodes', this.nodes])).stdout;
    }

    async metric(name, j = 1) {
        const text = await (await fetch(`http://${this.address(1100 + j)}/metrics`)).text();
        const line = text.split('\n').find((each) => each.startsWith(`${name} `));
        return Number(line.slice(name.length));
    }

    /* Somebody who comes by a token. */
    person(name) {
        const part = (object) => Buffer.from(JSON.stringify(object)).toString('base64url');
        const exp = Math.floor(Date.now() / 1000) + 3600;
        const text = `${part({ alg: 'HS256' })}.${part({ sub: name, exp })}`;
        const proof = createHmac('sha256', this.secret).update(text).digest('base64url');
        return new Person(this, name, { Authorization: `Bearer ${text}.${proof}` });
    }

    /* Every daemon must exit cleanly, whatever it was doing, and none may have reported a bug. */
    async close() {
        const codes = [];
        for (const name of [...this.running.keys()].reverse()) {
            codes.push(await this.end(name, 'SIGTERM'));
        }
        await rm(this.dir, { recursive: true, force: true });
        releasePort(this.port);
        assertClean('a daemon', this.log);
        assert.ok(!codes.some((code) => code !== 0), this.log);
    }
}

export class Person {
    front = 1;

    constructor(site, name, headers) {
        Object.assign(this, { site, name, headers });
    }

    /* The answer, be it a refusal. */
    async post(op, fields = {}, device = 'desk') {
        const headers = { ...this.headers, 'Parley-Device': device };
        const url = `${this.site.origin(this.front)}/v1/${op}`;
        return fetch(url, { method: 'POST', headers, body: JSON.stringify(fields) });
    }

    async ask(op, fields, device) {
        const reply = await this.post(op, fields, device);
        const answer = await reply.json();
        assert.ok(reply.ok, `${op}: ${JSON.stringify(answer)}`);
        return answer;
    }

    /* Why it is refused. */
    async refusal(op, fields) {
        const reply = await this.post(op, fields);
        assert.equal(reply.status, 422);
        return reply.text();
    }

    say(c, text, more = {}) {
        const key = randomBytes(8).toString('hex');
        return this.ask('send', { c, key, k: 'msg', b: { text }, ...more });
    }
}
