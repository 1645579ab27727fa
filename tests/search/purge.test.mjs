/* tests/search/purge.test.mjs -- erased words leave OpenSearch's files. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { run, shiftedClock } from '../lib/environment.mjs';
import { NEEDS_OPENSEARCH, OpenSearch } from '../lib/opensearch.mjs';
import { notYet, until } from '../lib/until.mjs';
import { repeat } from '../limits/setup.mjs';
import { DIRECT, finds, Site } from './site.mjs';

const SECRET = 'qzjxkvwpyfgb'; // It has no repeats, so compression leaves it readable.

/* Merges keep deleted documents until the shard's retention leases have moved past them, which
 * takes up to 30 seconds. */
async function leasesAreCurrent(site) {
    const { indices } = await site.index('GET', '/_stats?level=shards');
    const [shard] = Object.values(indices)[0].shards[0];
    const { leases } = shard.retention_leases;
    return leases.every((lease) => lease.retaining_seq_no > shard.seq_no.max_seq_no);
}

async function eraseAndPurge(site) {
    const { ann, ben, cluster, proxy, server } = site;
    const filesWithSecret = async () =>
        (await run('grep', ['-rl', SECRET, server.folder()]).catch((error) => error)).stdout;
    // One deletion among this many messages is too little for a merge with default settings.
    await site.startFront(1, []);
    await repeat(100, () => ann.say(DIRECT, 'note'));
    await ben.say(DIRECT, SECRET);
    await cluster.stopFront(1);
    await site.startFront(1, ['opensearch']);
    await finds(ann, SECRET, [SECRET]);
    await cluster.parley('user', 'erase', '--yes', 'ben');
    await site.forgets(SECRET);
    await until('the leases are current', () => leasesAreCurrent(site), {
        timeoutMs: 120000,
        pauseMs: 1000,
    });
    assert.notEqual(await filesWithSecret(), '');
    assert.ok(!proxy.requests.some(({ url }) => url.includes('_forcemerge')));

    await cluster.stopFront(1);
    const env = shiftedClock('+6h');
    await site.startFront(1, ['opensearch'], { env });
    await until(
        'no file has the erased word',
        async () => {
            const files = await filesWithSecret();
            return files === '' || notYet(files);
        },
        { pauseMs: 1000 },
    );
    assert.ok(await site.stores('note'));
}

test('erased words are purged from the files after six hours', NEEDS_OPENSEARCH, async (t) => {
    const server = await OpenSearch.start();
    t.after(() => server.stop());
    await Site.with({ server }, eraseAndPurge);
});
