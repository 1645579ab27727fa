/* tests/search/engines.test.mjs -- runs every case that needs one OpenSearch node, which is slow to start.
 *
 * Each case has its own cluster and index prefix. CASES=PATTERN selects cases by name, and
 * TEST_OPENSEARCH=URL uses a disposable server that is already running. */
import { after, describe, it } from 'node:test';

import { NEEDS_OPENSEARCH, OpenSearch } from '../lib/opensearch.mjs';
import { BOTH_ENGINES } from './both_engines.mjs';
import { COMPARISON } from './comparison.mjs';
import { CLUSTER_WIDE, MAINTENANCE } from './maintenance.mjs';
import { OUTAGES } from './outages.mjs';
import { REBUILDS, SWITCHES } from './rebuilds.mjs';
import { SHARING } from './sharing.mjs';
import { Site } from './site.mjs';
import { TLS } from './tls.mjs';

const { CASES = '', TEST_OPENSEARCH } = process.env;

let starting;
const start = async () =>
    TEST_OPENSEARCH ? new OpenSearch([TEST_OPENSEARCH]) : OpenSearch.start();

function register(engine, cases) {
    const isLocal = engine === 'sqlite';
    for (const [name, check] of Object.entries(cases)) {
        if (!new RegExp(CASES).test(`${engine}: ${name}`)) continue;
        it(`${engine}: ${name}`, isLocal ? {} : NEEDS_OPENSEARCH, async (t) => {
            const server = isLocal ? undefined : await (starting ??= start());
            await Site.with({ server }, (site) => check(site, engine, t));
        });
    }
}

describe('search', () => {
    after(async () => (await starting)?.stop());
    // The cases spend most of their time waiting for timers.
    describe('together', { concurrency: 3 }, () => {
        for (const engine of ['sqlite', 'opensearch'])
            register(engine, { ...BOTH_ENGINES, ...REBUILDS });
        register('opensearch', { ...COMPARISON, ...OUTAGES, ...SHARING, ...SWITCHES, ...TLS });
        register('opensearch', MAINTENANCE);
    });
    describe('alone', () => register('opensearch', CLUSTER_WIDE));
});
