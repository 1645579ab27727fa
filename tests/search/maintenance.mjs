/* tests/search/maintenance.mjs -- the index in an OpenSearch that has its own rules and history. */
import assert from 'node:assert/strict';

import { until } from '../lib/until.mjs';
import { newGroup } from '../limits/setup.mjs';
import { edit } from './both_engines.mjs';
import { isBulk } from './proxy.mjs';
import { DIRECT, documented, finds } from './site.mjs';

const HOUR_MS = 3600000;

export const MAINTENANCE = {
    async 'new messages leave nothing to purge, and a restored snapshot loses none'(site) {
        const { ann, server, prefix } = site;
        await site.startFront(1, ['opensearch']);
        const texts = [];
        const say = async () => {
            await ann.say(DIRECT, texts[texts.push(`note ${texts.length}`) - 1]);
            await finds(ann, 'note', texts);
        };
        await say();
        await say();
        const [name] = await site.indexNames();
        const { indices } = await server.ask('GET', `/${name}/_stats/indexing,docs`);
        // Two messages, their chat, and two partitions.
        assert.equal(indices[name].primaries.docs.count, 5);
        assert.equal(indices[name].primaries.indexing.index_total, 5);

        const snapshot = `/_snapshot/${prefix}/one`;
        await server.ask('PUT', `/_snapshot/${prefix}`, {
            type: 'fs',
            settings: { location: prefix },
        });
        await server.ask('PUT', `${snapshot}?wait_for_completion`, { indices: name });
        await say();
        await server.ask('POST', `/${name}/_close`);
        await server.ask('POST', `${snapshot}/_restore`, {});
        await until('it is replaced', async () => (await site.indexNames()).length > 1);
        await finds(ann, 'note', texts);
    },

    async 'an index from version 0.4, which holds its own progress, stays in use'(site) {
        const { ann, cluster, server } = site;
        // The way to the index is the manual's.
        await site.startFront(1, ['sqlite', 'opensearch']);
        await site.frontsReport(1);
        const { stdout } = await site.doctor({ opensearch: site.proxy.url, index: cluster.dir });
        documented('search', 'doctor opensearch', stdout);
        for (const command of [
            'search rebuild',
            'search status',
            'search rebuild --engine opensearch',
        ])
            documented('search', command, await cluster.parley(...command.split(' ')));
        await cluster.stopFront(1);
        const [name] = await site.indexNames();
        await server.ask('DELETE', `/${name}-progress`);
        for (const part of [0, 1])
            await server.ask('PUT', `/${name}/_doc/partition-${part}?routing=${part}`, {});
        await site.startFront(1, ['opensearch']);
        const c = await newGroup(ann, { title: 'Plans' });
        for (const texts of [['first'], ['first', 'second']]) {
            await ann.say(c, texts.at(-1));
            await finds(ann, 'in:plans', texts);
        }
        assert.deepEqual(Object.keys(await site.index('GET', '/_settings')), [name]);
    },

    async 'a rejected document does not hold up the others, and is reported'(site) {
        const { ann, cluster, proxy } = site;
        const filtered = (request) => isBulk(request) && request.body.includes('<script>');
        proxy.intercept = (request) => filtered(request) && { status: 403, body: 'Forbidden' };
        await site.startFront(1, ['opensearch']);
        const c = await newGroup(ann, { title: '<script>' });
        const { s } = await ann.say(c, 'note outdated');
        await finds(ann, 'note', ['note outdated']);
        await edit(ann, c, s, 'note <script>');
        await ann.say(c, 'note later');
        await finds(ann, 'note', ['note later']);
        await cluster.stopFront(1); // A running front-end counts them only once a minute.
        await cluster.startFront(1);
        await site.reports(/OpenSearch has rejected: 2/);
    },

    async 'the index of an earlier prefix is deleted once it has been unused for a day'(site) {
        const { ann, cluster, server } = site;
        const names = [];
        for (const prefix of ['older', 'newer'].map((one) => site.prefix + one)) {
            await site.startFront(1, ['opensearch'], { prefix });
            if (names.length === 0) await ann.say(DIRECT, 'note');
            await finds(ann, 'note', ['note']);
            await cluster.stopFront(1);
            names.push(Object.keys(await server.ask('GET', `/${prefix}-*,-*-progress`))[0]);
        }
        for (const [i, hours] of [25, 23].entries()) {
            const _meta = { used_ms: Date.now() - hours * HOUR_MS };
            await server.ask('PUT', `/${names[i]}/_mapping`, { _meta });
        }
        await site.startFront(1, ['opensearch']);
        const exists = async (name) => Object.keys(await server.ask('GET', `/${name}*`)).length > 0;
        await until('the older one is deleted', async () => !(await exists(names[0])));
        await site.reports(new RegExp(names[0]), false);
        await site.reports(new RegExp(`DELETE /${names[1]}`));
        assert.ok(await exists(names[1]));
        documented('search', 'status', (await site.status()).replace('newer-', '-'));
    },
};

/* These cases change settings that would affect the others. */
export const CLUSTER_WIDE = {
    async 'the index follows a template and the minimum refresh interval'(site) {
        const { ann, cluster, server, prefix } = site;
        const limit = (value) =>
            server.ask('PUT', '/_cluster/settings', {
                transient: {
                    'cluster.default.index.refresh_interval': value,
                    'cluster.minimum.index.refresh_interval': value,
                },
            });
        const template = (settings) =>
            server.ask('PUT', `/_index_template/${prefix}`, {
                index_patterns: [`${prefix}-*`],
                template: { settings },
            });
        site.cleanups.push(() => limit(null));
        await limit('1s');
        await site.startFront(1, ['opensearch']);
        await ann.say(DIRECT, 'note');
        await finds(ann, 'note', ['note']);
        assert.match((await site.doctor()).output, /after up to 1s/);

        await template({ refresh_interval: '2s' });
        await cluster.parley('search', 'rebuild');
        assert.match((await site.doctor()).output, /after up to 2s/);

        await template({ 'mapping.total_fields.limit': 3 });
        await cluster.parley('search', 'rebuild', '--no-wait');
        await site.reports(/illegal_argument_exception: Limit of total fields/);
    },
};
