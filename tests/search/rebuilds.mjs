/* tests/search/rebuilds.mjs -- `parley search rebuild`, while users write and search. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';

import { notYet, until } from '../lib/until.mjs';
import { repeat, times } from '../limits/setup.mjs';
import { edit, remove } from './both_engines.mjs';
import { isBulk } from './proxy.mjs';
import { DIRECT, documented, finds, found, textsOf } from './site.mjs';

const HISTORY = times(24, (i) => `history ${i}`).sort();

/* Returns one user on each of two front-ends. */
async function setUp(site, engines) {
    await Promise.all([1, 2].map((j) => site.startFront(j, engines)));
    await repeat(HISTORY.length, (i) => site.ann.say(`d/ann/user${i % 6}`, HISTORY[i]));
    const users = [1, 2].map((front) => site.cluster.user('ann', { front }));
    for (const user of users) await finds(user, 'history', HISTORY);
    await site.frontsReport(2);
    return users;
}

/* Every search during the command must find all of the history, unless it runs out of time. */
async function rebuild(site, users, engine, ...options) {
    const { ann, cluster } = site;
    let ended = false;
    const command = cluster.parley('search', 'rebuild', ...options).finally(() => (ended = true));
    const written = [];
    const useSearch = async () => {
        const wasEnded = ended;
        for (const user of users) {
            const start = performance.now();
            const page = await user.ask('find', { q: 'history', limit: 25 });
            if (page.whole || performance.now() - start < 1000)
                assert.deepEqual(textsOf(page).sort(), HISTORY);
        }
        const [first, second] = await Promise.all(
            times(2, () => ann.say(DIRECT, `${engine} draft`)),
        );
        written.push(`${engine} ${written.length}`);
        await edit(ann, DIRECT, first.s, written.at(-1));
        await remove(ann, DIRECT, second.s);
        return wasEnded;
    };
    await Promise.all([command, until('the rebuild ends', useSearch)]);
    for (const user of users) await finds(user, engine, written);
    const states = (await site.searchStatus()).map((front) => [front.engine, front.building]);
    assert.deepEqual(
        states,
        users.map(() => [engine, false]),
    );
}

const hasIndexes = (site, count) =>
    until(`OpenSearch has ${count} indexes`, async () => {
        const names = await site.indexNames();
        return names.length === count ? names : notYet(names);
    });

/* Whether a file of front-end j's SQLite index has a text. */
function isOnDisk({ cluster }, j, text) {
    const folder = cluster.path(`index-${j}`);
    try {
        const files = readdirSync(folder, { withFileTypes: true }).filter((one) => one.isFile());
        return files.some(({ name }) => readFileSync(`${folder}/${name}`).includes(text));
    } catch (error) {
        if (error.code !== 'ENOENT') throw error;
        return false;
    }
}

export const REBUILDS = {
    async 'search keeps working during a rebuild'(site, engine) {
        const users = await setUp(site, [engine]);
        const other = engine === 'sqlite' ? 'opensearch' : 'sqlite';
        await assert.rejects(site.cluster.parley('search', 'rebuild', '--engine', other), {
            code: 1,
            stderr: /chatd.ini/,
        });
        const indexed = async () =>
            (await site.cluster.metric('chatd_index_bytes_total')) +
            (await site.cluster.metric('chatd_index_bytes_total', 'chatd-2'));
        const [bytes, names] = [await indexed(), site.server && (await hasIndexes(site, 1))];
        await site.cluster.parley('search', 'rebuild');
        assert.ok(
            (await indexed()) - bytes > HISTORY.join('').length,
            'the history was read again',
        );
        if (names) assert.notDeepEqual(await hasIndexes(site, 1), names);
        await rebuild(site, users, engine);
    },
};

/* Cancels a rebuild into OpenSearch that cannot finish. The first of `engines` is in use. */
async function cancelStuckRebuild(site, engines) {
    const { ann, cluster, proxy } = site;
    const start = () => cluster.parley('search', 'rebuild', '--engine', 'opensearch');
    const cancel = () => cluster.parley('search', 'rebuild', '--cancel');
    await setUp(site, engines);
    const names = await site.indexNames();
    proxy.intercept = (request) => proxy.refuseItems(request, 'history');
    await Promise.all([
        assert.rejects(start(), { code: 1, stderr: /was canceled/ }),
        site
            .reports(/is overloaded/)
            .then(cancel)
            .then((output) => documented('search', 'search rebuild --cancel', output)),
    ]);
    assert.deepEqual(await hasIndexes(site, names.length), names);
    for (const { engine, building, error } of await site.searchStatus())
        assert.deepEqual([engine, building, error], [engines[0], false, null]);
    await ann.say(DIRECT, 'later');
    await finds(ann, 'history OR later', [...HISTORY, 'later']);
    const audit = await cluster.parley('audit');
    assert.match(audit, /started switching search to opensearch/);
    assert.match(audit, /canceled the rebuild/);

    proxy.intercept = null;
    await start();
    assert.notDeepEqual(await site.indexNames(), names);
    assert.match(await cancel(), /no rebuild to cancel/);
}

export const SWITCHES = {
    'a rebuild can be canceled': (site) => cancelStuckRebuild(site, ['opensearch']),
    'a switch can be canceled': (site) => cancelStuckRebuild(site, ['sqlite', 'opensearch']),

    async 'search keeps working during a switch from SQLite and back'(site) {
        const users = await setUp(site, ['sqlite', 'opensearch']);
        assert.ok(isOnDisk(site, 1, 'history') && !(await site.stores('history')));
        await rebuild(site, users, 'opensearch', '--engine', 'opensearch');
        assert.ok(await site.stores('history'));
        for (const j of [1, 2])
            await until('the SQLite index is deleted', () => !isOnDisk(site, j, 'history'));
        await rebuild(site, users, 'sqlite', '--engine', 'sqlite');
        await hasIndexes(site, 0);
    },

    async 'the old index stays current while a rebuild is stuck, also after a restart'(site) {
        const { ann, cluster, proxy } = site;
        await setUp(site, ['opensearch']);
        const [old] = await hasIndexes(site, 1);
        proxy.intercept = (request) =>
            isBulk(request) && !request.url.includes(old) && proxy.refuseItems(request, 'history');
        await cluster.parley('search', 'rebuild', '--no-wait');
        await until('the status shows why', async () => {
            const fronts = await site.searchStatus();
            return (
                fronts.some(({ building, error }) => building && /overloaded/.test(error)) ||
                notYet(fronts)
            );
        });
        await Promise.all([1, 2].map((j) => cluster.stopFront(j)));
        await cluster.startFront(1);
        await ann.say(DIRECT, 'meanwhile');
        await finds(ann, 'history OR meanwhile', [...HISTORY, 'meanwhile']);
        proxy.intercept = null;
        await until(
            'the old index is deleted',
            async () => !(await site.indexNames()).includes(old),
        );
        assert.deepEqual(await found(ann, 'history OR meanwhile'), [...HISTORY, 'meanwhile']);
    },
};
