/* tests/web/doctor/doctor.test.mjs -- `parley doctor` accepts correct settings, and names the cause of
 * each typical mistake. */
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import { after, before, test } from 'node:test';

import { Bucket } from '../lib/bucket.mjs';
import { Fcm } from '../lib/push_providers.mjs';
import { PASSWORD, Services } from './services.mjs';

const NOBODY = '0'.repeat(64); // The device token that the push checks use.
const UNRESOLVABLE = `${'x'.repeat(64)}.invalid`; // Its label is too long, so no query is sent.

/** @type {Services} */
let s;
before(async () => (s = await Services.start()));
after(() => s?.stop());

/* A check's status, followed by the codes of its problems. */
const verdict = ({ status, problems }) => [status, ...problems.map(({ code }) => code)].join(' ');

async function results(args, changes) {
    const { code, stdout, stderr } = await s.doctor([...args, '--json'], changes);
    assert.equal(stderr, '');
    const { ok, checks } = JSON.parse(stdout);
    const failed = checks.some(({ status }) => status === 'failed');
    assert.deepEqual([ok, code], failed ? [false, 1] : [true, 0]);
    return checks;
}

async function listen(server, host = '127.0.0.1') {
    server.on('connection', (socket) => socket.on('error', () => {}).unref());
    s.closers.push(() => void server.close());
    await once(server.listen(0, host), 'listening');
    return `${host}:${server.address().port}`;
}

const silent = () => listen(net.createServer());
const notHttp = () =>
    listen(
        net.createServer((socket) =>
            socket.once('data', () => socket.end('This is not an HTTP port')),
        ),
    );
const answering = (status, body) =>
    listen(http.createServer((_, reply) => reply.writeHead(status).end(body)));
const smtpError = (responseCode, text) => Object.assign(new Error(text), { responseCode });
const refusing = (code, text) => (_, __, done) => done(smtpError(code, text));
const mail = async (options, { certificate, scheme = 'smtp' } = {}) => ({
    mail: `${scheme}://127.0.0.2:${(await s.startMailbox(options, certificate)).port}`,
});
const turn = (address, secret = s.cluster.path('turn.secret')) => ({
    turn: `${secret} ${address}`,
});
const relay = async (port, ...options) => turn((await s.startRelay(port, port + 2, options))[0]);
const via = (proxy) => () => ({ origin: s.origins[proxy] });
const apns = (status, reason) => () => void s.apns.faults.set(NOBODY, [status, { reason }]);
const fcm = (code, error) => () => void s.fcm.faults.set(NOBODY, [code, { error }]);

/* A provider that has only a discovery document and an empty key set. */
async function sparseProvider(more = {}) {
    const server = http.createServer((_, reply) => reply.end(JSON.stringify(document)));
    const issuer = `http://${await listen(server)}`;
    const [authorization_endpoint, token_endpoint, jwks_uri] = Array(3).fill(issuer);
    const document = {
        issuer,
        authorization_endpoint,
        token_endpoint,
        jwks_uri,
        keys: [],
        ...more,
    };
    return { oidc: issuer };
}

/* MinIO behind a relay, which denies some requests as a bucket policy would, or changes times. */
async function minio({ denies = () => false, signedAt = '$&', date }) {
    const { port } = new URL(s.bucket.url);
    const server = http.createServer((request, reply) => {
        const { method, url, headers } = request;
        if (denies(method, url)) {
            return reply.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>');
        }
        const path = url.replace(/(?<=X-Amz-Date=)\w+/, signedAt);
        const relayed = (answer) =>
            answer.pipe(
                reply.writeHead(answer.statusCode, { ...answer.headers, ...(date && { date }) }),
            );
        request.pipe(http.request({ host: '127.0.0.1', port, method, path, headers }, relayed));
    });
    return { s3: `http://${await listen(server)}/chat` };
}

async function silentUdp() {
    const socket = s.closing(createSocket('udp4'));
    await once(socket.bind(0, '127.0.0.1'), 'listening');
    return turn(`turn:127.0.0.1:${socket.address().port}`);
}

/* For each check: [the mistake, the verdict, a text in the result, what causes it, arguments]. */
// prettier-ignore
const MISTAKES = {
    proxy: [
        ['the proxy is not in `proxy`', 'failed untrusted-proxy', 'proxy = 127.0.0.3', via('untrusted')],
        ['an unknown proxy forwards no address', 'warning unnamed-proxy', '127.0.0.3', via('bare')],
        ['no X-Forwarded-For', 'failed forwarded-for', 'X-Forwarded-For', via('noForwardedFor')],
        ['a garbled X-Forwarded-For', 'failed forwarded-for', '$remote_addr', via('garbledForwardedFor')],
        ['a second proxy', 'warning other-address', '10.1.2.3', via('innerAddress')],
        ['no X-Forwarded-Proto, which origin makes up for', 'ok', 'sees https', via('noProto')],
        ['neither Host nor X-Forwarded-Proto', 'failed scheme host', 'Host: chatd', via('noHost')],
        ['no Upgrade', 'failed websocket', 'status 426', via('noUpgrade')],
        ["nginx's default upload limit", 'warning upload-limit', 'file-bytes-max', via('smallUploads')],
        ['chatd is down', 'failed upstream', 'Start chatd', via('deadUpstream')],
        ['a login page in front', 'failed redirect', '/login', via('redirect')],
        ['another site', 'failed not-parley', 'origin', via('otherSite')],
        ['chatd was not reloaded', 'failed origin', 'reload', via('unlisted')],
        ['an expired certificate', 'failed certificate-expired', 'Renew', via('expired')],
        ['a certificate for another name', 'failed certificate-name', 'in origin', via('wrongName')],
        ['a self-signed certificate', 'failed certificate-untrusted', 'update-ca', via('selfSigned')],
        ['http:// for a TLS port', 'failed tls-port', 'https://', () => ({ origin: s.origins.sample.replace('https', 'http') })],
        ['https:// for a plain port', 'failed not-tls', 'in origin', async () => ({ origin: `https://${await answering(200)}` })],
    ],
    smtp: [
        ['a wrong password', 'failed login', 'mail-login', async () => ({ 'mail-login': await s.cluster.file('wrong', 'chat:wrong') })],
        ['no login', 'failed login-required', 'Set mail-login', () => ({ 'mail-login': null })],
        ['passwords are turned off', 'failed login-disabled', 'mail-oauth', () => mail({ onAuth: refusing(535, '5.7.139 disabled') })],
        ['only XOAUTH2 is offered', 'failed login-method', 'XOAUTH2', () => mail({ authMethods: ['XOAUTH2'] })],
        ['no login is offered', 'warning login-unused', '587', () => mail({ disabledCommands: ['AUTH'] })],
        ['a login is required but not offered', 'failed login-unused', '587', () => mail({ disabledCommands: ['AUTH'], onMailFrom: refusing(530, 'log in first') })],
        ['a local server requires STARTTLS', 'failed starttls-required', 'host name', async () => ({ mail: `smtp://127.0.0.1:${(await s.startMailbox({ authOptional: true, disabledCommands: ['AUTH'], onMailFrom: refusing(530, 'Must issue a STARTTLS command first') }, 'good', '127.0.0.1')).port}` })],
        ['a foreign sender', 'failed sender', 'mail-from', () => mail({ onMailFrom: refusing(553, 'not yours') })],
        ['an unknown recipient', 'failed recipient', '--send-to', () => mail({ onRcptTo: refusing(550, 'no such user') }), ['--send-to', 'bob@example.org']],
        ['no STARTTLS', 'failed no-starttls', 'smtps://', () => mail({ hideSTARTTLS: true })],
        ['smtps:// for a STARTTLS port', 'failed not-tls', 'smtp://', () => mail({}, { scheme: 'smtps' })],
        ['smtp:// for a TLS port', 'failed no-greeting', 'smtps://', () => mail({ secure: true }), ['--timeout', '8']],
        ['an expired certificate', 'failed certificate-expired', 'Renew', () => mail({}, { certificate: 'expired' })],
        ['a certificate for another name', 'failed certificate-name', 'in mail', () => mail({}, { certificate: 'other' })],
        ['a self-signed certificate', 'failed certificate-untrusted', 'update-ca', () => mail({}, { certificate: 'untrusted' })],
        ['a wrong port', 'failed refused', 'in mail', () => ({ mail: `smtp://127.0.0.2:${s.closed}` })],
        ['a rejected OAuth token, which the server quotes', 'failed login', '535 [secret]', async () => ({
            ...(await mail({ authMethods: ['XOAUTH2'], onAuth: ({ accessToken }, _, done) => done(smtpError(535, accessToken)) })),
            'mail-login': null,
            'mail-oauth': `http://${await answering(200, JSON.stringify({ access_token: 'Ab1'.repeat(40) }))}`,
            'mail-oauth-client': 'parley',
            'mail-oauth-secret': s.cluster.path('oidc.secret'),
        })],
        ['a wrong OAuth secret', 'failed oauth', 'mail-oauth-secret', async () => ({
            'mail-login': null,
            'mail-oauth': `${s.provider.issuer}/token`,
            'mail-oauth-client': s.provider.client,
            'mail-oauth-secret': await s.cluster.file('wrong', 'wrong'),
        })],
    ],
    oidc: [
        ['a wrong secret', 'failed client', 'oidc-secret', async () => ({ 'oidc-secret': await s.cluster.file('wrong', 'wrong') })],
        ['an unknown client', 'failed client', 'oidc-client', () => ({ 'oidc-client': 'nobody' })],
        ['an unregistered redirect URI', 'failed redirect-uri', 'Register https://chat.example.org/v1/oidc/back', () => ({ origin: 'https://chat.example.org' })],
        ['another name for the issuer', 'failed issuer', 'http://127.0.0.1:', () => ({ oidc: s.provider.issuer.replace('127.0.0.1', 'localhost') })],
        ['the URL of the discovery document', 'failed discovery', 'status 404', () => ({ oidc: `${s.provider.issuer}/.well-known/openid-configuration` })],
        ['the provider is down', 'failed provider-down', 'status 502', async () => ({ oidc: `http://${await answering(502)}` })],
        ['no token endpoint', 'failed endpoints', 'token_endpoint', () => sparseProvider({ token_endpoint: '' })],
        ['no keys and no email scope', 'failed keys scope client-unconfirmed redirect-unconfirmed', 'scope email', () => sparseProvider({ scopes_supported: ['openid', 'profile'] })],
        ['a provider that checks the code first', 'failed keys client-unconfirmed redirect-unconfirmed', 'invalid_grant', async () => sparseProvider({ token_endpoint: `http://${await answering(400, '{"error":"invalid_grant"}')}` })],
        ['a mistyped host', 'failed dns', 'in oidc', () => ({ oidc: `https://${UNRESOLVABLE}` })],
        ['a provider that hangs', 'failed timeout', 'in oidc', async () => ({ oidc: `http://${await silent()}` })],
    ],
    s3: [
        ['a wrong secret', 'failed secret', 's3-login', async () => ({ 's3-login': await s.cluster.file('wrong', 'parley:another-word') })],
        ['a wrong key id', 'failed key-id', 's3-login', async () => ({ 's3-login': await s.cluster.file('wrong', 'nobody:a-secret-word') })],
        ['the default region', 'failed region', 'eu-central-1', () => ({ 's3-region': null })],
        ['a missing bucket', 'failed bucket', 'NoSuchBucket', () => ({ s3: `${s.bucket.url}s` })],
        ['no bucket in the URL', 'failed not-s3', 'HOST/BUCKET', () => ({ s3: new URL(s.bucket.url).origin })],
        ['a web page', 'failed not-s3', 'console', async () => ({ s3: `http://${await answering(200, '<html/>')}/chat` })],
        ['a slow clock', 'failed clock', 'NTP', () => minio({ signedAt: '20200101T000000Z' })],
        ['a fast clock', 'failed clock', 'NTP', () => minio({ signedAt: '21000101T000000Z' })],
        ['a drifting clock', 'warning clock', 'minutes apart', () => minio({ date: new Date(Date.now() - 600000).toUTCString() })],
        ['no permission to read', 'failed permission permission', 'GetObject', () => minio({ denies: (method, url) => method === 'GET' && !url.includes('uploadId') })],
        ['no permission to list parts', 'failed permission', 'ListMultipartUploadParts', () => minio({ denies: (method) => method === 'GET' })],
        ['no CORS rule', 'failed cors', 'CORS', via('unlisted')],
        ['an address that browsers cannot reach', 'failed browsers', 'https://', () => ({ origin: 'https://chat.example.org' })],
        ['https:// for a plain port', 'failed not-tls', 'in s3', () => ({ s3: s.bucket.url.replace('http', 'https') })],
        ['a mistyped host', 'failed dns', 'in s3', () => ({ s3: `https://${UNRESOLVABLE}/chat` })],
        ['a store that hangs', 'failed timeout', '--timeout', async () => ({ s3: `http://${await silent()}/chat` }), ['--timeout', '1']],
    ],
    apns: [
        ['a revoked key', 'failed key', 'apns-key', apns(403, 'InvalidProviderToken')],
        ['a sandbox key', 'failed environment', 'sandbox', apns(403, 'BadEnvironmentKeyInToken')],
        ['a wrong clock', 'failed clock', 'NTP', apns(403, 'ExpiredProviderToken')],
        ["another team's app", 'failed topic', 'apns-topic', apns(400, 'TopicDisallowed')],
        ['a private address', 'failed egress', 'allow-network', () => ({ 'allow-network': null })],
        ['a name that only the proxy could resolve', 'failed dns', 'outbound-proxy-dns', () => ({ apns: `https://${UNRESOLVABLE}`, 'outbound-proxy': `http://127.0.0.1:${s.closed}` })],
        ['a dead outbound proxy', 'failed outbound-proxy', 'no-proxy', () => ({ 'outbound-proxy': `http://127.0.0.1:${s.closed}` })],
    ],
    fcm: [
        ['a deleted key', 'failed key', 'fcm-account', () => void (s.fcm.grantFault = 400)],
        ['a disabled API', 'failed api-disabled', 'Enable', fcm(403, { status: 'PERMISSION_DENIED', message: 'The API has not been used in project 1 before or it is disabled.' })],
        ['a missing role', 'failed permission', 'role', fcm(403, { status: 'PERMISSION_DENIED' })],
        ['a deleted project', 'failed rejected', 'project', fcm(404, { status: 'NOT_FOUND' })],
    ],
    opensearch: [
        ['the transport port', 'failed closed', '9200', async () => ({ opensearch: `http://${await notHttp()}` })],
        ['a path', 'failed path', 'Remove the path', async () => ({ opensearch: `http://${await answering(404, '{"error":{"type":"index_not_found_exception"}}')}/parley` })],
        ['SQLite is still in use', 'ok', 'rebuild --engine opensearch', async () => ({ index: s.cluster.path('index'), opensearch: `http://${await answering(200, '{"version":{"distribution":"opensearch","number":"3.5.0"}}')}` })],
    ],
    turn: [
        ['a wrong secret', 'failed credentials', 'static-auth-secret', async () => turn(s.turn[0], await s.cluster.file('wrong', 'wrong'))],
        ['slashes', 'failed syntax', 'without slashes', () => turn(s.turn[0].replace(':', '://'))],
        ['a closed UDP port', 'failed refused', 'in turn', () => turn(`turn:127.0.0.1:${s.closed}`)],
        ['a closed TCP port', 'failed refused', 'in turn', () => turn(`turn:127.0.0.1:${s.closed}?transport=tcp`)],
        ['a firewall that drops UDP', 'failed timeout', 'firewall', silentUdp],
        ['a web server', 'failed connection', 'not STUN', async () => turn(`turn:${await answering(200)}?transport=tcp`)],
        ['a certificate for another name', 'failed certificate-name', 'in turn', () => turn(s.turn[2].replace('127.0.0.1', 'localhost'))],
        ['turns: for a port without TLS', 'failed not-tls', 'TLS port in turn', async () => turn(`turns:${await silent()}`)],
        ['a mistyped host', 'failed dns', 'in turn', () => turn(`turn:${UNRESOLVABLE}`)],
        ['an open relay', 'warning open-relay', 'no-auth', () => relay(s.port + 1000, '--no-auth', '--relay-ip', '127.0.0.1')],
        ['NAT without external-ip', 'warning private-address', '127.0.0.2', () => relay(s.port + 1004, '--use-auth-secret', '--relay-ip', '127.0.0.2')],
        ['no UDP relaying', 'failed rejected', 'error 442', () => relay(s.port + 1100, '--use-auth-secret', '--relay-ip', '127.0.0.1', '--no-udp-relay')],
    ],
};

test('correct settings pass without a cluster, and leave nothing behind', async () => {
    s.apns.faults.set(NOBODY, [400, { reason: 'BadDeviceToken' }]);
    s.fcm.faults.set(NOBODY, Fcm.error(400, 'INVALID_ARGUMENT'));
    const checks = await results([]);
    assert.deepEqual(
        checks.map((result) => `${result.check} ${verdict(result)}`),
        ['proxy ok', 'smtp ok', 'oidc ok', Bucket.there ? 's3 ok' : 's3 not configured']
            .concat('webpush warning cluster', 'apns ok', 'fcm ok')
            .concat(
                'turn ok',
                'turn ok',
                'turn ok',
                'ldap not configured',
                'opensearch not configured',
            ),
        JSON.stringify(checks),
    );
    assert.match(checks[0].summary, /sees https:\/\/127\.0\.0\.1:\d+ from 127\.0\.0\.1,/);
    assert.ok(checks[2].notes[0].endsWith(` ${s.origins.sample}/v1/oidc/back`));
    assert.deepEqual(
        checks.filter(({ check }) => check === 'turn').map(({ summary }) => summary.slice(-3)),
        ['UDP', 'TCP', 'TLS'],
    );
    assert.deepEqual(s.mailbox.mails, []);
    assert.equal((await s.fcm.next(NOBODY)).dryRun, true);
    if (Bucket.there) assert.equal(await s.bucket.count(), 0);
    else console.log('skipped: the check of a working bucket needs MinIO');
});

test('--send-to sends one email', async () => {
    const { code, stdout } = await s.doctor(['smtp', '--send-to', 'alice@example.org']);
    assert.equal(code, 0);
    assert.match(
        stdout,
        /^smtp +ok: smtp:\S+ logged in, and sent an email to alice@example.org\n$/,
    );
    assert.deepEqual(
        s.mailbox.mails.splice(0).map(({ to }) => to),
        ['alice@example.org'],
    );
});

test("the manual's examples show what a passed check prints", async () => {
    s.apns.faults.set(NOBODY, [400, { reason: 'BadDeviceToken' }]);
    s.fcm.faults.set(NOBODY, Fcm.error(400, 'INVALID_ARGUMENT'));
    const words = (text) => text.trim().replace(/\s+/g, ' ');
    for (const name of ['authentication', 'integrations', 'notifications']) {
        const url = new URL(`../../../admin/docs/${name}.md`, import.meta.url);
        const page = await readFile(url, 'utf8');
        for (const [, args, shown] of page.matchAll(/\$ parley doctor (.*)\n([^`]*)/g)) {
            // webpush needs a cluster, so examples_test.py runs it.
            if (args === 'webpush' || (args === 's3' && !Bucket.there)) continue;
            const pattern = words(shown).replaceAll('...', '.*');
            const { stdout } = await s.doctor(
                args.split(' '),
                args === 's3' ? { files: 's3' } : {},
            );
            assert.match(words(stdout), RegExp(`^${pattern}$`));
        }
    }
    assert.equal(s.mailbox.mails.splice(0).length, 1);
    await s.fcm.next(NOBODY);
});

test("a server's text can neither show a secret nor control the terminal", async () => {
    const error_description = `${s.provider.secret} \x1b[2J\u202e\nsmtp ok`;
    const refusal = JSON.stringify({ error: 'invalid_client', error_description });
    const encoded = btoa(`\0chat\0${PASSWORD}`);
    const { code, stdout } = await s.doctor(['smtp', 'oidc'], {
        ...(await mail({ onAuth: refusing(535, `${PASSWORD} in ${encoded}`) })),
        ...(await sparseProvider({ token_endpoint: `http://${await answering(401, refusal)}` })),
    });
    assert.equal(code, 1);
    assert.match(
        stdout,
        /^smtp +failed: .*\n +cause: .*\n +error: .* \[secret\] in \[secret\]\n +fix: /,
    );
    assert.ok(stdout.includes('[secret] \\u001b[2J\\u202e\\u000asmtp ok\n'), stdout);
});

test('settings that chatd would refuse, and unknown checks, are usage errors', async () => {
    const invalid = await s.doctor([], { 'mail-from': null });
    assert.match(`${invalid.code} ${invalid.stderr}`, /^2 [^]*mail requires mail-from/);
    const unknown = await s.doctor(['email']);
    assert.match(`${unknown.code} ${unknown.stderr}`, /^2 [^]*unknown check "email"/);
});

test('a login in place of its file is shown without the password', async () => {
    for (const name of ['opensearch-login', 'mail-login', 's3-login', 'outbound-proxy-login']) {
        const { code, stderr } = await s.doctor([], { [name]: 'admin:hunter2' });
        assert.equal(code, 2);
        assert.ok(stderr.includes(`${name} = admin:***`) && !stderr.includes('hunter2'), stderr);
    }
});

for (const [check, mistakes] of Object.entries(MISTAKES)) {
    for (const [mistake, expected, text, cause, args = []] of mistakes) {
        const skip = check === 's3' && !Bucket.there && 'MinIO is not installed';
        test(`${check}: ${mistake}`, { skip }, async () => {
            const found = await results([check, ...args], await cause());
            assert.deepEqual(found.map(verdict), [expected], JSON.stringify(found));
            assert.ok(JSON.stringify(found).includes(text), JSON.stringify(found));
        });
    }
}
