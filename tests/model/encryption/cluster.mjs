/* cluster.mjs -- three nodes and two front-ends under `parley-jepsen serve`, with a search index, a
 * push service, backups and optionally a bucket. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';

import { signToken, User } from '../../lib/client.mjs';
import { program, reservePorts, run as execute } from '../../lib/environment.mjs';
import { Bucket } from '../../web/lib/bucket.mjs';
import { PushService } from '../../web/lib/push_service.mjs';
import { retry } from './waiting.mjs';

const TOKEN_SECONDS = 365 * 86400; // Longer than any jump of a clock.
const REQUEST_MS = 15_000;

export class Cluster {
    fronts = [];
    #lines;

    /* onFault(line) gets the start and the end of each fault. */
    constructor(dir, onFault) {
        this.dir = dir;
        this.onFault = onFault;
        this.backups = path.join(dir, 'backups');
    }

    async start({ seed, faults, bucket }) {
        const args = ['serve', '--out', this.dir, '--seed', `${seed}`, '--faults', faults];
        this.harness = spawn(program('parley-jepsen'), args, { stdio: ['pipe', 'pipe', 2] });
        this.harness.stdin.on('error', () => {}); // The reply says that it has ended.
        this.#lines = createInterface(this.harness.stdout)[Symbol.asyncIterator]();
        this.ended = once(this.harness, 'close');
        await this.#reply();
        this.secret = await readFile(path.join(this.dir, 'cluster/secret'), 'utf8');
        this.pushes = await PushService.open();
        const settings = [
            '[chatd]',
            'workers = 1',
            'allow-network = 127.0.0.1/32',
            'allow-user-network = 127.0.0.1/32',
        ];
        if (bucket) {
            this.ports = await reservePorts();
            this.bucket = await Bucket.open({ dir: this.dir, port: this.ports.base });
            process.once('exit', () => this.bucket.process.kill('SIGKILL'));
            const [, files, , url, , login] = this.bucket.options;
            settings.push(`files = ${files}`, `s3 = ${url}`, `s3-login = ${login}`);
        }
        for (const [at, index] of this.indexes.entries()) {
            const file = path.join(this.dir, `cluster/f${at + 1}.ini`);
            await writeFile(file, [...settings, `index = ${index}`, ''].join('\n'));
        }
        await this.command('kill');
        await this.command('start');
    }

    get indexes() {
        return this.fronts.map((_, at) => path.join(this.dir, `index-${at + 1}`));
    }

    /* Disks that can lose power are mounted only in the harness's namespace. */
    get dataFolders() {
        const root = `/proc/${this.harness.pid}/root${this.dir}/cluster`;
        return this.nodes.split(',').map((_, at) => `${root}/n${at + 1}/data`);
    }

    /* jepsen/README.md lists the commands. */
    command(line) {
        this.harness.stdin.write(`${line}\n`);
        return this.#reply();
    }

    async #reply() {
        for (;;) {
            const { value: line = 'error it has ended' } = await this.#lines.next();
            const [word, value] = line.split(' ');
            if (word === 'ok') return;
            if (word === 'error') throw new Error(`parley-jepsen serve: ${line}`);
            if (word === 'nodes') this.nodes = value;
            else if (word === 'front') this.fronts.push(value);
            else this.onFault(line);
        }
    }

    /* Runs the `parley` command again until it succeeds, as an operator would during faults. */
    parley(...args) {
        const attempt = () => execute(program('parley'), [...args, '--nodes', this.nodes]);
        return retry(`parley ${args[0]}`, attempt, ({ code }) => code !== 2);
    }

    /* Replaces all data with the latest backup. */
    async restore() {
        await this.command('wipe');
        for (const index of this.indexes) await rm(index, { recursive: true, force: true });
        await this.command('start');
        await this.parley('restore', this.backups);
        await this.parley('restore', 'confirm', 'all');
        await rm(this.backups, { recursive: true }); // A folder serves only one cluster.
    }

    token(user) {
        const iat = Math.floor(Date.now() / 1000);
        return signToken(this.secret, user, { iat, exp: iat + TOKEN_SECONDS, jti: randomUUID() });
    }

    /* An idempotent request over HTTP, which involves none of the user's devices. */
    request(user, op, fields, front = this.fronts[0]) {
        const attempt = async () => {
            const client = new User(`http://${front}`, { token: this.token(user), device: 'http' });
            const timer = setTimeout(() => client.close(), REQUEST_MS);
            return client.ask(op, fields).finally(() => clearTimeout(timer));
        };
        return retry(op, attempt, ({ status = 500 }) => status >= 500 || status === 429);
    }

    async stop() {
        this.harness?.stdin.end();
        await Promise.all([this.ended, this.pushes?.close(), this.bucket?.close()]);
        this.ports?.release();
    }
}
