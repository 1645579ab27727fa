/* tests/model/leavers/slapd.mjs -- a company's LDAP directory: OpenLDAP on loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';

import { run } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';

export const PASSWORD = 'Company-pass-1';
const BASE = 'dc=example,dc=test';
const MANAGER = `cn=manager,${BASE}`;
const PORT_OFFSET = 7;

/** @param {string} name */
const dn = (name) => `uid=${name},${BASE}`;

export class Slapd {
    /** @type {string[]} The front-ends' options for this directory. */
    options = [];
    /** @type {import('node:child_process').ChildProcess | undefined} */
    #child;
    /** @type {string[]} */
    #asManager = [];
    #kill = () => this.#child?.kill('SIGKILL');

    /** @param {import('../../lib/cluster.mjs').Cluster} cluster @param {string[]} names */
    async start(cluster, names) {
        const url = `ldap://${cluster.address(PORT_OFFSET)}`;
        await mkdir(cluster.path('ldap'));
        const settings = [
            ...['core', 'cosine', 'inetorgperson'].map(
                (name) => `include /etc/ldap/schema/${name}.schema`,
            ),
            ...['modulepath /usr/lib/ldap', 'moduleload back_mdb', 'database mdb', 'dbnosync'],
            ...[`directory ${cluster.path('ldap')}`, `suffix ${BASE}`, `rootdn ${MANAGER}`],
            `rootpw ${PASSWORD}`,
        ];
        const entries = [
            `dn: ${BASE}\nobjectClass: domain\ndc: example\n`,
            ...names.map(
                (name) =>
                    `dn: ${dn(name)}\nobjectClass: inetOrgPerson\nuid: ${name}\ncn: ${name}\nsn: ${name}\nuserPassword: ${PASSWORD}\n`,
            ),
        ];
        const config = await cluster.file('slapd.conf', `${settings.join('\n')}\n`);
        const ldif = await cluster.file('people.ldif', entries.join('\n'));
        await run('/usr/sbin/slapadd', ['-q', '-f', config, '-l', ldif]);
        const words = ['-d', 'none', '-f', config, '-h', url];
        this.#child = spawn('/usr/sbin/slapd', words, { stdio: 'ignore' });
        process.on('exit', this.#kill);
        this.#asManager = ['-x', '-H', url, '-D', MANAGER, '-w', PASSWORD];
        await until('slapd is up', () => run('ldapwhoami', this.#asManager).catch(notYet));
        this.options = [
            ...['--ldap-url', url, '--ldap-base', BASE, '--ldap-bind-dn', MANAGER],
            ...['--ldap-password-file', await cluster.file('ldap.password', PASSWORD)],
        ];
    }

    /** @param {string[]} names */
    async remove(names) {
        await run('ldapdelete', [...this.#asManager, ...names.map(dn)]);
    }

    async stop() {
        process.off('exit', this.#kill);
        if (this.#child && this.#kill()) await once(this.#child, 'exit');
    }
}
