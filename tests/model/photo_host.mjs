/* tests/model/photo_host.mjs -- an outside server with profile photos. Each photo is its own path. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import path from 'node:path';

/* Front-ends that start afterwards trust the server's certificate. */
export async function openPhotoHost(folder) {
    const [key, cert] = ['photos.key', 'photos.pem'].map((name) => path.join(folder, name));
    const words = [
        ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'],
        ...['-subj', '/CN=photos', '-addext', 'subjectAltName=IP:127.0.0.1', '-days', '3650'],
    ];
    execFileSync('openssl', [...words, '-keyout', key, '-out', cert], { stdio: 'ignore' });
    process.env.SSL_CERT_FILE = cert;
    const tls = { key: readFileSync(key), cert: readFileSync(cert) };
    const server = https.createServer(tls, (request, reply) => reply.end(request.url.slice(1)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server;
}
