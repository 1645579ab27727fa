/* tests/model/deployment.mjs -- a cluster with two front-ends, its stand-in servers, and its
 * clock. */
import { rename, writeFile } from 'node:fs/promises';
import path from 'node:path';

import { User } from '../lib/client.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { FAKETIME } from '../lib/environment.mjs';
import { IdentityProvider } from '../web/lib/provider.mjs';
import { openPhotoHost } from './photo_host.mjs';
import { routeOf } from './promises.mjs';
import { Receivers } from './receivers.mjs';

export const FRONTS = [1, 2];
export const HOUR_MS = 3600 * 1000;

const realNow = Date.now;

export class Deployment {
    #clients = new Map(); // By front-end. Each request brings its own credentials.
    #hours = 0;
    #tokens = 0;

    /* folder: for the clock's file, which must exist before the first daemon starts. */
    async start(folder, nodes, run) {
        if (!FAKETIME) throw new Error('libfaketime is missing: install the package faketime');
        this.folder = folder;
        this.coverage = run.coverage;
        this.opensearch = run.options.opensearch;
        Object.assign(process.env, {
            LD_PRELOAD: FAKETIME,
            FAKETIME_TIMESTAMP_FILE: path.join(folder, 'clock'),
            FAKETIME_NO_CACHE: '1',
            FAKETIME_DONT_FAKE_MONOTONIC: '1',
            LOGD_TRUST_CLOCK: 'on', // The days that the model skips count as having passed.
        });
        await this.#advanceClock(0);
        this.cluster = await Cluster.start({ nodes, encryption: true });
        this.receivers = await Receivers.open(run);
        this.photoHost = await openPhotoHost(folder);
        this.provider = await IdentityProvider.start(FRONTS.map((j) => `${this.origin(j)}/`));
        const secret = await this.cluster.file('provider.secret', this.provider.secret);
        this.options = [
            ...['--oidc', this.provider.issuer, '--oidc-client', this.provider.client],
            ...['--oidc-secret', secret, '--oidc-days', '1', '--oidc-users', 'everyone'],
            ...['--mail', `smtp://127.0.0.1:${this.receivers.mailbox.port}`],
            ...['--mail-from', 'chat@example.org', '--digest-after', '1'],
            ...['--health-messages', 'off'], // They would arrive in the middle of any step.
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
        await this.cluster.endAll('SIGKILL');
        await this.#advanceClock(hours);
        for (const i of this.cluster.nodes) this.cluster.spawn(`logd-${i}`);
    }

    origin(front = 1) {
        return this.cluster.origin(front);
    }

    async startFront(front) {
        const search = this.opensearch
            ? ['--opensearch', this.opensearch, '--opensearch-prefix', 'model']
            : ['--index', this.cluster.path(`index-${front}`)];
        await this.cluster.startFront(front, [...this.options, ...search]);
        this.#clients.get(front)?.close();
        this.#clients.set(front, new User(this.origin(front)));
    }

    token(user, hours) {
        const iat = Math.floor(Date.now() / 1000);
        return this.cluster.token(user, { iat, exp: iat + hours * 3600, jti: `${++this.#tokens}` });
    }

    /* Records that a request for this path has succeeded. */
    served(url) {
        const route = routeOf(url);
        if (route) this.coverage.add(`route ${route}`);
    }

    /* Resolves to the response, whose body is still unread, or to null if the connection failed. */
    open(front, method, url, headers, body) {
        return this.#clients
            .get(front)
            .open(method, url, headers, (request) => request.end(body))
            .catch(() => null);
    }

    /* Resolves to {code, text, headers}. The code 0 means that the outcome is unknown. */
    async http(front, method, url, headers, body) {
        const reply = await this.#clients
            .get(front)
            .exchange(method, url, body, headers)
            .catch(() => ({ status: 0, body: '' }));
        if (reply.status >= 200 && reply.status < 300) this.served(url);
        return { code: reply.status, headers: reply.headers, text: `${reply.body}` };
    }

    async stop() {
        await this.cluster?.endAll('SIGKILL');
        await this.cluster?.stop();
        await this.receivers?.close();
        await this.provider?.goAway();
        this.photoHost?.close();
        for (const client of this.#clients.values()) client.close();
        Date.now = realNow;
    }
}
