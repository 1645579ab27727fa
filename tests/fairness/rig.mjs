/* tests/fairness/rig.mjs -- a cluster with one front-end, with mocks of the servers that it calls.
 *
 * Options that the chatd under test does not know are left out, so that the same tests can be run
 * against an older release: PARLEY=/path/to/its/parley. */
import { execFile } from 'node:child_process';
import { createHmac, generateKeyPairSync } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import path from 'node:path';
import { promisify } from 'node:util';
import { Cluster, PARLEY } from '../web/lib/cluster.mjs';
import { User } from './client.mjs';

export const MIB = 1024 * 1024;
export const PASSWORD = 'correct horse battery';

const KEY = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ format: 'jwk' });

export async function chatd(...args) {
    return (await promisify(execFile)(path.join(path.dirname(PARLEY), 'chatd'), args)).stdout;
}

export const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));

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
        rig.cluster = await Cluster.start({ nodes, encryption: true });
        rig.url = rig.cluster.url(1);
        try {
            rig.secret = (await readFile(path.join(rig.cluster.dir, 'secret'), 'utf8')).trimEnd();
            await rig.cluster.kill('chatd-2');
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
        const help = await chatd('--help');
        const all = {
            mail: `smtp://127.0.0.1:${this.smtp.address().port}`,
            'mail-from': 'parley@example.org',
            proxy: '127.0.0.1',
            oidc: this.mock,
            'oidc-client': 'parley',
            'oidc-secret': path.join(this.cluster.dir, 'secret'),
            ...options,
        };
        // An alias is listed as "(alias: --name)".
        const known = Object.entries(all).filter(([name]) => help.match(`--${name}[ )]`));
        const front = this.cluster.again.at(-1);
        const ended = front && new Promise((resolve) => front.once('exit', resolve));
        await this.cluster.killFront(1);
        await ended;
        this.cluster.command = this.command ??= this.cluster.command;
        await this.cluster.startFront(
            1,
            ...known.flatMap(([name, value]) => [`--${name}`, `${value}`]),
        );
    }

    async invite() {
        return /#join=(\S+)/.exec(await this.cluster.parley('invite', '--uses', '1000'))[1];
    }

    token(id, claims = {}) {
        const encode = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
        const now = Math.floor(Date.now() / 1000);
        const text = `${encode({ alg: 'HS256' })}.${encode({ sub: id, iat: now, exp: now + 86400, ...claims })}`;
        return `${text}.${createHmac('sha256', this.secret).update(text).digest('base64url')}`;
    }

    /* A new user with a token. */
    user(id = `user-${++this.#users}`) {
        return new User(this.url, { id, token: this.token(id) });
    }

    /* A new user with an account and a cookie, and a password if they have a login. */
    account(login) {
        const name = `Account ${++this.#users}`;
        const password = login && PASSWORD;
        return new User(this.url, {}).signIn('join', { code: this.code, name, login, password });
    }

    /* Returns a function that sums the series whose names match, over the given daemons. */
    async metrics(...names) {
        const lines = [];
        for (const name of names) {
            const command = await this.cluster.commandOf(name);
            const response = await fetch(`http://${command[command.indexOf('--ops') + 1]}/metrics`);
            lines.push(...(await response.text()).split('\n'));
        }
        return (series) =>
            lines
                .filter((line) => line.startsWith(series))
                .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
    }

    /* The daemon's peak resident memory in bytes since the last call. */
    async peakMemory(name) {
        const pid = (await readFile(path.join(this.cluster.dir, `${name}.pid`), 'utf8')).trim();
        const status = await readFile(`/proc/${pid}/status`, 'utf8');
        await writeFile(`/proc/${pid}/clear_refs`, '5');
        return Number(/VmHWM:\s*(\d+)/.exec(status)[1]) * 1024;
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
