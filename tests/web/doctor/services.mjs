/* tests/web/doctor/services.mjs -- everything that a front-end connects to, on loopback: nginx, coturn,
 * MinIO, oidc-provider and smtp-server, and stand-ins for APNs and FCM. No node runs. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import net from 'node:net';

import { Cluster } from '../../lib/cluster.mjs';
import { FAKETIME, PARLEY, run } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { Bucket } from '../lib/bucket.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { IdentityProvider } from '../lib/provider.mjs';
import { Apns, Fcm } from '../lib/push_providers.mjs';

const FRONT = 9; // The relays of doctor.test.mjs use the ports of the others.
export const PASSWORD = 'a mail password';
const TURN_SECRET = 'between the front-ends and the relay';
const THREE_DAYS_AGO = ['env', `LD_PRELOAD=${FAKETIME}`, 'FAKETIME=-3d'];
const SAMPLE = new URL('../../../admin/package/nginx.conf', import.meta.url);

/* Changes to the sample for nginx, each of which gets a port. It connects to chatd from 127.0.0.2. */
const PROXIES = {
    sample: [],
    untrusted: ['proxy_bind 127.0.0.2', 'proxy_bind 127.0.0.3'],
    bare: [
        /proxy_bind 127.0.0.2([^]*)proxy_set_header X-Forwarded-For.*/,
        'proxy_bind 127.0.0.3$1',
    ],
    noForwardedFor: [/proxy_set_header X-Forwarded-For.*/, ''],
    garbledForwardedFor: ['$remote_addr', 'unknown'],
    innerAddress: ['$remote_addr', '10.1.2.3'],
    noProto: [/proxy_set_header X-Forwarded-Proto.*/, ''],
    noHost: [/proxy_set_header (Host|X-Forwarded-Proto).*/g, ''],
    noUpgrade: [/proxy_set_header Upgrade.*/, ''],
    smallUploads: [/client_max_body_size.*/, ''],
    deadUpstream: [/proxy_pass .*/, 'proxy_pass http://127.0.0.1:CLOSED;'],
    redirect: [/proxy_pass .*/, 'return 302 https://localhost/login;'],
    otherSite: [/proxy_pass .*/, 'return 200 "<html>Welcome";'],
    unlisted: [],
    expired: [/good\.pem/g, 'expired.pem'],
    wrongName: [/good\.pem/g, 'other.pem'],
    selfSigned: [/good\.pem/g, 'untrusted.pem'],
};

export class Services {
    closers = [];
    origins = {};

    static async start() {
        const services = new Services();
        services.cluster = await Cluster.create();
        services.port = services.cluster.port;
        services.closed = services.port + 1; // Nothing listens there.
        services.front = services.port + 1000 + FRONT;
        try {
            await services.startAll();
        } catch (error) {
            await services.stop();
            throw error;
        }
        return services;
    }

    async startAll() {
        await Promise.all([
            this.certificate('good', 'IP:127.0.0.1,IP:127.0.0.2'),
            this.certificate('other', 'DNS:other.example.org'),
            this.certificate('untrusted', 'IP:127.0.0.1,IP:127.0.0.2'),
            this.certificate('expired', 'IP:127.0.0.1,IP:127.0.0.2', ...THREE_DAYS_AGO),
        ]);
        await this.startProxies();
        this.turn = await this.startRelay(this.port + 3, this.port + 4);
        this.mailbox = await this.startMailbox();
        this.provider = await IdentityProvider.start([
            `${this.origins.sample}/`,
            'http://127.0.0.1/',
        ]);
        this.closers.push(() => this.provider.goAway());
        this.apns = this.closing(await Apns.open(this.cluster));
        this.fcm = this.closing(await Fcm.open(this.cluster));
        const cors = `${this.origins.sample},https://chat.example.org`;
        const env = { MINIO_SITE_REGION: 'eu-central-1', MINIO_API_CORS_ALLOW_ORIGIN: cors };
        if (Bucket.there) this.bucket = this.closing(await Bucket.open(this.cluster, env));
        const trusted = ['good', 'other', 'expired', 'apns'].map((name) =>
            this.cluster.path(`${name}.pem`),
        );
        await this.cluster.file(
            'trusted.pem',
            await Promise.all(trusted.map((file) => readFile(file))),
        );
        this.settings = await this.correctSettings();
    }

    async correctSettings() {
        const flags = [...this.apns.options, ...this.fcm.options, ...(this.bucket?.options ?? [])];
        const pairs = flags.flatMap((flag, i) => (i % 2 ? [] : [[flag.slice(2), flags[i + 1]]]));
        return {
            ...Object.fromEntries(pairs),
            's3-region': 'eu-central-1',
            files: 'cluster',
            listen: `127.0.0.1:${this.front}`,
            nodes: `127.0.0.1:${this.closed}`,
            origin: this.origins.sample,
            'allow-network': '127.0.0.0/8',
            mail: `smtp://127.0.0.2:${this.mailbox.port}`,
            'mail-from': 'chat@example.org',
            'mail-login': await this.cluster.file('mail.login', `chat:${PASSWORD}\n`),
            oidc: this.provider.issuer,
            'oidc-client': this.provider.client,
            'oidc-users': 'everyone',
            'oidc-secret': await this.cluster.file('oidc.secret', this.provider.secret),
            turn: `${await this.cluster.file('turn.secret', TURN_SECRET)} ${this.turn.join(' ')}`,
        };
    }

    closing(server) {
        this.closers.push(() => server.close());
        return server;
    }

    /* A self-signed certificate, followed by its key. */
    async certificate(name, names, ...wrapper) {
        const [program, ...args] = [
            ...wrapper,
            ...['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
            ...[
                '-nodes',
                '-days',
                '1',
                '-subj',
                `/CN=${name}`,
                '-addext',
                `subjectAltName=${names}`,
            ],
            ...['-keyout', '-'],
        ];
        await this.cluster.file(`${name}.pem`, (await run(program, args)).stdout);
    }

    async serve(port, program, ...args) {
        const server = spawn(program, args.map(String), { stdio: ['ignore', 'ignore', 2] });
        this.closers.push(() => server.kill('SIGKILL') && once(server, 'exit'));
        await until(`${program} listens`, () => {
            assert.equal(server.exitCode, null, `${program} exited`);
            const socket = net.connect(port, '127.0.0.1');
            return once(socket, 'connect')
                .catch(notYet)
                .finally(() => socket.destroy());
        });
    }

    async startProxies() {
        const [head, server] = (await readFile(SAMPLE, 'utf8')).split(/^(?=server \{)/m);
        let config = head.replace(/(^ +server .*\n)+/m, `server 127.0.0.1:${this.front};\n`);
        for (const [i, [name, [from = '', to = '']]] of Object.entries(PROXIES).entries()) {
            const port = this.port + 100 * (1 + Math.floor(i / 10)) + (i % 10);
            this.origins[name] = `https://127.0.0.1:${port}`;
            config += server
                .replace('listen 443', `listen 127.0.0.1:${port}`)
                .replace(/\/etc\/parley\/\w+\.pem/g, this.cluster.path('good.pem'))
                .replace(/proxy_ssl.*/g, '')
                .replace('https://chatd', 'http://chatd')
                .replace('location / {', '$& proxy_bind 127.0.0.2;')
                .replace(from, to)
                .replace('CLOSED', this.closed);
        }
        assert.doesNotMatch(config, /192\.0\.2\./, "the sample's addresses must be replaced");
        const kinds = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
        const file = await this.cluster.file(
            'nginx.conf',
            'daemon off; master_process off; pid nginx.pid; events { } http { access_log off;' +
                `${kinds.map((kind) => `${kind}_temp_path ${kind};`).join('')}\n${config} }`,
        );
        await this.serve(
            this.port + 100,
            'nginx',
            '-p',
            this.cluster.dir,
            '-e',
            'error.log',
            '-c',
            file,
        );

        const listed = Object.values(this.origins).filter((one) => one !== this.origins.unlisted);
        this.cluster.spawn(`chatd-${FRONT}`, ['--proxy', '127.0.0.2', '--origin', listed.join()]);
        await this.cluster.ready(FRONT, '/healthz');
    }

    /* Returns its addresses for UDP, TCP and TLS. */
    async startRelay(port, tlsPort, options = ['--use-auth-secret', '--relay-ip', '127.0.0.1']) {
        await this.serve(
            port,
            'turnserver',
            ...['-n', '--listening-ip', '127.0.0.1', '--listening-port', port, ...options],
            ...['--tls-listening-port', tlsPort, '--no-dtls', '--no-cli', '--relay-threads', 0],
            ...['--cert', this.cluster.path('good.pem'), '--pkey', this.cluster.path('good.pem')],
            ...(options.includes('--no-auth') ? [] : [`--static-auth-secret=${TURN_SECRET}`]),
            ...['--realm', 'parley', '--db', this.cluster.path(`turn-${port}.db`)],
            ...['--log-file', 'stdout', '--pidfile', this.cluster.path('relay.pid')],
        );
        const address = `127.0.0.1:${port}`;
        return [`turn:${address}`, `turn:${address}?transport=tcp`, `turns:127.0.0.1:${tlsPort}`];
    }

    /* By default it requires STARTTLS and a login. chatd uses TLS, as this is not 127.0.0.1. */
    async startMailbox(options = {}, certificate = 'good', host = '127.0.0.2') {
        const pem = await readFile(this.cluster.path(`${certificate}.pem`));
        const onAuth = ({ password }, _, done) =>
            password === PASSWORD ? done(null, { user: 'chat' }) : done(new Error('Invalid login'));
        const all = { key: pem, cert: pem, hideSTARTTLS: false, authOptional: false, onAuth };
        const mailbox = await Mailbox.open({ ...all, closeTimeout: 1, ...options }, host);
        mailbox.server.on('error', () => {}); // Clients hang up on bad certificates.
        return this.closing(mailbox);
    }

    /* Runs `parley doctor` with the correct settings, except for changes; null removes one. */
    async doctor(args, changes = {}) {
        const lines = Object.entries({ ...this.settings, ...changes })
            .filter(([, value]) => value !== null)
            .map(([name, value]) => `${name} = ${value}\n`);
        const config = await this.cluster.file('chatd.ini', ['[chatd]\n', ...lines]);
        const words = ['doctor', '--config', config, ...args];
        const env = { ...process.env, SSL_CERT_FILE: this.cluster.path('trusted.pem') };
        const { code = 0, stdout, stderr } = await run(PARLEY, words, { env }).catch((e) => e);
        if (/Sanitizer|runtime error/.test(stderr)) throw new Error(stderr);
        return { code, stdout, stderr };
    }

    async stop() {
        for (const close of this.closers.reverse()) await close();
        await this.cluster.stop();
    }
}
