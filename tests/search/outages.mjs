/* tests/search/outages.mjs -- while OpenSearch fails, chat works, search says so, and nothing is lost. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { notYet, until } from '../lib/until.mjs';
import { newGroup, repeat, times } from '../limits/setup.mjs';
import { edit, remove } from './both_engines.mjs';
import { DIRECT, documented, finds, textsOf } from './site.mjs';

const FAILING = /search index/;

const becomesIncomplete = (user) =>
    until('search says that it is incomplete', async () => {
        const page = await user.ask('find', { q: 'note' });
        return page.whole ? notYet(page) : page;
    });

/* `diagnose` runs during the outage, after the users' changes. */
async function outage(site, { begin, diagnose, end }) {
    const { ann, ben } = site;
    await site.startFront(1, ['opensearch']);
    const c = await newGroup(ann, { users: ['ben'] });
    const old = ['note mistyped', 'note regretted', 'note kept'];
    const [edited, deleted] = await Promise.all(old.map((text) => ann.say(c, text)));
    await finds(ben, 'note', old);

    await begin();
    const texts = times(20, (i) => `note ${i % 2 ? 'unlucky' : 'lucky'} ${i}`);
    await repeat(texts.length, (i) => ann.say(c, texts[i]));
    await edit(ann, c, edited.s, 'note corrected');
    await remove(ann, c, deleted.s);
    await ann.ask('chat.kick', { c, users: ['ben'] });
    assert.deepEqual(textsOf(await ben.ask('find', { q: 'note' })), []);
    assert.deepEqual(textsOf(await ann.ask('find', { q: 'regretted' })), []);
    await Promise.all([becomesIncomplete(ann), diagnose()]);

    await end();
    await finds(ann, 'note', [...texts, 'note corrected', 'note kept']);
    for (const word of ['mistyped', 'regretted']) await site.forgets(word);
    await site.reports(FAILING, false);
}

export const OUTAGES = {
    'it does not answer'(site) {
        const { proxy } = site;
        let end;
        const ended = new Promise((resolve) => (end = resolve));
        return outage(site, {
            begin: () => (proxy.intercept = () => ended),
            diagnose: () =>
                Promise.all([
                    site.reports(/did not answer in time/),
                    site.doctorFails(/in time|timed out|timeout/i),
                ]),
            end, // All the requests that timed out arrive now.
        });
    },

    async 'only searches are slow'(site) {
        const { ann, proxy } = site;
        await site.startFront(1, ['opensearch']);
        await ann.say(DIRECT, 'note');
        await finds(ann, 'note', ['note']);
        proxy.intercept = ({ url }) => url.includes('/_search') && sleep(4000);
        await until('the status names the cause', async () => {
            assert.equal((await ann.ask('find', { q: 'note' })).whole, false);
            return /did not answer in time/.test(await site.status());
        });
        await site.doctorFails(/in time|timed out/);
    },

    async 'history does not wait behind searches'(site) {
        const { ann, proxy } = site;
        await site.startFront(1, ['opensearch']);
        await ann.say(DIRECT, 'note');
        await finds(ann, 'note', ['note']);
        const connection = await ann.connect();
        let waited = 0;
        proxy.intercept = ({ url }) => url.includes('/_search') && new Promise(() => waited++);
        for (let i = 0; i < 8; i++) connection.send('find', { q: 'note' }, () => {});
        await until('a search is waiting', () => waited > 0);
        await connection.ask('hist', { c: DIRECT, fold: true });
        connection.close();
        // A user's searches run one at a time, and each one takes two seconds to fail.
        assert.ok(waited < 8, `it waited for ${waited} searches`);
    },

    'it is down': (site) =>
        outage(site, {
            begin: () => site.proxy.close(),
            diagnose: () =>
                Promise.all([
                    site.reports(/OpenSearch is unreachable/),
                    site
                        .doctorFails(/unreachable|connect/)
                        .then((output) => documented('doctor', 'doctor opensearch', output)),
                ]),
            end: () => site.proxy.open(),
        }),

    'it is read-only'(site) {
        const block = (on) => site.index('PUT', '/_settings', { 'index.blocks.write': on });
        return outage(site, {
            begin: () => block(true),
            async diagnose() {
                await Promise.all([site.reports(/is read-only/), site.doctorFails(/read-only/)]);
                await until(
                    'old messages are found',
                    async () => (await site.ann.ask('find', { q: 'kept' })).hits[0],
                );
            },
            end: () => block(null),
        });
    },

    async 'an outdated index does not decide who may read'(site) {
        const { ann, ben, cleo } = site;
        await site.startFront(1, ['opensearch']);
        const settings = { history: 'all', join: 'open', preview: 'open' };
        const c = await newGroup(ann, { title: 'Plans', settings });
        await ann.say(c, 'note');
        await ann.ask('chat.add', { c, users: ['ben'] });
        const query = { q: 'note', open: true };
        for (const user of [ben, cleo]) await finds(user, query, ['note']);

        await site.index('PUT', '/_settings', { 'index.blocks.write': true });
        await ann.ask('chat.set', { c, settings: {} });
        for (const user of [ben, cleo])
            assert.deepEqual(textsOf(await user.ask('find', query)), []);
    },

    'it refuses part of a bulk request'(site) {
        const { proxy } = site;
        return outage(site, {
            begin: () => (proxy.intercept = (request) => proxy.refuseItems(request, 'unlucky')),
            diagnose: () => site.reports(/is overloaded/),
            end: () => (proxy.intercept = null),
        });
    },

    'a gateway answers in its place': (site) =>
        outage(site, {
            begin: () => (site.proxy.intercept = () => ({ status: 200, body: '{}' })),
            diagnose: () => Promise.all([site.reports(FAILING), site.doctorFails(/OpenSearch/)]),
            end: () => (site.proxy.intercept = null),
        }),

    async 'it loses the index or its documents'(site) {
        const { ann, proxy } = site;
        await site.startFront(1, ['opensearch']);
        const texts = ['note first'];
        await ann.say('d/ann/cleo', texts[0]);
        await finds(ann, 'note', texts);
        const dropIndex = () => site.deleteIndexes();
        const dropDocuments = () =>
            site.index('POST', '/_delete_by_query?refresh&conflicts=proceed', {
                query: { match_all: {} },
            });
        for (const lose of [dropDocuments, dropIndex]) {
            // The front-end must not replace the index before a search has seen the loss.
            let resume;
            const paused = new Promise((resolve) => (resume = resolve));
            proxy.intercept = ({ url }) => !/_search|_mget/.test(url) && paused;
            await lose();
            await becomesIncomplete(ann); // Although nobody has written since.
            texts.push(`note ${lose.name}`);
            await ann.say(DIRECT, texts.at(-1));
            resume();
            await finds(ann, 'note', texts);
        }
    },
};
