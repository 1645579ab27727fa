/* tests/model/leavers/company.mjs -- a cluster with default settings, whose users come from a real
 * LDAP directory and a real OpenID provider, and a clock that the test can move. */
import { renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { FAKETIME } from '../../lib/environment.mjs';
import { IdentityProvider } from '../../web/lib/provider.mjs';
import { PushService } from '../../web/lib/push_service.mjs';
import { FRONTS } from '../deployment.mjs';
import { expectEqual } from '../findings.mjs';
import { cookieOf } from '../ops/accounts.mjs';
import { PASSWORD, Slapd } from './slapd.mjs';

const STEP_PAUSE_MS = 10; // Real time for the directory and the provider to respond.

const realNow = Date.now;

/** @typedef {'LDAP' | 'OpenID Connect'} Source */
/** @typedef {{name: string, id: string, password: string, source: Source, browser: User}} Person */

export class Company {
    #slapd = new Slapd();
    /** @type {User[]} */
    #clients = [];
    /** @type {User[]} */
    #online = [];
    #skippedSeconds = 0;

    /** @param {string[]} inDirectory The names in the LDAP directory. */
    async start(inDirectory) {
        if (!FAKETIME) throw new Error('libfaketime is missing: install the package faketime');
        const cluster = (this.cluster = await Cluster.create());
        this.#skip(0);
        // Unlike in deployment.mjs, the monotonic clock moves too, so that timers fire.
        const env = {
            LD_PRELOAD: FAKETIME,
            FAKETIME_TIMESTAMP_FILE: cluster.path('clock'),
            FAKETIME_NO_CACHE: '1',
            FAKETIME_DONT_FAKE_MONOTONIC: '0',
        };
        await cluster.startNode(1, [], { env });
        await cluster.parley('cluster', 'init', '--partitions', 1);
        await cluster.parley('org', 'encrypt', 'off');
        await this.#slapd.start(cluster, inDirectory);
        this.push = await PushService.open();
        this.provider = await IdentityProvider.start(FRONTS.map((j) => cluster.url(j)));
        this.provider.renew('first', { refresh: true });
        const options = [
            ...this.#slapd.options,
            ...['--oidc', this.provider.issuer, '--oidc-client', this.provider.client],
            ...['--oidc-secret', await cluster.file('provider.secret', this.provider.secret)],
            ...['--oidc-users', 'everyone'],
        ];
        await Promise.all(FRONTS.map((j) => cluster.startFront(j, options, { env })));
        this.visitors = FRONTS.map((j) => this.client(j));
    }

    /** @param {number} front @param {{cookie?: string, token?: string}} credentials */
    client(front, credentials = {}) {
        const settings = { page: this.cluster.origin(), device: 'desk', ...credentials };
        this.#clients.push(new User(this.cluster.origin(front), settings));
        return this.#clients.at(-1);
    }

    /** What ops/passkeys.mjs needs of a run. */
    get asRun() {
        return {
            deployment: this.cluster,
            request: (_, op, fields) => this.visitors[0].ask(op, fields),
        };
    }

    /**
     * An account that single sign-on creates can have no password or passkey. So with `linked`,
     * the person joins by invitation first.
     * @param {Source} source @param {string} name @param {boolean} linked
     * @returns {Promise<Person>}
     */
    async logIn(source, name, linked) {
        const browser = this.client(1);
        const login = { login: name, password: PASSWORD };
        if (source === 'LDAP') {
            await browser.signIn('login', login);
        } else if (linked) {
            await browser.signIn('join', { code: await this.cluster.invite(), name, ...login });
            const { headers } = await browser.fetch(
                'POST',
                '/v1/oidc/link',
                JSON.stringify({ old: PASSWORD }),
            );
            const cookies = new Map(
                [browser.cookie, cookieOf(headers)].map((one) => one.split('=')),
            );
            const { result, cookie } = await this.provider.signIn(this.cluster.url(1), name, {
                cookies,
                query: '?link=1',
            });
            expectEqual(result, '#signin=linked', 'linking fails', name);
            browser.cookie = cookie;
        } else {
            const { result, cookie } = await this.provider.signIn(this.cluster.url(1), name);
            expectEqual(result, '#signin=in', 'single sign-on fails', name);
            browser.cookie = cookie;
            browser.id = (await browser.ask('me.get')).u;
        }
        return { name, id: browser.id, password: PASSWORD, source, browser };
    }

    /** Tells only the sources, and they send nothing to Parley. @param {Person[]} people */
    async dismiss(people) {
        const names = (wanted) =>
            people.filter(({ source }) => source === wanted).map(({ name }) => name);
        await this.#slapd.remove(names('LDAP'));
        for (const name of names('OpenID Connect')) this.provider.disabled.add(name);
    }

    /** A client that disconnect() closes. @param {number} front @param {string} cookie */
    onlineClient(front, cookie) {
        this.#online.push(this.client(front, { cookie }));
        return this.#online.at(-1);
    }

    disconnect() {
        for (const client of this.#online) client.close();
    }

    #skip(seconds) {
        const file = this.cluster.path('clock');
        this.#skippedSeconds += seconds;
        writeFileSync(`${file}.new`, `+${this.#skippedSeconds}`);
        renameSync(`${file}.new`, file);
        Date.now = () => realNow() + 1000 * this.#skippedSeconds;
    }

    /* Lets a second pass. It waits for both front-ends to read from the node, so on a busy machine
     * the clock slows down, and no timeout is skipped over. */
    async tick() {
        this.#skip(1);
        const read = (visitor) => visitor.status('invitation', { code: 'x'.repeat(43) });
        await Promise.all([sleep(STEP_PAUSE_MS), ...this.visitors.map(read)]);
    }

    async stop() {
        for (const client of this.#clients) client.close();
        await this.cluster?.endAll('SIGKILL');
        await this.#slapd.stop();
        await this.provider?.goAway();
        await this.push?.close();
        Date.now = realNow;
        await this.cluster?.stop();
    }
}
