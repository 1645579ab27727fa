/* tests/bench/oidc_sync.mjs -- what it costs to renew the access of many single sign-on users.
 *
 *     PARLEY=$PWD/build/parley node tests/bench/oidc_sync.mjs [USERS [INTERVAL_S [RATE_LIMIT]]]
 *
 * The users log in at a real provider that rotates its tokens and has the groups only in userinfo.
 * One whole sync is then measured. RATE_LIMIT is the token requests that it allows each second. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { Cluster } from '../lib/cluster.mjs';
import { until } from '../lib/until.mjs';
import { IdentityProvider } from '../web/lib/provider.mjs';

const [USERS = 10000, INTERVAL_S = 240, RATE_LIMIT = Infinity] = process.argv.slice(2).map(Number);
const LOGINS_AT_ONCE = 4;
const TICKS_PER_S = 100;

/* The provider's own store keeps only 1,000 entries. */
class Store {
    entries = new Map();
    uids = new Map();

    upsert(id, entry) {
        this.entries.set(id, entry);
        if (entry.uid) this.uids.set(entry.uid, id);
    }

    find = (id) => this.entries.get(id);
    findByUid = (uid) => this.find(this.uids.get(uid));
    consume = (id) => Object.assign(this.find(id), { consumed: Date.now() });
    destroy = (id) => this.entries.delete(id);
    revokeByGrantId = () => assert.fail('a token was used twice');
}

const cluster = await Cluster.start({ nodes: 3, partitions: 16 });
const provider = await IdentityProvider.start([cluster.url(1), cluster.url(1)]);
provider.renew('first', { refresh: true, adapter: Store });
const options = [
    ...[
        '--oidc',
        provider.issuer,
        '--oidc-client',
        provider.client,
        '--oidc-users',
        'everyone',
        '--oidc-admins',
        'admins',
    ],
    ...['--oidc-secret', await cluster.file('oidc.secret', provider.secret)],
];

/* Return the CPU time of each daemon, in seconds. */
function cpuSeconds() {
    return cluster.running().map((name) => {
        const fields = readFileSync(`/proc/${cluster.pid(name)}/stat`, 'utf8').split(' ');
        return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_S;
    });
}

async function commits() {
    const partitions = JSON.parse(await cluster.parley('partitions', '--json'));
    return partitions.reduce((sum, { commit }) => sum + commit, 0);
}

/* Return each daemon's CPU time, and the seconds and log entries, until `done` holds. */
async function measure(done) {
    const [entries, before, start] = [await commits(), cpuSeconds(), performance.now()];
    const seconds = () => (performance.now() - start) / 1000;
    await until('the end of the measurement', () => done(seconds()), { timeoutMs: 3600_000 });
    const cpu = cpuSeconds().map((total, i) => total - before[i]);
    return { cpu, seconds: seconds(), entries: (await commits()) - entries };
}

try {
    await cluster.startFront(1, [...options, '--oidc-sync-interval', '6h']);
    const names = Array.from({ length: USERS }, (_, i) => `user${i}`).values();
    await Promise.all(
        Array.from({ length: LOGINS_AT_ONCE }, async () => {
            for (const name of names)
                assert.equal((await provider.signIn(cluster.url(1), name)).result, '#signin=in');
        }),
    );
    const idle = await measure((seconds) => seconds > 20);

    let [second, allowed, refused] = [0, 0, 0];
    provider.tokenStatus = () => {
        if (Math.floor(Date.now() / 1000) > second)
            [second, allowed] = [Math.floor(Date.now() / 1000), RATE_LIMIT];
        if (allowed-- > 0) return 200;
        refused++;
        return 429;
    };
    await cluster.stopFront(1);
    provider.refreshes = [];
    await cluster.startFront(1, [...options, '--oidc-sync-interval', INTERVAL_S]);
    const sync = await measure(() => provider.refreshes.length >= USERS);
    assert.equal(new Set(provider.refreshes).size, USERS);

    console.log(`${USERS} users in ${sync.seconds.toFixed(0)} s, with ${sync.entries} log entries`);
    console.log(`${refused} requests were over the rate limit`);
    const shares = sync.cpu.map(
        (cpu, i) => (cpu - (idle.cpu[i] * sync.seconds) / idle.seconds) / INTERVAL_S,
    );
    for (const [i, name] of cluster.running().entries())
        console.log(`${name}: ${(100 * shares[i]).toFixed(1)}% of a core more than when idle`);
} finally {
    await cluster.stop();
    await provider.goAway();
}
