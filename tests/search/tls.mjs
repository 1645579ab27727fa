/* tests/search/tls.mjs -- TLS and logins. The package has no security plugin, so nginx provides both. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { copyFile } from 'node:fs/promises';

import { run } from '../lib/environment.mjs';
import { notYet, until } from '../lib/until.mjs';
import { repeat } from '../limits/setup.mjs';
import { DIRECT, documented, finds, found } from './site.mjs';

const PASSWORD = 'p@ss "word"%20';

async function certificate(cluster, name) {
    const options = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name}`;
    const files = ['-keyout', `${name}.key`, '-out', `${name}.pem`];
    await run(
        'openssl',
        [...options.split(' '), '-addext', 'subjectAltName=IP:127.0.0.1', ...files],
        { cwd: cluster.dir },
    );
    return cluster.path(`${name}.pem`);
}

/* Returns the URL of OpenSearch behind it. */
async function startNginx({ cluster, proxy, cleanups }) {
    const kinds = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
    await cluster.file('users', `parley:{PLAIN}${PASSWORD}\n`);
    const config = await cluster.file(
        'nginx.conf',
        `daemon off; master_process off; pid nginx.pid; events { } http { access_log off;
        ${kinds.map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
        server {
            listen ${cluster.address(7)} ssl;
            ssl_certificate server.pem; ssl_certificate_key server.key;
            auth_basic search; auth_basic_user_file users;
            client_max_body_size 100k;
            location /search/ { proxy_pass ${proxy.url}/; }
        } }`,
    );
    const nginx = spawn('nginx', ['-p', cluster.dir, '-e', 'error.log', '-c', config], {
        stdio: 'ignore',
    });
    cleanups.push(() => nginx.kill('SIGKILL'));
    await until('nginx listens', () => fetch(`http://${cluster.address(7)}`).catch(notYet));
    return `https://${cluster.address(7)}/search`;
}

export const TLS = {
    async 'behind nginx, with TLS, a login and a limit on the size of requests'(site) {
        const { ann, cluster, proxy } = site;
        const [trusted, ca] = [
            await certificate(cluster, 'server'),
            await certificate(cluster, 'other'),
        ];
        const url = await startNginx(site);
        const login = await cluster.file('login', 'parley:misspelled\n');
        const settings = { opensearch: url, 'opensearch-ca': ca, 'opensearch-login': login };
        await site.startFront(1, ['opensearch'], {
            url,
            more: ['--opensearch-ca', ca, '--opensearch-login', login],
        });
        await repeat(20, () => ann.say(DIRECT, `note ${'.'.repeat(20000)}`), 4);
        await ann.say(DIRECT, 'finished');
        await site.reports(/search index.*certificate/);
        await site.doctorFails(/certificate/, settings);

        await copyFile(trusted, ca);
        cluster.signal('chatd-1', 'SIGHUP');
        await site.reports(/rejected the login/);
        await site.doctorFails(/login/, settings);
        assert.deepEqual(proxy.requests, []);

        await cluster.file('login', `parley:${PASSWORD}\n`);
        cluster.signal('chatd-1', 'SIGHUP');
        await finds(ann, 'finished', ['finished']);
        assert.equal((await found(ann, 'note')).length, 20);
        const { code, stdout, output } = await site.doctor(settings);
        assert.equal(code, 0, output);
        documented('doctor', 'doctor opensearch', stdout);
        await site.doctorFails(/certificate/, {
            ...settings,
            opensearch: url.replace('127.0.0.1', 'localhost'),
        });
        for (const secret of [PASSWORD, 'misspelled'])
            assert.ok(!(cluster.log + output).includes(secret));
    },

    async 'the next URL is used when one is down'(site) {
        const url = `http://${site.cluster.address(7)},${site.proxy.url}`;
        await site.startFront(1, ['opensearch'], { url });
        await site.ann.say(DIRECT, 'note');
        await finds(site.ann, 'note', ['note']);
        await site.doctorFails(new RegExp(site.cluster.address(7)), { opensearch: url });
    },
};
