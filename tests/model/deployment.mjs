/* tests/model/deployment.mjs -- a cluster with two front-ends, its stand-in servers, and its
 * clock. */
import { createHmac } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import http from 'node:http';
import path from 'node:path';

import { IdentityProvider } from '../web/lib/provider.mjs';
import { Site } from '../web/lib/push_site.mjs';
import { Receivers } from './receivers.mjs';

export const FRONTS = [1, 2];
export const HOUR_MS = 3600 * 1000;

const realNow = Date.now;
const FAKETIME = readdirSync('/usr/lib')
    .map((folder) => `/usr/lib/${folder}/faketime/libfaketimeMT.so.1`)
    .find(existsSync);

export class Deployment {
    #agents = new Map(); // By front-end.
    #hours = 0;
    #tokens = 0;
    #killAll = () => this.site.running.forEach(({ child }) => child.kill('SIGKILL'));

    /* folder: for the clock's file, which must exist before the first daemon starts. */
    async start(folder, nodes, run) {
        if (!FAKETIME) throw new Error('libfaketime is missing: install the package faketime');
        this.folder = folder;
        Object.assign(process.env, {
            LD_PRELOAD: FAKETIME,
            FAKETIME_TIMESTAMP_FILE: path.join(folder, 'clock'),
            FAKETIME_NO_CACHE: '1',
            FAKETIME_DONT_FAKE_MONOTONIC: '1',
        });
        await this.#advanceClock(0);
        this.site = await Site.open({ nodes, encryption: true });
        process.on('exit', this.#killAll);
        this.receivers = await Receivers.open(run);
        this.provider = await IdentityProvider.start(FRONTS.map((j) => `${this.origin(j)}/`));
        const secret = await this.site.file('provider.secret', this.provider.secret);
        this.options = [
            ...['--oidc', this.provider.issuer, '--oidc-client', this.provider.client],
            ...['--oidc-secret', secret, '--oidc-days', '1'],
            ...['--mail', `smtp://127.0.0.1:${this.receivers.mailbox.port}`],
            ...['--mail-from', 'chat@example.org', '--mail-after', '1'],
        ];
        await Promise.all(FRONTS.map((j) => this.startFront(j)));
    }

    /* Moves the wall clock of the daemons, of `parley` and of the stand-ins in this process. */
    async #advanceClock(hours) {
        this.#hours += hours;
        const file = process.env.FAKETIME_TIMESTAMP_FILE;
        await writeFile(`${file}.new`, `+${this.#hours}h`);
        await rename(`${file}.new`, file);
        Date.now = () => realNow() + this.#hours * HOUR_MS;
    }

    /* A running node follows a jump of its clock only slowly, so the nodes are down meanwhile. */
    async sleepFor(hours) {
        const nodes = [...this.site.running].map(([name, { child }]) => [name, child.spawnargs]);
        for (const [name] of nodes) await this.site.end(name, 'SIGKILL');
        await this.#advanceClock(hours);
        for (const [name, [, ...args]] of nodes) this.site.spawn(name, 'logd', args);
    }

    origin(front = 1) {
        return this.site.origin(front);
    }

    async startFront(front) {
        const index = path.join(this.site.dir, `index-${front}`);
        await this.site.startFront(front, [...this.options, '--index', index]);
        // libfaketime's shared memory would outlive a kill, and then break a process with that pid.
        for (const { child } of this.site.running.values()) {
            rmSync(`/dev/shm/faketime_shm_${child.pid}`, { force: true });
            rmSync(`/dev/shm/sem.faketime_sem_${child.pid}`, { force: true });
        }
        this.#agents.get(front)?.destroy();
        this.#agents.set(front, new http.Agent({ keepAlive: true, timeout: 2000 }));
    }

    /* The names of daemons that have exited by themselves. */
    get crashed() {
        const ended = ([, { child }]) => child.exitCode !== null || child.signalCode !== null;
        return [...this.site.running].filter(ended).map(([name]) => name);
    }

    token(user, hours) {
        const encode = (object) => Buffer.from(JSON.stringify(object)).toString('base64url');
        const now = Math.floor(Date.now() / 1000);
        const claims = { sub: user, iat: now, exp: now + hours * 3600, jti: `${++this.#tokens}` };
        const text = `${encode({ alg: 'HS256' })}.${encode(claims)}`;
        return `${text}.${createHmac('sha256', this.site.secret).update(text).digest('base64url')}`;
    }

    /* Resolves to the response, whose body is still unread, or to null if the connection failed. */
    open(front, method, url, headers, body) {
        return new Promise((resolve) => {
            const agent = url.startsWith('/v1/') && this.#agents.get(front);
            const request = http.request(this.origin(front) + url, { method, headers, agent });
            request.on('response', resolve).on('error', () => resolve(null));
            request.end(body);
        });
    }

    /* Resolves to {code, text, headers}. The code 0 means that the outcome is unknown. */
    async http(...request) {
        const response = await this.open(...request);
        const chunks = await response?.toArray().catch(() => null);
        if (!chunks) return { code: 0, text: '' };
        const { statusCode: code, headers } = response;
        return { code, headers, text: Buffer.concat(chunks).toString() };
    }

    async stop() {
        for (const name of [...(this.site?.running.keys() ?? [])]) {
            await this.site.end(name, 'SIGKILL');
        }
        await this.site?.close();
        await this.receivers?.close();
        await this.provider?.goAway();
        for (const agent of this.#agents.values()) agent.destroy();
        process.off('exit', this.#killAll);
        Date.now = realNow;
    }
}
