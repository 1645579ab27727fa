/* tests/fairness/rig.mjs -- mocks of the servers that a front-end calls, and users who load it.
 *
 * Options that the chatd under test does not know are left out, so that the same tests can be run
 * against an older release: PARLEY=/path/to/its/parley. */
import { generateKeyPairSync } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import { User } from '../lib/client.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { program, run } from '../lib/environment.mjs';
import { notYet, until } from '../lib/until.mjs';

export const MIB = 1024 * 1024;
export const PASSWORD = 'correct horse battery';

const KEY = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ format: 'jwk' });

export async function chatd(...args) {
    return (await run(program('chatd'), args)).stdout;
}

export const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));

/* Compression is off, because the tests' filler would shrink to nothing. */
export const userAt = (origin, settings) =>
    new User(origin, { page: origin, socketOptions: { perMessageDeflate: false }, ...settings });

export async function listen(server, host = '127.0.0.1') {
    const sockets = new Set();
    server.on('connection', (socket) => {
        sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
    });
    await new Promise((resolve) => server.listen(0, host, resolve));
    server.hangUp = () => sockets.forEach((socket) => socket.destroy());
    return server.unref();
}

/* Answers /fast, and OpenID Connect's discovery and keys. Everything else hangs. */
function mockWeb(request, response) {
    const issuer = `http://${request.headers.host}`;
    if (request.url === '/fast') response.end('<title>Fast</title>');
    if (request.url === '/keys') response.end(JSON.stringify({ keys: [KEY] }));
    if (request.url !== '/.well-known/openid-configuration') return;
    const endpoints = {
        authorization_endpoint: `${issuer}/authorize`,
        token_endpoint: `${issuer}/token`,
    };
    response.end(JSON.stringify({ issuer, jwks_uri: `${issuer}/keys`, ...endpoints }));
}

export class Rig {
    #users = 0;

    static async start(options, nodes = 1) {
        const rig = new Rig();
        rig.web = await listen(http.createServer(mockWeb));
        rig.fastWeb = await listen(http.createServer(mockWeb));
        rig.fast = `http://127.0.0.1:${rig.fastWeb.address().port}/fast`;
        rig.smtp = await listen(net.createServer()); // It never greets.
        rig.mock = `http://127.0.0.1:${rig.web.address().port}`;
        rig.cluster = await Cluster.dev({ nodes, fronts: 1, encryption: true });
        try {
            await rig.restart(options);
            rig.code = await rig.invite();
        } catch (error) {
            await rig.stop();
            throw error;
        }
        return rig;
    }

    /* Starts the front-end again, with these options in place of those given before. */
    async restart(options) {
        const all = {
            mail: `smtp://127.0.0.1:${this.smtp.address().port}`,
            'mail-from': 'parley@example.org',
            proxy: '127.0.0.1',
            workers: 2,
            oidc: this.mock,
            'oidc-client': 'parley',
            'oidc-secret': this.cluster.path('secret'),
            ...options,
        };
        await this.cluster.killFront(1);
        await this.cluster.startFront(
            1,
            Object.entries(all).flatMap(([name, value]) => [`--${name}`, value]),
        );
    }

    invite() {
        return this.cluster.invite('--uses', 1000);
    }

    token(id, claims) {
        return this.cluster.token(id, { iat: Math.floor(Date.now() / 1000), ...claims });
    }

    /* A new user with a token. */
    user(id = `user-${++this.#users}`) {
        return userAt(this.cluster.origin(), { id, token: this.token(id) });
    }

    /* A new user with an account and a cookie, and a password if they have a login. */
    account(login, code = this.code) {
        const name = `Account ${++this.#users}`;
        const password = login && PASSWORD;
        return userAt(this.cluster.origin()).signIn('join', {
            code,
            name,
            login,
            password,
        });
    }

    /* The daemon's peak resident memory in bytes since the last call. */
    async peakMemory(name) {
        const pid = this.cluster.pid(name);
        const status = await readFile(`/proc/${pid}/status`, 'utf8');
        await writeFile(`/proc/${pid}/clear_refs`, '5');
        return Number(/VmHWM:\s*(\d+)/.exec(status)[1]) * 1024;
    }

    /* The CPU time that all daemons have used so far, and how much was charged, in seconds. */
    async work() {
        // Thousands of readers can block this process until the server closes the connection.
        const charged = await until('the metrics are read', () =>
            this.cluster.metric('chatd_work_seconds_total').then((n) => [n], notYet),
        );
        let used = 0;
        for (const name of ['chatd-1', ...this.cluster.running('logd')]) {
            const stat = (await readFile(`/proc/${this.cluster.pid(name)}/stat`, 'utf8')).split(
                ' ',
            );
            used += (Number(stat[13]) + Number(stat[14])) / 100; // utime and stime, in ticks.
        }
        return { used, charged: charged[0] };
    }

    hangUp() {
        this.web.hangUp();
        this.smtp.hangUp();
    }

    async stop() {
        this.web.close();
        this.smtp.close();
        this.fastWeb.close().hangUp();
        this.hangUp();
        await this.cluster.stop();
    }
}
